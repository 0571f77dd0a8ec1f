import { equalBytes } from '#chain/encoding/hex.ts';
import type { BroadcastRecord } from '../../protocol.ts';
import { EarlyFrames } from './early-frames.ts';
import type { Announce, Body, TreeControl } from './frames.ts';
import type { TreeHost } from './host.ts';
import { type Outgoing, OwnBroadcast } from './own-broadcast.ts';
import { PeerBroadcast } from './peer-broadcast.ts';

/** A leader broadcasts PREPARE, PRECOMMIT, COMMIT and DECIDE. This limits each view, and each author's state. */
const MAX_PER_AUTHOR = 4;
const MAX_BROADCASTS = 16;
/** The leaders of this view and of the next height, each with its sentries. */
const MAX_LEADERS = 10;
/** A validator that is further behind syncs instead. */
const KEPT_HEIGHTS = 2n;
const MAX_RECORDS = 64;

/** One validator's part in all tree broadcasts. Peers are validators, named by their hex addresses. */
export class RainTree {
  readonly #host: TreeHost;
  readonly #early: EarlyFrames;
  /** Both lists are oldest first. */
  #own: OwnBroadcast[] = [];
  #received: PeerBroadcast[] = [];
  readonly #records: BroadcastRecord[] = [];
  #height = 0n;
  #round = 0;
  #leaders: readonly string[] = [];
  /** Messages sent or forwarded in this view, by author. */
  readonly #spent = new Map<string, number>();

  constructor(host: TreeHost) {
    this.#host = host;
    this.#early = new EarlyFrames(host);
  }

  /** The last broadcasts, oldest first. */
  get records(): readonly BroadcastRecord[] {
    return this.#records;
  }

  /** Sets the view, and the only authors whose messages are forwarded. Any other could spend everybody's upload. */
  onView(height: bigint, round: number, leaders: readonly string[]): void {
    if (height !== this.#height || round !== this.#round) this.#spent.clear();
    this.#height = height;
    this.#round = round;
    this.#leaders = leaders.slice(0, MAX_LEADERS);
    this.#forget(({ record }) => record.height + KEPT_HEIGHTS <= height);
    this.#early.prune();
    // An announcement can arrive before consensus knows that its author leads.
    for (const one of this.#received) {
      if (!one.isForwarded && !one.isPastDeadline && this.#spend(one.record.author)) one.forward();
    }
  }

  /** Starts a broadcast. @returns false if the members would not forward it, so it must be sent directly */
  broadcast(outgoing: Outgoing): boolean {
    if (!this.#spend(outgoing.author)) return false;
    if (this.#own.length >= MAX_PER_AUTHOR) this.#own.shift()!.stop();
    const broadcast = new OwnBroadcast(this.#host, outgoing, this.#height);
    this.#own.push(broadcast);
    this.#remember(broadcast.record);
    this.#host.count('authored');
    return true;
  }

  /** The broadcast of a message that is being repeated. Its members get the announcement again instead of the body. */
  findOwn(message: Uint8Array): OwnBroadcast | undefined {
    return this.#own.find((one) => equalBytes(one.message, message));
  }

  receive(from: string, frame: TreeControl | Body): void {
    if (frame.kind === 'announce') {
      this.#onAnnounce(from, frame);
      return;
    }
    // Any validator can announce the leader's id as its own, so several broadcasts may share one.
    const received = this.#received.filter(({ record }) => record.id === frame.id);
    const all = [...received, ...this.#own.filter(({ record }) => record.id === frame.id)];
    const isEarly = !all.some(({ record }) => this.#leaders.includes(record.author));
    if (frame.kind === 'body') {
      for (const one of received) one.onBody(from, frame);
      if (all.length === 0) this.#early.addBody(from, frame);
    } else if (frame.kind === 'have') {
      for (const one of all) one.onHave(from);
      if (isEarly) this.#early.addHave(from, frame.id);
    } else {
      for (const one of all) one.onWant(from);
    }
  }

  /** The stream to this peer is new. */
  onReconnected(peer: string): void {
    for (const one of this.#own) one.onReconnected(peer);
  }

  stop(): void {
    this.#forget(() => true);
    this.#early.stop();
  }

  #onAnnounce(author: string, announce: Announce): void {
    const { id, children, neighbours } = announce;
    const known = this.#received.find(({ record }) => record.id === id && record.author === author);
    if (known) {
      known.onRepeat();
      return;
    }
    this.#makeRoom(author);
    const broadcast = new PeerBroadcast(this.#host, author, announce, this.#height);
    this.#received.push(broadcast);
    this.#remember(broadcast.record);
    if (this.#spend(author)) broadcast.forward();
    for (const peer of [...children, ...neighbours]) if (this.#early.hasSentHave(peer, id)) broadcast.onHave(peer);
    for (const [from, body] of this.#early.takeBodies(id)) broadcast.onBody(from, body);
    if (!broadcast.isForwarded) broadcast.askAuthor();
  }

  /** Counts one message of a leader in this view. @returns false for another author, or beyond the limit */
  #spend(author: string): boolean {
    const spent = this.#spent.get(author) ?? 0;
    // If it also leads the next height, that block can arrive before consensus reports the new view.
    const turns = this.#leaders.filter((leader) => leader === author).length;
    if (spent >= turns * MAX_PER_AUTHOR) return false;
    this.#spent.set(author, spent + 1);
    return true;
  }

  /** Evicts the author's oldest broadcast if it has too many. If all have too many, the leaders' are evicted last. */
  #makeRoom(author: string): void {
    const ofAuthor = this.#received.filter(({ record }) => record.author === author);
    const isAuthorFull = ofAuthor.length >= MAX_PER_AUTHOR;
    if (!isAuthorFull && this.#received.length < MAX_BROADCASTS) return;
    const ofOthers = this.#received.filter(({ record }) => !this.#leaders.includes(record.author));
    const evicted = isAuthorFull
      ? ofAuthor[0]!
      : (ofOthers.find(({ isForwarded }) => !isForwarded) ?? ofOthers[0] ?? this.#received[0]!);
    if (!evicted.isComplete) this.#host.count('evicted');
    this.#forget((one) => one === evicted);
  }

  #forget(isOver: (broadcast: OwnBroadcast | PeerBroadcast) => boolean): void {
    for (const one of [...this.#own, ...this.#received]) if (isOver(one)) one.stop();
    this.#own = this.#own.filter((one) => !isOver(one));
    this.#received = this.#received.filter((one) => !isOver(one));
  }

  #remember(record: BroadcastRecord): void {
    if (this.#records.push(record) > MAX_RECORDS) this.#records.shift();
  }
}
