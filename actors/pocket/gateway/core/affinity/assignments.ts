import { BoundedMap } from '#runtime/util/bounded-map.ts';

/** Beyond this, the client or the session that has been idle for longest is forgotten. */
const MAX_ENTRIES = 50_000;
/** By then every healthy backend has what the client has seen. */
const IDLE_MS = 10 * 60_000;
const SWEEP_MS = 60_000;
/** For this long, a transaction may be only in the pool of the backend that got it. */
const POOL_MS = 60_000;

interface Target {
  readonly service: string;
  readonly address: string;
}

/** A client's servicer, and the monotonic times of its latest request and its latest write. */
interface Assignment extends Target {
  usedMs: number;
  wroteMs: number;
}

/** The servicer that each client stays with. It outlives the chain's sessions. */
export class Assignments {
  /** For each of a service's own sessions, the address of the servicer that has opened it. */
  readonly serviceSessions = new BoundedMap<string, string>(MAX_ENTRIES);
  /** The Solana transactions that clients have sent, each as the client's ID and the signature. */
  readonly transactions = new BoundedMap<string, true>(MAX_ENTRIES);
  readonly #byClient = new BoundedMap<string, Assignment>(MAX_ENTRIES);
  /** By service and address. An evicted client counts until the next sweep. */
  readonly #counts = new Map<string, number>();
  #sweepAtMs = 0;

  find(clientId: string): Assignment | undefined {
    return this.#byClient.get(clientId);
  }

  /** True if the client's servicer may have a write that the others lack. */
  hasWritten(clientId: string, nowMs: number): boolean {
    const assignment = this.find(clientId);
    return assignment !== undefined && nowMs - assignment.wroteMs < POOL_MS;
  }

  countClients({ service, address }: Target): number {
    return this.#counts.get(service + address) ?? 0;
  }

  assign(clientId: string, { service, address }: Target, nowMs: number): Assignment {
    const previous = this.find(clientId);
    if (previous?.address === address) return previous;
    this.release(clientId);
    const assignment = { service, address, usedMs: nowMs, wroteMs: Number.NEGATIVE_INFINITY };
    this.#byClient.set(clientId, assignment);
    this.#count(assignment, 1);
    return assignment;
  }

  release(clientId: string): void {
    const assignment = this.find(clientId);
    if (assignment === undefined) return;
    this.#byClient.delete(clientId);
    this.#count(assignment, -1);
  }

  /** Call this for each request that depends on the client's servicer. */
  touch(clientId: string, nowMs: number): void {
    if (nowMs >= this.#sweepAtMs) this.#sweep(nowMs);
    const assignment = this.find(clientId);
    if (assignment === undefined) return;
    assignment.usedMs = nowMs;
    this.#byClient.setNewest(clientId, assignment);
  }

  #sweep(nowMs: number): void {
    this.#sweepAtMs = nowMs + SWEEP_MS;
    this.#counts.clear();
    for (const [clientId, assignment] of this.#byClient) {
      if (nowMs - assignment.usedMs < IDLE_MS) this.#count(assignment, 1);
      else this.#byClient.delete(clientId);
    }
  }

  #count(target: Target, change: number): void {
    this.#counts.set(target.service + target.address, this.countClients(target) + change);
  }
}
