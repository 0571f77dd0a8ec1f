import { min } from '#chain/encoding/bigint.ts';
import type { Header } from '#chain/gen/ibc/cometbft_pb.ts';
import { heightOf, revisionOf } from '#chain/ibc/tendermint/height.ts';
import { NS_PER_MS, toNs } from '#chain/ibc/tendermint/time.ts';
import { CodedError } from '#runtime/errors.ts';
import { BoundedMap } from '#runtime/util/bounded-map.ts';
import type { CommittedHeader, StoredState } from './core/chain.ts';
import {
  type ClientView,
  clientStatus,
  contradicts,
  expiryNs,
  isAboutToBePruned,
  needsRefresh,
  trustsValidatorsOf,
} from './core/client.ts';
import { Failures } from './core/failures.ts';
import type { Job, JobOptions, Outcome } from './job.ts';
import type { LightClient } from './light-client.ts';

/** The stored states that one round compares, besides the newest. A false one can be inserted at any height. */
const PAGE = 50;
/** A week of updates at 3 s each. Beyond it the oldest entry is forgotten, and that state is compared again. */
const MAX_REMEMBERED = 200_000;
/** A missing header is asked for this often: a Potoroo node fetches it from its peers after the first request. */
const MAX_LOOKUPS = 3;
/** An endpoint that hides the updates of an idle client gets at most this many paid for in a trusting period. */
const MAX_REFRESHES = 30n;
/** An endpoint that claims to prune gets at most one update paid for in this time. */
const PRUNING_REFRESH_MS = 60_000;

interface Conflict {
  readonly stored: StoredState;
  /** The true header that contradicts it. */
  readonly truth: CommittedHeader;
}

/** Keeps a client from expiring, and freezes it if it holds a false header. */
export class ClientJob implements Job {
  readonly subject: Job['subject'];
  readonly #client: LightClient;
  readonly #options: JobOptions;
  /** The client and the chain that the fields below describe. A recovery replaces either. */
  #id = '';
  #cursor: string | null = null;
  #refreshedAtMs = -Infinity;
  /** When the followed chain was last woken, because it had no newer header to keep the client alive with. */
  #wokenAtMs = -Infinity;
  /** True once a pass over the stored states has ended. */
  #hasSeenAll = false;
  /**
   * By height: `true` if the state matches the true header, else the number of failed lookups. A state that was added
   * after the first pass and has no header is a `suspect`: a forger can choose a height whose header is no longer kept.
   */
  readonly #compared = new BoundedMap<bigint, true | 'suspect' | number>(MAX_REMEMBERED);
  /** Spaces out the repeats of each report, and of `freeze`. */
  readonly #repeats = new Failures();

  constructor(client: LightClient, options: JobOptions) {
    this.subject = { chain: client.host.name, id: client.id };
    this.#client = client;
    this.#options = options;
  }

  async runRound(): Promise<Outcome> {
    const view = await this.#client.load();
    const id = `${view.id}/${view.state.chainId}`;
    if (id !== this.#id) this.#reset(id);
    this.#publish(view);
    const newest = await this.#client.source.latestHeader();
    this.#client.requireSource(view, newest.header.chainId);
    const status = clientStatus(view);
    if (status === 'frozen') await this.#reportEvidence(view, 'frozen');

    const conflict = await this.#findConflict(view, newest);
    if (conflict !== null) {
      try {
        if (status === 'active') return await this.#freezeIfDue(view, conflict);
      } finally {
        await this.#reportEvidence(view, conflict.stored.height);
      }
    }
    this.#client.requireActive(view);
    const nowMs = this.#options.clock.monotonicMs();
    if (newest.header.height === view.latest.height && this.#isAging(view, nowMs - this.#wokenAtMs)) {
      this.#wokenAtMs = nowMs;
      await this.#client.source.wake();
      return 'waiting';
    }
    if (!(await this.#isRefreshDue(view, newest.header, nowMs - this.#refreshedAtMs))) return 'idle';
    await this.#client.submit(await this.#client.updatesTo(view, newest));
    this.#refreshedAtMs = nowMs;
    this.#options.log.info({ ...this.subject, height: String(newest.header.height) }, 'updated an idle client');
    return 'idle';
  }

  async #isRefreshDue(view: ClientView, newest: Header, sinceLastMs: number): Promise<boolean> {
    if (newest.height <= view.latest.height) return false;
    if (this.#isAging(view, sinceLastMs)) return true;
    if (sinceLastMs < PRUNING_REFRESH_MS || trustsValidatorsOf(view, newest)) return false;
    return isAboutToBePruned(view, newest, (await this.#client.source.head()).earliestHeight);
  }

  /** @param sinceLastMs the time since the last fee for this purpose */
  #isAging(view: ClientView, sinceLastMs: number): boolean {
    const trustingNs = toNs(view.state.trustingPeriod);
    if (sinceLastMs < Number(trustingNs / MAX_REFRESHES / NS_PER_MS)) return false;
    return needsRefresh(toNs(view.latest.state.timestamp), trustingNs, this.#client.nextBlockTimeNs(view));
  }

  #reset(id: string): void {
    this.#id = id;
    this.#refreshedAtMs = -Infinity;
    this.#cursor = null;
    this.#hasSeenAll = false;
    this.#compared.clear();
  }

  #publish(view: ClientView): void {
    const { metrics } = this.#options;
    const labels = { chain: this.subject.chain, client: this.subject.id };
    metrics.setExpiry(labels, Number(expiryNs(view) / NS_PER_MS));
    metrics.trustingPeriod.set(labels, Number(toNs(view.state.trustingPeriod) / NS_PER_MS) / 1_000);
    metrics.frozen.set(labels, Number(clientStatus(view) === 'frozen'));
  }

  /** Compares the newest state, and the next page of all states. Returns the lowest false one among them. */
  async #findConflict(view: ClientView, newest: CommittedHeader): Promise<Conflict | null> {
    const cursor = this.#cursor;
    this.#cursor = null;
    const revision = revisionOf(view.state.chainId);
    const { items, next } = await this.#client.host.consensusStates(view.id, revision, cursor, PAGE);
    this.#cursor = next;
    let conflict: Conflict | null = null;
    for (const stored of [...items, view.latest].sort((a, b) => Number(a.height - b.height))) {
      // A request that fails for a later state must not delay the freeze.
      const truth: CommittedHeader | null = await this.#findContradiction(stored, newest).catch((error: unknown) => {
        if (conflict === null) throw error;
        return null;
      });
      if (truth !== null) conflict ??= { stored, truth };
      else if (this.#compared.get(stored.height) === 'suspect') await this.#reportEvidence(view, stored.height);
    }
    this.#hasSeenAll ||= next === null;
    return conflict;
  }

  async #findContradiction(stored: StoredState, newest: CommittedHeader): Promise<CommittedHeader | null> {
    const known = this.#compared.get(stored.height) ?? 0;
    if (known === true || stored.height === 0n) return null;
    // This also exposes a false state at a height that the chain has not reached, as soon as the chain passes its time.
    if (contradicts(stored, newest.header)) return newest;
    if (stored.height > newest.header.height || (known !== 'suspect' && known >= MAX_LOOKUPS)) return null;
    const truth = stored.height === newest.header.height ? newest : await this.#client.source.header(stored.height);
    const isFound = truth?.header.height === stored.height;
    if (isFound && contradicts(stored, truth.header)) return truth;
    const isSuspect = known === 'suspect' || (known === 0 && this.#hasSeenAll);
    this.#compared.set(stored.height, isFound || (isSuspect ? 'suspect' : known + 1));
    return null;
  }

  /** An endpoint that makes up a false state would otherwise have the relayer pay for an update in every block. */
  async #freezeIfDue(view: ClientView, conflict: Conflict): Promise<Outcome> {
    const { clock } = this.#options;
    if (!this.#repeats.isDue('freeze', clock.monotonicMs()))
      return this.#repeats.isStuck('freeze') ? 'stuck' : 'waiting';
    await this.#freeze(view, conflict);
    this.#repeats.record(['freeze'], clock.monotonicMs());
    return 'worked';
  }

  async #freeze(view: ClientView, { stored, truth }: Conflict): Promise<void> {
    const { host, source } = this.#client;
    const below = min(stored.height, truth.header.height);
    let base = 0n;
    for (const [height, known] of this.#compared) if (known === true && height < below && height > base) base = height;
    const trusted = await this.#client.storedState(view, base);
    const problem = `The client ${view.id} on ${host.name} contradicts ${source.name} at height ${stored.height}`;
    if (trusted === null) {
      throw new CodedError('IBC_CLIENT_CONFLICT', `${problem}, and no true state below it is known to freeze it from.`);
    }
    // A header that the trusted validators did not sign fails here, so a lying endpoint raises no alarm.
    const updates = await this.#client.buildUpdates(view, trusted, truth);
    this.#options.metrics.frozen.set({ chain: host.name, client: this.subject.id }, 1);
    this.#options.log.error({ ...this.subject, code: 'IBC_CLIENT_CONFLICT' }, `${problem}; freezing it`);
    await this.#client.submit(updates);
  }

  /**
   * Finds the transaction that carried a false header, and submits the header to the chain that it imitates. It repeats
   * that with backoff, because the host may not have indexed the transaction yet, and a mempool can lose evidence.
   */
  async #reportEvidence(view: ClientView, at: bigint | 'frozen'): Promise<void> {
    const { host, source } = this.#client;
    const key = `report/${view.id}/${at}`;
    const nowMs = this.#options.clock.monotonicMs();
    if (source.submitEvidence === undefined || !this.#repeats.isDue(key, nowMs)) return;
    this.#repeats.record([key], nowMs);
    const updates = await host.suspectUpdates(view.id, at === 'frozen' ? undefined : heightOf(view.state.chainId, at));
    // Any limit on their number would let a forger hide behind harmless updates. The size of a block bounds them.
    for (const update of updates) {
      // The chain itself decides whether the header is false.
      const validators = await source.submitEvidence(update);
      if (validators > 0) this.#options.log.error({ chain: source.name, validators }, 'reported a false checkpoint');
    }
  }
}
