import assert from 'node:assert/strict';
import { test } from 'node:test';
import { create } from '@bufbuild/protobuf';
import { sendOf } from '#actors/pocket/utility/testing/fixtures.ts';
import {
  createClientOf,
  type Endpoint,
  escrowAt,
  linkChains,
  voucherAt,
  withChannel,
} from '#actors/pocket/utility/testing/ibc/endpoint.ts';
import { ALICE, BOB, FUNDS, IbcChain, ibcGenesis, ibcOf } from '#actors/pocket/utility/testing/ibc/ibc-chain.ts';
import { MAX_AMOUNT } from '#chain/encoding/amounts.ts';
import { toHex } from '#chain/encoding/hex.ts';
import type { Packet } from '#chain/gen/ibc/channel_pb.ts';
import { HeightSchema } from '#chain/gen/ibc/client_pb.ts';
import { type IbcMessage, packIbcMessage } from '#chain/ibc/messages.ts';
import { encodeAck, pathPrefix } from '#chain/ibc/packet.ts';
import { ackKey, commitmentKey, denomKey, receiptKey } from '#chain/ibc/paths.ts';
import { NS_PER_MS } from '#chain/ibc/tendermint/time.ts';
import { ifWellFormed, mutations } from '#chain/ibc/testing/mutations.ts';
import { decodeDenom } from '#chain/ibc/values.ts';
import { POOL_DAO, POOL_IBC_ESCROW } from '#chain/state/pools.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { sha256 } from '#wasm/hash/hash.ts';

const SUCCESS = encodeAck(null);
const bytesOf = (text: string) => new TextEncoder().encode(text);
const poolOf = ({ chain }: Endpoint) => chain.pool(POOL_IBC_ESCROW);
const tokensOf = (end: Endpoint) => [
  [...end.chain.values.token],
  poolOf(end),
  end.chain.balance(ALICE),
  end.chain.balance(BOB),
];

function supplyAt({ chain }: Endpoint, denom: string): bigint {
  const bytes = chain.values.token.get(denomKey(denom));
  return bytes ? decodeDenom(bytes).supply : 0n;
}

test('uPOKT goes to another chain, changes hands there and comes back', () => {
  // Protocol version 3, whose fees and packets must never change.
  const [a, b] = linkChains(new IbcChain(ibcGenesis('a-1')));
  const voucher = voucherAt(b);
  const supply = a.chain.supply;
  const fee = 10_000n + BigInt(a.chain.signed(a.transferOf({ memo: 'é"' })).bytes.length);
  const packet = a.send({ memo: 'é"' });
  assert.equal(
    Buffer.from(packet.data).toString(),
    `{"amount":"100","denom":"upokt","memo":"é\\"","receiver":"${BOB.hex}","sender":"${ALICE.hex}"}`,
  );
  assert.deepEqual(
    [a.chain.balance(ALICE), escrowAt(a), poolOf(a), a.chain.supply],
    [FUNDS - fee - 100n, 100n, 100n, supply],
  );
  assert.equal(a.deliver(packet), null);

  const sendVouchers = (amount: bigint) =>
    ({ ...sendOf(BOB, ALICE.address, amount), type: 'utility.MessageVoucherSend', denom: voucher }) as const;
  assert.deepEqual(b.chain.do(sendVouchers(101n), sendVouchers(100n)), ['INSUFFICIENT_FUNDS', 'ok']);
  assert.deepEqual(
    [b.chain.vouchers(ALICE, voucher), b.chain.balance(ALICE), b.chain.balance(BOB)],
    [100n, FUNDS, FUNDS - 20_000n],
  );

  const back = b.send({ denom: voucher });
  assert.deepEqual([b.chain.vouchers(ALICE, voucher), supplyAt(b, voucher)], [0n, 100n]);
  assert.equal(b.deliver(back), null);
  assert.deepEqual([a.chain.balance(BOB), poolOf(a), a.chain.supply], [FUNDS + 100n, 0n, supply]);
  assert.deepEqual([a.chain.values.token.size, b.chain.values.token.size], [0, 0]);
});

test('a voucher travels on to a third chain and home', () => {
  const [a, b] = withChannel();
  const [onward, c] = linkChains(b.chain, new IbcChain(ibcGenesis('c-3'), b.chain.clock));
  const [first, second] = [voucherAt(b), voucherAt(c, `${pathPrefix(b)}upokt`)];
  const receiver = ALICE.hex;
  a.deliver(a.send({ receiver }));
  onward.deliver(onward.send({ receiver, denom: first }));
  assert.deepEqual([escrowAt(onward, first), c.chain.vouchers(ALICE, second), poolOf(onward)], [100n, 100n, 0n]);
  c.deliver(c.send({ receiver, denom: second }));
  b.deliver(b.send({ denom: first }));
  assert.deepEqual([a.chain.balance(BOB), b.chain.values.token.size, c.chain.values.token.size], [FUNDS + 100n, 0, 0]);
});

test('a transfer that fails moves nothing and uses no sequence', () => {
  const [a, b] = withChannel();
  const failing = [{ channel: 'channel-7' }, { denom: voucherAt(b) }, { amount: FUNDS }, { timeoutNs: 1n }];
  const codes = a.chain.do(...failing.map((changed) => a.transferOf(changed)));
  assert.deepEqual(codes, ['IBC_UNKNOWN', 'INSUFFICIENT_FUNDS', 'INSUFFICIENT_FUNDS', 'IBC_TIMEOUT']);
  assert.deepEqual([a.chain.values.token.size, poolOf(a), a.send().sequence], [0, 0n, 1n]);
});

test('altered, misdirected, repeated and late packets move nothing', () => {
  const [a, b] = withChannel();
  const [a2, b2] = linkChains(a.chain, b.chain);
  const [packet, late] = [a.send(), a.send()];
  const valid = b.sync().receive(packet);
  const data = bytesOf(Buffer.from(packet.data).toString().replace('100', '900'));
  const cases: [string, Partial<Packet>][] = [
    ['IBC_PROOF_INVALID', { data }],
    ['IBC_PROOF_INVALID', { sequence: 2n }],
    ['IBC_PROOF_INVALID', { timeoutTimestamp: 0n }],
    ['IBC_PACKET_INVALID', { sourceChannel: a2.channelId }],
    ['IBC_PACKET_INVALID', { sourcePort: 'other' }],
    ['IBC_PACKET_INVALID', { destinationChannel: b2.channelId }],
    ['IBC_UNKNOWN', { destinationPort: 'other' }],
    ['IBC_STATE', { destinationChannel: 'channel-0' }],
  ];
  const untouched = tokensOf(b);
  b.chain.expect(cases.map(([code, changed]) => [code, { ...valid, packet: { ...packet, ...changed } }]));
  // The valid message is undone with the one after it.
  assert.equal(b.chain.relay(valid, { ...b.receive(late), proofHeight: undefined }), 'IBC_HEIGHT_UNKNOWN');
  assert.deepEqual(tokensOf(b), untouched);

  assert.deepEqual(b.chain.do(ibcOf([valid, valid]), ibcOf([valid])), ['ok', 'ok']);
  b.chain.clock.nowMs = late.timeoutTimestamp / NS_PER_MS - 1_000n;
  assert.deepEqual([b.chain.relay(b.receive(late)), b.chain.relay(valid)], ['IBC_TIMEOUT', 'ok']);
  assert.equal(b.chain.vouchers(BOB, voucherAt(b)), 100n);
});

test('a timeout height counts within the revision of the receiving chain', () => {
  const [a, b] = withChannel();
  const sent = b.send();
  const codeAt = (revisionNumber: bigint, revisionHeight: bigint) =>
    a.receiveForged({
      ...sent,
      timeoutTimestamp: 0n,
      timeoutHeight: create(HeightSchema, { revisionNumber, revisionHeight }),
    });
  assert.deepEqual(
    [codeAt(0n, 999n), codeAt(1n, a.chain.height + 2n), codeAt(1n, a.chain.height + 3n)],
    ['IBC_TIMEOUT', 'IBC_TIMEOUT', 'ok'],
  );
});

test('a packet is refunded once, after an error or a proven timeout', () => {
  const [a, b] = withChannel();
  const [received, refused, lost] = [
    a.send({ amount: 1n }),
    a.send({ amount: 20n, receiver: 'cosmos1x' }),
    a.send({ amount: 300n }),
  ];
  b.must(b.update(), b.receive(received), b.receive(refused));
  const error = encodeAck('IBC_RECEIVER_INVALID');
  const early = a.sync().timeOut(lost);
  a.chain.clock.nowMs += 1_000_000n;
  a.sync();
  const cases: [string, IbcMessage][] = [
    ['IBC_TIMEOUT', early],
    ['IBC_PROOF_INVALID', a.timeOut(received)],
    ['IBC_PROOF_INVALID', { ...a.timeOut(lost), packet: received }],
    ['IBC_PROOF_INVALID', a.acknowledge(received, error)],
    ['IBC_PROOF_INVALID', a.acknowledge(lost, SUCCESS)],
    ['IBC_PACKET_INVALID', a.acknowledge({ ...refused, data: lost.data }, error)],
    ['IBC_PACKET_INVALID', a.timeOut({ ...received, destinationChannel: 'channel-9' })],
    ['ok', a.timeOut({ ...lost, sequence: 9n })],
  ];
  const [untouched, balance] = [tokensOf(a), a.chain.balance(ALICE)];
  a.chain.expect(cases);
  assert.deepEqual(tokensOf(a), untouched);
  const settling = [a.acknowledge(received, SUCCESS), a.acknowledge(refused, error), a.timeOut(lost)];
  a.must(...settling, ...settling);
  a.must(...settling);
  assert.deepEqual(
    [a.chain.balance(ALICE) - balance, poolOf(a), [...a.chain.values.token.keys()]],
    [320n, 1n, ['escrow/channel-0/upokt']],
  );
});

test('invalid data, receivers and amounts get an error acknowledgement and move nothing', () => {
  const [a, b] = withChannel();
  a.send();
  const template = b.send();
  const valid = { amount: '1', denom: 'uatom', receiver: BOB.hex, sender: 'cosmos1x' };
  const home = `${pathPrefix(b)}upokt`;
  const cases: [string | null, object][] = [
    [null, { amount: String(MAX_AMOUNT) }],
    ['IBC_AMOUNT_INVALID', {}],
    ['IBC_AMOUNT_INVALID', { denom: 'uosmo', amount: String(MAX_AMOUNT + 1n) }],
    ['IBC_AMOUNT_INVALID', { denom: home, amount: '101' }],
    ['IBC_AMOUNT_INVALID', { denom: pathPrefix(b) + voucherAt(a, 'uatom') }],
    ['IBC_DATA_INVALID', { amount: '010' }],
    ['IBC_DATA_INVALID', { denom: pathPrefix(b) }],
    ['IBC_DATA_INVALID', { denom: 'x'.repeat(1_024) }],
    ['IBC_RECEIVER_INVALID', { receiver: `0x${BOB.hex}` }],
    ['IBC_RECEIVER_INVALID', { receiver: toHex(POOL_DAO), denom: home }],
    ['IBC_RECEIVER_INVALID', { receiver: toHex(POOL_IBC_ESCROW), denom: 'uosmo' }],
  ];
  for (const [index, [expected, changed]] of cases.entries()) {
    const packet = {
      ...template,
      sequence: BigInt(index + 1),
      data: bytesOf(JSON.stringify({ ...valid, ...changed })),
    };
    const before = tokensOf(a);
    assert.deepEqual([a.receiveForged(packet), a.ackOf(packet)], ['ok', expected], JSON.stringify(changed));
    if (expected !== null) assert.deepEqual(tokensOf(a), before);
  }
});

test('a dishonest chain cannot take more than the escrow of its own channel', () => {
  const [a, b] = withChannel();
  const [honest] = linkChains(a.chain, b.chain);
  honest.send({ amount: 500n });
  const packet = a.send();
  const acknowledge = (ack: Uint8Array) =>
    a.chain.relay(a.sync({ values: { [ackKey(b, 1n)]: sha256(ack) } }).acknowledge(packet, ack));
  assert.equal(acknowledge(bytesOf('{"result":"AQ==","error":"both"}')), 'IBC_ACK_INVALID');
  // It returns the tokens, and then claims that it never had them.
  b.must(b.update(), b.receive(packet));
  const back = b.send({ from: BOB.address, denom: voucherAt(b) });
  a.must(a.update(), a.receive(back));
  assert.equal(acknowledge(encodeAck('IBC_DATA_INVALID')), 'INSUFFICIENT_FUNDS');
  assert.deepEqual([escrowAt(a), escrowAt(honest), poolOf(a)], [0n, 500n, 500n]);
});

test('a packet that is sent and settled in one block leaves nothing behind', () => {
  const [a] = withChannel();
  const sent = a.send();
  const packet = { ...sent, sequence: 2n };
  a.sync({ values: { [ackKey(a.other, 2n)]: sha256(SUCCESS) } });
  const codes = a.chain.do(a.transferOf({ timeoutNs: sent.timeoutTimestamp }), ibcOf([a.acknowledge(packet, SUCCESS)]));
  assert.deepEqual([codes, a.chain.values.ibc.has(commitmentKey(a, 2n)), escrowAt(a)], [['ok', 'ok'], false, 200n]);
});

test('mutated messages get a result code and create no tokens', async () => {
  const [a, b] = withChannel();
  const [incoming, acked, lost] = [b.send(), a.send({ receiver: 'nobody' }), a.send()];
  b.must(b.update(), b.receive(acked));
  a.connectionId = a.must(a.connectionInit());
  a.chain.clock.nowMs = lost.timeoutTimestamp / NS_PER_MS;
  const valid = [
    ...[createClientOf(a.seen), a.update(), a.receive({ ...incoming, timeoutTimestamp: 0n })],
    ...[a.acknowledge(acked, encodeAck('IBC_RECEIVER_INVALID')), a.timeOut(lost)],
    ...[a.connectionInit(), a.connectionTry(), a.connectionAck(), a.connectionConfirm()],
    ...[a.channelInit(), a.channelTry(), a.channelAck(), a.channelConfirm()],
  ];
  a.must(valid[1]!);
  const mutated = valid
    .map(packIbcMessage)
    .map(({ typeUrl, value }) => mutations(value).map((bytes) => ({ typeUrl, value: bytes })));
  const supply = a.chain.supply;
  const seen = new Set<string>();
  const property = fc.property(fc.array(fc.oneof(...mutated), { minLength: 40, maxLength: 40 }), (list) => {
    const messages = list.flatMap(ifWellFormed);
    for (const code of a.chain.do(...messages.map((message) => ibcOf([message])))) seen.add(code);
    assert.deepEqual([a.chain.supply, poolOf(a), supplyAt(a, voucherAt(a))], [supply, escrowAt(a), 0n]);
  });
  await fc.assert(property, { numRuns: 10, endOnFailure: true });
  assert.ok(seen.has('IBC_PROOF_INVALID') && seen.has('IBC_HEADER_INVALID'), [...seen].join());
});

test('after any order of transfers, deliveries and timeouts, each escrow equals the supply on the other chain', async () => {
  const link = withChannel();
  const supplies = link.map(({ chain }) => chain.supply);
  const open: Packet[][] = [[], []];
  /** Does what a relayer would for the packets of one side. */
  const relay = (side: 0 | 1, packets: Packet[]): void => {
    const [from, to] = [link[side], link[side].other];
    to.chain.do(ibcOf([to.update()]), ...packets.map((packet) => ibcOf([to.receive(packet)])));
    const update = from.update();
    const isReceived = ({ sequence }: Packet) => to.chain.values.ibc.has(receiptKey(to, sequence));
    from.must(
      update,
      ...packets.map((one) => (isReceived(one) ? from.acknowledge(one, encodeAck(to.ackOf(one)!)) : from.timeOut(one))),
    );
  };
  const step = fc.record({
    side: fc.constantFrom(0 as const, 1 as const),
    isVoucher: fc.boolean(),
    amount: fc.bigInt(1n, 50n),
    receiver: fc.constantFrom(ALICE.hex, ALICE.hex, 'nobody'),
    timeoutMs: fc.constantFrom(2_000n, 10_000_000n, 10_000_000n),
    relays: fc.boolean(),
  });
  const property = fc.property(fc.array(step, { minLength: 6, maxLength: 6 }), (steps) => {
    for (const { side, isVoucher, amount, receiver, timeoutMs, relays } of steps) {
      const from = link[side];
      const denom = isVoucher && from.chain.vouchers(ALICE, voucherAt(from)) >= amount ? voucherAt(from) : 'upokt';
      open[side]!.push(
        from.send({ denom, amount, receiver, timeoutNs: (from.chain.clock.nowMs + timeoutMs) * NS_PER_MS }),
      );
      if (relays) relay(side, open[side]!.slice(-2));
    }
    for (const side of [0, 1] as const) relay(side, open[side]!.splice(0));
    for (const [side, end] of link.entries()) {
      const [other, voucher] = [end.other, voucherAt(end.other)];
      const held = [poolOf(end), supplyAt(other, voucher), other.chain.vouchers(ALICE, voucher)];
      assert.deepEqual([...held, end.chain.supply], [...held.map(() => escrowAt(end)), supplies[side]]);
      assert.ok(![...end.chain.values.token.keys()].some((key) => key.startsWith('packet/')));
    }
  });
  await fc.assert(property, { numRuns: 4, endOnFailure: true });
  assert.ok(link.every((end) => escrowAt(end) > 0n));
});
