/** `JSON.stringify` overflows the stack on deep values that `JSON.parse` accepts. */
const MAX_DEPTH = 32;

export function isShallow(value: unknown, depth = MAX_DEPTH): boolean {
  if (typeof value !== 'object' || value === null) return true;
  return depth > 0 && Object.values(value).every((member) => isShallow(member, depth - 1));
}
