/** A copy of an OpenAPI document in which each `$ref` is replaced by its target. */
export function dereference<T>(document: T): T {
  const visit = (node: unknown): unknown => {
    if (typeof node !== 'object' || node === null) return node;
    if (Array.isArray(node)) return node.map(visit);
    const { $ref, ...rest } = node as { $ref?: string };
    const target = $ref
      ?.split('/')
      .slice(1)
      .reduce((parent, key) => parent[key], Object(document));
    return Object.fromEntries(Object.entries({ ...target, ...rest }).map(([key, value]) => [key, visit(value)]));
  };
  return visit(document) as T;
}
