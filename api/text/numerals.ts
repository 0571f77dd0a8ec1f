/** Reads a decimal number as any locale writes it. It finds every reading, and leaves the choice to the caller. */

export interface Reading {
  /** The decimal mark that this reading assumes. */
  readonly mark: '.' | ',';
  /** ASCII digits. */
  readonly whole: string;
  readonly fraction: string;
}

const MAX_LENGTH = 200;
const DIGIT = /\p{Nd}/u;
/** Marks of direction, which right-to-left locales put around a number. */
const DIRECTION = /[\u061c\u200e\u200f]/g;
/** Groups of three digits, or India's groups of two before the last three. */
const WHOLE = /^(?:\d+|[1-9]\d{0,2}(\D)\d{3}(?:\1\d{3})*|[1-9]\d?(\D)(?:\d\d\2)+\d{3})$/;
const NOTATIONS = [
  { mark: '.', form: /^(?<whole>[\d,'’٬\s]+)(?:[.٫](?<fraction>\d+))?$/ },
  { mark: ',', form: /^(?<whole>[\d.'’\s]+)(?:,(?<fraction>\d+))?$/ },
] as const;

/** The readings with a decimal point and with a decimal comma, as far as they are valid. */
export function readNumeral(text: string): Reading[] {
  if (text.length > MAX_LENGTH) return [];
  const plain = toAsciiDigits(text);
  return NOTATIONS.flatMap(({ mark, form }) => {
    const { whole = '', fraction = '' } = form.exec(plain)?.groups ?? {};
    return WHOLE.test(whole) ? { mark, whole: whole.replace(/\D/g, ''), fraction } : [];
  });
}

/** True for a number such as `1,125` or `1.000`, whose mark may separate thousands or decimals. */
export function isAmbiguous([first, second]: readonly Reading[]): boolean {
  return second !== undefined && first!.whole !== second.whole;
}

/** The two readings of an ambiguous number. */
export function byKind([first, second]: readonly Reading[]): [thousands: Reading, decimals: Reading] {
  return first!.fraction === '' ? [first!, second!] : [second!, first!];
}

/** With a decimal point, and no separators. */
export function toTyped({ whole, fraction }: Reading): string {
  return fraction === '' ? whole : `${whole}.${fraction}`;
}

export function toAsciiDigits(text: string): string {
  return text.replace(DIRECTION, '').replace(/(?![0-9])\p{Nd}/gu, (digit) => String(digitValue(digit)));
}

/** Unicode puts the digits of each script in a run of ten, and some runs adjoin. */
function digitValue(digit: string): number {
  const code = digit.codePointAt(0)!;
  let zero = code;
  while (DIGIT.test(String.fromCodePoint(zero - 1))) zero--;
  return (code - zero) % 10;
}
