import { divideUp } from '#chain/encoding/bigint.ts';
import { ACL_OWNER, ownerOf } from '#chain/governance/owners.ts';
import type { ParamType, ParamUnit } from '#chain/governance/param-spec.ts';
import { LARGEST, PARAM_SPECS } from '#chain/governance/parameters.ts';
import { CodedError, toErrorRecord } from '#runtime/errors.ts';
import { formatTokens, parseTokens } from './amounts.ts';
import { isAmbiguous, readNumeral } from './numerals.ts';

/**
 * Parameter values as people type and read them. Periods convert at `block_interval_ms`, the fastest pace of a chain,
 * so a period never ends earlier than it says.
 */

/** The size of each suffix, in lower case. */
type Scale = ReadonlyMap<string, bigint>;

const WHOLE = /^\d{1,39}$/;
const QUANTITY = /^(\d{1,20}|[1-9]\d{0,2}(?:,\d{3}){1,6})(?:\.(\d{1,20}))?\s?([a-z%]*)$/;

/** Largest first. A month has no fixed length, so it is not a unit. */
const TIME_UNITS = [
  { word: 'day', ms: 86_400_000, short: ['d'] },
  { word: 'hour', ms: 3_600_000, short: ['h'] },
  { word: 'minute', ms: 60_000, short: ['min'] },
  { word: 'second', ms: 1_000, short: ['s'] },
];
const MILLISECONDS: Scale = new Map(
  [{ word: 'week', ms: 604_800_000, short: ['w'] }, ...TIME_UNITS].flatMap(({ word, ms, short }) =>
    [word, `${word}s`, ...short].map((suffix) => [suffix, BigInt(ms)] as const),
  ),
);
const BYTE_UNITS = { GiB: 2n ** 30n, MiB: 2n ** 20n, KiB: 2n ** 10n, bytes: 1n };

const NOTATIONS = {
  blocks: {
    scale: scaleOf({ block: 1n, blocks: 1n }),
    expected: 'a number of blocks, or a period such as 21d, 6h or 10min',
  },
  percent: { scale: scaleOf({ '%': 1n }), expected: 'a whole percentage, such as 5%' },
  ppm: {
    scale: scaleOf({ '%': 10_000n, ppm: 1n }),
    expected: 'a percentage such as 2.5%, or parts per million such as 25000ppm',
  },
  bytes: { scale: scaleOf(BYTE_UNITS), expected: 'whole bytes, or a size such as 512KiB, 64MiB or 2GiB' },
  count: { scale: scaleOf({ '': 1n }), expected: 'a whole number without a unit' },
};

function scaleOf(sizes: Record<string, bigint>): Scale {
  return new Map(Object.entries(sizes).map(([suffix, size]) => [suffix.toLowerCase(), size]));
}

/**
 * Converts a value such as `0.01pokt`, `21d`, `5%` or `2GiB` to the number that the state stores. The value of anything
 * but a known numeric parameter stays as it is. The range is not checked.
 * @throws PARAM_VALUE_INVALID
 */
export function parseParam(name: string, text: string, blockIntervalMs: number): string {
  const unit = PARAM_SPECS.get(name)?.unit ?? 'text';
  if (unit === 'text') return text;
  const invalid = (fix: string): CodedError =>
    new CodedError('PARAM_VALUE_INVALID', `The value of ${name} is invalid: ${fix}.`, { name, fix });
  if (unit === 'upokt') {
    try {
      return String(parseTokens(text));
    } catch (error) {
      throw invalid(toErrorRecord(error).message);
    }
  }
  if (WHOLE.test(text)) {
    // The name of any other parameter says what a bare number counts. A share is shown as a percentage.
    if (unit === 'ppm' && BigInt(text) > 0n)
      throw invalid(`${text} needs a unit. Write ${text}%, or ${text}ppm for ${formatQuantity(unit, BigInt(text))}`);
    return text;
  }
  const { scale, expected } = NOTATIONS[unit];
  const value = unit === 'blocks' ? parseBlocks(text, blockIntervalMs) : parseQuantity(text, scale);
  if (value === null) throw invalid(`expected ${expected}, not "${text.slice(0, 40)}"`);
  return String(value);
}

/** Reads `21d`, `1.5 hours`, `20 blocks` or a bare number of blocks. A period is rounded up. Null for anything else. */
export function parseBlocks(text: string, blockIntervalMs: number): bigint | null {
  if (WHOLE.test(text)) return BigInt(text);
  const ms = parsePeriodMs(text);
  return ms === null ? parseQuantity(text, NOTATIONS.blocks.scale) : divideUp(ms, BigInt(blockIntervalMs));
}

/** Reads `21d` or `1.5 hours`. Null for anything else, also for `3m`, which could mean months or millions. */
export function parsePeriodMs(text: string): bigint | null {
  return parseQuantity(text, MILLISECONDS);
}

/** Null unless the suffix is known and the result is whole. */
function parseQuantity(text: string, scale: Scale): bigint | null {
  const [, whole = '', fraction = '', suffix = ''] = QUANTITY.exec(text.toLowerCase()) ?? [];
  const size = scale.get(suffix);
  if (size === undefined || (size === 1n && fraction !== '')) return null;
  // `1.000 days` may mean a thousand, and `1,500 days` one and a half. Blocks have no fraction, and shares no thousands.
  const isSettled = suffix === '%' ? !whole.includes(',') : size === 1n;
  if (!isSettled && isAmbiguous(readNumeral(fraction === '' ? whole : `${whole}.${fraction}`))) return null;
  const [scaled, divisor] = [BigInt(whole.replaceAll(',', '') + fraction) * size, 10n ** BigInt(fraction.length)];
  return scaled % divisor === 0n ? scaled / divisor : null;
}

/**
 * A stored value with its unit, such as `0.01 POKT` or `3,628,800 blocks (21 days)`. Anything but the number of a known
 * parameter is returned as it is, and so can be untrusted text.
 */
export function formatParam(name: string, value: string, blockIntervalMs?: number): string {
  const unit = PARAM_SPECS.get(name)?.unit ?? 'text';
  // The chain refuses leading zeros, so they must stay visible.
  if (unit === 'text' || !WHOLE.test(value) || String(BigInt(value)) !== value) return value;
  const text = formatQuantity(unit, BigInt(value));
  if (unit !== 'blocks' || blockIntervalMs === undefined || value === '0') return text;
  return `${text} (${formatPeriod(Number(value) * blockIntervalMs)})`;
}

function formatQuantity(unit: ParamUnit, value: bigint): string {
  if (unit === 'upokt') return formatTokens(value);
  if (unit === 'percent') return `${value}%`;
  if (unit === 'ppm') return `${Number(value) / 10_000}%`;
  if (unit === 'blocks') return counted(value, 'block');
  if (unit !== 'bytes') return grouped(value);
  const [suffix, size] = Object.entries(BYTE_UNITS).find(([, size]) => value % size === 0n)!;
  return `${size === 1n ? grouped(value) : value / size} ${suffix}`;
}

/** A period in its largest unit, with at most one decimal: `21 days`, `1.5 hours`. */
export function formatPeriod(ms: number): string {
  const unit = TIME_UNITS.find((one) => ms >= one.ms);
  return unit === undefined ? `${Math.round(ms)} ms` : counted(Math.round((10 * ms) / unit.ms) / 10, unit.word);
}

function counted(count: bigint | number, word: string): string {
  return `${grouped(count)} ${word}${Number(count) === 1 ? '' : 's'}`;
}

function grouped(count: bigint | number): string {
  return count.toLocaleString('en-US');
}

/** The values of a type, such as `0% to 100%`. A bound that only keeps a number storable is left out. */
export function formatRange(name: string, type: ParamType, blockIntervalMs?: number): string {
  if (type.kind === 'choice') return type.values.join(' or ');
  if (type.kind === 'addresses') return type.max === 1 ? 'one address or none' : `up to ${type.max} addresses`;
  const least = formatParam(name, String(type.min));
  return type.max >= LARGEST
    ? `${least} or more`
    : `${least} to ${formatParam(name, String(type.max), blockIntervalMs)}`;
}

/** What a parameter or an owner is for. Empty for an unknown name. */
export function paramMeaning(name: string): string {
  if (name === ACL_OWNER) return 'Who changes owners, schedules upgrades and features, and spends the treasury.';
  const owned = [...PARAM_SPECS.keys()].find((one) => ownerOf(one) === name);
  return owned === undefined ? (PARAM_SPECS.get(name)?.meaning ?? '') : `Who can change ${owned}.`;
}
