import { isMap, type Scalar } from 'yaml';

/** An entry of a YAML map, with the lines of the comment above it. */
export interface CommentedEntry {
  readonly key: string;
  readonly value: unknown;
  readonly comment: readonly string[];
}

/** The entries of a map node, or none for any other node. */
export function commentedEntries(node: unknown): CommentedEntry[] {
  if (!isMap<Scalar<string>>(node)) return [];
  return node.items.map(({ key, value }, index) => {
    // The parser gives the comment above the first key of a nested map to the map.
    const comment = key.commentBefore ?? (index === 0 ? node.commentBefore : undefined);
    // A comment above a blank line is the header of the file.
    const lines = comment?.split('\n\n').at(-1)?.split('\n') ?? [];
    return { key: key.value, value, comment: lines.map((line) => line.slice(1)) };
  });
}
