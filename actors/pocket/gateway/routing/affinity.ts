import type { Assignments } from '../core/affinity/assignments.ts';
import { findSessionId, isPoolLookup, mayReadPending, readsHistory } from '../core/affinity/request-traits.ts';
import { stateOf } from '../core/selection.ts';
import type { Delivery } from '../delivery.ts';
import type { Seat } from '../route-picker.ts';
import { reaches } from '../tracker/core/height.ts';
import { isExecuted, type Outcome } from '../tracker/core/summary.ts';
import type { TrackedCall } from '../tracker/tracked-call.ts';

/** After such a pause, the other backends have usually caught up with the client's. */
const PAUSE_MS = 10_000;
/** Solana's signatures have 88 characters. */
const MAX_TRANSACTION_ID_LENGTH = 128;

/**
 * How closely a request is tied to its client's servicer:
 * - `session`: it belongs to a session of the service, which no other backend knows;
 * - `state`: another backend may show an older state, so the client moves with the request;
 * - `lookup`: another backend has the same result or none, so the request can go there alone.
 */
type Strength = 'session' | 'state' | 'lookup';

/** Ties one request to its client's servicer, and decides whether the client moves. */
export class Affinity {
  readonly strength: Strength;
  /** True if the client had no servicer, and if its servicer may have a write that the others lack. */
  readonly isNew: boolean;
  readonly isAfterWrite: boolean;
  readonly #assignments: Assignments;
  readonly #delivery: Delivery;
  readonly #clientId: string;
  #address: string | undefined;

  /** Returns undefined if any backend may answer, because the tracker checks the answers. */
  static of(delivery: Delivery, assignments: Assignments, nowMs: number): Affinity | undefined {
    const { calls, call } = delivery;
    if (call.clientId === undefined || call.servicer !== undefined) return undefined;
    if (calls.length === 0 || calls.some(dependsOnBackend)) return new Affinity(delivery, assignments, nowMs, false);
    const mayBeInPool = call.request.rpc.calls.some(isPoolLookup) && assignments.hasWritten(call.clientId, nowMs);
    return mayBeInPool ? new Affinity(delivery, assignments, nowMs, true) : undefined;
  }

  private constructor(delivery: Delivery, assignments: Assignments, nowMs: number, isLookup: boolean) {
    const { request, clientId } = delivery.call;
    this.#assignments = assignments;
    this.#delivery = delivery;
    this.#clientId = clientId!;
    this.#rebalance(nowMs);
    assignments.touch(this.#clientId, nowMs);
    const assignment = assignments.find(this.#clientId);
    const session = this.#resumeSession(findSessionId(request.headers));
    this.#address = session ?? assignment?.address;
    this.isNew = this.seat === undefined;
    this.isAfterWrite = assignments.hasWritten(this.#clientId, nowMs);
    if (session !== undefined) this.strength = 'session';
    else this.strength = isLookup || (delivery.isRead && readsHistory(request)) ? 'lookup' : 'state';
  }

  /** The client's servicer, if it is in the session. */
  get seat(): Seat | undefined {
    return this.#delivery.seats.find(({ address }) => address === this.#address);
  }

  /** The client's concurrent requests must not wait for an answer to learn where the first has gone. */
  noteFirstTry(seat: Seat, nowMs: number): void {
    if (this.strength === 'session' || (this.strength === 'lookup' && !this.isNew)) return;
    this.#address = this.#assignments.assign(this.#clientId, seat, nowMs).address;
  }

  noteOutcome(nowMs: number): void {
    const { calls, opaqueResult, seats, isRead, mayBeDone, suspects } = this.#delivery;
    const result = opaqueResult ?? calls.find(dependsOnBackend)?.best?.result;
    const source = seats.find(({ address }) => address === result?.servicer);
    const sessionId = source && findSessionId(result!.response.headers);
    if (this.strength === 'session' && source !== this.seat) return;
    if (sessionId !== undefined)
      this.#assignments.serviceSessions.setNewest(this.#sessionKey(sessionId), source!.address);
    if (!isRead) this.#noteTransactions();
    // Another request may have moved the client meanwhile.
    let assignment = this.#assignments.find(this.#clientId);
    if (assignment === undefined || assignment.address !== this.#address) return;
    if (source !== undefined && this.#shouldFollow(source, nowMs))
      assignment = this.#assignments.assign(this.#clientId, source, nowMs);
    if (isRead || !mayBeDone) return;
    assignment.wroteMs = nowMs;
    // No retry can lead a client away from a backend that is too busy for its writes.
    if (suspects.some(({ backend }) => backend.address === assignment.address))
      this.#assignments.release(this.#clientId);
  }

  /** True if the client moves to the servicer whose answer it gets. */
  #shouldFollow(source: Seat, nowMs: number): boolean {
    if (source.address === this.#address || this.#findOutcome(source.address) === 'unsupported') return false;
    const own = this.#findOutcome(this.#address);
    if (own === undefined && this.#isPassingFailure(nowMs)) return false;
    if (own === undefined || own === 'quota' || own === 'syncing') return this.strength === 'state';
    if (own === 'pruned' || own === 'unsupported' || !isExecuted(this.#findOutcome(source.address) ?? 'result'))
      return false;
    if (own === 'no-block' || this.strength === 'state') return true;
    // A transaction that only the other has found may be the client's own, in a newer block.
    return this.#mayAskForOwnTransaction() && reaches(source.view.height, this.seat?.view.height);
  }

  #noteTransactions(): void {
    for (const { call, best } of this.#delivery.calls) {
      const id = call.method === 'sendTransaction' ? best?.reply.json.result : undefined;
      if (typeof id === 'string' && id.length <= MAX_TRANSACTION_ID_LENGTH)
        this.#assignments.transactions.setNewest(`${this.#clientId} ${id}`, true);
    }
  }

  /** Solana's lookup names a transaction as its write has returned it. For others, any recent write may be meant. */
  #mayAskForOwnTransaction(): boolean {
    const { method, params } = this.#delivery.calls.find(dependsOnBackend)?.call ?? {};
    const id: unknown = method === 'getTransaction' && Array.isArray(params) ? params[0] : undefined;
    return typeof id === 'string' ? this.#assignments.transactions.has(`${this.#clientId} ${id}`) : this.isAfterWrite;
  }

  /** A read that a healthy servicer has denied is no reason to leave it. After a write, neither is a lost hedge. */
  #isPassingFailure(nowMs: number): boolean {
    const { isRead, tried, lastFailure } = this.#delivery;
    const { seat } = this;
    if (!isRead || seat === undefined || !tried.includes(seat) || stateOf(seat, nowMs) !== 'healthy') return false;
    return this.isAfterWrite || lastFailure === 'RELAY_REQUEST_FORBIDDEN';
  }

  #findOutcome(address: string | undefined): Outcome | undefined {
    const { calls, opaqueErrors } = this.#delivery;
    const attempt = calls.find(dependsOnBackend)?.attempts.findLast(({ backend }) => backend.address === address);
    return attempt?.reply.summary.outcome ?? opaqueErrors.find(({ backend }) => backend.address === address)?.kind;
  }

  /** A servicer that is new or has recovered gets clients from those that have twice as many. */
  #rebalance(nowMs: number): void {
    const assignments = this.#assignments;
    const assignment = assignments.find(this.#clientId);
    if (
      assignment === undefined ||
      nowMs - assignment.usedMs < PAUSE_MS ||
      assignments.hasWritten(this.#clientId, nowMs)
    )
      return;
    const others = assignments.countClients(assignment) - 1;
    const hasRoom = (seat: Seat): boolean =>
      !seat.isSpent && stateOf(seat, nowMs) === 'healthy' && 2 * assignments.countClients(seat) < others;
    if (this.#delivery.seats.some(hasRoom)) assignments.release(this.#clientId);
  }

  /** Returns the address of the servicer that has opened the session. */
  #resumeSession(id: string | undefined): string | undefined {
    if (id === undefined) return undefined;
    const { serviceSessions } = this.#assignments;
    const key = this.#sessionKey(id);
    const address = serviceSessions.get(key);
    if (!this.#delivery.seats.some((seat) => seat.address === address)) return undefined;
    serviceSessions.setNewest(key, address!);
    return address;
  }

  /** A session outlives a change of its client's IP address. */
  #sessionKey(id: string): string {
    const { service, account } = this.#delivery.call;
    return `${service} ${account?.client.rateKey} ${id}`;
  }
}

function dependsOnBackend({ call, requirement: { subject } }: TrackedCall): boolean {
  return subject.kind === 'opaque' || subject.kind === 'write' || mayReadPending(call);
}
