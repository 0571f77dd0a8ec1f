/**
 * Makes postgres.js send `bytea` parameters in binary, and request `bytea` results in binary once a statement is
 * prepared. It has no option for that, and hex costs several copies of every page on both sides. Callers see the same
 * values.
 */
import { readFileSync } from 'node:fs';

/** Texts in the driver's connection.js, each with its replacement. */
export const BYTEA_EDITS = [
  ['Bind(q.parameters, q.statement.types,', 'Bind(q, q.parameters, q.statement.types,'],
  ['function Bind(parameters,', 'function Bind(q, parameters,'],
  [
    'b().B().str(portal + b.N).str(statement + b.N).i16(0).i16(parameters.length)',
    `const isBytes = (x, i) => types[i] === 17 && x instanceof Uint8Array
    const parts = []
    b().B().str(portal + b.N).str(statement + b.N).i16(parameters.length)
    parameters.forEach((x, i) => b.i16(isBytes(x, i) ? 1 : 0))
    b.i16(parameters.length)`,
  ],
  // The bytes are spliced in at the end. Appending them would copy the whole message twice for each parameter.
  [
    'return b.i32(0xFFFFFFFF)',
    `return b.i32(0xFFFFFFFF)
      if (isBytes(x, i))
        return parts.push([b.i32(x.length).i, x])`,
  ],
  [
    'b.i16(0)\n\n    return b.end()',
    `const columns = q.prepared && q.isRaw !== true && q.statement.columns || []
    q.hasBinaryBytea = columns.length > 0
    b.i16(columns.length)
    columns.forEach(x => b.i16(x.type === 17 ? 1 : 0))
    const rest = b.end()
    if (parts.length === 0)
      return rest
    const pieces = parts.flatMap(([at, x], i) => [rest.subarray(i && parts[i - 1][0], at), x])
    const message = Buffer.concat([...pieces, rest.subarray(parts.at(-1)[0])])
    message.writeUInt32BE(message.length - 1, 1)
    return message`,
  ],
  // The driver stores each serialized value in place of the parameter, so a retry would turn `true` into 'f'.
  ['parameters[i] = x =', 'x ='],
  // The driver copies every message once more before it writes it, and so also every chunk of a COPY.
  ['Buffer.concat([chunk, x]) : Buffer.from(x)', 'Buffer.concat([chunk, x]) : x'],
  [
    'autoDestroy: true,\n      write(chunk, encoding, callback) {\n        socket.write(b().d().raw(chunk).end(), callback)',
    `autoDestroy: true,
      write(chunk, encoding, callback) {
        const head = b().d().end()
        head.writeUInt32BE(4 + chunk.length, 1)
        socket.cork()
        socket.write(head)
        socket.write(chunk, callback)
        socket.uncork()`,
  ],
  // A copy, so that a value does not keep the socket's buffer in memory.
  [
    '? null\n        : query.isRaw === true',
    `? null
        : query.hasBinaryBytea && column.type === 17 ? Buffer.from(x.subarray(index, index += length))
        : query.isRaw === true`,
  ],
];

export const binaryBytea = {
  name: 'binary-bytea',
  setup({ onLoad }) {
    onLoad({ filter: /[\\/]postgres[\\/]src[\\/]connection\.js$/ }, ({ path }) => {
      let contents = readFileSync(path, 'utf8');
      for (const [text, replacement] of BYTEA_EDITS) {
        const parts = contents.split(text);
        if (parts.length !== 2)
          throw new Error(`${path} has changed. Update scripts/build/binary-bytea.mjs for: ${text}`);
        contents = parts.join(replacement);
      }
      return { contents };
    });
  },
};
