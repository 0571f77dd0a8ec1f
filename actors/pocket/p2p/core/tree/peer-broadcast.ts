import type { BroadcastRecord } from '../../protocol.ts';
import type { Announce, Body } from './frames.ts';
import type { TreeHost } from './host.ts';
import { newRecord } from './record.ts';
import { MAX_DEADLINE_MS, MAX_STEP_MS, MIN_STEP_MS, stepMsFor } from './timing.ts';
import { Uploads } from './uploads.ts';

/** A member's side of one broadcast: it waits for the body, requests it if it is late, and forwards it. */
export class PeerBroadcast {
  readonly record: BroadcastRecord;
  readonly #host: TreeHost;
  readonly #stepMs: number;
  readonly #announcedAtMs: number;
  readonly #deadlineAtMs: number;
  /** The children and neighbours that sent HAVE, each with the time from which it may be asked. */
  readonly #holders = new Map<string, number>();
  readonly #asked = new Set<string>();
  #body: Body | undefined;
  #deliveredAtMs = 0;
  #isForwarded = false;
  #uploads: Uploads | undefined;
  /** True while the timer waits to ask a neighbour, and false while it waits for the deadline. */
  #isRepairing = false;
  #cancelTimer: () => void = () => undefined;

  constructor(host: TreeHost, author: string, announce: Announce, height: bigint) {
    this.#host = host;
    this.record = newRecord({ ...announce, author, height, announcedAtMs: host.clock.now() });
    this.#stepMs = Math.min(Math.max(announce.stepMs, MIN_STEP_MS), MAX_STEP_MS);
    this.#announcedAtMs = host.clock.monotonicMs();
    this.#deadlineAtMs = this.#announcedAtMs + Math.min(announce.deadlineMs, MAX_DEADLINE_MS);
    this.#awaitDeadline();
  }

  get isComplete(): boolean {
    return this.#body !== undefined;
  }

  /** Whether this node spends its upload on the message. */
  get isForwarded(): boolean {
    return this.#isForwarded;
  }

  get isPastDeadline(): boolean {
    return this.#host.clock.monotonicMs() > this.#deadlineAtMs;
  }

  /** The author is a leader: serves the children and neighbours as soon as the body is here. */
  forward(): void {
    this.#isForwarded = true;
    if (this.#body) this.#serve(this.#body, []);
  }

  /** Requests the body from the author, which answers from the deadline on. */
  askAuthor(): void {
    if (!this.#body && !this.#asked.has(this.record.author)) this.#ask(this.record.author);
  }

  /** The author announced the message again, because it has no vote from this node. */
  onRepeat(): void {
    const { author } = this.record;
    if (this.#body) {
      // Consensus may have dropped it. The interval keeps small frames from flooding consensus with large messages.
      const sinceMs = this.#host.clock.monotonicMs() - this.#deliveredAtMs;
      if (sinceMs >= stepMsFor(this.record.size)) this.#deliver(this.#body);
    } else if (this.#asked.has(author)) {
      // The request or its answer may have been lost with a stream.
      this.#ask(author);
    }
  }

  onBody(from: string, body: Body): void {
    const { record } = this;
    record.copiesReceived++;
    if (this.#body) {
      this.#host.count('duplicate');
      return;
    }
    this.#body = body;
    this.#cancelTimer();
    record.size = body.body.length;
    record.from = from;
    record.source = from === record.parent ? 'parent' : from === record.author ? 'author' : 'neighbour';
    record.elapsedMs = this.#host.clock.monotonicMs() - this.#announcedAtMs;
    this.#host.arrived(record.source, record.elapsedMs);
    this.#deliver(body);
    if (this.#isForwarded) this.#serve(body, this.#asked);
    else this.#sendHave(this.#asked);
  }

  onHave(peer: string): void {
    const isNeighbour = this.record.neighbours.includes(peer);
    if (this.#holders.has(peer) || !(isNeighbour || this.record.children.includes(peer))) return;
    // A copy is probably on its way, so a request waits for a step, unless that would delay asking the author.
    const dueMs = this.#host.clock.monotonicMs() + this.#stepMs;
    this.#holders.set(peer, this.#asked.has(this.record.author) ? dueMs : Math.min(dueMs, this.#deadlineAtMs));
    this.#uploads?.skip(peer);
    if (!this.#body && !this.#isRepairing && isNeighbour) this.#repair();
  }

  onWant(peer: string): void {
    if (this.record.neighbours.includes(peer)) this.#uploads?.add([peer]);
  }

  stop(): void {
    this.#cancelTimer();
    this.#uploads?.stop();
  }

  #deliver({ body }: Body): void {
    this.#deliveredAtMs = this.#host.clock.monotonicMs();
    this.#host.deliver(this.record.author, body);
  }

  #serve(body: Body, asked: Iterable<string>): void {
    const { parent, children, neighbours } = this.record;
    this.#sendHave(new Set([parent!, ...neighbours, ...asked]));
    this.#uploads = new Uploads(this.#host, body, this.#stepMs, this.record);
    this.#uploads.add(children.filter((child) => !this.#holders.has(child)));
  }

  #sendHave(peers: Iterable<string>): void {
    for (const peer of peers) this.#host.send(peer, { kind: 'have', id: this.record.id });
  }

  /** Asks one more neighbour that has the body. Earlier requests stay open. */
  #repair(): void {
    const candidates = this.record.neighbours.filter((peer) => this.#holders.has(peer) && !this.#asked.has(peer));
    const nowMs = this.#host.clock.monotonicMs();
    const due = candidates.filter((peer) => this.#holders.get(peer)! <= nowMs);
    if (due.length > 0) {
      this.#ask(due[Math.floor(this.#host.random.fraction() * due.length)]!);
      this.#repairAfter(this.#stepMs);
    } else if (candidates.length > 0) {
      this.#repairAfter(Math.ceil(Math.min(...candidates.map((peer) => this.#holders.get(peer)!)) - nowMs));
    } else {
      this.#awaitDeadline();
    }
  }

  #repairAfter(delayMs: number): void {
    this.#cancelTimer();
    this.#isRepairing = true;
    this.#cancelTimer = this.#host.clock.after(delayMs, () => this.#repair());
  }

  #awaitDeadline(): void {
    const leftMs = Math.max(0, this.#deadlineAtMs - this.#host.clock.monotonicMs());
    this.#isRepairing = false;
    this.#cancelTimer = this.#host.clock.after(leftMs, () => this.askAuthor());
  }

  #ask(peer: string): void {
    this.#asked.add(peer);
    this.record.requests++;
    this.#host.count('request');
    this.#host.send(peer, { kind: 'want', id: this.record.id });
  }
}
