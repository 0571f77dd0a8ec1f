import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { writeFileAtomically } from '../../util/atomic-write.ts';
import { listDirectory } from '../../util/list-directory.ts';

/**
 * A directory that keeps only the newest JSON files. File names start with a timestamp, so they sort by time. Only the
 * owner can read the files, because they may contain client data.
 */
export class RetainedFiles {
  readonly #directory: string;
  readonly #limit: number;
  readonly #ownerOf: (name: string) => string;

  /** @param ownerOf of a file's name. The owner with the most files loses its oldest, so none can displace the others. */
  constructor(directory: string, limit: number, ownerOf: (name: string) => string = () => '') {
    this.#ownerOf = ownerOf;
    this.#directory = directory;
    this.#limit = limit;
  }

  /** Writes a file atomically and removes the oldest files beyond the limit. @throws file system errors */
  write(name: string, content: unknown): void {
    mkdirSync(this.#directory, { recursive: true, mode: 0o700 });
    const text = JSON.stringify(content, (_key, value) => (typeof value === 'bigint' ? value.toString() : value), 2);
    writeFileAtomically(join(this.#directory, name), `${text}\n`, 0o600);
    const names = listDirectory(this.#directory).filter((one) => one.endsWith('.json'));
    const owned = new Map<string, string[]>(names.sort().map((one) => [this.#ownerOf(one), []]));
    // The new file is the newest, even if others are from a clock that was ahead.
    for (const one of [...names.filter((other) => other !== name), name]) owned.get(this.#ownerOf(one))!.push(one);
    for (let count = names.length; count > this.#limit; count--) {
      const most = [...owned.values()].reduce((a, b) => (b.length > a.length ? b : a));
      rmSync(join(this.#directory, most.shift()!), { force: true });
    }
  }
}

/** Formats a time for a file name. The result sorts chronologically and never needs quoting. */
export function fileTime(timeMs: number): string {
  return new Date(timeMs).toISOString().replaceAll(':', '-');
}
