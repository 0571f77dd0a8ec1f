import { equalBytes } from '../../chain/encoding/hex.ts';
import type { Decided } from './effect.ts';
import { ask, type KnownBlock, known, mayAsk, type State } from './state.ts';
import type { Arrival } from './sync-state.ts';
import { currentSetHash } from './sync-window.ts';

/** Fetched blocks that may be executed above the one that is decided: with it, as many as persistence stages. */
const MAX_AHEAD = 15;
/** Blocks of so many bytes, some hundred payments, are worth a commit of their own. */
const RUN_BYTES = 256_000;

/** Once the decided block is executed, those after it are executed on it. */
export function executeAhead(s: State) {
  const found = s.decided && known(s, s.decided.qc.blockHash);
  if (!found?.executed || !mayAsk(s, 'execute')) return;
  const next = followersOf(s, found.hash).find(({ ahead }) => ahead !== 'executed');
  // What has failed is tried again when its turn comes, and then it counts.
  if (next?.ahead !== 'waiting') return;
  ask(s, { kind: 'execute', block: next.block, blockHash: next.hash, isDecided: true });
}

/** True while a small block should wait for those after it, which are here: to commit it costs more than to execute it. */
export function isRunGrowing(s: State, first: KnownBlock): boolean {
  let bytes = first.bytes.length;
  for (const { ahead, block } of followersOf(s, first.hash)) {
    if (ahead !== 'executed') return ahead === 'waiting' && bytes < RUN_BYTES && !s.paused.has('execute');
    bytes += block.length;
  }
  return false;
}

/** A block of the window was executed before its turn, or could not be. */
export function triedAhead(s: State, blockHash: Uint8Array, outcome: 'executed' | 'failed') {
  for (const arrival of s.sync.window.values()) if (equalBytes(arrival.hash, blockHash)) arrival.ahead = outcome;
}

/** Persistence was replaced, and has lost what was executed. */
export function forgetAhead(s: State) {
  for (const arrival of s.sync.window.values()) arrival.ahead = 'waiting';
}

/** The blocks after this one that are executed already, in order: they can be committed with it. */
export function executedAfter(s: State, hash: Uint8Array): Decided[] {
  const followers = followersOf(s, hash);
  const end = followers.findIndex(({ ahead }) => ahead !== 'executed');
  return followers
    .slice(0, end < 0 ? undefined : end)
    .map(({ header, certified }) => ({ header, certified: certified! }));
}

/** The fetched blocks after this one, in order, as far as the validators of this height decide them. */
function followersOf(s: State, hash: Uint8Array): Arrival[] {
  const followers: Arrival[] = [];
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
