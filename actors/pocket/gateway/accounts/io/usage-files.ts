import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { mkdir, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type UsageDay, usageDaySchema } from '../core/usage.ts';

const FILE_NAME = /^(\d{4}-\d\d-\d\d)\.json$/;

/** A gateway's usage on disk, in one file for each day. */
export class UsageFiles {
  readonly #directory: string;

  constructor(directory: string) {
    this.#directory = directory;
  }

  /** The stored days in a range that includes both ends, in ascending order. */
  read(from: string, to: string, onUnreadable: (file: string) => void): UsageDay[] {
    return this.#days()
      .filter((day) => day >= from && day <= to)
      .flatMap((day) => {
        try {
          return usageDaySchema.parse(JSON.parse(readFileSync(this.#path(day), 'utf8')));
        } catch {
          onUnreadable(this.#path(day));
          return [];
        }
      });
  }

  /** Replaces the day's file atomically. Only one write may be in progress. */
  async write(usage: UsageDay): Promise<void> {
    const fresh = join(this.#directory, 'day.new');
    await mkdir(this.#directory, { recursive: true, mode: 0o700 });
    await writeFile(fresh, `${JSON.stringify(usage)}\n`, { mode: 0o600, flush: true });
    await rename(fresh, this.#path(usage.day));
  }

  async keepLatest(count: number): Promise<void> {
    for (const day of this.#days().slice(0, -count)) await rm(this.#path(day), { force: true });
  }

  #days(): string[] {
    const names = existsSync(this.#directory) ? readdirSync(this.#directory) : [];
    return names.flatMap((name) => FILE_NAME.exec(name)?.[1] ?? []).sort();
  }

  #path(day: string): string {
    return join(this.#directory, `${day}.json`);
  }
}
