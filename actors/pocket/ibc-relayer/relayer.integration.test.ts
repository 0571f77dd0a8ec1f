import assert from 'node:assert/strict';
import { test } from 'node:test';
import { create } from '@bufbuild/protobuf';
import { testKey } from '#actors/pocket/utility/testing/fixtures.ts';
import { updateOf } from '#actors/pocket/utility/testing/ibc/endpoint.ts';
import { BOB, type Forgery, ibcOf, OWNER } from '#actors/pocket/utility/testing/ibc/ibc-chain.ts';
import { MsgRecoverClientSchema } from '#chain/gen/ibc/client_pb.ts';
import { NS_PER_MS, NS_PER_SECOND } from '#chain/ibc/tendermint/time.ts';
import { CodedError } from '#runtime/errors.ts';
import { ClientJob } from './client-job.ts';
import type { Link } from './config.ts';
import { choosePeriods, clientStatus } from './core/client.ts';
import { LightClient } from './light-client.ts';
import { completeLink, createClient, periodsFor } from './linker.ts';
import {
  CLIENT,
  DAY_MS,
  escrowOf,
  linked,
  QUIET,
  send,
  times,
  twoChains,
  UNLINKED,
  VOUCHER,
} from './testing/linked-chains.ts';

test('a handshake that is interrupted after every transaction resumes, and repeats nothing', async () => {
  const chains = twoChains();
  let link = UNLINKED;
  const sentCount = (): number => chains.a.sent.length + chains.b.sent.length;
  const save = (saved: Link) => (link = structuredClone(saved));
  for (let runs = 1; sentCount() < 10; runs++) {
    const report = (): void => assert.ok(sentCount() < runs, 'interrupted');
    await completeLink(link, chains, { save, report }).catch(({ message }) => assert.equal(message, 'interrupted'));
    assert.equal(sentCount(), runs);
  }
  const ids = { client: CLIENT, connection: 'connection-0', channel: 'channel-0' };
  assert.deepEqual(await completeLink(link, chains, QUIET), {
    a: { chain: 'a-1', ...ids },
    b: { chain: 'b', ...ids },
  });
  assert.equal(sentCount(), 10);
  await assert.rejects(completeLink(link, twoChains(), QUIET), { code: 'IBC_LINK_INVALID' });
});

test('the trusting period is half of the unstaking time, and less than a day only on request', () => {
  const day = 86_400n * NS_PER_SECOND;
  assert.equal(choosePeriods('a', 2n * day, undefined).trustingNs, day);
  assert.equal(choosePeriods('a', day, 5n).trustingNs, 5n);
  assert.throws(() => choosePeriods('a', 2n * day - 2n, undefined), { code: 'IBC_TRUSTING_PERIOD' });
  assert.throws(() => choosePeriods('a', 2n * day, day, { clockDriftNs: day }), /--max-clock-drift/);
  assert.throws(() => choosePeriods('a', day, day), { code: 'IBC_TRUSTING_PERIOD' });
});

test('two relayers deliver each transfer once, and refund errors and timeouts', async () => {
  const { a, b, clock, relayer, metrics } = await linked();
  const soon = { amount: 1_000n, timeoutNs: (clock.nowMs + 30_000n) * NS_PER_MS };
  send(a, [...times(65), soon, { amount: 1_000n, receiver: 'nobody' }]);
  send(b, [{ amount: 7n }, soon]);
  clock.nowMs += 30_000n;
  assert.deepEqual(await Promise.all([relayer().runOnce(), relayer().runOnce()]), [[], []]);
  assert.deepEqual([escrowOf(a), b.ledger.vouchers(BOB, VOUCHER)], [65n, 65n]);
  assert.deepEqual([escrowOf(b), a.ledger.vouchers(BOB, VOUCHER)], [7n, 7n]);
  assert.equal(Math.max(...b.sent.map(({ length }) => length)), 64);
  assert.match(await metrics(), /open_packets\{chain="a-1",channel="channel-0"\} 0/);
  assert.doesNotMatch(await metrics(), /failures_total\{/);
});

test('packets that always fail, are altered or cannot be proven hold up no other', async () => {
  const { a, b, relayer, metrics } = await linked();
  const [submit, packets] = [b.submit.bind(b), a.packets.bind(a)];
  b.submit = async (messages) => {
    if (!messages.some((message) => 'packet' in message && message.packet!.sequence === 2n)) return submit(messages);
    throw new CodedError('IBC_TX_FAILED', 'out of gas');
  };
  a.packets = async (...request) =>
    (await packets(...request)).map((packet) =>
      packet.sequence === 3n ? { ...packet, timeoutTimestamp: 1n } : packet,
    );
  const prove = a.prove.bind(a);
  a.prove = (keys) => prove(keys.map((key) => key.replace(/\/4$/, '/1')));
  send(a, times(7));
  assert.deepEqual(await relayer().runOnce(), [{ chain: 'a-1', id: 'channel-0' }]);
  assert.deepEqual(
    (await a.commitments('channel-0', null, 9)).items.map(({ sequence }) => sequence),
    [2n, 3n, 4n],
  );
  assert.equal(b.ledger.vouchers(BOB, VOUCHER), 4n);
  assert.match(await metrics(), /code="IBC_PACKET_UNAVAILABLE"/);
});

test('an endpoint that hides receipts cannot make the relayer pay without end', async () => {
  const { a, b, relayer } = await linked();
  b.received = async () => new Set();
  send(a, times(1));
  assert.deepEqual(await relayer().runOnce(), [{ chain: 'a-1', id: 'channel-0' }]);
  assert.equal(b.sent.length, 3);
});

test('a running relayer outlives a failing endpoint, and pays for no header that the validators did not sign', async () => {
  const { a, b, relayer } = await linked();
  const running = relayer();
  const [prove, submit] = [a.prove.bind(a), a.submit.bind(a)];
  const { signers } = a.ledger;
  const faults = [() => assert.fail('a bug'), () => (a.ledger.signers = [testKey(9)])];
  a.prove = async (keys) => {
    faults.shift()?.();
    return prove(keys).finally(() => (a.ledger.signers = signers));
  };
  a.submit = (messages) => submit(messages).finally(() => running.stop());
  send(a, times(1));
  await running.run();
  assert.deepEqual([faults.length, b.sent.length, b.ledger.vouchers(BOB, VOUCHER)], [0, 1, 1n]);
});

test('an idle client is updated after a third of its trusting period, by bisection if the validators have changed', async () => {
  const { a, b, clock, relayer, metrics } = await linked();
  clock.nowMs += 2n * DAY_MS;
  await relayer().runOnce();
  assert.deepEqual(b.sent, []);
  assert.match(await metrics(), /expiry_seconds\{chain="b",client="07-tendermint-0"\} 4319\d\d/);
  for (const [leaving, joining] of [
    [1, 6],
    [6, 7],
    [7, 8],
  ] as const) {
    a.ledger.signers = [testKey(leaving), testKey(joining)];
    a.snapshot();
  }
  clock.nowMs += DAY_MS;
  assert.deepEqual(await relayer().runOnce(), []);
  assert.deepEqual([a.sent.flat().length, b.sent.flat().length], [1, 3]);
  assert.doesNotMatch(await metrics(), /failures_total\{/);
});

const FORGERIES: Record<string, (height: bigint, timeMs: bigint) => Forgery> = {
  'below the newest one': (height, timeMs) => ({ height, timeMs, values: { forged: Uint8Array.of(1) } }),
  'at a height that the chain has not reached': (_, timeMs) => ({ height: 10n ** 6n, timeMs: timeMs + 30_000n }),
};

for (const [where, forge] of Object.entries(FORGERIES)) {
  test(`a false state ${where} freezes the client, and its header is reported`, async () => {
    const { a, b, clock, relayer, metrics, clientOnB } = await linked();
    const trusted = a.snapshot();
    await b.submit(await clientOnB.updatesTo(await clientOnB.load(), (await a.header(trusted.height.revisionHeight))!));
    const imitated = a.snapshot();
    const forged = a.ledger.snapshot(forge(imitated.height.revisionHeight, a.ledger.timestamp_ms));
    await b.submit([updateOf(CLIENT, trusted, a.snapshot()), updateOf(CLIENT, trusted, forged)]);
    assert.equal(clientStatus(await clientOnB.load()), 'active');
    clock.nowMs += 30_000n;
    assert.deepEqual(await relayer().runOnce(), [{ chain: 'b', id: CLIENT }]);
    assert.equal(clientStatus(await clientOnB.load()), 'frozen');
    assert.deepEqual(a.evidence[0]?.signedHeader, forged.header.signedHeader);
    assert.match(await metrics(), /client_frozen\{chain="b",client="07-tendermint-0"\} 1/);
  });
}

test('a false header is reported although it hides behind other updates, and is indexed late', async () => {
  const { a, b, relayer, clientOnB } = await linked();
  const trusted = a.snapshot();
  await b.submit(await clientOnB.updatesTo(await clientOnB.load(), (await a.header(trusted.height.revisionHeight))!));
  const imitated = a.snapshot();
  const forged = a.ledger.snapshot({ height: imitated.height.revisionHeight, values: { forged: Uint8Array.of(1) } });
  await b.submit([updateOf(CLIENT, trusted, forged)]);
  const suspects = [...times(20).map(() => imitated.header), forged.header];
  let searches = 0;
  b.suspectUpdates = async (_, height) => (height !== undefined && searches++ > 0 ? suspects : []);
  await relayer().runOnce();
  assert.ok(a.evidence.includes(forged.header));
});

test('a false state at a height whose header is gone is reported, and freezes the client when the header is back', async () => {
  const { a, b, jobOptions, clientOnB } = await linked();
  const job = new ClientJob(clientOnB, jobOptions());
  const trusted = a.snapshot();
  await b.submit(await clientOnB.updatesTo(await clientOnB.load(), (await a.header(trusted.height.revisionHeight))!));
  await job.runRound();
  const height = a.snapshot().height.revisionHeight;
  const forged = a.ledger.snapshot({ height, timeMs: a.ledger.timestamp_ms, values: { forged: Uint8Array.of(1) } });
  await b.submit([updateOf(CLIENT, trusted, forged)]);
  const header = a.header.bind(a);
  a.header = async () => null;
  for (const _ of times(4)) await job.runRound();
  assert.deepEqual(
    a.evidence.map(({ signedHeader }) => signedHeader),
    [forged.header.signedHeader],
  );
  a.header = header;
  await job.runRound();
  assert.equal(clientStatus(await clientOnB.load()), 'frozen');
});

test('an endpoint that makes up a false state cannot make the relayer pay without end', async () => {
  const { a, b, clock, relayer } = await linked();
  const consensusStates = b.consensusStates.bind(b);
  const madeUp = { height: 10n ** 6n, state: a.snapshot().consensusState };
  b.consensusStates = async (...request) => ({
    items: [...(await consensusStates(...request)).items, madeUp],
    next: null,
  });
  clock.nowMs += 1_000n;
  assert.deepEqual(await relayer().runOnce(), [{ chain: 'b', id: CLIENT }]);
  assert.equal(b.sent.length, 3);
});

test('refunds go on while the other client is expired, and transfers resume after its recovery', async () => {
  const { a, b, clock, relayer } = await linked();
  send(a, [{}, { amount: 1_000n, timeoutNs: (clock.nowMs + DAY_MS) * NS_PER_MS }]);
  clock.nowMs += 4n * DAY_MS;
  const clientOnA = new LightClient(a, b, CLIENT);
  await a.submit(await clientOnA.updatesTo(await clientOnA.load(), await b.latestHeader()));
  clock.nowMs += 4n * DAY_MS;
  assert.equal((await relayer().runOnce()).length, 2);
  assert.deepEqual([escrowOf(a), b.sent], [1n, []]);

  const substituteClientId = await createClient(b, a, await periodsFor(a, undefined));
  const recover = create(MsgRecoverClientSchema, { subjectClientId: CLIENT, substituteClientId });
  assert.deepEqual(b.ledger.do(ibcOf([recover], OWNER)), ['ok']);
  assert.deepEqual(await relayer().runOnce(), []);
  assert.equal(b.ledger.vouchers(BOB, VOUCHER), 1n);
});
