import { posix } from 'node:path';

/** A link from docs/reference, named after the section. @param page a path from the root, with an optional anchor */
export function linkToPage(page: string): string {
  const [path, anchor = posix.basename(path, '.md')] = page.split('#') as [string, string?];
  const title = anchor.replaceAll('-', ' ').replace(/\bibc\b/, 'IBC');
  return `[${title.charAt(0).toUpperCase()}${title.slice(1)}](${posix.relative('docs/reference', page)})`;
}
