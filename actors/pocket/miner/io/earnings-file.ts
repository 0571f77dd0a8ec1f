import { readFileSync } from 'node:fs';
import { rename, writeFile } from 'node:fs/promises';
import type { Logger } from 'pino';
import { type Earnings, earningsSchema, NO_EARNINGS } from '#actors/pocket/relay/earnings/earnings.ts';
import { hasCode, toErrorRecord } from '#runtime/errors.ts';
import { SerialQueue } from '#runtime/util/serial-queue.ts';

/**
 * The earnings on disk, for operators and for the next start. Writes are asynchronous, so relays never wait for them.
 */
export class EarningsFile {
  readonly #path: string;
  #written = '';
  readonly #writing = new SerialQueue();

  constructor(path: string) {
    this.#path = path;
  }

  /** If the file is corrupt, the totals restart from zero and open claims are read from the chain again. */
  read(log: Logger): Earnings {
    try {
      return earningsSchema.parse(JSON.parse(readFileSync(this.#path, 'utf8')));
    } catch (error) {
      if (!hasCode(error, 'ENOENT')) {
        log.error(
          { error: toErrorRecord(error), file: this.#path },
          'cannot read the earnings file: totals restart from zero',
        );
      }
      return NO_EARNINGS;
    }
  }

  /** Replaces the file atomically. Writes are serialized, and each resolves once it is on disk. */
  write(earnings: Earnings): Promise<void> {
    return this.#writing.run(() => this.#replace(`${JSON.stringify(earnings, null, 1)}\n`));
  }

  async #replace(text: string): Promise<void> {
    if (text === this.#written) return;
    const fresh = `${this.#path}.new`;
    await writeFile(fresh, text, { mode: 0o600, flush: true });
    await rename(fresh, this.#path);
    this.#written = text;
  }
}
