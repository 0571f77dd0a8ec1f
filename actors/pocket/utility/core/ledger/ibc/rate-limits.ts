import { decodeUint64, divideUp, min } from '#chain/encoding/bigint.ts';
import { channelKey, nextSequenceSendKey, rateLimitKey, TRANSFER_PORT } from '#chain/ibc/paths.ts';
import {
  availableOf,
  type Direction,
  decodeRateLimit,
  encodeRateLimit,
  type RateLimit,
  rateLimitAt,
  type Slot,
} from '#chain/ibc/rate-limit.ts';
import { NS_PER_MS } from '#chain/ibc/tendermint/time.ts';
import type { MessageRateLimit } from '#chain/transactions/messages.ts';
import { CodedError } from '#runtime/errors.ts';
import { type IbcContext, requireStored } from './context.ts';

/**
 * Rate limits. Only final movements are flow: a packet that is received, and a sent one that is acknowledged as a
 * success. An open packet only reserves outflow. If it made room for inflow, a forger could take that inflow and then
 * the packet's refund too.
 */

/** More slots free the quota sooner after a window, and make the entry larger. */
const SLOTS_PER_WINDOW = 24n;
const OPPOSITE = { inflow: 'outflow', outflow: 'inflow' } as const;

interface Token {
  readonly channelId: string;
  readonly denom: string;
}

interface Flow extends Token {
  readonly amount: bigint;
}

/** A changed limit keeps its flow, so that lowering it during an attack grants no new quota. @throws IBC_UNKNOWN */
export function setRateLimit(context: IbcContext, message: MessageRateLimit): void {
  const { channel: channelId, denom, maxInflow, maxOutflow, windowMs } = message;
  const [own, token] = [
    { portId: TRANSFER_PORT, channelId },
    { channelId, denom },
  ];
  requireStored(context, channelKey(own), `channel ${channelId}`);
  if (windowMs === 0n) {
    write(context, token, null);
    return;
  }
  const before = read(context, token);
  const regrouped = (direction: Direction): Slot[] =>
    (before?.[direction].slots ?? []).reduce<Slot[]>(
      (slots, { endMs, amount }) => withAdded(slots, slotEnd(min(endMs, nowMsOf(context)), windowMs), amount),
      [],
    );
  const limit = {
    windowMs,
    inflow: { max: maxInflow, slots: regrouped('inflow') },
    outflow: { max: maxOutflow, slots: regrouped('outflow') },
    pending: before?.pending ?? 0n,
    firstSequence: before?.firstSequence ?? decodeUint64(context.store.ibc.get(nextSequenceSendKey(own))!),
  };
  write(context, token, rateLimitAt(limit, nowMsOf(context)));
}

/** Counts a packet that is being received. If it does not fit, this returns false and changes nothing. */
export function admitInflow(context: IbcContext, flow: Flow): boolean {
  const limit = read(context, flow);
  if (limit === null) return true;
  if (flow.amount > (availableOf(limit, 'inflow') ?? flow.amount)) return false;
  write(context, flow, withFlow(limit, 'inflow', flow.amount, nowMsOf(context)));
  return true;
}

/** Reserves outflow for a packet that is being sent. @throws IBC_RATE_LIMITED */
export function reserveOutflow(context: IbcContext, flow: Flow): void {
  const limit = read(context, flow);
  if (limit === null) return;
  const { channelId, denom, amount } = flow;
  const available = availableOf(limit, 'outflow') ?? amount;
  if (amount > available) {
    const text = `The rate limit of ${channelId} lets only ${available} ${denom} leave now. Send less, or wait: see \`potoroo ibc limits\`.`;
    throw new CodedError('IBC_RATE_LIMITED', text);
  }
  write(context, flow, { ...limit, pending: limit.pending + amount });
}

/** Ends the reservation of a packet, however old it is. It never fails, so no limit blocks a refund. */
export function settleOutflow(
  context: IbcContext,
  flow: Flow,
  sequence: bigint,
  outcome: 'delivered' | 'refunded',
): void {
  const limit = read(context, flow);
  if (limit === null) return;
  // Only an edited genesis file can have reserved less than a packet's amount.
  const reserved = sequence < limit.firstSequence ? 0n : min(flow.amount, limit.pending);
  const released = { ...limit, pending: limit.pending - reserved };
  write(
    context,
    flow,
    outcome === 'refunded' ? released : withFlow(released, 'outflow', flow.amount, nowMsOf(context)),
  );
}

/**
 * Adds flow in one direction, and cancels as much of the newest flow in the other. The slots of a direction then add up
 * to the largest net flow of any period that began within the window and ends now.
 */
function withFlow(limit: RateLimit, direction: Direction, amount: bigint, nowMs: bigint): RateLimit {
  const [same, opposite] = [limit[direction], limit[OPPOSITE[direction]]];
  return {
    ...limit,
    [direction]: { ...same, slots: withAdded(same.slots, slotEnd(nowMs, limit.windowMs), amount) },
    [OPPOSITE[direction]]: { ...opposite, slots: withCancelled(opposite.slots, amount) },
  };
}

function withAdded(slots: readonly Slot[], endMs: bigint, amount: bigint): Slot[] {
  const last = slots.at(-1);
  if (last === undefined || last.endMs < endMs) return [...slots, { endMs, amount }];
  return [...slots.slice(0, -1), { ...last, amount: last.amount + amount }];
}

function withCancelled(slots: readonly Slot[], amount: bigint): Slot[] {
  const last = slots.at(-1);
  if (last === undefined) return [];
  if (last.amount <= amount) return withCancelled(slots.slice(0, -1), amount - last.amount);
  return [...slots.slice(0, -1), { ...last, amount: last.amount - amount }];
}

/** Rounds a time up, so that flow never counts for less than a window. */
function slotEnd(timeMs: bigint, windowMs: bigint): bigint {
  const slotMs = divideUp(windowMs, SLOTS_PER_WINDOW);
  return divideUp(timeMs, slotMs) * slotMs;
}

function read(context: IbcContext, { channelId, denom }: Token): RateLimit | null {
  const bytes = context.store.token.get(rateLimitKey(channelId, denom));
  return bytes && rateLimitAt(decodeRateLimit(bytes), nowMsOf(context));
}

/** No sender pays for this growth: only governance creates an entry, and its slots are bounded. */
function write({ store, undoLog }: IbcContext, { channelId, denom }: Token, limit: RateLimit | null): void {
  undoLog.exempt(() => store.token.set(rateLimitKey(channelId, denom), limit && encodeRateLimit(limit)));
}

function nowMsOf({ nowNs }: IbcContext): bigint {
  return nowNs / NS_PER_MS;
}
