import type { Logger } from 'pino';
import { RateLimiter } from '../../../net/rate.ts';
import type { Clock } from '../../../runtime/clock.ts';
import { type ErrorRecord, toErrorRecord } from '../../../runtime/errors.ts';
import type { Fact, SyncPhase } from './core/effect.ts';
import type { ConsensusMetrics } from './metrics.ts';

/** Steps by number, as metrics and traces name them. */
export const PHASES = ['', 'newround', 'prepare', 'precommit', 'commit', 'decide'];

const SYNC_PHASES: readonly SyncPhase[] = ['unsynced', 'sync_mode', 'pacemaker', 'synced'];
const PHASE_TEXTS: Readonly<Record<SyncPhase, string>> = {
  unsynced: 'not in sync: nobody serves what is missing here',
  sync_mode: 'behind the network: syncing',
  pacemaker: 'in sync with the network: taking part',
  synced: 'in sync with the network: following',
};

/** Without a block for longer, something is wrong: rounds that fail take seconds each. */
const MIN_PATIENCE_s = 60;
const PATIENCE_BLOCKS = 10;
/** Without a peer for longer, something is wrong: a restart of either side takes seconds. */
const LONELINESS_s = 60;

/** Lines of the log about a lasting refusal: the first, and then one a minute. */
const REMINDERS = { perSecond: 1 / 60, burst: 1 };
/** Codes that follow each other, and requests that fail of them. */
const MAX_REMINDERS = 32;

/** Peers with figures of their own. Anybody can connect under new keys, and a metric forgets no label. */
const MAX_COUNTED_PEERS = 100;
const OTHER_PEERS = 'other';

/** Refusals of the signer that more than one message meets. The others are the safety rules at work. */
function isLasting(code: string): boolean {
  return code === 'SIGN_BELOW_FLOOR' || code.startsWith('SIGNER_');
}

/** Turns the facts of the core into metrics and logs. */
export class Reporter {
  readonly metrics: ConsensusMetrics;
  readonly #log: Logger;
  readonly #clock: Clock;
  readonly #reminders = new RateLimiter(REMINDERS, MAX_REMINDERS);
  readonly #countedPeers = new Set<string>();
  #phase: { step: number; since_ns: bigint } | null = null;
  /** When the last block was committed, or this actor began. */
  #block_ns: bigint;
  /** When the last peer was lost, or this actor began; null while there is one. */
  #alone_ns: bigint | null;
  /** Whether enough validators are connected; null while nobody has asked. */
  #quorum: boolean | null = null;
  /** What keeps the signer from signing; null while it signs. */
  #refusal: ErrorRecord | null = null;

  constructor(metrics: ConsensusMetrics, log: Logger, clock: Clock) {
    this.metrics = metrics;
    this.#log = log;
    this.#clock = clock;
    this.#block_ns = clock.monotonic_ns();
    this.#alone_ns = this.#block_ns;
    metrics.signs.set(1);
  }

  /** Why nothing is signed, for people; empty while the signer signs. */
  get refusal(): string {
    return this.#refusal ? `${this.#refusal.code}: ${this.#refusal.message}` : '';
  }

  /** Whole seconds since a block came if that is long ago; else 0. @param interval_ms of blocks, at most */
  stalled_s(interval_ms: number): number {
    const passed_s = this.#secondsSince(this.#block_ns);
    const patience_s = Math.max(MIN_PATIENCE_s, (PATIENCE_BLOCKS * interval_ms) / 1_000);
    return passed_s > patience_s ? Math.floor(passed_s) : 0;
  }

  /** Whole seconds since the last peer was lost if that is long ago; else 0. */
  get alone_s(): number {
    const passed_s = this.#alone_ns === null ? 0 : this.#secondsSince(this.#alone_ns);
    return passed_s > LONELINESS_s ? Math.floor(passed_s) : 0;
  }

  /** @param peers with which messages go both ways */
  connected(peers: number) {
    if (peers > 0) this.#alone_ns = null;
    else this.#alone_ns ??= this.#clock.monotonic_ns();
  }

  /** Says when too few validators are connected for a block, and when enough are again. */
  quorum(has: boolean, facts: { peers: number; validators: number }) {
    if (has === this.#quorum) return;
    const text = 'waiting for validators: blocks need more than two thirds of them';
    if (has) this.#goesOn();
    else if (this.#quorum === null) this.#log.info(facts, text);
    else this.#log.warn(facts, text);
    this.#quorum = has;
  }

  /** Enough are connected, or were heard through others: a block proves it, too. */
  #goesOn() {
    if (this.#quorum === false) this.#log.info('enough validators are there: blocks go on');
    this.#quorum = true;
  }

  /** Says that nothing was committed for long. @param interval_ms of blocks, at most */
  standstill(interval_ms: number) {
    const stalled_s = this.stalled_s(interval_ms);
    if (stalled_s === 0) return;
    const facts = { seconds: stalled_s, peers: this.#alone_ns === null, quorum: this.#quorum === true };
    this.#log.warn(facts, `no new block for ${stalled_s} s: \`potoroo status\` tells what is missing`);
  }

  /** The signer has signed, or is back: what it is asked next tells whether it signs. */
  signs() {
    if (!this.#refusal) return;
    this.#refusal = null;
    this.metrics.signs.set(1);
    this.#log.info('the signer answers again');
  }

  /** What the signer was asked failed: it counts if the next question will fail of the same. */
  failedToSign(failure: ErrorRecord) {
    const { code, message } = failure;
    if (!isLasting(code)) return;
    const isReminder = this.#refusal?.code === code;
    this.#refusal = failure;
    this.metrics.signs.set(0);
    const mayRemind = this.#mayRemind(code);
    if (isReminder && !mayRemind) return;
    this.#log.error({ code }, `this validator signs nothing: ${message}`);
  }

  /** Passes a response through, and records a failure that shows that the signer cannot sign. */
  watchSigner<T>(response: Promise<T>): Promise<T> {
    return response.catch((error: unknown) => {
      this.failedToSign(toErrorRecord(error));
      throw error;
    });
  }

  report(fact: Fact) {
    const { metrics } = this;
    switch (fact.fact) {
      case 'view':
        return this.#view(fact);
      case 'elected':
        return this.#log.debug(fact, 'a better candidate leads the view');
      case 'step':
        return this.#step(fact.step);
      case 'committed':
        this.#block_ns = this.#clock.monotonic_ns();
        if (!fact.synced) this.#goesOn();
        metrics.blocks.inc({ how: fact.synced ? 'sync' : 'vote' });
        return this.#log.debug(fact, 'block decided and committed');
      case 'drop':
        return metrics.dropped.inc({ reason: fact.reason });
      case 'timeout':
        metrics.timeouts.inc();
        return this.#log.info(fact, 'view timed out');
      case 'behind':
        return this.#log.debug(fact, 'blocks are decided that are missing here');
      case 'caughtUp':
        return this.#log.debug(fact, 'no decided block is missing here');
      case 'phase':
      case 'progress':
      case 'fetched':
      case 'snapshot':
        return this.#sync(fact);
      default:
        return this.#trouble(fact);
    }
  }

  /** Measures a request that is part of a block's way. */
  timed(phase: string, since_ns: bigint) {
    this.metrics.phase_seconds.observe({ phase }, this.#secondsSince(since_ns));
  }

  #view(fact: Extract<Fact, { fact: 'view' }>) {
    this.metrics.height.set(Number(fact.height));
    this.metrics.round.set(fact.round);
    this.metrics.views.inc({ cause: fact.cause });
    // The phases of a failed round say how long a timeout is, not how long a phase takes.
    if (fact.cause !== 'height') this.#phase = null;
    this.#log.debug(fact, 'view entered');
  }

  #step(step: number) {
    const name = this.#phase && PHASES[this.#phase.step];
    if (this.#phase && name) this.timed(name, this.#phase.since_ns);
    this.#phase = { step, since_ns: this.#clock.monotonic_ns() };
    this.metrics.step.set(step);
  }

  #sync(fact: Extract<Fact, { fact: 'phase' | 'progress' | 'fetched' | 'snapshot' }>) {
    const { metrics } = this;
    if (fact.fact === 'phase') {
      for (const phase of SYNC_PHASES) metrics.syncPhase.set({ state: phase }, phase === fact.to ? 1 : 0);
      metrics.syncing.set(fact.to === 'sync_mode' ? 1 : 0);
      if (fact.to === 'pacemaker' && this.#refusal)
        this.#log.warn({ ...fact, signer: this.refusal }, 'in sync with the network, but the signer signs nothing');
      else this.#log.info(fact, PHASE_TEXTS[fact.to]);
    } else if (fact.fact === 'progress') {
      const left = fact.eta_s === null ? 'no end in sight' : `${fact.eta_s} s to go`;
      this.#log.info(fact, `syncing: ${fact.height} of ${fact.target}, ${fact.rate_blocks_per_s} blocks/s, ${left}`);
    } else if (fact.fact === 'fetched') {
      const peer = this.#counted(fact.address);
      metrics.syncRequests.inc({ peer, outcome: fact.outcome });
      metrics.syncBlocks.inc({ peer }, fact.blocks);
    } else {
      metrics.snapshots.inc({ stage: fact.stage });
      this.#log.info(fact, `snapshot of height ${fact.height}: ${fact.stage}`);
    }
  }

  /** The label under which a peer is counted: the first have their own. */
  #counted(address: string): string {
    if (this.#countedPeers.size < MAX_COUNTED_PEERS) this.#countedPeers.add(address);
    return this.#countedPeers.has(address) ? address : OTHER_PEERS;
  }

  #trouble(
    fact: Extract<
      Fact,
      {
        fact:
          | 'rejected'
          | 'equivocation'
          | 'ownKey'
          | 'refused'
          | 'failed'
          | 'undecidable'
          | 'badPeer'
          | 'recordBehind';
      }
    >,
  ) {
    const { metrics } = this;
    if (fact.fact === 'rejected') {
      metrics.rejected.inc({ reason: fact.reason });
      this.#log.warn(fact, 'proposal rejected');
    } else if (fact.fact === 'equivocation') {
      metrics.equivocations.inc();
      this.#log.warn(fact, 'a validator signed two blocks in one place: the evidence goes to the ledger');
    } else if (fact.fact === 'ownKey') {
      metrics.ownKey.inc();
      this.#log.error(
        fact,
        'another process signs with the key of this validator: stop one of the two before its stake is burned',
      );
    } else if (fact.fact === 'refused') {
      metrics.refusals.inc({ code: fact.code });
      // What lasts was said when the signer was asked.
      if (!isLasting(fact.code)) this.#log.warn(fact, 'the signer refused: this validator is silent in this step');
    } else if (fact.fact === 'badPeer') {
      metrics.badPeers.inc({ reason: fact.reason });
      this.#log.warn(fact, 'a peer did not serve what it claims to have: it is not asked for a while');
    } else if (fact.fact === 'recordBehind') {
      metrics.staleRecords.inc();
      this.#log.error(
        fact,
        "the signer's record is older than what this validator has said, and the signer is shown it: find out whether a backup of the record was restored, and whether another node signs with this key",
      );
    } else if (fact.fact === 'undecidable') {
      this.#log.error(
        fact,
        'a block that the network agreed on cannot be executed here: the state of this node is wrong',
      );
    } else {
      metrics.failures.inc({ ask: fact.ask, code: fact.code });
      // It is tried again at the next tick, twice a second: a full disk must not be filled with lines about it.
      if (!isLasting(fact.code) && this.#mayRemind(`${fact.ask} ${fact.code}`)) this.#log.warn(fact, 'request failed');
    }
  }

  /** What goes on failing is said once a minute. */
  #mayRemind(what: string): boolean {
    return this.#reminders.take(what, 1, this.#clock.now());
  }

  #secondsSince(since_ns: bigint): number {
    return Number(this.#clock.monotonic_ns() - since_ns) / 1e9;
  }
}
