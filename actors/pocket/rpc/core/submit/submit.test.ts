import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { type SubmitReply, submitResults } from '#actors/pocket/utility/protocol.ts';
import { EARLY_BLOCKS } from '#chain/consensus/early-blocks.ts';
import { splitByteList } from '#chain/encoding/byte-list.ts';
import { joinHashes } from '#chain/encoding/hash-list.ts';
import { CodedError } from '#runtime/errors.ts';
import { VirtualClock } from '#runtime/testing/virtual-clock.ts';
import { toArrays } from '#wasm/slices.ts';
import { packHex, resultsJson } from './encoding.ts';
import { Gatherer } from './gatherer.ts';

const REPLY_MS = 5;

/**
 * A gatherer before a utility that refuses odd bytes, fails on 0xff, and uses a transaction's byte as its hash.
 * @param options.isAfterPause false if patient submissions have used the pause, so that only one more need not wait
 */
function setUp({ isPatient = false, intervalMs = 200, isAfterPause = false } = {}) {
  const clock = new VirtualClock(0);
  const requests: string[] = [];
  const gatherer = new Gatherer(clock, { intervalMs, maxRequests: 16 }, async (list) => {
    const bytes = toArrays(splitByteList(list)).map((one) => one[0]!);
    requests.push(`${clock.now()}: ${bytes.length}`);
    await new Promise<void>((resolve) => clock.after(REPLY_MS, resolve));
    if (bytes.includes(0xff)) throw new CodedError('KERNEL_TRAP', 'crashed');
    return {
      hashes: joinHashes(bytes.map((byte) => new Uint8Array(32).fill(byte))),
      refusals: bytes.flatMap((byte, index) => (byte % 2 === 1 ? { index, code: byte, message: 'an "odd" one' } : [])),
    };
  });
  const submit = (...texts: string[]) =>
    new Promise<SubmitReply>((resolve, reject) => {
      gatherer.submit({ list: packHex(texts), count: texts.length, isPatient, resolve, reject });
    });
  const at = <T>(timeMs: number, work: () => Promise<T>): Promise<T> =>
    new Promise((resolve) => clock.after(timeMs, () => resolve(work())));
  const run = async <T>(work: Promise<T>): Promise<T> => {
    do await turn();
    while (clock.step());
    return work;
  };
  if (isPatient && !isAfterPause) for (let n = 0; n < EARLY_BLOCKS; n++) void submit('00');
  requests.length = 0;
  return { clock, requests, submit, at, run };
}

test('each client gets its own results from a shared request', async () => {
  const { requests, submit, at, run } = setUp({ isPatient: true });
  const batches = [['00'], ['01', '02'], ['04', '05', '07'], ['08']];
  const replies = await run(Promise.all(batches.map((texts, n) => at(60 * n, () => submit(...texts)))));
  assert.deepEqual(requests, ['0: 1', '200: 6']);
  for (const [n, reply] of replies.entries()) {
    const expected = batches[n]!.map((text) => [Number(text) % 2 === 1 ? Number(text) : 0, text.repeat(32)]);
    assert.deepEqual(
      submitResults(reply).map(({ code, hash }) => [code, hash]),
      expected,
    );
    assert.equal(`[${resultsJson(reply)}]`, JSON.stringify(submitResults(reply)));
  }
});

for (const { name, clients, pauseMs } of [
  { name: 'a local client', clients: 1, pauseMs: 1 },
  { name: 'eight local clients', clients: 8, pauseMs: 1 },
  { name: 'a distant client', clients: 1, pauseMs: 50 },
]) {
  test(`waiting for each response does not slow down ${name}`, async () => {
    const { clock, submit, at, run } = setUp();
    const loop = async (): Promise<void> => {
      for (let n = 0; n < 300; n++) await at(pauseMs, () => submit('00'));
    };
    await run(Promise.all(Array.from({ length: clients }, loop)));
    assert.ok(clock.now() <= 300 * (pauseMs + REPLY_MS), `${clock.now()} ms`);
  });
}

test('a large submission, a full group and an interval of 0 end the wait', async () => {
  const arrivals = async (intervalMs: number, sizes: number[]) => {
    const { requests, submit, at, run } = setUp({ isPatient: true, intervalMs });
    await run(Promise.all(sizes.map((size, n) => at(30 * n, () => submit(...Array<string>(size).fill('00'))))));
    return requests;
  };
  assert.deepEqual(await arrivals(200, [1, 1, 1_000]), ['0: 1', '60: 1', '60: 1000']);
  assert.deepEqual(await arrivals(2_000, [1, ...Array(40).fill(25)]), ['0: 1', '1200: 1000']);
  assert.deepEqual(await arrivals(0, [1, 1]), ['0: 1', '30: 1']);
});

test('after a merged request has failed, its retries go one by one', async () => {
  const { submit, at, run } = setUp({ isPatient: true });
  const times = { 0: '00', 50: 'ff', 100: '02', 250: 'ff', 300: '02' };
  const outcomes = await run(
    Promise.allSettled(Object.entries(times).map(([timeMs, text]) => at(Number(timeMs), () => submit(text)))),
  );
  assert.deepEqual(
    outcomes.map(({ status }) => status === 'fulfilled'),
    [true, false, false, false, true],
  );
});

test('a crowd shares a few requests and is not refused, also after a failure', async () => {
  const { requests, submit, run } = setUp();
  const burst = () => run(Promise.all(Array.from({ length: 2_500 }, () => submit('00'))));
  await burst();
  assert.deepEqual(requests, [...Array(8).fill('0: 1'), '0: 1000', '0: 1000', '5: 492']);
  await run(assert.rejects(submit('ff')));
  await burst();
});

test('clients that wait for a block share requests even if utility keeps up', async () => {
  const { submit, requests, at, run } = setUp({ isPatient: true, intervalMs: 100 });
  await run(Promise.all(Array.from({ length: 25 }, (_, n) => at(12 * n, () => submit('00')))));
  assert.deepEqual(requests, ['0: 1', '100: 8', '200: 8', '300: 8']);
});

test('after a pause, four payments in a row do not wait for others', async () => {
  const { submit, requests, at, run } = setUp({ isPatient: true, intervalMs: 120, isAfterPause: true });
  await run(Promise.all([0, 10, 20, 30, 40, 1_000, 1_010].map((timeMs) => at(timeMs, () => submit('00')))));
  assert.deepEqual(requests, ['0: 1', '10: 1', '20: 1', '30: 1', '120: 1', '1000: 1', '1010: 1']);
});

test('in a crowd, the retry of a submission that has crashed utility goes alone', async () => {
  const { submit, run } = setUp();
  const failuresAmong = async (others: string): Promise<number> => {
    const replies = Array.from({ length: 200 }, (_, n) => submit(n === 100 ? 'ff' : others));
    return (await run(Promise.allSettled(replies))).filter(({ status }) => status === 'rejected').length;
  };
  assert.ok((await failuresAmong('00')) > 1);
  assert.equal(await failuresAmong('02'), 1);
});
