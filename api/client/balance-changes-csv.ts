import type { BalanceEntry } from '../routes/holders/balance-changes.ts';

export const CSV_HEADER = 'time,height,address,amount,reason,counterparty,memo,hash,detail,burned,cursor,unit';

/** One record of RFC 4180, without its line break. Amounts are in `unit`. */
export function toCsvLine(change: BalanceEntry, formatAddress = (hex: string): string => hex, unit = 'upokt'): string {
  const { timestamp_ms, height, address, amount, reason, counterparty, memo, hash, detail, burned, cursor } = change;
  const other = change.foreign_address ?? (counterparty && formatAddress(counterparty));
  const time = new Date(timestamp_ms).toISOString();
  return [
    time,
    height,
    formatAddress(address),
    amount,
    reason,
    other,
    asText(memo ?? ''),
    hash,
    detail,
    burned,
    DATE_LIKE.test(cursor) ? `'${cursor}` : cursor,
    unit,
  ]
    .map((value) => toCell(String(value ?? '')))
    .join(',');
}

/** Digits with what a spreadsheet accepts around them in a number, a date or a time. Each month has two forms. */
const NUMERIC =
  /^(?=.*\d)(?:[\d\s.,:/%()+\-\p{Sc}et]|[ap]m|jan(?:uary)?|feb(?:ruary)?|mar(?:ch)?|apr(?:il)?|may|jun|july?|aug(?:ust)?|sep(?:tember)?|oct(?:ober)?|nov(?:ember)?|dec(?:ember)?)+$/isu;
/** A spreadsheet rewrites these in its own spelling. */
const BOOLEAN = /^(?:true|false)$/i;
/** A cursor whose three numbers can be a day, a month and a year in some order. */
const DATE_LIKE = /^\d{1,4}-[1-9]\d?-\d{1,4}$/;
/** A spreadsheet keeps 15 digits, and no leading zero. */
const EXACT_INTEGER = /^(?:0|-?[1-9]\d{0,14})$/;

/** An apostrophe keeps a spreadsheet from converting a memo such as 0071, 1e5 or 3/4. Quotes do not. */
function asText(memo: string): string {
  return (NUMERIC.test(memo) && !EXACT_INTEGER.test(memo)) || BOOLEAN.test(memo) ? `'${memo}` : memo;
}

/**
 * An apostrophe keeps a spreadsheet from running text as a formula. Some locales split at semicolons and ignore the
 * quotes, so a formula can also begin after one. A negative integer stays a number.
 */
export function toCell(text: string): string {
  if (/^-\d+$/.test(text)) return text;
  const inert = text.replace(/(^|[;\t\r\n])(?=[\s"]*[=+\-@＝＋－＠])/g, "$1'");
  return /[",;\s]/.test(inert) ? `"${inert.replaceAll('"', '""')}"` : inert;
}
