/** The kill points of `--short`. They are fixed, because a few random points would leave most targets out. */
import type { Call, Moment, Point, Power, Target } from './point.ts';

type Row = readonly [Point['phase'], Target, Call, Moment, Power, nth: number];

export const SHORT_SIGNING_PLAN = toPoints([
  // The record is created only until a start has completed it.
  ['start', 'record.new', 'writeSync', 'torn', 'none', 1],
  ['start', 'record.directory', 'fsyncSync', 'before', 'lost', 1],
  ['voting', 'record', 'writeSync', 'torn', 'none', 5],
  // The lock of the killed process is moved aside.
  ['start', 'record.lock', 'renameSync', 'after', 'none', 1],
  ['voting', 'record', 'fdatasyncSync', 'before', 'lost', 4],
  ['voting', 'journal', 'writeSync', 'torn', 'none', 9],
  // The torn write is repaired.
  ['start', 'journal', 'ftruncateSync', 'after', 'none', 1],
  ['voting', 'signer', 'postMessage', 'after', 'none', 3],
  ['voting', 'consensus', 'postMessage', 'after', 'none', 14],
  ['voting', 'p2p', 'socketWrite', 'torn', 'none', 7],
]);

export const SHORT_STORAGE_PLAN = toPoints([
  ['voting', 'mempool', 'writeSync', 'torn', 'none', 3],
  ['start', 'mempool.new', 'renameSync', 'after', 'lost', 1],
  ['voting', 'mempool', 'fdatasync', 'before', 'lost', 3],
  ['start', 'mempool.directory', 'fdatasync', 'before', 'lost', 1],
  ['voting', 'stage', 'socketWrite', 'torn', 'none', 2],
  ['voting', 'commit', 'socketWrite', 'after', 'lost', 2],
  ['start', 'import', 'socketWrite', 'after', 'lost', 1],
  // These come last, because they need a history.
  ['voting', 'index', 'socketWrite', 'after', 'none', 1],
  ['voting', 'checkpoint', 'socketWrite', 'after', 'none', 2],
  ['voting', 'prune', 'socketWrite', 'after', 'none', 8],
]);

/** For each node of the join sweep. A kill before a commit leaves no chain, so the next start repeats the work. */
export const JOIN_PLANS = {
  importing: toPoints([
    // The delegators, their positions, and then the balances.
    ['start', 'genesis', 'socketWrite', 'after', 'none', 2],
    ['start', 'genesis', 'socketWrite', 'after', 'none', 6],
    ['start', 'genesis.commit', 'socketWrite', 'after', 'none', 1],
    ['start', 'addresses', 'socketWrite', 'after', 'none', 2],
    ['start', 'delegators', 'socketWrite', 'after', 'none', 1],
  ]),
  joining: toPoints([
    ['start', 'deferral', 'socketWrite', 'after', 'none', 4],
    ['start', 'restore', 'socketWrite', 'after', 'none', 2],
    ['start', 'restore.commit', 'socketWrite', 'before', 'none', 1],
    ['start', 'restore.commit', 'socketWrite', 'after', 'none', 1],
  ]),
  syncing: toPoints([
    ['start', 'genesis', 'socketWrite', 'after', 'none', 2],
    ['start', 'genesis.commit', 'socketWrite', 'after', 'none', 1],
    // The node is far behind, so each of these commits a run of blocks.
    ['start', 'commit', 'socketWrite', 'before', 'none', 1],
    ['start', 'commit', 'socketWrite', 'torn', 'none', 1],
    ['start', 'commit', 'socketWrite', 'after', 'none', 1],
  ]),
} as const;

function toPoints(rows: readonly Row[]): readonly Point[] {
  return rows.map(([phase, target, call, moment, power, nth], index) => {
    return { id: index + 1, phase, target, call, moment, power, nth, part: 0.5 };
  });
}
