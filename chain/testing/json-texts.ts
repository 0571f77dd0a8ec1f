import * as fc from '#runtime/testing/fast-check.ts';

/** Texts at the edges of JSON's grammar, many of which look like JSON-RPC calls. */

const space = fc.constantFrom('', '', '', ' ', '\n\t\r ');
const key = fc.constantFrom(
  ...['method', 'method', 'Method', 'METHOD', '\\u006dethod', 'method\\u0000', 'methods', 'id', 'params', '__proto__'],
  ...['', '0', 'é', '\\"', '\\\\'],
);
const scalar = fc.constantFrom(
  ...['"dear"', '"cheap"', '"d\\u0065ar"', '"Dear"', '"other"', '""', '"\\\\"', '"\\"],{:"', '"€\u2028\x7f"'],
  ...['"\\ud800\\/\\b\\f\\n\\r\\t"', '0', '-0', '12', '1.5e+10', '-1E-2', '1e999', 'true', 'false', 'null'],
);

export const validJson: fc.Arbitrary<string> = fc.letrec<{ value: string }>((tie) => {
  const padded = (text: fc.Arbitrary<string>) => fc.tuple(space, text, space).map((parts) => parts.join(''));
  const member = fc.tuple(padded(key.map((name) => `"${name}"`)), tie('value')).map((parts) => parts.join(':'));
  const object = fc.array(member, { maxLength: 4 }).map((members) => `{${members.join(',')}}`);
  const list = fc.array(tie('value'), { maxLength: 4 }).map((elements) => `[${elements.join(',')}]`);
  return { value: padded(fc.oneof({ maxDepth: 4 }, scalar, object, list, object)) };
}).value;

const insertion = fc.constantFrom('', '', ...'[]{},:"\\0-+.eEux \n\0\x1f\v\u00a0\ufeff');

/** Valid JSON with up to two small edits. */
export const nearlyJson: fc.Arbitrary<string> = fc
  .tuple(validJson, fc.array(fc.tuple(fc.nat(), fc.nat(1), insertion), { maxLength: 2 }))
  .map(([json, edits]) =>
    edits.reduce((text, [position, removed, added]) => {
      const at = position % (text.length + 1);
      return text.slice(0, at) + added + text.slice(at + removed);
    }, json),
  );
