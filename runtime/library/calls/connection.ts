import type { Link, LinkObserver, Outgoing, PendingAsk } from '../../messaging/link.ts';
import { LANES, type Lane } from '../../messaging/protocol.ts';
import type { WireEnvelope } from '../../messaging/wire.ts';
import type { Member } from '../registry.ts';
import { ring } from './bell.ts';
import type { Body } from './call.ts';
import type { ReplyOrder } from './reply-order.ts';
import { KIND, type Kind, Tally } from './tally.ts';

/** What the supervisor gives each end of a link. */
export interface Attachment {
  /** The other end. */
  readonly member: Member;
  /** The memory of the tallies. */
  readonly sent: SharedArrayBuffer;
  readonly received: SharedArrayBuffer;
}

export interface ConnectionEvents {
  /** The link has closed, or has more room. */
  changed(connection: Connection): void;
  /** It holds a further message, of this size if that is large. */
  grew(bytes: number): void;
  noted(connection: Connection, id: number, body: unknown): void;
}

/** One end of a link, which counts its messages in the tallies. */
export class Connection implements LinkObserver {
  readonly link: Link;
  readonly member: Member;
  /** The peer's. */
  readonly incarnation: number;
  readonly sent: Tally;
  readonly #received: Tally;
  readonly #order: ReplyOrder;
  readonly #events: ConnectionEvents;

  constructor(link: Link, incarnation: number, attachment: Attachment, order: ReplyOrder, events: ConnectionEvents) {
    this.link = link;
    this.member = attachment.member;
    this.incarnation = incarnation;
    this.sent = new Tally(attachment.sent);
    this.#received = new Tally(attachment.received);
    this.#order = order;
    this.#events = events;
    link.observe(this);
  }

  /** False once the peer has ended, or has begun to stop. */
  get isOpen(): boolean {
    return !this.link.isClosed && !this.sent.isSealed;
  }

  /** Returns false if the peer takes no more messages. Otherwise `post` must follow. */
  accept(kind: Kind): boolean {
    return !this.link.isClosed && this.sent.accept(kind);
  }

  post(message: Outgoing, body: Body, pending: PendingAsk | undefined): void {
    this.link.send(message, body, pending);
    this.sent.post(pending ? KIND.request : KIND.oneWay);
    this.#events.grew(0);
  }

  received(lane: Lane, { id }: WireEnvelope): void {
    if (id === 0) this.#order.received(lane);
    this.#events.grew(0);
  }

  begin(lane: Lane, { id }: WireEnvelope): boolean {
    if (this.#received.begin(id === 0 ? KIND.oneWay : KIND.request, LANES.indexOf(lane))) return true;
    if (id === 0) this.#order.finished(lane);
    return false;
  }

  finished(lane: Lane, { id }: WireEnvelope): void {
    this.#received.finish(id === 0 ? KIND.oneWay : KIND.request);
    ring(this.member.bell);
    if (id === 0) this.#order.finished(lane);
  }

  noted(id: number, body: unknown): void {
    this.#events.noted(this, id, body);
  }

  changed(): void {
    this.#events.changed(this);
  }

  large(bytes: number): void {
    this.#events.grew(bytes);
  }
}
