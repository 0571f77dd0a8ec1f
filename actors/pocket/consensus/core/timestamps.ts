import type { Header } from '#chain/blocks/block.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { report, type State, wallClockMs } from './state.ts';

/** A height that takes this much longer than the block interval is slow: its block may be old when it arrives. */
const SLOW_HEIGHT_MS = 3_000;

/** Reports the timestamp of a new proposal. It is closer to the proposer's clock than the time of the decision. */
export function reportProposedTimestamp(s: State, header: Header, isRejected: boolean) {
  // Of two validators that reject each other's time, only the decided blocks show which one the chain follows.
  if (!isRejected || countOthers(s) > 1) reportTimestamp(s, header);
}

/** Reports another validator's timestamp. A possibly old block counts only if its time is in the future. */
export function reportTimestamp(s: State, { proposerAddress, timestamp_ms }: Header) {
  const proposer = toHex(proposerAddress);
  if (proposer === s.selfHex || (mayBeOld(s) && timestamp_ms <= wallClockMs(s))) return;
  const terms = { otherValidators: countOthers(s), maxDriftMs: s.settings.maxClockDriftMs };
  report(s, { kind: 'timestamp', proposer, timestampMs: Number(timestamp_ms), ...terms });
}

function mayBeOld(s: State): boolean {
  const isSlow = s.nowMs - s.sync.enteredMs > s.settings.emptyBlockIntervalMs + SLOW_HEIGHT_MS;
  const isSynced = s.catchup === null && (s.isValidator || s.sync.phase === 'synced');
  return isSlow || !isSynced;
}

function countOthers(s: State): number {
  return s.validators.list.length - (s.isValidator ? 1 : 0);
}
