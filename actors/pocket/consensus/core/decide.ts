import { STEP_DECIDE } from '../../chain/consensus/consensus.ts';
import { equalBytes, toHex } from '../../chain/encoding/hex.ts';
import type { Tip } from '../../persistence/protocol.ts';
import { executedAfter, forgetAhead, isRunGrowing } from './ahead.ts';
import { isExecuted, obtain } from './blocks.ts';
import type { Decided } from './effect.ts';
import { enterHeight, learnPace } from './pacemaker.ts';
import type { Certified } from './rules.ts';
import { ask, cancelTimer, emit, forget, known, mayAsk, report, type State } from './state.ts';

/** Records a verified commit QC of the current height. A second one for a different block is a fork. */
export function decide(s: State, certified: Certified) {
  if (s.decided) return contradict(s, s.decided, certified.qc.blockHash);
  s.decided = certified;
  if (certified.qc.round === s.view.round) learnPace(s);
  forget(s, 'sign', 'propose');
  cancelTimer(s, 'view');
  cancelTimer(s, 'propose');
  s.view.step = STEP_DECIDE;
  report(s, { fact: 'step', step: STEP_DECIDE });
}

function contradict(s: State, decided: Certified, other: Uint8Array) {
  if (equalBytes(decided.qc.blockHash, other)) return;
  emit(s, {
    kind: 'fatal',
    code: 'CONSENSUS_FORK',
    message: `Two different blocks are certified at height ${s.height}: more validators are faulty than the protocol tolerates. Stop the network and compare the chains.`,
    data: { height: s.height, blockHash: toHex(decided.qc.blockHash), other: toHex(other) },
  });
}

/** Advances the decided block towards its commit: obtains the body, executes it, then commits it. */
export function commitDecided(s: State) {
  if (!s.decided) return;
  const found = obtain(s, s.decided.qc.blockHash);
  if (!found || !isExecuted(s, found) || !mayAsk(s, 'commit') || isRunGrowing(s, found)) return;
  const after = executedAfter(s, found.hash);
  const { qc, bytes } = after.at(-1)?.certified ?? s.decided;
  ask(s, { kind: 'commit', blockHash: qc.blockHash, commitQc: bytes, after });
}

/**
 * Handles a completed commit and enters the next height.
 * @param after later blocks that were committed together with the block of this height
 * @param validators the validator set of the next height
 */
export function committed(s: State, after: readonly Decided[], validators: Tip['validators']) {
  const { decided } = s;
  const found = decided && known(s, decided.qc.blockHash);
  if (!decided || !found) return;
  const synced = s.catchup !== null || !s.isValidator;
  const blocks = [{ header: found.block.header, certified: decided }, ...after];
  for (const { qc } of blocks.map(({ certified }) => certified)) {
    const { height, round, blockHash } = qc;
    report(s, { fact: 'committed', height, round, blockHash: toHex(blockHash), synced });
  }
  const { header, certified } = blocks.at(-1)!;
  const { height, stateHash, timestamp_ms } = header;
  const { qc, bytes: commitQc } = certified;
  const voters = [...s.validators.list];
  enterHeight(s, { height, blockHash: qc.blockHash, stateHash, timestamp_ms, commitQc, voters, validators });
}

export function commitFailed(s: State, code: string) {
  const found = s.decided && known(s, s.decided.qc.blockHash);
  if (code === 'BLOCK_NOT_STAGED' && found) {
    found.executed = false;
    forgetAhead(s);
  } else if (code === 'COMMIT_CONFLICT' && mayAsk(s, 'tip')) ask(s, { kind: 'tip' });
  else s.paused.add('commit');
}

/** Handles the tip that was reread after persistence disagreed with the core. Persistence is authoritative. */
export function tipRead(s: State, tip: Tip) {
  s.paused.add('commit').add('execute').add('propose');
  if (s.decided && tip.height === s.height) contradict(s, s.decided, tip.blockHash);
  if (tip.height !== s.tip.height || !equalBytes(tip.blockHash, s.tip.blockHash)) enterHeight(s, tip);
}
