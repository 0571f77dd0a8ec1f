import type { HealthCause } from '#api/health-reason.ts';
import { powerOf } from '#chain/consensus/validators.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { isLeader, isViewOpen, type State } from './state.ts';
import { isDoubted } from './sync/peers.ts';
import { roundTimeMs } from './voting/pacemaker.ts';
import { isBeforeGenesis, latestProposalMs } from './voting/schedule.ts';

/** The most validators that a cause names. */
const MAX_NAMED = 5;
/** A running validator announces its round within a second of an overdue block. */
const SILENCE_MS = 4_000;

/**
 * Why the current height is not decided. Call it only when the chain has stalled. Null if
 * the network has decided the height, so that the delay is this node's own.
 */
export function describeHalt(s: State): HealthCause | null {
  if (s.decided || s.catchup) return null;
  if (isBeforeGenesis(s)) {
    const seconds = Math.ceil((Number(s.tip.timestamp_ms) - s.nowMs) / 1_000);
    return { code: 'BEFORE_GENESIS', detail: `the chain starts in ${seconds} s` };
  }
  if (!s.isValidator) {
    const isAtTip =
      s.sync.heard &&
      s.sync.connected.length > 0 &&
      [...s.sync.peers.values()].every((peer) => !peer.isReachable || peer.max < s.height || isDoubted(peer));
    return isAtTip ? { code: 'PEERS_STALLED', detail: `no peer has block ${s.height}` } : null;
  }
  const { round, phase, enteredMs, leader } = s.view;
  // After it has rejected a proposal, a validator waits for the others until their round ends.
  const patienceMs = s.lastRejection === null ? 2 * s.settings.resendMs : roundTimeMs(s) + s.settings.timeoutMs;
  if (phase !== 'timed' && s.nowMs - enteredMs > patienceMs) return describeSilent(s);
  if (s.lastRejection === 'time_ahead' || s.lastRejection === 'time_behind') {
    const side = s.lastRejection === 'time_ahead' ? 'ahead of' : 'behind';
    return { code: 'CLOCKS_DIFFER', detail: `proposals are ${side} this machine's clock` };
  }
  if (s.view.isDeferring && !isLeader(s)) {
    const detail = `the leader of round ${round} is needed, and has not proposed: ${toHex(leader.address)}`;
    return { code: 'VALIDATORS_SILENT', detail };
  }
  return { code: 'ROUNDS_FAIL', detail: `a quorum is present, but block ${s.height} is undecided in round ${round}` };
}

/**
 * Like `describeHalt`, for a chain that has not stalled by the measure of its empty interval.
 * @param seconds for how long transactions have waited for the block, or 0 if they are not overdue
 */
export function describeWait(s: State, seconds: number): HealthCause | null {
  const cause = seconds > 0 ? describeHalt(s) : null;
  return cause && { code: 'TRANSACTIONS_WAITING', detail: `for ${seconds} s: ${cause.code}: ${cause.detail}` };
}

/** Names the validators that a round has waited for in vain, long before the chain counts as stalled. */
export function describeSilence(s: State): HealthCause | null {
  if (s.manual || !isViewOpen(s) || s.view.phase === 'timed' || s.lastRejection !== null) return null;
  // Before the first block, the tip has the genesis time.
  const dueMs = Math.max(latestProposalMs(s), s.view.enteredMs, Number(s.tip.timestamp_ms));
  return s.nowMs - dueMs > Math.max(SILENCE_MS, 4 * s.settings.resendMs) ? describeSilent(s) : null;
}

function describeSilent({ validators, rounds, view }: State): HealthCause {
  const silent = validators.list
    .filter(({ address }) => (rounds.get(toHex(address)) ?? -1) < view.round)
    .sort((a, b) => Number(b.power - a.power));
  const percent = (100n * powerOf(validators, silent)) / validators.totalPower;
  const named = silent.slice(0, MAX_NAMED).map(({ address }) => toHex(address));
  const rest = silent.length > MAX_NAMED ? ` and ${silent.length - MAX_NAMED} more` : '';
  const detail = `${percent}% of the voting power has not entered round ${view.round}: ${named.join(', ')}${rest}`;
  return { code: 'VALIDATORS_SILENT', detail };
}
