import assert from 'node:assert/strict';
import type { CosmosTransfer } from '#actors/pocket/ibc-relayer/testing/cosmos-peer.ts';
import { ownToken, type Route, reverse, type Token, voucherFor } from './link.ts';

/** A timeout that has passed before a relayer starts. The sender compares it only with its client's last update. */
export const SHORT_TIMEOUT_MS = 1_000;

/** A token on a route: `sent` leaves the sender, and `received` reaches the receiver. */
export interface Leg extends Route {
  readonly sent: Token;
  readonly received: Token;
}

/** The leg that takes a token further from its origin. By default it is the sender's own token. */
export function outbound(route: Route, sent = ownToken(route.from.user)): Leg {
  return { ...route, sent, received: voucherFor(route, sent) };
}

export function homebound(leg: Leg): Leg {
  return { ...reverse(leg), sent: leg.received, received: leg.sent };
}

export function send({ from, to, sent }: Leg, amount: bigint, options: Partial<CosmosTransfer> = {}): Promise<void> {
  const transfer = { channel: from.channel, receiver: to.user.address, denom: sent.denom, amount };
  return from.user.transfer({ ...transfer, ...options });
}

/** Reads both users' balances. The result asserts by how much they have changed since. */
export async function watchBalances({ from, to, sent, received }: Leg) {
  const read = () => Promise.all([from.user.balance(sent.denom), to.user.balance(received.denom)]);
  const before = await read();
  return async (sender: bigint, receiver: bigint): Promise<void> => {
    const after = await read();
    assert.deepEqual(
      { token: sent.path, sender: after[0] - before[0], receiver: after[1] - before[1] },
      { token: sent.path, sender, receiver },
    );
  };
}

/** Sends tokens, relays them, and checks both balances. */
export async function deliver(leg: Leg, amount: bigint, options: Partial<CosmosTransfer> = {}): Promise<void> {
  const assertChanges = await watchBalances(leg);
  await send(leg, amount, options);
  await assertChanges(-amount, 0n);
  await leg.link.relay({ received: 1, acknowledged: 1 });
  await assertChanges(-amount, amount);
}
