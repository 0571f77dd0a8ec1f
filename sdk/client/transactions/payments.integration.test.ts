import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { sleep } from '#api/client/abort.ts';
import { scriptedTransport } from '#api/client/testing/scripted-transport.ts';
import type { Transport } from '#api/client/transport.ts';
import { type CodedError, hasCode, toErrorRecord } from '#runtime/errors.ts';
import { seededRandom } from '#runtime/random.ts';
import { Client, type ClientOptions, type SendOptions } from '../client.ts';
import { signTransaction } from '../signing/offline.ts';
import { BACKENDS, FAULTS, ModelNetwork } from '../testing/model-network.ts';
import { message, signer } from '../testing/scripted-node.ts';
import { changeParameter } from './messages.ts';
import type { StoredTransaction } from './pending.ts';
// Loaded now, because virtual time would pass while the client loads them.
import '../queries/api.ts';
import './send.ts';

const SEEDS = Number(process.env.SEEDS ?? 30);
const TICK_MS = 100;
const BLOCK_MS = 500;
/** What a client reads before its first payment, and again every few seconds. */
const READS = ['health', 'all_chain_params', 'validators', 'delegations'];
const COMMIT = 'broadcast_tx_commit';
/** The model verifies no signature. */
const key = { publicKey: signer.publicKey, sign: () => new Uint8Array(64) };

/** The real client before a model of a network, in virtual time. */
function setUp({ mock }: TestContext, seed = 0) {
  const random = seededRandom(BigInt(seed));
  const network = new ModelNetwork(random);
  let nowMs = 0;
  mock.timers.enable({ apis: ['setTimeout'] });
  mock.method(performance, 'now', () => nowMs);
  mock.method(Math, 'random', () => random.fraction());
  const connect = (hosts: string[], options?: ClientOptions) =>
    new Client(
      hosts.map((host) => `http://${host}.invalid`),
      { transport: network.transport, ...options },
    );
  async function run<T>(work: Promise<T>): Promise<T> {
    let isDone = false;
    void Promise.allSettled([work]).then(() => (isDone = true));
    for (await turn(); !isDone; await turn()) {
      nowMs += TICK_MS;
      assert.ok(nowMs < 3_600_000, 'a call never ended');
      if (nowMs % BLOCK_MS === 0) network.commitBlock();
      mock.timers.tick(TICK_MS);
    }
    return work;
  }
  const requestsOf = (...work: Promise<unknown>[]) => run(Promise.all(work)).then(() => network.requests.splice(0));
  return { random, network, connect, run, requestsOf };
}

/** The manual's recipe, repeated after every error. */
async function payOnce(client: Client, options: SendOptions): Promise<void> {
  for (let stored: StoredTransaction | undefined; ; await sleep(TICK_MS, undefined)) {
    try {
      stored ??= await client.sign(key, message, options);
      return void (await client.submit(stored, options));
    } catch (error) {
      if (hasCode(error, 'TX_EXPIRED')) stored = undefined;
    }
  }
}

for (let seed = 1; seed <= SEEDS; seed++) {
  test(`every payment is made as often as the client reports, seed ${seed}`, async (context) => {
    const { random, network, connect, run } = setUp(context, seed);
    const pick = <T>(list: readonly T[]): T => list[Math.floor(random.fraction() * list.length)]!;
    const balancer = [pick(BACKENDS), pick(BACKENDS), pick(['current', 'refusing', 'cutting'])].join('.');
    const client = connect(pick([[balancer], [balancer, pick(['current', 'refusing', 'lagging'])]]));
    network.lossRate = pick([0, 0.05, 0.3]);
    const pay = async (index: number): Promise<string> => {
      await sleep(8_000 * random.fraction(), undefined);
      network.fee = pick([10n, 10n, 10n, 50n]);
      network.height += pick([0, 0, 0, 0, 0, 120]);
      const options = { memo: String(index), validForBlocks: pick([3, 20, undefined]) };
      const paying = index % 3 === 0 ? payOnce(client, options) : client.send(key, message, options);
      return paying.then(
        () => 'paid',
        (error: unknown) => toErrorRecord(error).code,
      );
    };
    const outcomes = await run(Promise.all(Array.from({ length: 12 }, (_, index) => pay(index))));
    [network.fee, network.lossRate] = [0n, 0];
    network.commitBlock();
    const allowed: Record<string, number[]> = {
      paid: [1],
      TX_REFUSED: [0],
      TX_EXPIRED: [0],
      TX_NOT_COMMITTED: [0, 1],
      NODE_UNREACHABLE: [0, 1],
    };
    for (const [index, outcome] of outcomes.entries()) {
      const times = network.timesPaid(String(index));
      assert.ok(allowed[outcome]?.includes(times), `payment ${index} was made ${times} times, and ended as ${outcome}`);
    }
  });
}

/** Each way to pay. */
const WAYS: Readonly<Record<string, (client: Client, options: SendOptions) => Promise<unknown>>> = {
  send: (client, options) => client.send(key, message, options),
  submit: async (client, options) => client.submit(await client.sign(key, message, options), options),
  broadcast: async (client, options) => client.waitForCommit(await broadcast(client, options), options),
  hash: async (client, options) => client.waitForCommit((await broadcast(client, options)).hash, options),
};

/** Tries twice, as a program may. */
async function broadcast(client: Client, options: SendOptions) {
  const signed = await signTransaction(await client.prepare(message, options), key);
  return client.broadcast(signed, options).catch(() => client.broadcast(signed, options));
}

/** How often a payment may have been made, by what its caller is told. */
async function reportedTimes(paying: Promise<unknown>): Promise<{ times: number[]; report: string }> {
  try {
    await paying;
    return { times: [1], report: 'paid' };
  } catch (error) {
    const { code, message: text, data } = error as CodedError;
    const isUnknown = !['TX_REFUSED', 'TX_EXPIRED'].includes(code) && text.includes(`${data.hash} is unknown`);
    return { times: isUnknown ? [0, 1] : [0], report: `${code}: ${text}` };
  }
}

for (let seed = 1; seed <= SEEDS; seed++) {
  test(`no status, timeout or abort makes the client misreport a payment, seed ${seed}`, async (context) => {
    const { random, network, connect, run } = setUp(context, seed);
    const pick = <T>(list: readonly T[]): T => list[Math.floor(random.fraction() * list.length)]!;
    const client = connect([`${pick(BACKENDS)}.${pick(['full', 'current'])}`], { retries: pick([0, 1, 5]) });
    network.lossRate = pick([0.1, 0.3]);
    network.fault = () => pick(Object.values(FAULTS));
    const pay = async (index: number) => {
      await sleep(8_000 * random.fraction(), undefined);
      const controller = new AbortController();
      if (index % 4 === 0) setTimeout(() => controller.abort(), 1_000 * random.fraction());
      const options = { memo: String(index), validForBlocks: 20, stallMs: 15_000, signal: controller.signal };
      return reportedTimes(pick(Object.values(WAYS))(client, options));
    };
    const outcomes = await run(Promise.all(Array.from({ length: 12 }, (_, index) => pay(index))));
    network.lossRate = 0;
    network.commitBlock();
    for (const [index, { times, report }] of outcomes.entries())
      assert.ok(times.includes(network.timesPaid(String(index))), `payment ${index} ended as ${report}`);
  });
}

for (const [name, fault] of Object.entries(FAULTS)) {
  /** Replaces the responses to some requests, which are counted from the first one that is about the payment. */
  const failing = (served: Transport, isFaulty: (count: number) => boolean): Transport => {
    let count = 0;
    return async (request) => {
      const response = await served(request);
      return request.url.includes('tx') && isFaulty(count++) ? scriptedTransport(() => fault)(request) : response;
    };
  };

  test(`the client finds a payment after ${name} at any request`, async (context) => {
    const { network, connect, run } = setUp(context);
    const payments = Object.values(WAYS).flatMap((pay) =>
      ['current', 'refusing'].flatMap((backend) =>
        [0, 1, 2, 3].map((at) =>
          pay(connect([backend], { transport: failing(network.transport, (count) => count === at) }), { memo: name }),
        ),
      ),
    );
    await run(Promise.all(payments));
    assert.equal(network.timesPaid(name), payments.length);
  });

  test(`the outcome is unknown if ${name} lasts, or is followed by a refusal`, async (context) => {
    const { network, connect, run } = setUp(context);
    const options = { stallMs: 8_000 };
    const lasting = Object.values(WAYS).map((pay) =>
      pay(connect(['current'], { transport: failing(network.transport, () => true) }), options),
    );
    const refused = [WAYS.send!, WAYS.broadcast!].map((pay) => {
      let submissions = 0;
      const thenFull: Transport = (request) => {
        const isLater = request.url.includes('broadcast') && submissions++ > 0;
        return network.transport(isLater ? { ...request, url: request.url.replace('current', 'full') } : request);
      };
      return pay(connect(['current'], { transport: failing(thenFull, (count) => count === 0) }), options);
    });
    for (const { times, report } of await run(Promise.all([...lasting, ...refused].map(reportedTimes))))
      assert.deepEqual(times, [0, 1], report);
  });
}

test('a refusal is final behind a proxy that lacks the waiting route', async (context) => {
  const { connect, run } = setUp(context);
  await assert.rejects(run(connect(['refusing']).send(key, message, { maxFee: 1n })), { code: 'TX_REFUSED' });
});

test('concurrent first calls share their reads, and each later payment is one request', async (context) => {
  const { connect, requestsOf } = setUp(context);
  const client = connect(['current']);
  const send = () => client.send(key, message);
  assert.deepEqual(await requestsOf(send(), send(), send()), [...READS, COMMIT, COMMIT, COMMIT]);
  assert.deepEqual(await requestsOf(send(), payOnce(client, {}), client.networkId()), [COMMIT, COMMIT]);
  const change = changeParameter({ signer: signer.address, name: 'message_send_fee', value: '1' });
  for (const outdate of [() => sleep(5_000, undefined), () => client.send(key, change, { maxFee: 99n })]) {
    await requestsOf(outdate());
    assert.deepEqual(await requestsOf(send()), [...READS, COMMIT]);
  }
});

test("one caller's signal does not end a read that another shares", async (context) => {
  const { network, connect, run } = setUp(context);
  for (const aborted of [0, 1]) {
    const transport: ClientOptions['transport'] = (request) =>
      sleep(500, request.signal).then(() => network.transport(request));
    const client = connect(['current'], { transport });
    const controllers = [new AbortController(), new AbortController()];
    const sends = controllers.map(({ signal }) => client.send(key, message, { signal }));
    setTimeout(() => controllers[aborted]!.abort(), 300);
    await run(Promise.all([assert.rejects(sends[aborted]!, { code: 'ABORTED' }), sends[1 - aborted]]));
  }
});

test('a route that is refused or cut is given up for a while', async (context) => {
  const { connect, requestsOf } = setUp(context);
  for (const backend of ['refusing', 'cutting']) {
    const client = connect([backend]);
    const triesRoute = async () => (await requestsOf(client.send(key, message))).includes(COMMIT);
    assert.deepEqual(
      [await triesRoute(), await triesRoute(), await triesRoute()],
      [true, backend === 'cutting', false],
    );
    await requestsOf(sleep(30_000, undefined));
    assert.ok(await triesRoute());
  }
});

test('waits take at most half of the connections', async (context) => {
  const { connect, requestsOf } = setUp(context);
  const client = connect(['current'], { connections: 6 });
  const requests = await requestsOf(...Array.from({ length: 8 }, () => client.send(key, message)));
  assert.equal(requests.filter((route) => route === COMMIT).length, 3);
});

test('payments do not queue behind waits in a transport that does not state its few connections', async (context) => {
  const { network, connect, run } = setUp(context);
  for (const [sockets, mostBlocks] of [
    [8, 1],
    [4, 1],
    [2, 2],
    [1, 4],
  ] as const) {
    const active = new Set<Promise<unknown>>();
    const transport: Transport = async (request) => {
      while (active.size >= sockets) await Promise.race(active);
      const response = network.transport(request).finally(() => active.delete(response));
      active.add(response);
      return response;
    };
    const client = connect(['current'], { transport });
    const paid = await run(Promise.all(Array.from({ length: 40 }, () => client.send(key, message))));
    assert.ok(new Set(paid.map(({ height }) => height)).size <= mostBlocks, `${sockets} sockets`);
  }
});

test('a stale value costs at most one refusal, and none after a pause', async (context) => {
  const { network, connect, run } = setUp(context);
  const client = connect(['current']);
  const send = () => run(client.send(key, message));
  network.height = 9_000;
  for (const change of [() => (network.fee *= 3n), () => (network.height += 500), () => (network.height -= 2_000)]) {
    await send();
    change();
    await assert.rejects(send(), { code: 'TX_REFUSED' });
    await send();
    change();
    await run(sleep(5_000, undefined));
    await send();
  }
});

test('a client signs for a new fee once any response has named its block', async (context) => {
  const { network, connect, requestsOf } = setUp(context);
  const client = connect(['current']);
  await requestsOf(client.send(key, message));
  [network.fee, network.paramsHeight] = [network.fee * 9n, ++network.height];
  await requestsOf(client.height());
  assert.deepEqual(await requestsOf(client.send(key, message)), ['all_chain_params', COMMIT]);
  assert.deepEqual(await requestsOf(client.send(key, message)), [COMMIT]);
});

test('a client never signs for a network that has replaced its first one', async (context) => {
  const { network, connect, run } = setUp(context);
  const [client, first] = [connect(['current']), network.id];
  await run(client.send(key, message));
  network.id += '2';
  for (const pauseMs of [0, 0, 5_000]) {
    await run(sleep(pauseMs, undefined));
    await assert.rejects(run(client.send(key, message)), { code: 'TX_REFUSED' });
  }
  assert.equal(await client.networkId(), first);
});

/** Counts the requests in flight. Each takes `latencyMs`, and a node refuses those that `isBusy` selects. */
function metered(served: Transport, latencyMs = TICK_MS, isBusy = () => false) {
  const counts = { inFlight: 0, most: 0, total: 0 };
  const busy = { status: 503, headers: { 'retry-after': '1' }, json: { code: 'RPC_BUSY', message: '' } };
  const transport: Transport = async (request) => {
    counts.total++;
    counts.most = Math.max(counts.most, ++counts.inFlight);
    try {
      await sleep(latencyMs, request.signal);
      return await (isBusy() ? scriptedTransport(() => busy) : served)(request);
    } finally {
      counts.inFlight--;
    }
  };
  return { transport, counts };
}

const burst = <T>(count: number, work: () => Promise<T>): Promise<T[]> =>
  Promise.all(Array.from({ length: count }, work));

test('a burst through any transport takes about one request for each payment, and a limited number at once', async (context) => {
  const { network, connect, run } = setUp(context);
  for (const [backend, connections, payments, most] of [
    ['current', undefined, 500, 64 + 3],
    ['refusing', undefined, 500, 64 + 3],
    ['current', 6, 200, 6],
    ['current', Infinity, 1_200, 64 + 1_000],
  ] as const) {
    const { transport, counts } = metered(network.transport);
    const [client, memo] = [connect([backend], { transport, connections }), `${backend} ${connections}`];
    const paid = await run(burst(payments, () => client.send(key, message, { memo })));
    assert.deepEqual([network.timesPaid(memo), new Set(paid.map(({ hash }) => hash)).size], [payments, payments]);
    assert.ok(counts.most <= most && counts.total < 1.25 * payments, `${memo}: ${JSON.stringify(counts)}`);
  }
});

test('every way to pay shares its polls while no block comes, and manages without that route', async (context) => {
  const { network, connect, run } = setUp(context);
  const commitBlock = network.commitBlock.bind(network);
  for (const [name, pay] of Object.entries(WAYS)) {
    const resumeMs = performance.now() + 20_000;
    network.commitBlock = () => void (performance.now() > resumeMs && commitBlock());
    const { transport, counts } = metered(network.transport);
    const client = connect(['refusing'], { transport });
    await run(burst(100, () => pay(client, {})));
    // `prepare` makes three requests. A poll of its own would add 60 for each payment.
    assert.ok(counts.most <= 64 + 3 && counts.total < 100 * 7, `${name}: ${JSON.stringify(counts)}`);
    for (const route of ['tx_hashes', 'block_txs']) {
      const refusing: Transport = (request) =>
        (request.url.includes(route) ? scriptedTransport(() => ({ status: 403 })) : network.transport)(request);
      const proxied = connect(['current'], { transport: refusing });
      await run(burst(20, () => pay(proxied, {})));
    }
  }
});

test('a burst backs off from a busy node', async (context) => {
  const { network, connect, run } = setUp(context);
  let refused = 0;
  const isBusy = (): boolean => performance.now() > 500 && performance.now() < 4_500 && ++refused > 0;
  const client = connect(['current'], { transport: metered(network.transport, TICK_MS, isBusy).transport });
  await run(burst(500, () => client.send(key, message)));
  // Each slot tries at most once a second. Payments that find the waiting route busy go on to the other.
  assert.ok(refused > 0 && refused <= 4 * 64 + 2 * 64, `${refused} requests were refused`);
});

test('a payment does not expire or time out in the queue, also behind queries', async (context) => {
  const { network, connect, run } = setUp(context);
  const client = connect(['current'], { transport: metered(network.transport, 500).transport, connections: 2 });
  const pay = () => client.send(key, message, { memo: 'queued' });
  await run(pay());
  // The next payment must read the parameters again, after it has fixed its last valid height.
  network.paramsHeight = network.height;
  await run(client.height());
  // Each burst takes longer than a transaction's lifetime.
  await run(Promise.all([burst(300, () => client.height()), burst(300, pay)]));
  assert.equal(network.timesPaid('queued'), 301);
});

test('a payment that never left the queue has no unknown outcome', async (context) => {
  const { network, connect, run } = setUp(context);
  const lostSubmissions: Transport = (request) =>
    (request.url.includes('broadcast') ? scriptedTransport(() => undefined) : network.transport)(request);
  for (const isAborted of [false, true]) {
    const sent = new Set<unknown>();
    const transport: Transport = (request) => {
      if (request.url.includes('broadcast')) sent.add(JSON.parse(String(request.body)).raw_hex_bytes);
      return lostSubmissions(request);
    };
    const client = connect(['current'], { transport, connections: 4 });
    const pay = () => {
      const controller = new AbortController();
      if (isAborted) setTimeout(() => controller.abort(), 1_000);
      return reportedTimes(client.send(key, message, { signal: controller.signal }));
    };
    const unknown = (await run(burst(200, pay))).filter(({ times }) => times.includes(1));
    assert.equal(unknown.length, sent.size);
    assert.ok(sent.size < 50, `${sent.size} payments met the outage`);
  }
});
