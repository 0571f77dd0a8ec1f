import type { Logger } from 'pino';
import type { HealthCause } from '#api/health-reason.ts';
import type { Clock } from '#runtime/clock.ts';
import { type ErrorRecord, toErrorRecord } from '#runtime/errors.ts';
import { RateLimiter } from '#runtime/util/rate-limiter.ts';
import type { CoreEvent, SyncPhase } from '../core/effect.ts';
import { CONSENSUS_ERRORS } from '../errors.ts';
import type { ConsensusMetrics } from '../metrics.ts';
import { ClockMonitor } from './clock-monitor.ts';

/** The names of the steps in metrics and traces, by step number. */
export const PHASES = ['', 'newround', 'prepare', 'precommit', 'commit', 'decide'];

const SYNC_PHASES: readonly SyncPhase[] = ['unsynced', 'sync_mode', 'pacemaker', 'synced'];
const PHASE_TEXTS: Readonly<Record<SyncPhase, string>> = {
  unsynced: 'not synced: no peer serves the missing blocks',
  sync_mode: 'behind the network: syncing',
  pacemaker: 'synced with the network: voting',
  synced: 'synced with the network: following the chain',
};

/** The chain counts as stalled after this long without a block. A failed round takes only seconds. */
const MIN_STALL_S = 60;
const STALL_BLOCKS = 10;
/** The node counts as isolated after this long without a peer. A restart of either side takes only seconds. */
const ISOLATION_S = 60;

/** A persistent failure is logged when it first occurs, and then once a minute. */
const REMINDERS = { perSecond: 1 / 60, burst: 1 };
/** The most distinct failures that the log rate limiter tracks. */
const MAX_REMINDERS = 32;

/** The most peers with their own metric label. Anyone can connect with a new key, and labels are never removed. */
const MAX_COUNTED_PEERS = 100;
const OTHER_PEERS = 'other';

/** True for a signer error that affects later messages too. The other codes are safety rules working as intended. */
function isPersistent(code: string): boolean {
  return code === 'SIGN_BELOW_FLOOR' || code.startsWith('SIGNER_');
}

/** A key that is far ahead of a chain without blocks signs nothing until those blocks arrive, and they may not exist. */
function explainEarlierChain(failure: ErrorRecord): ErrorRecord | null {
  const { height, signedHeight } = failure.data;
  if (failure.code !== 'SIGN_BEHIND' || Number(height) !== 1 || !(Number(signedHeight) > 1)) return null;
  const message = `this key has signed height ${signedHeight} under this chain_id, but the node has no block. If the genesis file was replaced, it needs a new chain_id`;
  return { ...failure, message };
}

/** The metric label of an address. Only the first MAX_COUNTED_PEERS get their own. */
function toLabel(counted: Set<string>, address: string): string {
  if (counted.size < MAX_COUNTED_PEERS) counted.add(address);
  return counted.has(address) ? address : OTHER_PEERS;
}

/** In the log, the released name of an event's kind is `fact`. */
function toLogFields({ kind, ...fields }: CoreEvent): Record<string, unknown> {
  return { fact: kind, ...fields };
}

/** Turns the events of the core into metrics and log lines. */
export class Reporter {
  readonly metrics: ConsensusMetrics;
  readonly clockMonitor: ClockMonitor;
  readonly #log: Logger;
  readonly #clock: Clock;
  readonly #reminders = new RateLimiter(REMINDERS, MAX_REMINDERS);
  readonly #countedPeers = new Set<string>();
  readonly #countedProposers = new Set<string>();
  /** The view that the node is in, with the hex address of its leader. */
  #current: { height: bigint; round: number; leader: string } | null = null;
  #phase: { step: number; sinceNs: bigint } | null = null;
  /** When the last block was committed, or when this actor started. */
  #blockNs: bigint;
  /** When the last peer disconnected, or when this actor started. Null while a peer is connected. */
  #aloneNs: bigint | null;
  /** Whether a quorum is reachable. Null before the first check. */
  #reportQuorum: boolean | null = null;
  /** Why the signer cannot sign, or null if it can. */
  #refusal: ErrorRecord | null = null;

  constructor(metrics: ConsensusMetrics, log: Logger, clock: Clock) {
    this.metrics = metrics;
    this.clockMonitor = new ClockMonitor(metrics, log, clock);
    this.#log = log;
    this.#clock = clock;
    this.#blockNs = clock.monotonicNs();
    this.#aloneNs = this.#blockNs;
    metrics.signs.set(1);
  }

  /** Why the signer cannot sign. Null if it can. */
  get signerFault(): HealthCause | null {
    return this.#refusal && { code: this.#refusal.code, detail: this.#refusal.message };
  }

  /** The same as text, for logs and errors. Empty if it can sign. */
  get refusal(): string {
    return this.#refusal ? `${this.#refusal.code}: ${this.#refusal.message}` : '';
  }

  /**
   * Seconds since the last block if the chain is stalled, otherwise 0.
   * @param intervalMs the longest block interval
   * @param tipAgeMs given if that block was already old when it arrived
   */
  stalledSeconds(intervalMs: number, tipAgeMs = 0): number {
    const passedSeconds = Math.max(this.#secondsSince(this.#blockNs), tipAgeMs / 1_000);
    const stallSeconds = Math.max(MIN_STALL_S, (STALL_BLOCKS * intervalMs) / 1_000);
    return passedSeconds > stallSeconds ? Math.floor(passedSeconds) : 0;
  }

  /** Seconds without a peer if the node is isolated, otherwise 0. */
  get aloneSeconds(): number {
    const passedSeconds = this.#aloneNs === null ? 0 : this.#secondsSince(this.#aloneNs);
    return passedSeconds > ISOLATION_S ? Math.floor(passedSeconds) : 0;
  }

  /** @param peers the number of peers with a two-way connection */
  setPeerCount(peers: number) {
    if (peers > 0) this.#aloneNs = null;
    else this.#aloneNs ??= this.#clock.monotonicNs();
  }

  /** Logs when the quorum is lost and when it is restored. */
  quorum(has: boolean, fields: { peers: number; validators: number }) {
    if (has === this.#reportQuorum) return;
    const text = 'waiting for validators: more than two thirds must be online to produce blocks';
    if (has) this.#reportResumed();
    else if (this.#reportQuorum === null) this.#log.info(fields, text);
    else this.#log.warn(fields, text);
    this.#reportQuorum = has;
  }

  /** A quorum is reachable, directly or through forwarding. A block decided by vote also proves that. */
  #reportResumed() {
    if (this.#reportQuorum === false) this.#log.info('enough validators are online: block production resumes');
    this.#reportQuorum = true;
  }

  /** Logs a warning if the chain is stalled. `interval_ms` is the longest block interval. */
  reportStall(intervalMs: number) {
    const stalledSeconds = this.stalledSeconds(intervalMs);
    if (stalledSeconds === 0) return;
    const fields = { seconds: stalledSeconds, peers: this.#aloneNs === null, quorum: this.#reportQuorum === true };
    this.#log.warn(fields, `no new block for ${stalledSeconds} s: run \`potoroo status\` to find the cause`);
  }

  /** Clears the signer error after a signature or a reconnect. The next request shows whether it really signs. */
  clearSignerError() {
    if (!this.#refusal) return;
    this.#refusal = null;
    this.metrics.signs.set(1);
    this.#log.info('signer is responding again');
  }

  /** Records a failed signer request, if later requests will fail in the same way. */
  recordSignerError(error: ErrorRecord) {
    const failure = isPersistent(error.code) ? error : explainEarlierChain(error);
    // A node learns with its next report that it has become a standby.
    if (failure === null || failure.code === 'SIGNER_STANDBY') return;
    const { code, message } = failure;
    const isReminder = this.#refusal?.code === code;
    this.#refusal = failure;
    this.metrics.signs.set(0);
    const mayRemind = this.#mayRemind(code);
    if (isReminder && !mayRemind) return;
    this.#log.error({ code }, `this validator cannot sign: ${message}`);
  }

  /** Passes a response through, and records a failure that shows that the signer cannot sign. */
  watchSigner<T>(response: Promise<T>): Promise<T> {
    return response.catch((error: unknown) => {
      this.recordSignerError(toErrorRecord(error));
      throw error;
    });
  }

  report(event: CoreEvent) {
    const { metrics } = this;
    switch (event.kind) {
      case 'view':
        return this.#view(event);
      case 'elected':
        this.#current = event;
        return this.#log.debug(toLogFields(event), 'leader changed to a better candidate');
      case 'step':
        return this.#step(event.step);
      case 'committed':
        this.#blockNs = this.#clock.monotonicNs();
        if (this.#refusal?.code === 'SIGN_BEHIND') this.clearSignerError();
        if (!event.synced) this.#reportResumed();
        metrics.blocks.inc({ how: event.synced ? 'sync' : 'vote' });
        return this.#log.debug(toLogFields(event), 'block decided and committed');
      case 'timestamp':
        return this.clockMonitor.observe(event);
      case 'drop':
        return metrics.dropped.inc({ reason: event.reason });
      case 'timeout':
        metrics.timeouts.inc();
        return this.#log.info({ ...toLogFields(event), leader: this.#current?.leader }, 'view timed out');
      case 'behind':
        return this.#log.debug(toLogFields(event), 'node is missing decided blocks');
      case 'caughtUp':
        return this.#log.debug(toLogFields(event), 'node has all decided blocks');
      case 'pruned':
        return this.#pruned(event);
      case 'phase':
      case 'progress':
      case 'fetched':
      case 'snapshot':
        return this.#sync(event);
      case 'rejected':
        metrics.rejected.inc({ reason: event.reason, proposer: toLabel(this.#countedProposers, event.leader) });
        return this.#log.warn(toLogFields(event), 'proposal rejected');
      case 'equivocation':
        metrics.equivocations.inc();
        return this.#log.warn(toLogFields(event), 'a validator double-signed: submitting the evidence');
      case 'ownKey':
        metrics.ownKey.inc();
        return this.#log.error(
          toLogFields(event),
          "another process is signing with this validator's key: stop one of the two before the stake is slashed",
        );
      case 'refused':
        metrics.refusals.inc({ code: event.code });
        // A persistent error was already logged by `recordSignerError`.
        if (!isPersistent(event.code))
          this.#log.warn(toLogFields(event), 'signer refused a message: this validator skips the step');
        return;
      case 'badPeer':
        metrics.badPeers.inc({ reason: event.reason });
        return this.#log.warn(toLogFields(event), 'peer did not serve the data it advertised: backing off');
      case 'recordBehind':
        metrics.staleRecords.inc();
        return this.#log.error(
          toLogFields(event),
          "the signer's record lacks a message that this validator sent, and the signer has been notified: check whether the record was restored from a backup or another node signs with this key",
        );
      case 'undecidable':
        return this.#log.error(
          toLogFields(event),
          'cannot execute a block that the network has certified: the state of this node is wrong',
        );
      case 'failed':
        metrics.failures.inc({ ask: event.ask, code: event.code });
        // The request is retried twice a second. Logging each failure could fill the disk.
        if (!isPersistent(event.code) && this.#mayRemind(`${event.ask} ${event.code}`))
          this.#log.warn(toLogFields(event), 'request failed');
    }
  }

  /** Records the duration of one phase of a block. */
  observePhase(phase: string, sinceNs: bigint) {
    this.metrics.phase_seconds.observe({ phase }, this.#secondsSince(sinceNs));
  }

  #view(event: Extract<CoreEvent, { kind: 'view' }>) {
    this.#countLostRound(event);
    this.#current = event;
    this.metrics.height.set(Number(event.height));
    this.metrics.round.set(event.round);
    this.metrics.views.inc({ cause: event.cause });
    // The duration of a phase in a failed round would only measure the timeout.
    if (event.cause !== 'height') this.#phase = null;
    this.#log.debug(toLogFields(event), 'view entered');
  }

  #countLostRound({ cause }: Extract<CoreEvent, { kind: 'view' }>) {
    if (this.#current === null || (cause !== 'timeout' && cause !== 'invalid' && cause !== 'jump')) return;
    const { height, round, leader } = this.#current;
    this.metrics.lostRounds.inc({ leader: toLabel(this.#countedProposers, leader) });
    // The other two causes have their own lines.
    if (cause === 'jump') this.#log.info({ height, round, leader }, 'other validators have left this round');
  }

  #step(step: number) {
    const name = this.#phase && PHASES[this.#phase.step];
    if (this.#phase && name) this.observePhase(name, this.#phase.sinceNs);
    this.#phase = { step, sinceNs: this.#clock.monotonicNs() };
    this.metrics.step.set(step);
  }

  #sync(event: Extract<CoreEvent, { kind: 'phase' | 'progress' | 'fetched' | 'snapshot' }>) {
    const { metrics } = this;
    if (event.kind === 'phase') {
      for (const phase of SYNC_PHASES) metrics.syncPhase.set({ state: phase }, phase === event.to ? 1 : 0);
      metrics.syncing.set(event.to === 'sync_mode' ? 1 : 0);
      if (event.to === 'pacemaker' && this.#refusal)
        this.#log.warn(
          { ...toLogFields(event), signer: this.refusal },
          'synced with the network, but the signer cannot sign',
        );
      else this.#log.info(toLogFields(event), PHASE_TEXTS[event.to]);
    } else if (event.kind === 'progress') {
      const left = event.eta_s === null ? 'remaining time unknown' : `${event.eta_s} s remaining`;
      this.#log.info(
        toLogFields(event),
        `syncing: ${event.height} of ${event.target}, ${event.rate_blocks_per_s} blocks/s, ${left}`,
      );
    } else if (event.kind === 'fetched') {
      const peer = toLabel(this.#countedPeers, event.address);
      metrics.syncRequests.inc({ peer, outcome: event.outcome });
      metrics.syncBlocks.inc({ peer }, event.blocks);
    } else {
      metrics.snapshots.inc({ stage: event.stage });
      this.#log.info(toLogFields(event), `snapshot of height ${event.height}: ${event.stage}`);
    }
  }

  #pruned({ height, earliest }: Extract<CoreEvent, { kind: 'pruned' }>) {
    const code = 'SYNC_BLOCKS_PRUNED';
    if (!this.#mayRemind(code)) return;
    this.#log.error({ code, height, earliest }, `cannot sync block ${height}: ${CONSENSUS_ERRORS[code]}`);
  }

  /** Limits a repeated failure to one log line per minute. */
  #mayRemind(what: string): boolean {
    return this.#reminders.take(what, 1, this.#clock.now());
  }

  #secondsSince(sinceNs: bigint): number {
    return Number(this.#clock.monotonicNs() - sinceNs) / 1e9;
  }
}
