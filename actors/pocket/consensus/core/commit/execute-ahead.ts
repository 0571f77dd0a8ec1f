import { equalBytes } from '../../../chain/encoding/hex.ts';
import type { DecidedBlock } from '../effect.ts';
import { ask, canRequest, getKnownBlock, type KnownBlock, type State } from '../state.ts';
import type { FetchedBlock } from '../sync/state.ts';
import { currentSetHash } from '../sync/window.ts';

/** The most blocks executed ahead of the decided one. Together they match what persistence can stage. */
const MAX_AHEAD = 15;
/** A batch of this size (several hundred transfers) is large enough to justify its own commit. */
const BATCH_BYTES = 256_000;

/** Once the decided block is executed, executes the fetched blocks that follow it. */
export function executeAhead(s: State) {
  const found = s.decided && getKnownBlock(s, s.decided.qc.blockHash);
  if (!found?.executed || !canRequest(s, 'execute')) return;
  const next = followersOf(s, found.hash).find(({ ahead }) => ahead !== 'executed');
  // A block that failed here is retried when its height is reached. Only that failure is reported.
  if (next?.ahead !== 'waiting') return;
  ask(s, { kind: 'execute', block: next.block, blockHash: next.hash, isDecided: true });
}

/** True while small blocks should wait to be committed with their successors: a commit costs more than execution. */
export function isBatchGrowing(s: State, first: KnownBlock): boolean {
  let bytes = first.bytes.length;
  for (const { ahead, block } of followersOf(s, first.hash)) {
    if (ahead !== 'executed') return ahead === 'waiting' && bytes < BATCH_BYTES && !s.paused.has('execute');
    bytes += block.length;
  }
  return false;
}

/** Records the result of executing a fetched block before its height was reached. */
export function onExecutedAhead(s: State, blockHash: Uint8Array, outcome: 'executed' | 'failed') {
  for (const arrival of s.sync.window.values()) if (equalBytes(arrival.hash, blockHash)) arrival.ahead = outcome;
}

/** Persistence restarted and lost its staged blocks, so they must be executed again. */
export function resetExecutedAhead(s: State) {
  for (const arrival of s.sync.window.values()) arrival.ahead = 'waiting';
}

/** The executed blocks that follow this one, in order. They can be committed with it. */
export function executedAfter(s: State, hash: Uint8Array): DecidedBlock[] {
  const followers = followersOf(s, hash);
  const end = followers.findIndex(({ ahead }) => ahead !== 'executed');
  return followers
    .slice(0, end < 0 ? undefined : end)
    .map(({ header, certified }) => ({ header, certified: certified! }));
}

/** The fetched blocks that follow this one, in order, up to the next change of the validator set. */
function followersOf(s: State, hash: Uint8Array): FetchedBlock[] {
  const followers: FetchedBlock[] = [];
  let parent = hash;
  while (followers.length < MAX_AHEAD) {
    const next = s.sync.window.get(s.height + 1n + BigInt(followers.length));
    if (!next?.certified || !equalBytes(next.header.parentHash, parent)) break;
    if (!equalBytes(next.header.valSetHash, currentSetHash(s))) break;
    followers.push(next);
    parent = next.hash;
  }
  return followers;
}
