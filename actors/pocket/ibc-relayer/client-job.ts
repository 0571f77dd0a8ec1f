import { CodedError } from '../../../runtime/errors.ts';
import { heightOf } from '../chain/ibc/tendermint/height.ts';
import { NS_PER_MS, toNs } from '../chain/ibc/tendermint/time.ts';
import type { CommittedHeader, StoredState } from './core/chain.ts';
import { type ClientView, clientStatus, contradicts, expiryNs, needsRefresh } from './core/client.ts';
import type { Job, JobParts, Outcome } from './job.ts';
import type { LightClient } from './light-client.ts';

/** The stored states that one round compares, besides the newest. A false one can be inserted at any height. */
const PAGE = 50;
/** A week of updates at 3 s each. Beyond it the oldest entry is forgotten, and that state is compared again. */
const MAX_REMEMBERED = 200_000;
/** A missing header is asked for this often: a Potoroo node fetches it from its peers after the first request. */
const MAX_LOOKUPS = 3;
/** A block cannot hold more large updates. */
const MAX_SUSPECTS = 8;

/** An endpoint that hides the updates of an idle client gets at most this many paid for in a trusting period. */
const MAX_REFRESHES = 30n;

interface Conflict {
  readonly stored: StoredState;
  /** The true header that contradicts it. */
  readonly truth: CommittedHeader;
}

/** Keeps a client from expiring, and freezes it if it holds a false header. */
export class ClientJob implements Job {
  readonly subject: Job['subject'];
  readonly #client: LightClient;
  readonly #parts: JobParts;
  /** The client that the fields below describe. A recovery replaces it. */
  #id = '';
  #cursor: string | null = null;
  #nextRefreshMs = 0;
  /** By height: `true` if the state matches the true header, else the number of failed lookups. */
  readonly #compared = new Map<bigint, true | number>();
  /** The false heights, and `frozen`, for which evidence was submitted. */
  readonly #reported = new Set<bigint | 'frozen'>();

  constructor(client: LightClient, parts: JobParts) {
    this.subject = { chain: client.host.name, id: client.id };
    this.#client = client;
    this.#parts = parts;
  }

  async runRound(): Promise<Outcome> {
    const view = await this.#client.load();
    if (view.id !== this.#id) this.#reset(view.id);
    this.#publish(view);
    const newest = await this.#client.source.latestHeader();
    this.#client.requireSource(view, newest.header.chainId);
    const status = clientStatus(view);
    if (status === 'frozen') await this.#reportEvidence(view, 'frozen');

    const conflict = await this.#findConflict(view, newest);
    if (conflict !== null && (await this.#resolve(view, conflict))) return 'worked';
    this.#client.requireActive(view);
    const nowMs = this.#parts.clock.monotonicMs();
    if (!needsRefresh(view) || newest.header.height <= view.latest.height || nowMs < this.#nextRefreshMs) return 'idle';
    await this.#client.submit(await this.#client.updatesTo(view, newest));
    this.#nextRefreshMs = nowMs + Number(toNs(view.state.trustingPeriod) / MAX_REFRESHES / NS_PER_MS);
    this.#parts.log.info({ ...this.subject, height: String(newest.header.height) }, 'updated an idle client');
    return 'idle';
  }

  #reset(id: string): void {
    this.#id = id;
    this.#nextRefreshMs = 0;
    this.#cursor = null;
    this.#compared.clear();
    this.#reported.clear();
  }

  #publish(view: ClientView): void {
    const { metrics } = this.#parts;
    const labels = { chain: this.subject.chain, client: this.subject.id };
    metrics.setExpiry(labels, Number(expiryNs(view) / NS_PER_MS));
    metrics.trustingPeriod.set(labels, Number(toNs(view.state.trustingPeriod) / NS_PER_MS) / 1_000);
    metrics.frozen.set(labels, Number(clientStatus(view) === 'frozen'));
  }

  /** Compares the newest state, and the next page of all states. Returns the lowest false one among them. */
  async #findConflict(view: ClientView, newest: CommittedHeader): Promise<Conflict | null> {
    const cursor = this.#cursor;
    this.#cursor = null;
    const { items, next } = await this.#client.host.consensusStates(view.id, cursor, PAGE);
    this.#cursor = next;
    let conflict: Conflict | null = null;
    for (const stored of [...items, view.latest].sort((a, b) => Number(a.height - b.height))) {
      const truth = await this.#findContradiction(stored, newest);
      if (truth !== null) conflict ??= { stored, truth };
    }
    return conflict;
  }

  async #findContradiction(stored: StoredState, newest: CommittedHeader): Promise<CommittedHeader | null> {
    const known = this.#compared.get(stored.height) ?? 0;
    if (known === true || stored.height === 0n) return null;
    // This also exposes a false state at a height that the chain has not reached, as soon as the chain passes its time.
    if (contradicts(stored, newest.header)) return newest;
    if (stored.height > newest.header.height || known >= MAX_LOOKUPS) return null;
    const truth = stored.height === newest.header.height ? newest : await this.#client.source.header(stored.height);
    const isFound = truth?.header.height === stored.height;
    if (isFound && contradicts(stored, truth.header)) return truth;
    this.#compared.set(stored.height, isFound || known + 1);
    if (this.#compared.size > MAX_REMEMBERED) this.#compared.delete(this.#compared.keys().next().value!);
    return null;
  }

  /** Freezes the client with the true header, and reports the false one. Returns true if it froze the client. */
  async #resolve(view: ClientView, conflict: Conflict): Promise<boolean> {
    const isActive = clientStatus(view) === 'active';
    try {
      if (isActive) await this.#freeze(view, conflict);
    } finally {
      await this.#reportEvidence(view, conflict.stored.height);
    }
    return isActive;
  }

  async #freeze(view: ClientView, { stored, truth }: Conflict): Promise<void> {
    const { host, source } = this.#client;
    const below = [stored.height, truth.header.height].reduce((a, b) => (a < b ? a : b));
    let base = 0n;
    for (const [height, known] of this.#compared) if (known === true && height < below && height > base) base = height;
    const trusted = await this.#client.storedState(view, base);
    const problem = `The client ${view.id} on ${host.name} contradicts ${source.name} at height ${stored.height}`;
    if (trusted === null) {
      throw new CodedError('IBC_CLIENT_CONFLICT', `${problem}, and no true state below it is known to freeze it from.`);
    }
    // A header that the trusted validators did not sign fails here, so a lying endpoint raises no alarm.
    const updates = await this.#client.buildUpdates(view, trusted, truth);
    this.#parts.metrics.frozen.set({ chain: host.name, client: this.subject.id }, 1);
    this.#parts.log.error({ ...this.subject, code: 'IBC_CLIENT_CONFLICT' }, `${problem}; freezing it`);
    await this.#client.submit(updates);
  }

  /** Finds the transaction that carried a false header, and submits the header to the chain that it imitates. */
  async #reportEvidence(view: ClientView, at: bigint | 'frozen'): Promise<void> {
    const { host, source } = this.#client;
    if (source.submitEvidence === undefined || this.#reported.has(at) || this.#reported.size >= PAGE) return;
    const updates = await host.suspectUpdates(view.id, at === 'frozen' ? undefined : heightOf(view.state.chainId, at));
    for (const update of updates.slice(0, MAX_SUSPECTS)) {
      // The chain itself decides whether the header is false.
      const validators = await source.submitEvidence(update);
      if (validators > 0) this.#parts.log.error({ chain: source.name, validators }, 'reported a false checkpoint');
    }
    this.#reported.add(at);
  }
}
