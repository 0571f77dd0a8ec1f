/** However many clients ask, the node spends at most 2 % of its time on a large summary. */
const KEEP_FACTOR = 50;
/** A failure or a small summary is slow mostly because the database stalled, and should not outlast that by much. */
const MAX_BRIEF_MS = 15_000;
/** A summary that keeps failing takes at most a tenth of the time. */
const FAILURE_FACTOR = 10;

export const keepBrieflyMs = (tookMs: number): number => Math.min(KEEP_FACTOR * tookMs, MAX_BRIEF_MS);
export const keepMs = (tookMs: number, hasFailed: boolean): number =>
  hasFailed ? keepBrieflyMs(tookMs) : KEEP_FACTOR * tookMs;

/** For a summary of many statements, which can do most of its work before one of them fails. */
export const keepBatchedMs = (tookMs: number, hasFailed: boolean): number =>
  Math.max(keepMs(tookMs, hasFailed), FAILURE_FACTOR * tookMs);
