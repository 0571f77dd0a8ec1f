/** The relayer with nodes that refuse, lose and prune, and with chains that are idle. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { testKey } from '#actors/pocket/utility/testing/fixtures.ts';
import { BOB } from '#actors/pocket/utility/testing/ibc/ibc-chain.ts';
import { NS_PER_MS, NS_PER_SECOND, toNs } from '#chain/ibc/tendermint/time.ts';
import { systemClock } from '#runtime/clock.ts';
import { CodedError } from '#runtime/errors.ts';
import { BalanceJob } from './balance-job.ts';
import { CheckJob } from './check/check-job.ts';
import type { Finding } from './check/finding.ts';
import { ClientJob } from './client-job.ts';
import type { CompleteLink, Link, Substitute } from './config.ts';
import { clientStatus } from './core/client.ts';
import { MAY_BE_TOO_LARGE } from './core/transactions.ts';
import { LightClient } from './light-client.ts';
import { completeLink, createSubstitute } from './linker.ts';
import type { LedgerChain } from './testing/ledger-chain.ts';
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

const DAY_NS = 86_400n * NS_PER_SECOND;
const sizesOf = ({ sent }: LedgerChain): number[] => sent.map(({ length }) => length);

/** The node keeps no validators from before now. */
function prune(chain: LedgerChain): void {
  for (const _ of times(3)) chain.snapshot();
  const [lowest, validators] = [chain.ledger.height, chain.validators.bind(chain)];
  chain.validators = async (height) => {
    if (height < lowest) throw new CodedError('IBC_ENDPOINT_ERROR', `height ${height} is not available`);
    return validators(height);
  };
}

/** The chain makes blocks only for transactions. */
function makeIdle(chain: LedgerChain): void {
  const snapshot = chain.snapshot.bind(chain);
  let last = snapshot();
  chain.snapshot = () => {
    if (last.height.revisionHeight !== chain.ledger.height) last = snapshot();
    return last;
  };
  chain.head = async () => ({
    chainId: chain.name,
    height: chain.ledger.height,
    timeNs: chain.ledger.timestamp_ms * NS_PER_MS,
  });
}

test('an idle chain gets its packets at once, and is woken only to prove a timeout', async (context) => {
  const { a, b, clock, relayer, metrics } = await linked();
  const wake = context.mock.method(b, 'wake');
  makeIdle(b);
  clock.nowMs += 600_000n;
  send(a, times(1));
  assert.deepEqual([await relayer().runOnce(), wake.mock.callCount()], [[], 0]);
  send(a, [{ amount: 1_000n, timeoutNs: (clock.nowMs + 30_000n) * NS_PER_MS }]);
  clock.nowMs += 60_000n;
  assert.deepEqual([await relayer().runOnce(), wake.mock.callCount()], [[], 1]);
  assert.deepEqual([sizesOf(b), escrowOf(a)], [[2], 1n]);
  assert.doesNotMatch(await metrics(), /failures_total\{/);
});

test('the client of an idle chain is kept alive on another idle chain', async () => {
  const { a, b, clock, jobOptions, clientOnB } = await linked();
  for (const chain of [a, b]) makeIdle(chain);
  await clientOnB.update();
  clock.nowMs += 3n * DAY_MS;
  const job = new ClientJob(clientOnB, jobOptions());
  for (const _ of times(3)) await job.runRound();
  clock.nowMs += 6n * DAY_MS;
  await b.wake();
  assert.deepEqual([clientStatus(await clientOnB.load()), sizesOf(b)], ['active', [1, 1]]);
});

test('a relayer whose clock is hours ahead still delivers', async () => {
  const { a, b, clock, relayer } = await linked();
  makeIdle(b);
  b.nowNs = () => clock.nowMs * NS_PER_MS + DAY_NS / 2n;
  send(a, [{ timeoutNs: (clock.nowMs + 600_000n) * NS_PER_MS }]);
  assert.deepEqual([await relayer().runOnce(), b.ledger.vouchers(BOB, VOUCHER)], [[], 1n]);
});

test('a batch is halved until the chain takes it, with the proofs that it has', async (context) => {
  const { a, b, relayer } = await linked();
  const [submit, prove] = [b.submit.bind(b), context.mock.method(a, 'prove')];
  b.submit = async (messages) => {
    if (messages.length > 6) throw new CodedError('IBC_TX_REJECTED', 'too much gas', MAY_BE_TOO_LARGE);
    return submit(messages);
  };
  send(a, times(15));
  assert.deepEqual(await relayer().runOnce(), []);
  assert.deepEqual([sizesOf(b), prove.mock.callCount()], [[4, 4, 4, 4], 1]);
});

test('a lost transaction is sent again in full, and halved only if it is lost twice', async () => {
  const { a, b, relayer } = await linked();
  const submit = b.submit.bind(b);
  const losses = [true, true, true, false, true];
  b.submit = async (messages) => {
    if (losses.shift()) throw new CodedError('IBC_TX_UNCONFIRMED', 'lost', MAY_BE_TOO_LARGE);
    return submit(messages);
  };
  send(a, times(7));
  assert.deepEqual(await relayer().runOnce(), []);
  assert.deepEqual(sizesOf(b), [4, 4]);
});

test('a packet that times out on its way is refunded, and the others arrive together', async () => {
  const { a, b, clock, relayer } = await linked();
  const submit = b.submit.bind(b);
  b.submit = (messages) => {
    if (b.sent.length === 0) clock.nowMs += 40_000n;
    return submit(messages);
  };
  send(a, [...times(20), { amount: 1_000n, timeoutNs: (clock.nowMs + 30_000n) * NS_PER_MS }]);
  assert.deepEqual(await relayer().runOnce(), []);
  assert.deepEqual([sizesOf(b), escrowOf(a)], [[22, 21], 20n]);
});

test('a backlog clears through a node that serves three searches and two proofs at a time', async () => {
  const { a, b, relayer } = await linked();
  const [packets, prove] = [a.packets.bind(a), a.prove.bind(a)];
  const searched: bigint[] = [];
  a.packets = async (channel, sequences, found = []) => {
    searched.push(...sequences.slice(0, 3));
    found.push(...(await packets(channel, sequences.slice(0, 3))));
    if (sequences.length > 3) throw new CodedError('IBC_ENDPOINT_LIMITED', 'limited');
    return found;
  };
  a.prove = (keys) => prove(keys.slice(0, 2));
  send(a, times(9));
  assert.deepEqual(await relayer().runOnce(), []);
  assert.deepEqual([b.ledger.vouchers(BOB, VOUCHER), searched.length], [9n, 9]);
});

test('a packet above max_packet_bytes is not delivered, but refunded', async () => {
  const { a, clock, relayer, metrics } = await linked();
  send(a, [{}, { amount: 1_000n, memo: 'x'.repeat(400), timeoutNs: (clock.nowMs + DAY_MS) * NS_PER_MS }]);
  assert.deepEqual(await relayer({ max_packet_bytes: 400 }).runOnce(), []);
  assert.match(await metrics(), /filtered_packets\{chain="a-1",channel="channel-0"\} 1/);
  clock.nowMs += DAY_MS;
  assert.deepEqual(await relayer({ max_packet_bytes: 400 }).runOnce(), []);
  assert.equal(escrowOf(a), 1n);
});

test("pruned validators are taken from the current set, or from the client's last update", async () => {
  const { a, b, get } = await linked();
  const update = () => new LightClient(get('b'), get('a-1'), CLIENT).update();
  prune(a);
  await update();
  a.ledger.signers = [...a.ledger.signers, testKey(9)];
  prune(a);
  await update();
  a.ledger.signers = [...a.ledger.signers, testKey(8)];
  prune(a);
  b.suspectUpdates = async () => [];
  await assert.rejects(update(), { code: 'IBC_HEADER_UNAVAILABLE', message: /fallback_urls/ });
  assert.deepEqual(sizesOf(b), [1, 1]);
});

test('a client is updated before the node prunes a change of its validators, and not without one', async () => {
  const { a, b, jobOptions, clientOnB } = await linked();
  const [head, earliestHeight] = [a.head.bind(a), a.ledger.height];
  a.head = async () => ({ ...(await head()), earliestHeight });
  const job = new ClientJob(clientOnB, jobOptions());
  await job.runRound();
  assert.deepEqual(b.sent, []);
  a.ledger.signers = [...a.ledger.signers, testKey(9)];
  await job.runRound();
  assert.deepEqual(sizesOf(b), [1]);
});

test('a substitute has the old unbonding period, and a trusting period that is safe today', async () => {
  const { a, b, clientOnB } = await linked();
  for (const [todayDays, trustingDays] of [
    [21n, 7n],
    [6n, 3n],
  ] as const) {
    a.unbondingPeriodNs = async () => todayDays * DAY_NS;
    const { state } = await new LightClient(b, a, await createSubstitute(clientOnB)).load();
    assert.deepEqual([toNs(state.unbondingPeriod), toNs(state.trustingPeriod)], [14n * DAY_NS, trustingDays * DAY_NS]);
  }
  await assert.rejects(createSubstitute(clientOnB, 6n * DAY_NS), { code: 'IBC_TRUSTING_PERIOD' });
});

test('a running relayer takes up a new substitute', async () => {
  const { a, b, clock, relayer, clientOnB } = await linked();
  const client = await createSubstitute(clientOnB);
  clock.nowMs += 3n * DAY_MS;
  const lists: Substitute[][] = [[], []];
  const running = relayer({ readSubstitutes: () => lists.shift() ?? [{ chain: b.name, client, follows: a.name }] });
  const submit = b.submit.bind(b);
  b.submit = (messages) => {
    if (messages.some((message) => 'clientId' in message && message.clientId === client)) running.stop();
    return submit(messages);
  };
  await running.run();
  clock.nowMs += 6n * DAY_MS;
  assert.equal(clientStatus(await new LightClient(b, a, client).load()), 'active');
});

test('a chain without a staking module is linked only with its unbonding period, and nothing is sent before', async () => {
  const chains = twoChains();
  chains.a.unbondingPeriodNs = () => Promise.reject(new CodedError('IBC_UNBONDING_UNKNOWN', ''));
  await assert.rejects(completeLink(UNLINKED, chains, QUIET), { code: 'IBC_UNBONDING_UNKNOWN' });
  assert.deepEqual([chains.a.sent, chains.b.sent], [[], []]);
  await completeLink(UNLINKED, chains, { ...QUIET, unbondingPeriodNs: 20n * DAY_NS });
  const clients = [new LightClient(chains.b, chains.a, CLIENT), new LightClient(chains.a, chains.b, CLIENT)];
  const periods = await Promise.all(clients.map(async (client) => toNs((await client.load()).state.unbondingPeriod)));
  assert.deepEqual(periods, [20n * DAY_NS, 14n * DAY_NS]);
});

test('a handshake that never learns the result of a transaction resumes from its hash', async () => {
  const chains = twoChains();
  for (const chain of [chains.a, chains.b]) {
    const submit = chain.submit.bind(chain);
    chain.submit = (...request) => submit(...request).then(() => Promise.reject(new CodedError('HTTP_BROKEN', '')));
  }
  let link = UNLINKED;
  const options = { ...QUIET, save: (saved: Link) => (link = structuredClone(saved)) };
  for (const _ of times(10)) await assert.rejects(completeLink(link, chains, options), { code: 'HTTP_BROKEN' });
  assert.equal((await completeLink(link, chains, options)).b.channel, 'channel-0');
  assert.equal(chains.a.sent.length + chains.b.sent.length, 10);
});

test("a link's packets wait until it passes its checks, but its clients are kept alive", async () => {
  const { a, b, clock, links, jobOptions, relayer, metrics } = await linked();
  send(a, times(1));
  clock.nowMs += 3n * DAY_MS;
  const failed = (subject: string): Finding => ({ chain: 'b', subject, check: 'any', status: 'failed', detail: '' });
  const results = [[failed('host')], [failed('channel-0')]];
  const checks = new CheckJob(links as CompleteLink[], async () => results.shift() ?? [failed('channel-7')], {
    ...jobOptions(),
    clock: { ...systemClock, monotonicMs: () => Infinity },
  });
  assert.equal((await relayer({ checks }).runOnce()).length, 2);
  assert.deepEqual([sizesOf(b), b.ledger.vouchers(BOB, VOUCHER)], [[1], 0n]);

  const running = relayer({ checks });
  const submit = b.submit.bind(b);
  b.submit = (messages) => submit(messages).finally(() => running.stop());
  await running.run();
  assert.equal(b.ledger.vouchers(BOB, VOUCHER), 1n);
  assert.match(await metrics(), /failures_total\{chain="b",id="check",code="IBC_CHECK_FAILED"\} 2/);
});

test('the balance is published with its minimum', async () => {
  const { b, jobOptions, metrics } = await linked();
  await new BalanceJob(b, jobOptions()).runRound();
  assert.match(
    await metrics(),
    /relayer_balance\{chain="b",denom="upokt"\} 5\n.*relayer_min_balance\{chain="b",denom="upokt"\} 10\n/s,
  );
});
