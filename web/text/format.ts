import { hasOneMeaning } from '#api/text/amounts.ts';
import { formatBytes as formatSize } from '#api/text/sizes.ts';
import { replaceInvisible } from '#runtime/logging/printable.ts';

/** Formats numbers and times for display. Digits follow the user's locale, and units are in the page's language. */

const whole = new Intl.NumberFormat();
const exact = amountFormatOf();
const significant = new Intl.NumberFormat(undefined, { maximumSignificantDigits: 3 });
const fixed = [0, 1, 2, 3].map(
  (digits) => new Intl.NumberFormat(undefined, { minimumFractionDigits: digits, maximumFractionDigits: digits }),
);
const dateAndTime = new Intl.DateTimeFormat(undefined, { dateStyle: 'medium', timeStyle: 'long' });
const dateAndMinute = new Intl.DateTimeFormat(undefined, {
  year: 'numeric',
  month: 'short',
  day: 'numeric',
  hour: 'numeric',
  minute: '2-digit',
  timeZoneName: 'short',
});
const dateOnly = new Intl.DateTimeFormat(undefined, { year: 'numeric', month: 'short', day: 'numeric' });
const timeOfDay = new Intl.DateTimeFormat(undefined, { timeStyle: 'medium' });

/** Placeholder for an unknown value. */
export const UNKNOWN = '–';

export function orUnknown(value: number | null, format: (value: number) => string): string {
  return value === null ? UNKNOWN : format(value);
}

export function formatNumber(value: number | bigint): string {
  return whole.format(value);
}

/** Uses a fixed number of digits, so that a changing value does not shift the layout. */
export function formatDecimal(value: number, digits: 0 | 1 | 2 | 3): string {
  return fixed[digits]!.format(value);
}

export function formatPercent(share: number): string {
  return `${formatDecimal(share * 100, 0)} %`;
}

export function formatBasisPoints(points: number): string {
  return `${exact.format(points / 100)} %`;
}

/** A share with three significant digits, so that a very small one is not shown as 0. */
export function formatShare(share: number): string {
  return `${significant.format(share * 100)} %`;
}

/** Shows 100 % only if no block was missed. */
export function formatUptime(share: number): string {
  return formatBasisPoints(Math.min(Math.round(share * 10_000), share < 1 ? 9_999 : 10_000));
}

/** Formats a uPOKT amount of any size as POKT, without rounding. */
export function formatPokt(upokt: string | number | bigint): string {
  return formatPoktWith(exact, upokt);
}

/** How a locale writes amounts. @param locale default: the user's */
export function amountFormatOf(locale?: string): Intl.NumberFormat {
  return new Intl.NumberFormat(locale, { maximumFractionDigits: 6 });
}

/** Adds a zero to a number such as `1.000`, which could not be pasted into a command or a field. */
export function formatPoktWith(format: Intl.NumberFormat, upokt: string | number | bigint): string {
  const amount = BigInt(upokt);
  const [size, sign] = amount < 0n ? [-amount, '-'] : [amount, ''];
  const parts = `${sign}${size / 1_000_000n}.${(size % 1_000_000n).toString().padStart(6, '0')}`;
  const text = format.format(parts as `${number}`);
  if (hasOneMeaning(text.replace(/^\P{Nd}+/u, ''))) return text;
  // The digits of 0.1 are the locale's zero, its decimal mark and a one.
  const [zero, mark] = format.formatToParts(0.1).map(({ value }) => value);
  return size % 1_000_000n === 0n ? `${text}${mark}${zero}` : `${text}${zero}`;
}

export function formatBytes(bytes: number): string {
  return formatSize(bytes, (value, digits) => formatDecimal(value, value >= 100 ? 0 : digits));
}

const [SECOND, MINUTE, HOUR, DAY] = [1_000, 60_000, 3_600_000, 86_400_000] as const;

/** `412 ms`, `1.2 s`, `3 min`, `2 h 05 min`, `12 d 4 h`. */
export function formatDuration(valueMs: number): string {
  const ms = Math.max(0, valueMs);
  if (ms < SECOND) return `${formatNumber(Math.round(ms))} ms`;
  if (ms < MINUTE) return `${formatDecimal(ms / SECOND, 1)} s`;
  if (ms < HOUR) return `${formatNumber(Math.floor(ms / MINUTE))} min`;
  const [hours, minutes] = [Math.floor(ms / HOUR), Math.floor((ms % HOUR) / MINUTE)];
  if (ms < DAY) return `${formatNumber(hours)} h ${String(minutes).padStart(2, '0')} min`;
  return `${formatNumber(Math.floor(ms / DAY))} d ${hours % 24} h`;
}

/** A round span in the largest unit of which it has several: `60 s`, `2 min`, `7 d`. */
export function formatSpan(ms: number): string {
  const [unit, size] = Object.entries({ d: DAY, h: HOUR, min: MINUTE }).find(
    ([, one]) => ms > one && ms % one === 0,
  ) ?? ['s', SECOND];
  return `${ms / size} ${unit}`;
}

export function formatAge(atMs: number, nowMs: number): string {
  const sinceMs = nowMs - atMs;
  if (sinceMs < SECOND) return 'now';
  return `${sinceMs < MINUTE ? `${formatNumber(Math.floor(sinceMs / SECOND))} s` : formatDuration(sinceMs)} ago`;
}

/** Names the time zone, because people compare these times with logs and with each other. */
export function formatDateTime(atMs: number): string {
  return dateAndTime.format(atMs);
}

export function formatDay(atMs: number): string {
  return dateOnly.format(atMs);
}

export function formatMinute(atMs: number): string {
  return dateAndMinute.format(atMs);
}

/** @param ns since 1970, in base 10 */
export function formatNsTime(ns: string): string {
  return formatDateTime(Number(BigInt(ns) / 1_000_000n));
}

export function formatTime(atMs: number): string {
  return timeOfDay.format(atMs);
}

/** `1 block`, `2 blocks`. */
export function formatCount(value: number, one: string, many = `${one}s`): string {
  return `${formatNumber(value)} ${value === 1 ? one : many}`;
}

/** Makes control and formatting characters visible, so that text from the chain cannot hide or reorder anything. */
export function escapeInvisible(text: string): string {
  return replaceInvisible(text, (char) => `\\u{${char.codePointAt(0)!.toString(16)}}`);
}

/** The start and end of a long hash. */
export function shortenHex(hex: string): string {
  return hex.length > 20 ? `${hex.slice(0, 8)}…${hex.slice(-6)}` : hex;
}

/** Keeps more of the end than of the start, which all groups share. */
export function shortenBech32(address: string): string {
  return `${address.slice(0, -35)}…${address.slice(-8)}`;
}

/** A sample justifies no decimals. Only a validator that has missed blocks is sampled, so it is never 100 %. */
export function formatEstimatedUptime(share: number): string {
  return `${Math.min(99, Math.round(100 * share))} % (estimate)`;
}

export function capitalize(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}
