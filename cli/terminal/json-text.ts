import { findNodeAtLocation, type Node, parseTree } from 'jsonc-parser';
import { CodedError } from '../../runtime/errors.ts';

/** Serializes a value as compact JSON. Bigints are written as JSON numbers of any length. */
export function toJson(value: unknown): string {
  if (typeof value === 'bigint') return value.toString();
  if (Array.isArray(value)) return `[${value.map(toJson).join(',')}]`;
  if (typeof value === 'object' && value !== null) {
    return `{${Object.entries(value)
      .filter(([, inner]) => inner !== undefined)
      .map(([key, inner]) => `${JSON.stringify(key)}:${toJson(inner)}`)
      .join(',')}}`;
  }
  return JSON.stringify(value) ?? 'null';
}

/**
 * Extracts one value from JSON text: a string without its quotes, anything else as written, so large numbers keep every digit.
 * @param path keys and array indices, separated by dots: `problems.0.reason`
 * @throws USAGE if there is no such field
 */
export function selectField(json: string, path: string): string {
  let node = parseTree(json);
  for (const key of path.split('.')) node = node && childOf(node, key);
  if (node === undefined) {
    // The command may have created a key or sent a transaction: its result must not be lost.
    throw new CodedError('USAGE', `The command ran, but its output has no field "${path}". The output was: ${json}`);
  }
  return node.type === 'string' ? node.value : json.slice(node.offset, node.offset + node.length);
}

function childOf(node: Node, key: string): Node | undefined {
  return findNodeAtLocation(node, [node.type === 'array' && /^\d+$/.test(key) ? Number(key) : key]);
}
