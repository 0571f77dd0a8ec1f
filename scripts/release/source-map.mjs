/** Shrinks a source map. Columns are most of its size, and a stack trace needs only files and lines. */

const BASE64 = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/';
/** A number in ECMA-426's base64 VLQ. The digits from `g` on have the continuation bit. */
const NUMBER = /[g-z0-9+/]*[A-Za-f]/g;
const ZERO = 'A';

/** Each position maps to the same file and line as before, and to the first column. */
export function reduceToLines(map) {
  return { ...map, names: [], mappings: map.mappings.split(';').map(reduceLine).join(';') };
}

/** The fields of a segment are relative to the previous one. Of consecutive segments for one line, the first stays. */
function reduceLine(segments) {
  const kept = [];
  let columns = 0;
  let isMapped = false;
  for (const segment of segments === '' ? [] : segments.split(',')) {
    const [column, source, line] = segment.match(NUMBER);
    columns += decodeColumns(column);
    if (isMapped && source === ZERO && line === ZERO) continue;
    isMapped = source !== undefined;
    kept.push(encodeColumns(columns) + (isMapped ? source + line + ZERO : ''));
    columns = 0;
  }
  return kept.join(',');
}

/** The lowest bit is the sign. Segments are in order, so it is never set. */
function decodeColumns(digits) {
  return [...digits].reduceRight((value, digit) => value * 32 + (BASE64.indexOf(digit) % 32), 0) / 2;
}

function encodeColumns(columns) {
  let [digits, rest] = ['', 2 * columns];
  for (; rest >= 32; rest >>= 5) digits += BASE64[32 + (rest % 32)];
  return digits + BASE64[rest];
}
