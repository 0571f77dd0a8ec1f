import type { Clock } from '../../../../../runtime/clock.ts';
import { hasCode, isTrap } from '../../../../../runtime/errors.ts';
import { BoundedMap } from '../../../../../runtime/util/bounded-map.ts';
import { sha256 } from '../../../../../wasm/hash/hash.ts';
import type { ByteList } from '../../../chain/encoding/byte-list.ts';
import { toHex } from '../../../chain/encoding/hex.ts';
import type { SubmitReply } from '../../../utility/protocol.ts';
import { Limiter } from '../limiter.ts';
import { sliceReply } from './encoding.ts';

/** This many transactions or bytes are worth a request of their own. */
const LARGE_COUNT = 32;
const LARGE_BYTES = 64 * 1024;
/** A group never waits once it has this many bytes or transactions. */
const MAX_GROUP_BYTES = 256 * 1024;
const MAX_GROUP_COUNT = 1_000;
/** With this many submissions in flight, further ones wait for a reply, but not longer than CROWDED_MS. */
const CROWD = 8;
const CROWDED_MS = 100;
/** The least time between requests for clients that wait for a block, which takes much longer. */
const PATIENT_MS = 100;
/** A submission that follows a response this closely may come from a client that was waiting for it. */
const REACTION_MS = 10;
/** The most submissions that skip gathering after it has failed. */
const MAX_BACKOFF = 64;
/** The submissions that are remembered after a crash of utility, for as long as the supervisor remembers the crash. */
const MAX_SUSPECTS = 16_384;
const SUSPECT_MS = 600_000;

export interface GatherLimits {
  /** The time between requests to utility during a trickle. */
  readonly intervalMs: number;
  /** The most requests to utility, including the one that is being gathered. */
  readonly maxRequests: number;
}

interface Waiting {
  readonly list: ByteList;
  readonly count: number;
  resolve(reply: SubmitReply): void;
  reject(error: unknown): void;
}

/** The submissions of one request. */
interface Group {
  readonly members: Waiting[];
  transactions: number;
  bytes: number;
  isPatient: boolean;
  /** Frees its place among the requests. */
  readonly release: () => void;
}

/**
 * Merges small submissions into few requests. Each request costs wake-ups in three threads and a disk flush, whatever
 * its size, and signatures are cheaper to verify together. A trickle gets one request per interval, and a crowd one per
 * reply.
 *
 * Waiting must not slow down a few clients that send their next transaction when they have the last response. They do
 * not wait after a quiet interval, during a request or just after one. After a wait that nobody joined, gathering backs
 * off exponentially.
 */
export class Gatherer {
  readonly #clock: Clock;
  readonly #limits: GatherLimits;
  readonly #requests: Limiter;
  readonly #send: (list: ByteList) => Promise<SubmitReply>;
  /** The hashes of submissions that were in flight during a crash. */
  readonly #suspects = new BoundedMap<string, true>(MAX_SUSPECTS);
  #crashedMs = Number.NEGATIVE_INFINITY;
  #group: Group | null = null;
  /** Submissions that utility has not answered. */
  #inFlight = 0;
  #sentMs = Number.NEGATIVE_INFINITY;
  #repliedMs = Number.NEGATIVE_INFINITY;
  #backoff = 0;
  /** Submissions that are still to skip gathering. */
  #skips = 0;
  #timer: { readonly dueMs: number; readonly cancel: () => void } | null = null;

  constructor(clock: Clock, limits: GatherLimits, send: (list: ByteList) => Promise<SubmitReply>) {
    this.#clock = clock;
    this.#limits = limits;
    this.#requests = new Limiter(limits.maxRequests, 'rpc.max_concurrent_submits');
    this.#send = send;
  }

  /**
   * Submissions reach utility in the order of these calls.
   * @param isPatient true if the client waits for a block
   * @throws RPC_BUSY
   */
  submit(list: ByteList, count: number, isPatient = false): Promise<SubmitReply> {
    // A large submission goes alone, so that a merged request never exceeds utility's limit.
    const isAlone = this.#takeSkip() || count >= LARGE_COUNT || list.length >= LARGE_BYTES || this.#isSuspect(list);
    if (isAlone) this.flush();
    return new Promise((resolve, reject) => {
      this.#group ??= { members: [], transactions: 0, bytes: 0, isPatient, release: this.#requests.acquire() };
      this.#group.members.push({ list, count, resolve, reject });
      this.#group.transactions += count;
      this.#group.bytes += list.length;
      this.#group.isPatient &&= isPatient;
      if (isAlone) this.flush();
      else this.#schedule();
    });
  }

  /** Sends whatever is waiting. */
  flush(): void {
    const group = this.#group;
    this.#timer?.cancel();
    this.#timer = null;
    this.#group = null;
    if (group !== null) void this.#request(group);
  }

  /** The quarantine recognizes only equal requests, so the retry of a suspect goes alone, even in a crowd. */
  #isSuspect(list: ByteList): boolean {
    if (this.#suspects.size === 0) return false;
    if (this.#clock.monotonicMs() - this.#crashedMs >= SUSPECT_MS) this.#suspects.clear();
    return this.#suspects.has(toHex(sha256(list)));
  }

  #suspect(group: readonly Waiting[]): void {
    this.#crashedMs = this.#clock.monotonicMs();
    for (const { list } of group) this.#suspects.setNewest(toHex(sha256(list)), true);
  }

  /** Skipping leaves half of the requests free, or a burst would be refused. */
  #takeSkip(): boolean {
    if (this.#skips === 0 || this.#requests.used >= this.#limits.maxRequests / 2) return false;
    this.#skips--;
    return true;
  }

  #schedule(): void {
    if (this.#group === null) return;
    const nowMs = this.#clock.monotonicMs();
    const dueMs = this.#sentMs + this.#gapMs(this.#group, nowMs);
    if (dueMs <= nowMs) this.flush();
    else if (this.#timer === null || dueMs < this.#timer.dueMs) {
      this.#timer?.cancel();
      this.#timer = { dueMs, cancel: this.#clock.after(dueMs - nowMs, () => this.#endWait()) };
    }
  }

  /** The time from the last request to that of this group. */
  #gapMs({ members, transactions, bytes, isPatient }: Group, nowMs: number): number {
    const { intervalMs, maxRequests } = this.#limits;
    if (transactions >= MAX_GROUP_COUNT || bytes >= MAX_GROUP_BYTES) return 0;
    if (this.#inFlight >= CROWD) return CROWDED_MS;
    if (isPatient) return Math.min(PATIENT_MS, intervalMs);
    // A trickle must not use up the limit of HTTP requests, which is at least `maxRequests`.
    const isEnough = transactions >= LARGE_COUNT || members.length >= maxRequests / 2;
    const isPrompted = this.#inFlight > 0 || nowMs - this.#repliedMs < REACTION_MS;
    return isEnough || isPrompted ? 0 : intervalMs;
  }

  #endWait(): void {
    const { members, isPatient } = this.#group!;
    const wasInVain = members.length === 1 && !isPatient && this.#inFlight === 0;
    this.#backoff = wasInVain ? Math.min(MAX_BACKOFF, 2 * this.#backoff || 1) : 0;
    this.#skips = Math.max(this.#skips, this.#backoff);
    this.flush();
  }

  async #request({ members: group, release }: Group): Promise<void> {
    this.#sentMs = this.#clock.monotonicMs();
    this.#inFlight += group.length;
    try {
      const isAlone = group.length === 1;
      const reply = await this.#send(isAlone ? group[0]!.list : Buffer.concat(group.map(({ list }) => list)));
      let start = 0;
      for (const { count, resolve } of group) {
        resolve(isAlone ? reply : sliceReply(reply, start, count));
        start += count;
      }
    } catch (error) {
      // The retries go one by one, so that the submission that has caused the failure does not fail the others again.
      this.#skips = MAX_BACKOFF;
      if (isTrap(error) || hasCode(error, 'ACTOR_RESTARTED')) this.#suspect(group);
      for (const { reject } of group) reject(error);
    } finally {
      release();
      this.#inFlight -= group.length;
      this.#repliedMs = this.#clock.monotonicMs();
      this.#schedule();
    }
  }
}
