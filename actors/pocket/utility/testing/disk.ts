import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import type { JournalSettings } from '../journal/journal.ts';

const ROOT = temporaryDirectory();

/** A directory for a real journal file, whose flushes the test controls. */
export class TestDisk {
  readonly path = join(mkdtempSync(join(ROOT, 'home-')), 'mempool', 'journal');
  flushes = 0;
  /** Runs in place of each flush. */
  onFlush: (fd: number) => Promise<void> | void = () => undefined;
  readonly settings: JournalSettings = {
    journalFile: this.path,
    journalFlush: async (fd) => {
      this.flushes++;
      await this.onFlush(fd);
    },
  };

  /** Fails every flush as a full disk does, until `onFlush` is replaced. */
  fill(): void {
    this.onFlush = () => {
      throw Object.assign(new Error('ENOSPC: no space left on device'), { code: 'ENOSPC' });
    };
  }
}
