import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import { until } from '#test/support/command.ts';
import { hex, type TestBlock, type TestLog } from '../testing/forking-chain.ts';
import { SEED, type ServiceClient, subscribe, ThreeNodes } from '../testing/three-nodes.ts';

const STEPS = Number(process.env.STEPS ?? 30);
const MAX_LAG = 3;
/** The indexers begin this many blocks back, so that they read final blocks and wide ranges too. */
const HISTORY = 100;

interface Client {
  readonly name: string;
  readonly firstBlock: number;
  /** Does one round of work. An error that the client can see only ends the round. */
  step(): Promise<void>;
  logs(): TestLog[];
}

/** Applies `removed` notices. It fails on a repeated log, and on the removal of a log that the client does not have. */
function applyEvents(events: readonly TestLog[]): TestLog[] {
  const logs = new Map<string, TestLog>();
  for (const log of events) {
    const key = `${log.blockHash} ${log.logIndex}`;
    assert.equal(logs.has(key), log.removed, `${JSON.stringify(log)} was repeated or never delivered (seed ${SEED})`);
    if (!logs.delete(key)) logs.set(key, log);
  }
  // Logs that a socket has skipped arrive late.
  return [...logs.values()].sort((a, b) => Number(a.blockNumber) - Number(b.blockNumber));
}

/** Follows the head, rolls back by parent hashes, and trusts every result of `eth_getLogs`. */
function createIndexer({ call }: ServiceClient, firstBlock: number): Client {
  const hashes = new Map<number, string>();
  let logs: TestLog[] = [];
  let [height, oldest] = [0, Number.POSITIVE_INFINITY];
  const step = async (): Promise<void> => {
    const head: TestBlock['header'] | undefined = (await call('eth_getBlockByNumber', 'latest', false)).json.result;
    if (head === undefined || hashes.get(Number(head.number)) === head.hash) return;
    assert.ok(Number(head.number) >= height, `the height fell (seed ${SEED})`);
    height = Number(head.number);
    oldest = Math.min(oldest, height - 10);
    const branch = [head];
    const isJoined = ({ number, parentHash }: TestBlock['header']): boolean =>
      Number(number) === oldest || hashes.get(Number(number) - 1) === parentHash;
    while (!isJoined(branch[0]!)) {
      const { result } = (await call('eth_getBlockByHash', branch[0]!.parentHash, false)).json;
      if (!result) return;
      branch.unshift(result);
    }
    const first = Number(branch[0]!.number);
    const ranges = [[first, height]];
    if (hashes.size === 0) ranges.unshift([firstBlock, firstBlock + 19], [firstBlock + 20, first - 1]);
    const pages: TestLog[][] = [];
    for (const [from, to] of ranges)
      pages.push((await call('eth_getLogs', { fromBlock: hex(from!), toBlock: hex(to!) })).json.result);
    if (!pages.every(Array.isArray)) return;
    logs = [...logs.filter(({ blockNumber }) => Number(blockNumber) < first), ...pages.flat()];
    for (const { number, hash } of branch) hashes.set(Number(number), hash);
  };
  return { name: 'indexer', firstBlock, step, logs: () => logs };
}

async function createClients(t: TestContext, gateway: ServiceClient, height: number): Promise<Client[]> {
  const { result: id } = (await gateway.call('eth_newFilter', {})).json;
  const polled: TestLog[] = [];
  const poll = async (): Promise<void> => {
    polled.push(...((await gateway.call('eth_getFilterChanges', id)).json.result ?? []));
  };
  const { events } = await subscribe(t, gateway.url, 'logs', {});
  return [
    createIndexer(gateway, height - HISTORY),
    createIndexer(gateway, height - HISTORY),
    { name: 'filter', firstBlock: height + 1, step: poll, logs: () => applyEvents(polled) },
    { name: 'subscription', firstBlock: height + 1, step: async () => undefined, logs: () => applyEvents(events()) },
  ];
}

test('an indexer, a filter and a subscription end with the canonical logs, with and without the cache', async (t) => {
  const three = await ThreeNodes.start(t);
  const { chain, nodes, random } = three;
  const below = (limit: number): number => Math.floor(random.fraction() * limit);
  const start = chain.height;
  const settings = { subscription_check_ms: 500 };
  const gateways = [
    await three.gateway(settings),
    await three.gateway({ ...settings, cache: true, cache_tip_ms: 10_000 }),
  ];
  const clients = (await Promise.all(gateways.map((gateway) => createClients(t, gateway, start)))).flat();

  let lags = [0, 0, 0];
  for (let step = 0; step < STEPS; step++) {
    chain.mine(below(4) === 0 ? Math.min(1 + below(3), chain.height - start) : 0);
    // A node that lags can be on a replaced branch, but never goes back.
    lags = lags.map((lag) => Math.min(lag + 1, below(MAX_LAG + 1)));
    for (const [i, node] of nodes.entries()) {
      node.reset();
      node.maxLogRange = [3, 10, 50][i]!;
    }
    const victim = nodes[below(3)]!;
    const fault = below(8);
    if (fault === 0) victim.isDown = true;
    if (fault === 1) victim.intercept = () => ({ error: { code: -32_005, message: 'daily request limit exceeded' } });
    if (fault === 2) victim.dropSockets();
    if (fault === 3) victim.isMute = true;
    three.follow(lags);
    await Promise.all(clients.filter(() => below(4) > 0).map((client) => client.step()));
  }

  three.reset();
  const isComplete = (client: Client): boolean => isDeepStrictEqual(client.logs(), chain.logs(client.firstBlock));
  const finish = async (): Promise<boolean> => {
    await Promise.all(clients.map((client) => isComplete(client) || client.step()));
    return clients.every(isComplete);
  };
  await until('the logs', finish, 20_000).catch(() => undefined);
  for (const client of clients) {
    assert.deepEqual(client.logs(), chain.logs(client.firstBlock), `the ${client.name} differs (seed ${SEED})`);
  }
});
