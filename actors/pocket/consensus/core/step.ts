import { CodedError } from '../../../../runtime/errors.ts';
import { STEP_NEWROUND } from '../../chain/consensus/consensus.ts';
import { validatorSet } from '../../chain/consensus/validators.ts';
import { toHex } from '../../chain/encoding/hex.ts';
import { executeAhead, triedAhead } from './ahead.ts';
import { nextSource, others, searched } from './blocks.ts';
import { certify } from './certificates.ts';
import { commitDecided, commitFailed, committed, tipRead } from './decide.ts';
import type { Ask, Effect } from './effect.ts';
import { receive, takeWaiting } from './inbox.ts';
import type { Input, TimerName } from './input.ts';
import { leadOn, proposed } from './leader.ts';
import { enterView, followOthers, newView, timeView, trigger, viewTimedOut } from './pacemaker.ts';
import { newRelay } from './relay-state.ts';
import { executionFailed } from './replica.ts';
import type { Certified } from './rules.ts';
import { repeat, signed, signFailed, speak } from './speech.ts';
import { ask, clock_ms, drop, emit, isOpen, known, mayAsk, report, type Start, type State, setTimer } from './state.ts';
import { isSyncAsk, measureProgress, syncAnswered, synchronize } from './sync.ts';
import { peersConnected } from './sync-peers.ts';
import { newSync } from './sync-state.ts';

/** A new state and its initial effects. */
export interface Begun {
  state: State;
  effects: Effect[];
}

/** Creates the state at startup, or after a restart without a usable journal. */
export function begin(start: Start, now_ms: number): Begun {
  const s = initialState(start, now_ms);
  const { record } = start;
  let round = 0;
  if (record.height === s.height) {
    s.prepareQc = restored(s, record.prepareQc);
    s.lockedQc = restored(s, record.lockedQc);
    // The other messages of that round are lost, and the signer would refuse to contradict them: skip the round.
    round = record.step > STEP_NEWROUND ? record.round + 1 : record.round;
  }
  enterView(s, round, 'height');
  s.view.started = !s.manual;
  setTimer(s, 'tick', s.settings.resend_ms);
  return { state: s, effects: settle(s) };
}

/** Processes one input. Mutates `s` and returns the effects that the shell must perform. */
export function step(s: State, input: Input, now_ms: number): Effect[] {
  // Setting the clock back must not extend any timeout, so the lost time is added to all later readings.
  s.setBack_ms += Math.max(0, clock_ms(s) - now_ms);
  s.now_ms = now_ms + s.setBack_ms;
  s.out = [];
  handle(s, input);
  return settle(s);
}

/** True while the core is still waiting for the response to this request. */
export function isWanted(s: State, id: number): boolean {
  return s.asks.has(id);
}

/** The state before the first input. */
export function initialState(start: Start, now_ms: number): State {
  const { settings, rules, tip, manual, mempool } = start;
  const height = tip.height + 1n;
  const selfHex = toHex(settings.self);
  const validators = validatorSet(tip.validators);
  return {
    settings,
    rules,
    selfHex,
    voters: validatorSet(tip.voters),
    validators,
    isValidator: validators.byAddress(selfHex) !== undefined,
    now_ms,
    setBack_ms: 0,
    pace_ms: 0,
    lastTook_ms: 0,
    out: [],
    nextNumber: 1,
    asks: new Map(),
    paused: new Set(),
    draft: null,
    timers: new Map(),
    tip,
    height,
    view: newView({ settings, validators, selfHex, height, now_ms }, 0),
    prepareQc: null,
    lockedQc: null,
    decided: null,
    blocks: new Map(),
    search: null,
    catchup: null,
    sync: newSync(height, now_ms),
    source: 0,
    rounds: new Map(),
    proofs: new Map(),
    forgers: new Set(),
    reminded: new Set(),
    buffer: new Map(),
    verified: new Map(),
    due: null,
    commitVotes: new Map(),
    statements: new Map(),
    accused: new Map(),
    lastDecide: null,
    mempool,
    manual,
    relay: newRelay(),
  };
}

/** Verifies a certificate from the signer's record. An invalid one is fatal, because a lock must never be dropped. */
function restored(s: State, bytes: Uint8Array | null): Certified | null {
  if (!bytes) return null;
  const certified = certify(s, bytes);
  if (certified && certified.qc.height === s.height) return certified;
  throw new CodedError(
    'CONSENSUS_LOCK_INVALID',
    "The signer's record contains a certificate that this network's validators did not sign. Check that the key, the record and the genesis file belong to the same network.",
    { height: s.height },
  );
}

function handle(s: State, input: Input) {
  switch (input.kind) {
    case 'message':
      return receive(s, input.message);
    case 'timer':
      return timerFired(s, input.timer, input.token);
    case 'mempool':
      s.mempool = input.transactions;
      return;
    case 'rebound':
      s.paused.clear();
      s.view.lead.silences = 0;
      return repeat(s);
    case 'recovered':
      return recovered(s);
    case 'peers':
      return peersConnected(s, input.addresses);
    case 'wanted':
      s.relay.wanted = new Set(input.addresses.map(toHex));
      return;
    case 'trigger':
      return trigger(s);
    case 'setManual':
      s.manual = input.manual;
      if (!s.manual && !s.catchup) s.view.started = true;
      return;
    default:
      return answered(s, input);
  }
}

type Answer = Extract<Input, { id: number }>;

function answered(s: State, input: Answer) {
  const question = s.asks.get(input.id);
  if (!question) return drop(s, 'late_answer');
  s.asks.delete(input.id);
  if (isSyncAsk(question)) return syncAnswered(s, question, input);
  if (input.kind === 'failed') return failed(s, question, input.code, input.message);
  switch (input.kind) {
    case 'signed':
      return signed(s, input.signature);
    case 'proved':
      s.view.proof = input.proof;
      return;
    case 'proposed':
      return proposed(s, input.block);
    case 'executed':
      return executed(s, question);
    case 'committed':
      if (question.kind === 'commit') committed(s, question.after, input.validators);
      return;
    case 'block':
      if (question.kind === 'load' || question.kind === 'fetchBlock') searched(s, question, input.block);
      return;
    case 'tip':
      return tipRead(s, input.tip);
    default:
  }
}

function executed(s: State, question: Ask) {
  if (question.kind !== 'execute') return;
  const found = known(s, question.blockHash);
  if (found) found.executed = true;
  else triedAhead(s, question.blockHash, 'executed');
}

function failed(s: State, question: Ask, code: string, message: string) {
  if (question.kind === 'execute' && !known(s, question.blockHash)) {
    triedAhead(s, question.blockHash, 'failed');
    return drop(s, 'ahead_failed');
  }
  if (question.kind !== 'fetchBlock' || code !== 'PEER_UNREACHABLE') {
    report(s, { fact: 'failed', ask: question.kind, code, message });
  }
  switch (question.kind) {
    case 'sign':
      return signFailed(s, code);
    case 'commit':
      return commitFailed(s, code);
    case 'fetchBlock':
      if (s.search) s.search.asked += 1;
      return nextSource(s);
    case 'execute':
      if (code === 'BLOCK_INVALID') return executionFailed(s, question.blockHash, message);
      break;
    default:
  }
  s.paused.add(question.kind);
  if (code === 'PARENT_UNKNOWN' && mayAsk(s, 'tip')) ask(s, { kind: 'tip' });
}

function timerFired(s: State, timer: TimerName, token: number) {
  if (s.timers.get(timer)?.token !== token) return;
  s.timers.delete(timer);
  if (timer === 'propose') s.view.lead.due_ms = null;
  if (timer === 'tick') tick(s);
  else if (timer === 'view' && isOpen(s)) viewTimedOut(s);
}

/** After a journal replay: resends pending requests, restarts the timers and resends the last messages. */
function recovered(s: State) {
  const { view, height, now_ms } = s;
  report(s, { fact: 'view', height, round: view.round, leader: toHex(view.leader.address), cause: 'recovery' });
  report(s, { fact: 'step', step: view.step });
  for (const [id, question] of s.asks) emit(s, { kind: 'ask', id, ask: question });
  for (const [timer, { set_ms, delay_ms }] of [...s.timers]) {
    setTimer(s, timer, Math.max(0, set_ms + delay_ms - now_ms));
  }
  s.paused.clear();
  s.view.lead.silences = 0;
  repeat(s);
}

/** Nothing was sent for `resend_ms`: resends the last messages and retries failed requests. */
function tick(s: State) {
  s.paused.clear();
  s.proofs.clear();
  s.reminded.clear();
  s.relay.passed.clear();
  if (s.search && s.search.asked >= others(s).length) s.search = null;
  measureProgress(s);
  s.view.lead.silences++;
  repeat(s);
  setTimer(s, 'tick', s.settings.resend_ms);
}

/** Makes all the progress that the state allows. The loop ends because each pass consumes a buffered message. */
function settle(s: State): Effect[] {
  synchronize(s);
  do {
    if (isFollowing(s)) followOthers(s);
  } while (takeWaiting(s));
  if (s.sync.snapshot?.stage !== 'closing') {
    commitDecided(s);
    executeAhead(s);
  }
  if (isOpen(s)) {
    timeView(s);
    leadOn(s);
  }
  speak(s);
  return s.out;
}

function isFollowing(s: State): boolean {
  return s.isValidator && s.decided === null && s.catchup === null;
}
