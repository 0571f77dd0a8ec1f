import assert from 'node:assert/strict';
import { toHex } from '#chain/encoding/hex.ts';
import { encodeAck, NATIVE_DENOM } from '#chain/ibc/packet.ts';
import { ackKey, TRANSFER_PORT } from '#chain/ibc/paths.ts';
import { SIDES, type Side } from '#local-network/files.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import { canTimeOut, opposite } from './plan.ts';
import { CHANNEL, type SentTransfer, type UsersBySide, VOUCHER } from './users.ts';

export type Outcome = 'delivered' | 'refused' | 'timed out';
export type SettledTransfer = SentTransfer & { readonly outcome: Outcome };
/** By side, user and denomination. */
export type Balances = Record<Side, Map<string, bigint>[]>;

const ACKS = { delivered: encodeAck(null), refused: encodeAck('IBC_RECEIVER_INVALID') };

export async function readBalances(users: UsersBySide): Promise<Balances> {
  return { a: await users.a.balances(), b: await users.b.balances() };
}

/** All uPOKT of each side. Nothing in a run mints any, and only a slash would burn some. */
export function readSupplies(users: UsersBySide): Promise<bigint[]> {
  return Promise.all(SIDES.map((side) => users[side].ask('the supply', async (node) => (await node.supply()).total)));
}

/** The plan decides each outcome, except that a short timeout may win its race. The receiving chain must agree. */
export async function findOutcomes(users: UsersBySide, sent: readonly SentTransfer[]): Promise<SettledTransfer[]> {
  const settled: SettledTransfer[] = [];
  for (const from of SIDES) {
    const own = sent.filter((transfer) => transfer.from === from).sort((a, b) => Number(a.sequence - b.sequence));
    const commitments = await users[from].ask('commitments', (node) => node.entries('commitments/'));
    assert.deepEqual([...commitments.keys()], [], `commitments on ${from}`);
    const acks = await users[opposite(from)].ask('acknowledgements', (node) => node.entries('acks/'));
    for (const [index, transfer] of own.entries()) {
      const name = `packet ${transfer.sequence} from ${from}`;
      assert.equal(transfer.sequence, BigInt(index + 1), `${name} is out of sequence`);
      const key = ackKey({ portId: TRANSFER_PORT, channelId: CHANNEL }, transfer.sequence);
      const ack = acks.get(key);
      const outcome = typeof transfer.receiver === 'number' ? 'delivered' : 'refused';
      if (ack === undefined) assert.ok(canTimeOut(transfer), `${name} never arrived`);
      else assert.equal(ack, toHex(sha256(ACKS[outcome])), `${name} was not ${outcome}`);
      acks.delete(key);
      settled.push({ ...transfer, outcome: ack === undefined ? 'timed out' : outcome });
    }
    assert.deepEqual([...acks.keys()], [], `packets that ${from} never sent`);
  }
  return settled;
}

/** Every transfer costs its fees. Only a delivered one moves its amount. */
export function expectedBalances(initial: Balances, transfers: readonly SettledTransfer[]): Balances {
  const balances = structuredClone(initial);
  const add = (side: Side, user: number, denom: string, amount: bigint): void => {
    const own = balances[side][user]!;
    own.set(denom, (own.get(denom) ?? 0n) + amount);
  };
  for (const { from, sender, receiver, token, amount, fees, outcome } of transfers) {
    add(from, sender, NATIVE_DENOM, -fees);
    if (outcome !== 'delivered') continue;
    add(from, sender, token === 'upokt' ? NATIVE_DENOM : VOUCHER, -amount);
    add(opposite(from), receiver as number, token === 'upokt' ? VOUCHER : NATIVE_DENOM, amount);
  }
  return balances;
}

/** Checks on every node that the side's escrow, its pool, the other side's supply and its users' vouchers agree. */
export async function auditEscrow(users: UsersBySide, side: Side, balances: Balances): Promise<bigint> {
  const held = balances[opposite(side)].reduce((sum, own) => sum + (own.get(VOUCHER) ?? 0n), 0n);
  for (const node of users[side].nodes) {
    const { escrows, packets, clients } = await node.summary();
    const locked = escrows.map(({ channel_id, denom, amount }) => [channel_id, denom, BigInt(amount)]);
    assert.deepEqual(locked, [[CHANNEL, NATIVE_DENOM, held]], `escrows on ${side}`);
    assert.equal((await node.supply()).escrowed, held, `the pool on ${side}`);
    assert.deepEqual(packets, [], `open packets on ${side}`);
    assert.deepEqual(
      clients.map(({ status }) => status),
      ['active'],
      `clients on ${side}`,
    );
  }
  for (const node of users[opposite(side)].nodes) {
    const supplies = (await node.summary()).denoms.map(({ denom, supply }) => [denom, BigInt(supply)]);
    assert.deepEqual(supplies, [[VOUCHER, held]], `vouchers on ${opposite(side)}`);
  }
  return held;
}
