import { CodedError } from '#runtime/errors.ts';
import { type EventName, isChainEvent, subscribeEvents, type TransactionFilter } from '../routes/events.ts';
import { type Abortable, abortedError, onAbort, type Signal, sleep } from './abort.ts';
import { Channel, canReconnect, RECONNECT_MS } from './channel.ts';
import type { Connection } from './connection.ts';
import { checkArgument, checkTimeout, isOutage } from './errors.ts';
import { type Event, Subscriber } from './subscriber.ts';

/** Long enough for a node to restart. */
const MAX_OUTAGE_MS = 120_000;
/** A subscription that is further behind catches up on a second connection, so that it does not delay the others. */
const MAX_SHARED_LAG_BLOCKS = 1_000;

export interface SubscriptionOptions<Name extends EventName> extends Abortable, Omit<TransactionFilter, 'address'> {
  readonly events: readonly Name[];
  /** The first height, in the past or the future. Default: the next one. */
  readonly from?: bigint | number | undefined;
  /** Hex addresses whose transactions and balance changes are wanted. There may be any number. */
  readonly addresses?: readonly string[] | undefined;
  /** Only balance changes after this cursor. */
  readonly cursor?: string | undefined;
  /** How long to keep trying while no node responds. Default: two minutes. */
  readonly maxOutageMs?: number | undefined;
}

/** A browser opens at most six connections to a host, so all subscriptions of a client share these. */
const channels = new WeakMap<Connection, { readonly live: Channel; readonly past: Channel }>();

/**
 * Yields each event of the chain once and in order, also across reconnections and changes of node.
 * @throws INVALID_REQUEST, HEIGHT_PRUNED, and the errors of Connection
 */
export async function* subscribe<Name extends EventName>(
  node: Connection,
  options: SubscriptionOptions<Name>,
): AsyncGenerator<Extract<Event, { event: Name }>, void> {
  const { events, from, cursor, sender, recipient, addresses, type, maxOutageMs = MAX_OUTAGE_MS, signal } = options;
  checkArgument(addresses?.length !== 0, 'address', 'at least one address');
  checkTimeout('maxOutageMs', maxOutageMs);
  // The node's refusal of one bad query would end every subscription on the connection.
  const { data: query, error } = subscribeEvents.request!.safeParse({
    events: String(events),
    from,
    cursor,
    address: addresses?.[0],
    sender,
    recipient,
    type,
  });
  if (error) throw new CodedError('INVALID_REQUEST', `${error.issues[0]!.path.join('.')}: ${error.issues[0]!.message}`);
  const isOfChain = query.events.some(isChainEvent);
  let tip = isOfChain ? await waitForTip(node, maxOutageMs, signal) : 0;
  const first = isOfChain ? Number(query.from ?? tip + 1) : Number.POSITIVE_INFINITY;
  const filter = { ...query, address: addresses && new Set(addresses) };
  const subscriber = new Subscriber(query.events, filter, first, maxOutageMs);
  if (!channels.has(node)) channels.set(node, { live: new Channel(node), past: new Channel(node) });
  for (;;) {
    const isFarBehind = tip - subscriber.height > MAX_SHARED_LAG_BLOCKS;
    const channel = channels.get(node)![isFarBehind ? 'past' : 'live'];
    const leave = (): void => channel.remove(subscriber);
    subscriber.lastHeight = isFarBehind ? tip : Number.POSITIVE_INFINITY;
    const stopWatching = onAbort(signal, leave);
    channel.add(subscriber);
    try {
      for await (const event of subscriber.read()) {
        // Events that have already arrived are not delivered after an abort.
        if (signal?.aborted) throw abortedError(signal);
        yield event as Extract<Event, { event: Name }>;
      }
    } finally {
      stopWatching();
      leave();
    }
    tip = Number(await node.height({ signal }).catch(() => tip));
  }
}

/** The latest height. A subscription that begins during an outage waits like one that is interrupted by it. */
async function waitForTip(node: Connection, maxOutageMs: number, signal: Signal | undefined): Promise<number> {
  const giveUpAtMs = performance.now() + maxOutageMs;
  for (;;) {
    try {
      return Number(await node.height({ signal }));
    } catch (error) {
      if (!isOutage(error) || !canReconnect(node, giveUpAtMs)) throw error;
    }
    await sleep(RECONNECT_MS, signal);
  }
}
