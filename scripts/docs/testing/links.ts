import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';

const FENCED = /^ *```.*?^ *```$/gms;
const INLINE_CODE = /`[^`\n]+`/g;
const LINK = /\]\(([^)\s]+)\)/g;
const HAS_SCHEME = /^[a-z]+:/;

/** The text of a page outside its code blocks. */
export function readProse(root: string, page: string): string {
  return readFileSync(join(root, page), 'utf8').replaceAll(FENCED, '');
}

/** The anchors that GitHub gives to the headings. A repeated heading gets a number. */
function findAnchors(prose: string): Set<string> {
  const anchors = new Set<string>();
  for (const [, heading] of prose.matchAll(/^#+ (.+)$/gm)) {
    const slug = heading!
      .replaceAll(LINK, '')
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N} _-]/gu, '')
      .replaceAll(' ', '-');
    let anchor = slug;
    for (let repeat = 1; anchors.has(anchor); repeat++) anchor = `${slug}-${repeat}`;
    anchors.add(anchor);
  }
  return anchors;
}

/** The targets of a page's links, as `path` or `path#anchor` from the root. Links to other sites are left out. */
export function findLinks(root: string, page: string): string[] {
  return [...readProse(root, page).replaceAll(INLINE_CODE, '').matchAll(LINK)]
    .map(([, link]) => link!)
    .filter((link) => !HAS_SCHEME.test(link))
    .map((link) => (link.startsWith('#') ? page + link : posix.join(posix.dirname(page), link)));
}

/** A set of files, such as the repository or the package, in which links must resolve. */
export class FileSet {
  readonly #root: string;
  readonly #files: readonly string[];
  readonly #paths = new Set<string>();
  readonly #anchors = new Map<string, Set<string>>();

  /** @param files paths from the root */
  constructor(root: string, files: readonly string[]) {
    this.#root = root;
    this.#files = files;
    for (const file of files) {
      for (let path = file; path !== '.'; path = posix.dirname(path)) this.#paths.add(path);
    }
  }

  /** @param target a file, a directory, or `page#anchor` */
  has(target: string): boolean {
    const [path, anchor] = target.split('#') as [string, string?];
    if (!this.#paths.has(path.replace(/\/$/, ''))) return false;
    if (anchor === undefined) return true;
    return this.#anchors.getOrInsertComputed(path, () => findAnchors(readProse(this.#root, path))).has(anchor);
  }

  /** One line for each link that leaves the set or names a missing heading. */
  findBrokenLinks(): string[] {
    return this.#files
      .filter((file) => file.endsWith('.md'))
      .flatMap((page) => findLinks(this.#root, page).flatMap((link) => (this.has(link) ? [] : `${page}: ${link}`)));
  }
}
