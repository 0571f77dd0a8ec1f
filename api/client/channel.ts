import { CodedError, hasCode } from '#runtime/errors.ts';
import { exponentialDelayMs } from '#runtime/util/backoff.ts';
import { DIAGNOSTIC_EVENTS, EVENTS, isChainEvent, liveEvent, MAX_ADDRESSES } from '../routes/events.ts';
import { toCursor } from '../routes/holders/change-position.ts';
import { sleep } from './abort.ts';
import type { Connection } from './connection.ts';
import { isOutage } from './errors.ts';
import { readEventStream } from './event-stream.ts';
import { parseNodeError } from './node-error.ts';
import type { Event, Subscriber } from './subscriber.ts';

/** A node sends a heartbeat every 15 s. */
const SILENCE_MS = 45_000;
/** A connection that brings nothing of the chain for this long is replaced, because its node may have fallen behind. */
const STALL_MS = 15_000;
/** Each stall in a row doubles that time, because the node may only be slow to load a large block. */
const MAX_STALL_MS = 120_000;
export const RECONNECT_MS = 1_000;

/** Whether to wait out an outage. If no URL has ever responded, they are probably wrong, and the user must learn that. */
export function canReconnect(node: Connection, giveUpAtMs: number): boolean {
  return node.hasResponded && performance.now() < giveUpAtMs;
}

/** One connection to /v1/subscribe, for several subscribers. It is open only while it has one. */
export class Channel {
  readonly #node: Connection;
  readonly #subscribers = new Set<Subscriber>();
  #controller = new AbortController();
  #isRunning = false;
  /** In a row. */
  #stalls = 0;

  constructor(node: Connection) {
    this.#node = node;
  }

  /** Reconnects, with a query that covers every subscriber. */
  add(subscriber: Subscriber): void {
    this.#subscribers.add(subscriber);
    this.#controller.abort();
    if (!this.#isRunning) void this.#run();
  }

  remove(subscriber: Subscriber, error?: unknown): void {
    if (this.#subscribers.delete(subscriber)) subscriber.onLeft(error);
    if (this.#subscribers.size === 0) this.#controller.abort();
  }

  async #run(): Promise<void> {
    this.#isRunning = true;
    while (this.#subscribers.size > 0) {
      this.#controller = new AbortController();
      const { signal } = this.#controller;
      const failure = await this.#listen(this.#query()).catch((error: unknown) => error);
      if (signal.aborted) continue;
      if (!isOutage(failure)) for (const one of this.#blamedFor(failure)) this.remove(one, failure);
      else {
        for (const one of this.#subscribers) if (!canReconnect(this.#node, one.giveUpAtMs)) this.remove(one, failure);
        await sleep(RECONNECT_MS, signal).catch(() => undefined);
      }
    }
    this.#isRunning = false;
  }

  /** Passes on the messages of one connection. Returns or throws the reason why it ended. */
  async #listen(query: URLSearchParams): Promise<CodedError> {
    const controller = this.#controller;
    const { url } = this.#node;
    const options = { silenceMs: SILENCE_MS, signal: controller.signal, isInsufficient: isPruned };
    let stall: ReturnType<typeof setTimeout> | undefined;
    const onStall = (): void => {
      this.#stalls++;
      controller.abort();
    };
    try {
      for await (const { id, data } of readEventStream(this.#node, String(query), options)) {
        // Messages that have already arrived would give a new subscriber a height without its events.
        if (controller.signal.aborted) break;
        const event = parseEvent(url, data);
        const isOfChain = id !== undefined || isChainEvent(event?.event ?? '');
        if (isOfChain) this.#stalls = 0;
        if (query.has('from') && (stall === undefined || isOfChain)) {
          clearTimeout(stall);
          stall = setTimeout(onStall, exponentialDelayMs(this.#stalls, STALL_MS, MAX_STALL_MS));
        }
        for (const one of this.#subscribers) {
          one.onMessage(event, id === undefined ? id : Number(id));
          if (one.wantsToLeave) this.remove(one);
        }
      }
      return new CodedError('NODE_UNREACHABLE', `${url} closed the subscription`);
    } finally {
      clearTimeout(stall);
    }
  }

  /** The subscribers whose request a node has refused. The others go on without them. */
  #blamedFor(error: unknown): Subscriber[] {
    const all = [...this.#subscribers];
    const from = Math.min(...all.map(({ height }) => height));
    if (isPruned(error) || hasCode(error, 'BLOCK_NOT_FOUND')) return all.filter(({ height }) => height === from);
    const diagnostic = all.filter(({ events }) => events.some((name) => DIAGNOSTIC_EVENTS.includes(name)));
    return diagnostic.length > 0 ? diagnostic : all;
  }

  /** The narrowest query that covers every subscriber. Each applies its own filter again. */
  #query(): URLSearchParams {
    const all = [...this.#subscribers];
    const query = new URLSearchParams({ events: String([...new Set(all.flatMap(({ events }) => events))]) });
    const from = Math.min(...all.map(({ height }) => height));
    if (Number.isFinite(from)) query.set('from', String(from));
    const filters = all.filter(({ events }) => events.includes('transaction')).map(({ filter }) => filter);
    for (const name of ['sender', 'recipient', 'type'] as const) {
      const [value, ...others] = new Set(filters.map((filter) => filter[name]));
      if (value !== undefined && others.length === 0) query.set(name, value);
    }
    const ofChanges = all.filter(wantsChanges).map(({ filter }) => filter);
    // Height 0 is another subscriber's. A node sends it with balance changes only after a cursor.
    if (from === 0 && ofChanges.length > 0) query.set('cursor', toCursor(0n));
    const addresses = new Set([
      ...filters.flatMap(({ sender, recipient, address }) => [...(address ?? [recipient ?? sender])]),
      ...ofChanges.flatMap(({ address }) => [...(address ?? [undefined])]),
    ]);
    const isNarrow = ofChanges.length === 0 && (query.has('sender') || query.has('recipient'));
    const isNarrower = !isNarrow && !addresses.has(undefined);
    if (isNarrower && addresses.size > 0 && addresses.size <= MAX_ADDRESSES)
      query.set('address', String([...addresses]));
    return query;
  }
}

function wantsChanges({ events }: Subscriber): boolean {
  return events.includes('balance_change');
}

function isPruned(error: unknown): boolean {
  return hasCode(error, 'HEIGHT_PRUNED');
}

/** Undefined for no event, or one that a later node has added. @throws NODE_ANSWER, and the reason of an `end` event */
function parseEvent(url: string, data: unknown): Event | undefined {
  if (data === undefined) return undefined;
  const end = parseNodeError(data, { url });
  if (end === null) {
    const event = liveEvent.safeParse(data).data as Event | undefined;
    if (event !== undefined || !EVENTS.includes(Object(data).event)) return event;
    throw new CodedError('NODE_ANSWER', `${url} sent an unexpected event`);
  }
  // The next connection may reach a node that has the height. If not, it is refused with the same code.
  throw new CodedError(end.code, end.message, { ...end.data, ...(end.code !== 'BLOCK_NOT_FOUND' && { status: 503 }) });
}
