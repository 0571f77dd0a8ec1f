import { createHash } from 'node:crypto';
import type { Logger } from 'pino';
import type { Database } from '../database.ts';

/** One step of the schema. A step that was released never changes: its checksum is in the database. */
export interface Migration {
  /** 1, 2, 3, … without gaps. */
  readonly version: number;
  readonly name: string;
  /**
   * Statements, run once in one transaction with the schema first in the search path. Readers wait while they run, so
   * they must not read or index stored rows. That belongs in `prepare`, or in the background after the start.
   */
  readonly sql: string;
  /** Converts stored rows before `sql` runs, in transactions of its own. It continues where an earlier run stopped. */
  prepare?(database: Database, log: Logger): Promise<void>;
}

export function checksumOf(sql: string): string {
  return createHash('sha256').update(sql).digest('hex');
}
