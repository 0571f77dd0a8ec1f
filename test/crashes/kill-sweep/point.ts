/** The validator's files, and the threads that forward signatures. */
export const SIGNING_TARGETS = [
  'record',
  'record.new',
  'record.lock',
  'record.directory',
  'journal',
  'signer',
  'consensus',
  'p2p',
] as const;
/** The mempool journal, the file that replaces it, and their directory. */
const JOURNAL_TARGETS = ['mempool', 'mempool.new', 'mempool.directory'] as const;
/** The SQL of one kind of work. */
const SQL_TARGETS = ['stage', 'commit', 'index', 'checkpoint', 'prune', 'import'] as const;
/** The SQL with which a node gets its first state. `deferral` loads a genesis that is not stored. */
export const JOIN_TARGETS = [
  'genesis',
  'genesis.commit',
  'deferral',
  'restore',
  'restore.commit',
  'addresses',
  'delegators',
] as const;
export const STORAGE_TARGETS = [...JOURNAL_TARGETS, ...SQL_TARGETS] as const;

export type JournalTarget = (typeof JOURNAL_TARGETS)[number];
export type SqlTarget = (typeof SQL_TARGETS | typeof JOIN_TARGETS)[number];
/** Where a kill point is. */
export type Target = (typeof SIGNING_TARGETS)[number] | JournalTarget | SqlTarget;

/** The counted calls: those of node:fs, and writes to threads and sockets. */
export type Call =
  | 'openSync'
  | 'readSync'
  | 'writeSync'
  | 'fdatasyncSync'
  | 'fdatasync'
  | 'fsyncSync'
  | 'ftruncateSync'
  | 'renameSync'
  | 'linkSync'
  | 'writeFileSync'
  | 'postMessage'
  | 'socketWrite';

/** `torn`: after a part of the bytes. */
export type Moment = 'before' | 'torn' | 'after';

/**
 * What happens to unsynced bytes. `none`: only the process dies, and they survive. `lost`: all are lost. `scattered`:
 * some sectors are lost.
 */
export type Power = 'none' | 'lost' | 'scattered';

/** Where the victim dies: at the nth such call after the point is armed. */
export interface Point {
  /** Starts at 1. A new id resets the call count. */
  readonly id: number;
  /** `start`: armed before the victim starts. `voting`: armed once it has voted at a new height. */
  readonly phase: 'start' | 'voting';
  readonly target: Target;
  readonly call: Call;
  readonly moment: Moment;
  readonly nth: number;
  readonly power: Power;
  /** From 0 to 1: the completed share of a torn write, and the seed of a power loss. */
  readonly part: number;
}

/** Environment variable with the directory that victim and sweep share. */
export const KILL_POINT = 'POTOROO_KILL_POINT';
/** Environment variable with the home of the victim. */
export const KILL_HOME = 'POTOROO_KILL_HOME';

/** The files in that directory. */
export const POINT_FILES = {
  /** The armed point as JSON. Absent if there is none. */
  armed: 'armed.json',
  /** The id of the point, written by the victim just before it dies. */
  died: 'died',
  /** The old contents of the record's unsynced ranges, one JSON line for each write. */
  undo: 'undo.jsonl',
  /** If this file exists, syncs of the record and the mempool journal are skipped but reported as done. */
  lying: 'lying',
  /** With an inode number appended: the ranges of a mempool journal that are not flushed, one JSON line for each. */
  unflushed: 'unflushed-',
  /** The mempool journal before a rename that is not flushed. Empty if there was none. */
  replaced: 'replaced',
} as const;

/** A line of the undo file. */
export interface Overwritten {
  readonly position: number;
  /** Base64. */
  readonly old: string;
}

export function nameOf({ phase, target, call, moment, power }: Point): string {
  const loss = power === 'none' ? '' : `, unsynced bytes ${power}`;
  return `${phase}: ${moment} ${call} of ${target}${loss}`;
}
