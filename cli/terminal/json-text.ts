import { findNodeAtLocation, type Node, parseTree } from 'jsonc-parser';
import { CodedError } from '#runtime/errors.ts';

/**
 * Extracts one value from JSON text: a string without its quotes, anything else as written, so large numbers keep every
 * digit.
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
