import type { Header } from '../../chain/blocks/block.ts';
import { toHex } from '../../chain/encoding/hex.ts';
import { report, type State, wallClockMs } from './state.ts';
import { isSyncing } from './sync/sync.ts';

/** Reports the timestamp of a new proposal. It is closer to the proposer's clock than the time of the decision. */
export function reportProposedTimestamp(s: State, header: Header, isRejected: boolean) {
  // Of two validators that reject each other's time, only the decided blocks show which one the chain follows.
  if (!isRejected || countOthers(s) > 1) reportTimestamp(s, header);
}

/** Reports the timestamp of a decided block. An old block says nothing about the clock, but one from the future does. */
export function reportDecidedTimestamp(s: State, header: Header) {
  const isLive = s.catchup === null && !isSyncing(s);
  if (isLive || header.timestamp_ms > wallClockMs(s)) reportTimestamp(s, header);
}

function reportTimestamp(s: State, { proposerAddress, timestamp_ms }: Header) {
  const proposer = toHex(proposerAddress);
  if (proposer === s.selfHex) return;
  const terms = { otherValidators: countOthers(s), maxDriftMs: s.settings.maxClockDriftMs };
  report(s, { fact: 'timestamp', proposer, timestampMs: Number(timestamp_ms), ...terms });
}

function countOthers(s: State): number {
  return s.validators.list.length - (s.isValidator ? 1 : 0);
}
