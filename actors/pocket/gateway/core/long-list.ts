/** RFC 8259's grammar for objects of scalars and lists of scalars. The bounds limit the regular expression's stack. */
const CHARACTERS = String.raw`[^"\\\x00-\x1f]*`;
const STRING = `"${CHARACTERS}"`;
const SCALAR = `(?:${STRING}|true|false|null|0|[1-9][0-9]*)`;
const MEMBER = String.raw`${STRING}:(?:${SCALAR}|\[(?:${SCALAR}(?:,${SCALAR}){0,32})?\])`;
/** One such object, without whitespace or escapes, if another object follows it. */
const ELEMENT = new RegExp(String.raw`\{${MEMBER}(?:,${MEMBER}){0,32}\},(?=\{)`, 'y');
const LIST_START = new RegExp(String.raw`^\{(?:${MEMBER},){0,2}"result":\[`);

/**
 * Removes the leading elements of a result that is a list of flat objects, such as logs. What remains is valid JSON
 * exactly if the response is, and has the same id. Matching an element takes about half the time of parsing it, and
 * leaves no garbage.
 */
export function shortenList(response: string): string {
  const head = LIST_START.exec(response)?.[0];
  if (head === undefined) return response;
  let end = head.length;
  for (ELEMENT.lastIndex = end; ELEMENT.test(response);) end = ELEMENT.lastIndex;
  return head + response.slice(end);
}
