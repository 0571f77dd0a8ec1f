import { STEP_COMMIT } from '#chain/consensus/consensus.ts';
import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import { invariant } from '#runtime/errors.ts';
import { addBlock, preferSource } from '../commit/blocks.ts';
import { decide } from '../commit/decide.ts';
import type { VerifiedQc } from '../rules.ts';
import { cancelRequests, cancelTimer, getKnownBlock, report, type State } from '../state.ts';
import { provenHeight } from '../voting/certificates.ts';
import { startView } from '../voting/pacemaker.ts';
import { certifyBlock, isOfCurrentSet } from './certify.ts';
import { keepLiveBlock, keepLiveCertificate } from './live-blocks.ts';
import type { FetchedBlock } from './state.ts';
import { discardPeerBlocks, takeFromWindow } from './window.ts';

/** How long fetching pauses after a certified block contradicts the local chain. The peer may well be right. */
const HOLD_MS = 10_000;
/** How long to wait for another fetched block before rejoining the rounds. */
const SETTLE_MS = 1_000;

/**
 * Rule C1. Handles a certificate from a later height, which proves that this node is missing decided blocks. Only such
 * a proof suspends the rounds, so a lying peer cannot stop a validator from voting.
 */
export function onLaterCertificate(s: State, certified: VerifiedQc, from: Uint8Array) {
  const target = provenHeight(certified);
  if (target < s.height) return;
  preferSource(s, from);
  const { qc } = certified;
  if (qc.step === STEP_COMMIT && qc.height === s.height) decide(s, certified);
  if (target === s.height && s.decided) return;
  startCatchup(s, target);
  keepLiveCertificate(s, certified);
}

/** Rule C1. `target` is proven to be decided. Suspends the rounds and fetches blocks from peers until it is reached. */
export function startCatchup(s: State, target: bigint) {
  // Each caller ignores lower heights. The view that is suspended here is therefore never resumed.
  invariant(target >= s.height, 'a catch-up ends at a later height');
  if (s.catchup) {
    if (target > s.catchup.target) s.catchup.target = target;
    return;
  }
  s.catchup = { target, blocks: [], commitQcs: new Map() };
  for (const messages of s.buffer.values()) for (const message of messages.values()) keepLiveBlock(s, message);
  s.view.phase = 'idle';
  cancelRequests(s, 'sign', 'propose');
  cancelTimer(s, 'view');
  cancelTimer(s, 'propose');
  report(s, { kind: 'behind', height: s.height, target });
}

/** Rule C1. Resumes the rounds once every proven block is committed and no more are arriving. */
export function endCatchup(s: State) {
  if (!s.catchup || s.height <= s.catchup.target) return;
  // Unverified blocks are only claims. They can delay the rounds only as long as the height keeps advancing.
  if (s.nowMs - s.sync.enteredMs < SETTLE_MS && isMoreExpected(s)) return;
  s.catchup = null;
  report(s, { kind: 'caughtUp', height: s.tip.height });
  if (!s.manual) startView(s);
}

function isMoreExpected(s: State): boolean {
  if (s.sync.window.size > 0) return true;
  return [...s.sync.flights.values()].some(
    ({ ask: request }) => request.kind === 'fetchBlocks' && request.height + BigInt(request.count) > s.height,
  );
}

/** Rule C3. Decides the current height with a fetched block, if a valid one is available. */
export function decideFetchedBlock(s: State) {
  while (!(s.decided && getKnownBlock(s, s.decided.qc.blockHash))) {
    const next = takeFromWindow(s);
    if (!next) return;
    const wrong = take(s, next);
    if (wrong === null) break;
    discardPeerBlocks(s, next.peer, wrong);
  }
}

/** Returns the reason why the block or its certificate is invalid, or null. */
function take(s: State, arrival: FetchedBlock): string | null {
  const { header, hash, bytes, executed } = arrival;
  // A header that names another set than the current one is decided only if this node's state is wrong.
  const certified = (isOfCurrentSet(s, arrival) && arrival.certified) || certifyBlock(s, arrival);
  if (typeof certified === 'string') return certified;
  if (!equalBytes(header.parentHash, s.tip.blockHash)) {
    const message = `its parent is ${toHex(header.parentHash)}, but the local tip is ${toHex(s.tip.blockHash)}`;
    report(s, { kind: 'undecidable', blockHash: toHex(hash), code: 'PARENT_DIFFERS', message });
    s.sync.holdUntilMs = s.nowMs + HOLD_MS;
    return null;
  }
  decide(s, certified);
  addBlock(s, bytes, hash, executed);
  const beyond = [...s.sync.window].reduce((top, [height, one]) => (one.certified && height > top ? height : top), 0n);
  if (beyond > s.height) startCatchup(s, beyond);
  return null;
}
