import assert from 'node:assert/strict';
import { test } from 'node:test';
import { upgradeOf } from '#actors/pocket/utility/testing/fixtures.ts';
import { type Endpoint, escrowAt, linkChains, voucherAt } from '#actors/pocket/utility/testing/ibc/endpoint.ts';
import { ALICE, BOB, IbcChain, ibcGenesis, OWNER } from '#actors/pocket/utility/testing/ibc/ibc-chain.ts';
import { toBech32 } from '#chain/encoding/address-text.ts';
import { toHex } from '#chain/encoding/hex.ts';
import type { Packet } from '#chain/gen/ibc/channel_pb.ts';
import { encodeAck, parseTransferData } from '#chain/ibc/packet.ts';
import { NS_PER_MS } from '#chain/ibc/tendermint/time.ts';
import { POOL_DAO } from '#chain/state/pools.ts';
import * as fc from '#runtime/testing/fast-check.ts';

const REFUSED = encodeAck('IBC_RECEIVER_INVALID');
const senderOf = ({ data }: Packet) => parseTransferData(data)!.sender;

/** Two chains of version 3. The first has the prefix `left`, and the second the default. */
function linked() {
  const first = new IbcChain(ibcGenesis('a-1', { address_prefix: 'left' }));
  return linkChains(first, new IbcChain(ibcGenesis('b'), first.clock));
}

function upgrade({ chain }: Endpoint): void {
  const blocks = BigInt(chain.rules.params.get('blocks_per_session')!);
  const height = (chain.height / blocks + 2n) * blocks;
  assert.deepEqual(chain.do(upgradeOf(4, height, OWNER)), ['ok']);
  chain.to(height);
}

test('packets from before and after the switch to version 4 are confirmed, refunded and timed out', () => {
  const [a, b] = linked();
  const sendThree = () => {
    const timeoutNs = (a.chain.clock.nowMs + 5_000n) * NS_PER_MS;
    return { good: a.send(), bad: a.send({ receiver: 'nobody' }), late: a.send({ timeoutNs }) };
  };
  const before = sendThree();
  upgrade(a);
  const after = sendThree();
  assert.deepEqual([senderOf(before.good), senderOf(after.good)], [ALICE.hex, toBech32(ALICE.hex, 'left')]);
  a.chain.clock.nowMs += 10_000n;
  const balance = a.chain.balance(ALICE);
  for (const { good, bad, late } of [before, after]) {
    b.must(b.update(), b.receive(good), b.receive(bad));
    a.must(a.update(), a.acknowledge(good, encodeAck(null)), a.acknowledge(bad, REFUSED), a.timeOut(late));
  }
  assert.deepEqual([a.chain.balance(ALICE) - balance, escrowAt(a)], [400n, 200n]);
});

test('in any order of packets and the switch, exactly the valid receivers are credited and the rest is refunded', async () => {
  const own = toBech32(BOB.hex, 'left');
  /** The receiver, and the first version that credits it. */
  const receivers: [string, number][] = [
    [BOB.hex, 3],
    [own, 4],
    [own.toUpperCase(), 4],
    ...[
      ...['poto', 'pokt', 'cosmos'].map((prefix) => toBech32(BOB.hex, prefix)),
      ...[`L${own.slice(1)}`, own.slice(0, -1), `${own} `, own.replace(/.$/, (last) => (last === 'q' ? 'p' : 'q'))],
      ...[toBech32(`${BOB.hex}00`, 'left'), toBech32(toHex(POOL_DAO), 'left'), BOB.hex.toUpperCase()],
    ].map((text): [string, number] => [text, Number.POSITIVE_INFINITY]),
  ];
  const [a, b] = linked();
  const [voucherOnA, voucherOnB] = [voucherAt(a), voucherAt(b)];
  const funds = a.send({ receiver: ALICE.hex, amount: 1_000n });
  b.must(b.update(), b.receive(funds));
  const order = fc.shuffledSubarray(receivers, { minLength: receivers.length });
  const [start, supply] = [a.chain.balance(BOB), a.chain.supply];
  let credited = 0n;
  for (const [index, batch] of (await fc.sample(order, { numRuns: 2 })).entries()) {
    // The packets are sent first, so the rule of the receiving block decides.
    const sent = batch.flatMap(([receiver, since]) =>
      ['upokt', voucherOnB].map((denom) => ({ packet: b.send({ receiver, denom, amount: 1n }), since })),
    );
    if (index === 1) upgrade(a);
    a.sync();
    for (const { packet } of sent) a.must(a.receive(packet));
    b.sync();
    // The proof of an acknowledgement verifies only if it is the expected one.
    for (const { packet, since } of sent) b.must(b.acknowledge(packet, since <= 3 + index ? encodeAck(null) : REFUSED));
    credited += BigInt(batch.filter(([, since]) => since <= 3 + index).length);
    assert.deepEqual([a.chain.balance(BOB) - start, a.chain.vouchers(BOB, voucherOnA)], [credited, credited]);
    assert.deepEqual([escrowAt(b), b.chain.vouchers(ALICE, voucherOnB)], [credited, 1_000n - credited]);
    assert.deepEqual([escrowAt(a), a.chain.supply], [1_000n - credited, supply]);
  }
  assert.equal(credited, 4n);
});
