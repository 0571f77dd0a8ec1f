import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ibcFacts } from '#actors/pocket/persistence/core/ibc/facts.ts';
import { escrowAt, linkChains, voucherAt } from '#actors/pocket/utility/testing/ibc/endpoint.ts';
import { ALICE, BOB, IbcChain, ibcGenesis } from '#actors/pocket/utility/testing/ibc/ibc-chain.ts';
import { encodeAck, encodeTransferData, parseTransferData, pathPrefix } from '#chain/ibc/packet.ts';
import { packetKey } from '#chain/ibc/paths.ts';
import { NS_PER_MS } from '#chain/ibc/tendermint/time.ts';
import { encodePacket } from '#chain/ibc/values.ts';

/** The first chain calls its token ACME, and has sent 100 to Alice on the second, whose token is POKT. */
function linked() {
  const first = new IbcChain(ibcGenesis('a-1', { token: 'ACME' }));
  const [a, b] = linkChains(first, new IbcChain(ibcGenesis('b'), first.clock));
  const packet = a.send({ receiver: ALICE.hex });
  b.must(b.update(), b.receive(packet));
  a.must(a.update(), a.acknowledge(packet, encodeAck(null)));
  return { a, b, packet };
}

test('a renamed token travels as uacme, and returns', () => {
  const { a, b, packet } = linked();
  assert.equal(parseTransferData(packet.data)!.denom, 'uacme');
  assert.deepEqual([escrowAt(a), b.chain.vouchers(ALICE, voucherAt(b, 'uacme'))], [100n, 100n]);
  const { denom, path } = JSON.parse(ibcFacts(packetKey(a.channelId, packet.sequence), encodePacket(packet))!);
  assert.deepEqual([denom, path], ['upokt', 'uacme']);

  const [before, back] = [a.chain.balance(BOB), b.send({ denom: voucherAt(b, 'uacme') })];
  a.must(a.update(), a.receive(back));
  assert.deepEqual([escrowAt(a), a.chain.balance(BOB) - before], [0n, 100n]);
});

test('an error and a timeout refund a renamed token', () => {
  const { a, b } = linked();
  const [bad, late] = [
    a.send({ receiver: 'nobody' }),
    a.send({ timeoutNs: (a.chain.clock.nowMs + 5_000n) * NS_PER_MS }),
  ];
  a.chain.clock.nowMs += 10_000n;
  const before = a.chain.balance(ALICE);
  b.must(b.update(), b.receive(bad));
  a.must(a.update(), a.acknowledge(bad, encodeAck('IBC_RECEIVER_INVALID')), a.timeOut(late));
  assert.deepEqual([escrowAt(a), a.chain.balance(ALICE) - before], [100n, 200n]);
});

test('upokt is a foreign token there: it arrives as a voucher, and releases nothing if it claims to return', () => {
  const { a, b } = linked();
  const [before, honest] = [a.chain.balance(BOB), b.send()];
  a.must(a.update(), a.receive(honest));
  assert.equal(a.chain.vouchers(BOB, voucherAt(a, 'upokt')), 100n);

  const releasedBy = (path: string, sequence: bigint) => {
    const data = encodeTransferData({ ...parseTransferData(honest.data)!, denom: pathPrefix(b) + path });
    assert.equal(a.receiveForged({ ...honest, sequence, data }), 'ok');
    return [100n - escrowAt(a), a.chain.balance(BOB) - before];
  };
  assert.deepEqual(releasedBy('upokt', 7n), [0n, 0n]);
  assert.deepEqual(releasedBy('uACME', 8n), [0n, 0n]);
  assert.deepEqual(releasedBy('uacme', 9n), [100n, 100n]);
});
