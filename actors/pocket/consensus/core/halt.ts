import { powerOf } from '../../chain/consensus/validators.ts';
import { toHex } from '../../chain/encoding/hex.ts';
import { isLeader, type State } from './state.ts';
import { isDoubted } from './sync/peers.ts';
import { roundTimeMs } from './voting/pacemaker.ts';
import { isBeforeGenesis } from './voting/schedule.ts';

/** The most validators that a cause names. */
const MAX_NAMED = 5;

/**
 * Why the current height is not decided, as a code and its details. Call it only when the chain has stalled. Empty if
 * the network has decided the height, so that the delay is this node's own.
 */
export function describeHalt(s: State): string {
  if (s.decided || s.catchup) return '';
  if (isBeforeGenesis(s))
    return `BEFORE_GENESIS: the chain starts in ${Math.ceil((Number(s.tip.timestamp_ms) - s.nowMs) / 1_000)} s`;
  if (!s.isValidator) {
    const isAtTip =
      s.sync.heard &&
      s.sync.connected.length > 0 &&
      [...s.sync.peers.values()].every((peer) => !peer.isReachable || peer.max < s.height || isDoubted(peer));
    return isAtTip ? `PEERS_STALLED: no peer has block ${s.height}` : '';
  }
  const { round, phase, enteredMs, leader } = s.view;
  // After it has rejected a proposal, a validator waits for the others until their round ends.
  const patienceMs = s.lastRejection === null ? 2 * s.settings.resendMs : roundTimeMs(s) + s.settings.timeoutMs;
  if (phase !== 'timed' && s.nowMs - enteredMs > patienceMs) return describeSilent(s);
  if (s.lastRejection === 'time_ahead' || s.lastRejection === 'time_behind') {
    return `CLOCKS_DIFFER: proposals are ${s.lastRejection === 'time_ahead' ? 'ahead of' : 'behind'} this machine's clock`;
  }
  if (s.view.isDeferring && !isLeader(s)) {
    return `VALIDATORS_SILENT: the leader of round ${round} is needed, and has not proposed: ${toHex(leader.address)}`;
  }
  return `ROUNDS_FAIL: a quorum is present, but block ${s.height} is undecided in round ${round}`;
}

/**
 * Like `describeHalt`, for a chain that has not stalled by the measure of its empty interval.
 * @param seconds for how long transactions have waited for the block, or 0 if they are not overdue
 */
export function describeWait(s: State, seconds: number): string {
  const cause = seconds > 0 ? describeHalt(s) : '';
  return cause && `TRANSACTIONS_WAITING for ${seconds} s: ${cause}`;
}

function describeSilent({ validators, rounds, view }: State): string {
  const silent = validators.list
    .filter(({ address }) => (rounds.get(toHex(address)) ?? -1) < view.round)
    .sort((a, b) => Number(b.power - a.power));
  const percent = (100n * powerOf(validators, silent)) / validators.totalPower;
  const named = silent.slice(0, MAX_NAMED).map(({ address }) => toHex(address));
  const rest = silent.length > MAX_NAMED ? ` and ${silent.length - MAX_NAMED} more` : '';
  return `VALIDATORS_SILENT: ${percent}% of the voting power has not entered round ${view.round}: ${named.join(', ')}${rest}`;
}
