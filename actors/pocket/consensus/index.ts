import { type Context, defineActor, listen } from '../../../runtime/actor.ts';
import { CodedError, hasCode, toErrorRecord } from '../../../runtime/errors.ts';
import { type SafetyRecord, signerProtocol } from '../../host/signer/protocol.ts';
import {
  decodeConsensusMessage,
  encodeConsensusMessage,
  verifyConsensusMessage,
} from '../chain/consensus/consensus.ts';
import { equalBytes, toHex } from '../chain/encoding/hex.ts';
import type { Genesis } from '../chain/state/genesis.ts';
import { p2pProtocol } from '../p2p/protocol.ts';
import { persistenceProtocol } from '../persistence/protocol.ts';
import { utilityProtocol } from '../utility/protocol.ts';
import { accuse } from './accuse.ts';
import { failure, heightTrace, type Peers, persist, put } from './asking.ts';
import type { ConsensusStart } from './config.ts';
import { votersAt } from './core/certificates.ts';
import type { Ask, Effect, Fact } from './core/effect.ts';
import { isStale } from './core/inbox.ts';
import type { Input, TimerName } from './core/input.ts';
import { isSpare } from './core/relay.ts';
import type { HeardMessage } from './core/relay-state.ts';
import { hotpokt } from './core/rules.ts';
import { known, type Settings, type State } from './core/state.ts';
import { begin, isWanted, step } from './core/step.ts';
import { isSyncing, syncView } from './core/sync.ts';
import { Earshot } from './earshot.ts';
import { HeightSpans } from './height-spans.ts';
import { circumstancesOf, Journal } from './journal.ts';
import { consensusMetrics } from './metrics.ts';
import { type ConsensusState, consensusProtocol, STEPS_TOLD_ms } from './protocol.ts';
import { Reporter } from './reporter.ts';
import { SignerNews } from './signer-news.ts';

/** Asks that are a part of a block's way, by the name of their phase. */
const TIMED: Partial<Record<Ask['kind'], string>> = {
  sign: 'sign',
  propose: 'propose',
  execute: 'execute',
  commit: 'commit_db',
};

/** Of a signer that does not tell: it refuses by itself what its record forbids. */
const NOTHING_SIGNED: SafetyRecord = { height: 0n, round: 0, step: 0, prepareQc: null, lockedQc: null };

/** Null where the signer is another process, and away. */
function unlessAway<T>(answer: Promise<T>): Promise<T | null> {
  return answer.catch((error: unknown) => {
    if (hasCode(error, 'SIGNER_UNREACHABLE')) return null;
    throw error;
  });
}

/** How often it is looked whether blocks come. */
const WATCH_ms = 60_000;
/** A signer that is there takes milliseconds to follow a change of the validators. */
const SIGNER_PATIENCE_ms = 1_000;

/** Feeds the core with what arrives and does what it answers. */
class Shell {
  readonly #context: Context<typeof consensusProtocol, ConsensusStart>;
  readonly #genesis: Genesis;
  readonly #peers: Peers;
  readonly #reporter: Reporter;
  readonly #news: SignerNews;
  readonly #timers = new Map<TimerName, () => void>();
  #state: State | null = null;
  #journal: Journal | null = null;
  /** Reported before the core was there. */
  #mempool: number | null = null;
  readonly #earshot: Earshot;
  /** Where traces are recorded. */
  readonly #spans: HeightSpans | undefined;
  /** Validators whose messages peers want to have passed on. */
  #wanted: readonly Uint8Array[] = [];
  /** Until when somebody wants to hear of every step, ms. */
  #followed_ms = Number.NEGATIVE_INFINITY;
  #stopped = false;
  #cancelWatch = (): void => undefined;

  constructor(context: Context<typeof consensusProtocol, ConsensusStart>) {
    this.#context = context;
    this.#genesis = context.config.genesis;
    this.#peers = {
      signer: context.peer(signerProtocol),
      persistence: context.peer(persistenceProtocol),
      utility: context.peer(utilityProtocol),
      p2p: context.peer(p2pProtocol),
    };
    this.#news = new SignerNews({
      signer: this.#peers.signer,
      persistence: this.#peers.persistence,
      clock: context.clock,
      log: context.log,
      isWanted: () => !this.#stopped,
    });
    const metrics = consensusMetrics(context.metrics, () => this.#state && syncView(this.#state));
    this.#reporter = new Reporter(metrics, context.log, context.clock);
    const { clock, tracer } = context;
    this.#spans = tracer && new HeightSpans(tracer, clock, this.#genesis.networkId);
    this.#earshot = new Earshot(context.clock, this.#genesis.emptyBlockInterval_ms);
  }

  /**
   * Reads what the state is rebuilt from: the chain's tip and the signer's record. A remote signer may be away for longer
   * than getting ready may take: the chain is followed without its record until it is back.
   */
  async ready(): Promise<void> {
    this.#watch();
    const { signer } = this.#peers;
    const identity = await this.#read(() => unlessAway(this.#noting(signer.ask('identity', {}))));
    const record = identity && (await this.#read(() => unlessAway(this.#noting(signer.ask('record', {})))));
    if (identity) await this.#begin(identity.address, record ?? NOTHING_SIGNED);
    if (record || this.#stopped) return;
    this.#context.log.warn('the remote signer is away: this node takes no part in consensus until it is there');
    this.#whenBack().catch((error) => this.#context.fail(error));
  }

  /** Where the signer turns out to have signed at the present height already, its lock is to be kept: begins anew. */
  async #whenBack(): Promise<void> {
    const { signer } = this.#peers;
    const identity = await this.#read(() => this.#noting(signer.ask('identity', {})));
    const record = await this.#read(() => this.#noting(signer.ask('record', {})));
    if (!identity || !record) return;
    this.#reporter.signs();
    if (!this.#state || this.#state.height === record.height) await this.#begin(identity.address, record);
  }

  /** Whatever the signer fails of tells whether anything is signed. */
  #noting<T>(asked: Promise<T>): Promise<T> {
    return asked.catch((error: unknown) => {
      this.#reporter.failedToSign(toErrorRecord(error));
      throw error;
    });
  }

  #read<T>(once: () => Promise<T>): Promise<T | null> {
    return persist(this.#context.clock, () => !this.#stopped, once);
  }

  async #begin(self: Uint8Array, record: SafetyRecord): Promise<void> {
    const { clock, config, log } = this.#context;
    await this.#soon(this.#news.follow());
    const tip = await this.#read(() => this.#peers.persistence.ask('tip', {}));
    if (this.#stopped || !tip) return;
    this.#forgetState();
    const settings = this.#settings(self);
    const { manual } = config.consensus;
    this.#journal = this.#openJournal(settings);
    const start = { settings, rules: hotpokt, tip, record, manual, mempool: this.#mempool ?? 0 };
    // Without the record nobody can tell whether the journal is newer than it.
    const recovered = record === NOTHING_SIGNED ? null : this.#journal?.recover(start, clock.now());
    const { state, effects } = recovered ?? begin(start, clock.now());
    this.#state = state;
    this.#journal?.follow(state);
    const facts = { height: state.height, round: state.view.round, validator: state.selfHex, manual };
    if (state.isValidator) log.info(facts, 'consensus started');
    else
      log.warn(
        facts,
        'the key of this node is not a validator now: it follows the chain, and takes no part in consensus',
      );
    void this.#news.lookBack(tip);
    this.#perform(effects);
    this.input({ kind: 'peers', addresses: this.#earshot.connected });
    this.input({ kind: 'wanted', addresses: this.#wanted });
    if (this.#mempool !== null) this.mempool(this.#mempool);
    this.#tellQuorum();
  }

  /** Of a node that only follows, the validators need not be connected. */
  #tellQuorum() {
    const state = this.#state;
    if (!state?.isValidator) return;
    const facts = { peers: this.#earshot.connected.length, validators: state.validators.list.length };
    this.#reporter.quorum(this.#earshot.hasQuorum(state.validators, state.settings.self), facts);
  }

  /** Tells of a standstill once a minute, for whoever reads the log later. */
  #watch() {
    this.#cancelWatch = this.#context.clock.after(WATCH_ms, () => {
      if (!this.#context.config.consensus.manual) this.#reporter.standstill(this.#genesis.emptyBlockInterval_ms);
      this.#watch();
    });
  }

  /** Leaves nothing that a former state could be reminded by. */
  #forgetState(): void {
    this.#state = null;
    for (const cancel of this.#timers.values()) cancel();
    this.#timers.clear();
    this.#journal?.close();
    this.#journal = null;
  }

  /** A node whose journal cannot be opened does not start; one that runs rather loses rounds when its actors die. */
  #openJournal(settings: Settings): Journal | null {
    const { config, incarnation, log } = this.#context;
    const { journal_file, journal_max_mb, manual } = config.consensus;
    if (journal_file === '') return null;
    const { journal: metrics } = this.#reporter.metrics;
    const circumstances = circumstancesOf(config.version, manual, settings);
    try {
      return Journal.open({ path: journal_file, maxBytes: journal_max_mb << 20, circumstances, metrics, log });
    } catch (error) {
      if (incarnation === 1) throw error;
      const { code, message, data } = toErrorRecord(error);
      log.error({ code, ...data }, message);
      metrics.failures.inc();
      return null;
    }
  }

  input(input: Input) {
    const state = this.#state;
    if (this.#stopped || !state) return;
    if (!state.isValidator) this.#earshot.follows();
    const now_ms = this.#context.clock.now();
    this.#journal?.append(state, input, now_ms);
    const effects = step(state, input, now_ms);
    this.#journal?.follow(state);
    this.#perform(effects);
  }

  mempool(transactions: number) {
    this.#mempool = transactions;
    this.input({ kind: 'mempool', transactions });
  }

  /** Decodes and verifies before the core sees anything. */
  receive(from: Uint8Array, bytes: Uint8Array) {
    this.#reporter.metrics.received.inc();
    const message = this.#validated(from, bytes);
    if (!message) return;
    if (message.via) this.#earshot.heard(message.address);
    this.input({ kind: 'message', message });
  }

  connected(validators: number, addresses: readonly Uint8Array[]) {
    this.#earshot.connected = addresses;
    this.#reporter.connected(addresses.length);
    this.#reporter.metrics.validators.set(validators);
    this.input({ kind: 'peers', addresses });
    this.#tellQuorum();
  }

  /** Peers have told whose messages they cannot get from their authors. */
  wanted(addresses: readonly Uint8Array[]) {
    this.#wanted = addresses;
    this.input({ kind: 'wanted', addresses });
  }

  trigger(): { height: bigint; round: number } {
    const state = this.#running();
    if (!state.manual) {
      throw new CodedError('NOT_MANUAL', 'Switch this node to manual mode first: in automatic mode views start alone.');
    }
    this.input({ kind: 'trigger' });
    return { height: state.height, round: state.view.round };
  }

  setManual(manual: boolean): { manual: boolean } {
    this.#running();
    this.input({ kind: 'setManual', manual });
    return { manual };
  }

  view(): ConsensusState {
    const state = this.#running();
    const { height, view, manual } = state;
    const leader = toHex(view.leader.address);
    const { round, step, leads } = view;
    return {
      height,
      round,
      step,
      leader,
      isLeader: leads,
      manual,
      syncing: isSyncing(state),
      // Who only follows needs one peer that has the blocks.
      quorum: !state.isValidator || this.#earshot.hasQuorum(state.validators, state.settings.self),
      sync: syncView(state),
      // Of any other node nothing is asked that would show that it could sign again.
      signer: state.isValidator ? this.#reporter.refusal : '',
      // Where views are triggered by hand, blocks come when somebody wants them.
      stalled_s: manual ? 0 : this.#reporter.stalled_s(this.#genesis.emptyBlockInterval_ms),
      alone_s: this.#isOnlyValidator() ? 0 : this.#reporter.alone_s,
    };
  }

  #isOnlyValidator(): boolean {
    const { validators, isValidator } = this.#running();
    return isValidator && validators.list.length === 1;
  }

  stop() {
    this.#stopped = true;
    this.#cancelWatch();
    this.#forgetState();
  }

  #validated(from: Uint8Array, bytes: Uint8Array): HeardMessage | null {
    try {
      const said = decodeConsensusMessage(bytes);
      const message = equalBytes(said.address, from) ? said : { ...said, via: from };
      const reason = this.#refusal(message);
      if (!reason) {
        verifyConsensusMessage(message, votersAt(this.#running(), message.height));
        return message;
      }
      this.#reporter.report({ fact: 'drop', reason });
    } catch (error) {
      if (!(error instanceof CodedError)) throw error;
      this.#reporter.report({ fact: 'drop', reason: error.code });
      // Nobody passes on what it has not verified.
      if (error.code === 'CONSENSUS_SIGNATURE_INVALID') this.#do({ kind: 'accuse', address: from, reason: error.code });
      this.#context.log.debug({ from: toHex(from), code: error.code }, 'consensus message refused');
    }
    return null;
  }

  /** Why a message is dropped before its signature is looked at. */
  #refusal(message: HeardMessage): string | null {
    if (!this.#state) return 'starting';
    if (message.networkId !== this.#genesis.networkId) return 'other_network';
    if (isStale(this.#state, message)) return 'stale';
    return isSpare(this.#state, message, this.#context.clock.now()) ? 'copy' : null;
  }

  #running(): State {
    if (this.#state) return this.#state;
    const { refusal } = this.#reporter;
    // Without the signer nobody knows who this validator is: it can be away for long, and the operator has to know.
    const waits = refusal === '' ? 'is reading its state; ask again in a moment' : `waits for its signer: ${refusal}`;
    throw new CodedError('CONSENSUS_STARTING', `Consensus ${waits}.`);
  }

  #settings(self: Uint8Array): Settings {
    const { networkId, blockInterval_ms, emptyBlockInterval_ms, maxBlockBytes, leaderElection } = this.#genesis;
    const { timeout_ms, timeout_cap_ms, resend_ms, max_clock_drift_ms, snapshot_threshold_blocks } =
      this.#context.config.consensus;
    return {
      networkId,
      self,
      blockInterval_ms,
      emptyBlockInterval_ms,
      maxBlockBytes,
      timeout_ms,
      timeoutCap_ms: timeout_cap_ms,
      resend_ms,
      maxClockDrift_ms: max_clock_drift_ms,
      election: leaderElection,
      snapshotThreshold_blocks: snapshot_threshold_blocks,
    };
  }

  #perform(effects: readonly Effect[]) {
    for (const effect of effects) this.#do(effect);
  }

  #do(effect: Effect) {
    const { p2p } = this.#peers;
    const { metrics } = this.#reporter;
    switch (effect.kind) {
      case 'ask':
        this.#ask(effect.id, effect.ask).catch((error) => this.#context.fail(error));
        return;
      case 'send':
        metrics.sent.inc({ how: 'send' });
        if (!p2p.tell('send', { to: effect.to, message: encodeConsensusMessage(effect.message) })) metrics.unsent.inc();
        return;
      case 'broadcast':
        metrics.sent.inc({ how: 'broadcast' });
        if (!p2p.tell('broadcast', { message: encodeConsensusMessage(effect.message) })) metrics.unsent.inc();
        return;
      case 'relay':
        p2p.tell('relay', {
          author: effect.message.address,
          from: effect.from,
          message: encodeConsensusMessage(effect.message),
        });
        return;
      case 'accuse':
        p2p.tell('accuse', { address: effect.address, reason: effect.reason });
        return;
      case 'setTimer':
        return this.#setTimer(effect.timer, effect.token, effect.delay_ms);
      case 'cancelTimer':
        this.#timers.get(effect.timer)?.();
        return;
      case 'evidence':
        accuse(effect.evidence, {
          genesis: this.#genesis,
          utility: this.#peers.utility,
          clock: this.#context.clock,
          log: this.#context.log,
          isWanted: (until) => !this.#stopped && this.#running().height <= until,
        }).catch((error) => this.#context.fail(error));
        return;
      case 'setChanged':
        void this.#news.show(effect.shown);
        return;
      case 'recognize':
        void this.#news.recognize(effect.message);
        return;
      case 'fact':
        this.#announce(effect.fact);
        this.#spans?.heard(effect.fact);
        return this.#reporter.report(effect.fact);
      case 'fatal':
        this.#context.log.fatal({ code: effect.code, ...effect.data }, effect.message);
        this.#context.fail(new CodedError(effect.code, effect.message, effect.data));
    }
  }

  follow() {
    this.#followed_ms = this.#context.clock.monotonic_ms() + STEPS_TOLD_ms;
  }

  #announce(fact: Fact) {
    if (fact.fact === 'step') this.#tellStep(fact.step);
    if (fact.fact !== 'view' && fact.fact !== 'elected') return;
    const { height, round, leader } = fact;
    this.#context.emit('view', { height, round, leader });
  }

  #tellStep(step: number) {
    if (!this.#state || this.#context.clock.monotonic_ms() > this.#followed_ms) return;
    const { height, view } = this.#state;
    this.#context.emit('step', { height, round: view.round, step, leader: toHex(view.leader.address) });
  }

  async #ask(id: number, ask: Ask): Promise<void> {
    const { clock } = this.#context;
    const state = this.#running();
    const since_ns = clock.monotonic_ns();
    const wanted = () => !this.#stopped && this.#state === state && isWanted(state, id);
    const trace = heightTrace(this.#genesis.networkId, state.height);
    const answer = await persist(clock, wanted, () => this.#noting(put(this.#peers, id, ask, trace))).catch((error) =>
      failure(id, error),
    );
    if (answer?.kind === 'committed' && ask.kind === 'commit') await this.#tellSigner(state, ask);
    if (answer?.kind === 'signed') this.#reporter.signs();
    if (!answer || this.#state !== state) return;
    const phase = TIMED[ask.kind];
    if (phase && answer.kind !== 'failed') this.#reporter.timed(phase, since_ns);
    this.input(answer);
  }

  /** Of a block that is committed: the signer has to know who decides the next before it is asked to sign there. */
  async #tellSigner(state: State, { commitQc, after }: Extract<Ask, { kind: 'commit' }>): Promise<void> {
    const first = state.decided && known(state, state.decided.qc.blockHash);
    const headers = [...(first ? [first.block.header] : []), ...after.map(({ header }) => header)];
    // Those of the parents: in the header they have the late votes, too.
    for (const { quorumCertificate } of headers)
      if (quorumCertificate.length > 0) this.#news.witness(quorumCertificate);
    this.#news.witness(commitQc);
    const changes = headers.some(({ valSetHash, nextValSetHash }) => !equalBytes(valSetHash, nextValSetHash));
    if (changes) await this.#soon(this.#news.follow());
  }

  /** A signer that is away is not waited for: it refuses what it does not understand, and is asked again. */
  async #soon(work: Promise<void>): Promise<void> {
    await Promise.race([work, new Promise<void>((resolve) => this.#context.clock.after(SIGNER_PATIENCE_ms, resolve))]);
  }

  #setTimer(timer: TimerName, token: number, delay_ms: number) {
    this.#timers.get(timer)?.();
    const fire = () => {
      try {
        this.input({ kind: 'timer', timer, token });
      } catch (error) {
        this.#context.fail(error);
      }
    };
    this.#timers.set(timer, this.#context.clock.after(delay_ms, fire));
  }
}

export default defineActor<typeof consensusProtocol, ConsensusStart>({
  protocol: consensusProtocol,
  uses: [signerProtocol, persistenceProtocol, utilityProtocol, p2pProtocol],
  listens: [utilityProtocol, p2pProtocol],
  start(context) {
    const shell = new Shell(context);
    return {
      tell: { follow: () => shell.follow() },
      ask: {
        state: () => shell.view(),
        trigger: () => shell.trigger(),
        setManual: ({ manual }) => shell.setManual(manual),
      },
      on: {
        ...listen(utilityProtocol, { mempool: ({ transactions }) => shell.mempool(transactions) }),
        ...listen(p2pProtocol, {
          consensusMessage: ({ from, message }) => shell.receive(from, message),
          connected: ({ validators, addresses }) => shell.connected(validators, addresses),
          wanted: ({ addresses }) => shell.wanted(addresses),
        }),
      },
      ready: () => shell.ready(),
      rebound: () => shell.input({ kind: 'rebound' }),
      stop: () => shell.stop(),
    };
  },
});
