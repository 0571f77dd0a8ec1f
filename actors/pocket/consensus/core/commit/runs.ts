import { equalBytes } from '#chain/encoding/hex.ts';
import type { DecidedBlock, RunBlock } from '../effect.ts';
import { ask, canRequest, findPendingRequest, getKnownBlock, type KnownBlock, type State } from '../state.ts';
import { isOfCurrentSet } from '../sync/certify.ts';
import type { FetchedBlock } from '../sync/state.ts';

/**
 * Catching up in runs. A run is a series of certified blocks with one validator set, which utility executes on top of
 * each other in one request and persistence commits in one transaction. The next run executes while one is committed.
 */

/** The most blocks in one run. */
const RUN_BLOCKS = 64;
/** A run ends once it has this many bytes (some thousand transfers), which justify a commit of their own. */
const RUN_BYTES = 1_000_000;
/** The most blocks and bytes executed above the tip: two runs. Persistence can stage that many. */
const STAGED_BLOCKS = 2 * RUN_BLOCKS;
const STAGED_BYTES = 2 * RUN_BYTES;

/**
 * Rule C5. Requests the execution of the next run, which starts at the decided block or at a fetched block after it. A
 * decided block without successors is left to `ensureExecuted`.
 */
export function executeRun(s: State, decided: KnownBlock) {
  if (!canRequest(s, 'executeRun') || !canRequest(s, 'execute')) return;
  const followers = followersOf(s, decided.hash);
  if (followers.length === 0) return;
  const blocks: RunBlock[] = [];
  let [stagedBytes, runBytes] = [0, 0];
  for (const { hash, bytes, executed } of [{ ...decided, executed: decided.stage !== 'received' }, ...followers]) {
    if (executed && blocks.length === 0) stagedBytes += bytes.length;
    else if (blocks.length < RUN_BLOCKS && runBytes < RUN_BYTES) {
      blocks.push({ hash, bytes });
      runBytes += bytes.length;
    }
  }
  // One block of any size can always be committed while the next one executes.
  const hasRoom = stagedBytes < STAGED_BYTES || !followers[0]!.executed;
  if (blocks.length > 0 && hasRoom) ask(s, { kind: 'executeRun', blocks });
}

/** True while this block is being executed as part of a run. */
export function isInRun(s: State, hash: Uint8Array): boolean {
  return findPendingRequest(s, 'executeRun')?.blocks.some((one) => equalBytes(one.hash, hash)) ?? false;
}

/**
 * Records the result of a run. If it stopped early, no further run starts until the next height or tick. The block that
 * failed is therefore executed alone when its height is reached, and only that failure is reported.
 * @param count how many of the blocks were executed
 */
export function onRunExecuted(s: State, blocks: readonly RunBlock[], count: number) {
  const fetched = [...s.sync.window.values()];
  for (const { hash } of blocks.slice(0, count)) {
    const known = getKnownBlock(s, hash);
    if (known?.stage === 'received') known.stage = 'executed';
    const waiting = !known && fetched.find((one) => !one.executed && equalBytes(one.hash, hash));
    if (waiting) waiting.executed = true;
  }
  if (count < blocks.length) s.paused.add('executeRun');
}

/** Persistence restarted and lost its staged blocks, so they must be executed again. */
export function forgetExecuted(s: State) {
  for (const block of s.blocks.values()) block.stage = 'received';
  for (const block of s.sync.window.values()) block.executed = false;
}

/** The executed blocks that follow this one, in order. They can be committed with it. */
export function executedAfter(s: State, hash: Uint8Array): DecidedBlock[] {
  const followers = followersOf(s, hash);
  const end = followers.findIndex(({ executed }) => !executed);
  return followers
    .slice(0, end < 0 ? undefined : end)
    .map(({ header, certified }) => ({ header, certified: certified! }));
}

/** The certified blocks that follow this one, in order, up to the next change of the validator set. */
function followersOf(s: State, hash: Uint8Array): FetchedBlock[] {
  const followers: FetchedBlock[] = [];
  let parent = hash;
  for (let height = s.height + 1n; followers.length < STAGED_BLOCKS - 1; height++) {
    const next = s.sync.window.get(height);
    if (!next?.certified || !isOfCurrentSet(s, next) || !equalBytes(next.header.parentHash, parent)) break;
    followers.push(next);
    parent = next.hash;
  }
  return followers;
}
