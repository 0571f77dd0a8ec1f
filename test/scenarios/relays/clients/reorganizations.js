/**
 * Follows a contract's logs with viem and ethers through each gateway: as an indexer, with a filter and with a subscription. One
 * more indexer of each library changes its gateway with every call. Standard input ends with the canonical logs, which every
 * client must then have.
 */
import assert from 'node:assert/strict';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { JsonRpcProvider, Log, WebSocketProvider } from 'ethers';
import { createPublicClient, http, webSocket } from 'viem';

const POLL_MS = 200;
const SETTLE_MS = 30_000;

const [address, ...urls] = process.argv.slice(2);
const keyOf = (log) => `${log.blockHash} ${log.logIndex ?? log.index}`;

/** Each connects to an HTTP or WebSocket URL. Without a hash, `getBlock` returns the latest block. */
const LIBRARIES = {
  viem(url) {
    const transport = url.startsWith('ws') ? webSocket(url, { reconnect: false }) : http(url);
    const client = createPublicClient({ transport, cacheTime: 0, pollingInterval: POLL_MS });
    return {
      getBlock: (blockHash) => client.getBlock({ blockHash }),
      getLogs: (range) => client.getLogs({ address, ...range }),
      onLog: (listener) => client.watchEvent({ address, onLogs: (logs) => logs.forEach(listener) }),
    };
  },
  ethers(url) {
    const Provider = url.startsWith('ws') ? WebSocketProvider : JsonRpcProvider;
    const provider = new Provider(url, undefined, { staticNetwork: true, cacheTimeout: -1, pollingInterval: POLL_MS });
    return {
      getBlock: (hash) => provider.getBlock(hash ?? 'latest'),
      getLogs: (range) => provider.getLogs({ address, ...range }),
      onLog(listener) {
        // ethers keeps removed logs from a filter's listeners, so the test takes all logs where it emits them.
        const emit = provider.emit.bind(provider);
        provider.emit = (event, ...values) => {
          if (values[0] instanceof Log) listener(values[0]);
          return emit(event, ...values);
        };
        return provider.on({ address }, () => undefined);
      },
    };
  },
};

/** Follows the head, and rolls back by parent hashes. The connections take turns. */
async function index(connections) {
  let calls = 0;
  const next = () => connections[calls++ % connections.length];
  let chain = [(await next().getBlock()).hash];
  let logs = [];
  const step = async () => {
    const branch = [await next().getBlock()];
    if (chain.includes(branch[0].hash)) return;
    while (!chain.includes(branch[0].parentHash)) branch.unshift(await next().getBlock(branch[0].parentHash));
    const [fromBlock, toBlock] = [branch[0].number, branch.at(-1).number];
    const added = await next().getLogs({ fromBlock, toBlock });
    logs = [...logs.filter(({ blockNumber }) => blockNumber < fromBlock), ...added];
    chain = [...chain.slice(0, chain.indexOf(branch[0].parentHash) + 1), ...branch.map(({ hash }) => hash)];
  };
  const run = async () => {
    for (; ; await sleep(POLL_MS)) await step().catch(() => undefined);
  };
  void run();
  return () => logs.map(keyOf);
}

function watch(connection) {
  const logs = new Map();
  const apply = (log) => {
    assert.equal(logs.has(keyOf(log)), log.removed, `${keyOf(log)} was repeated or never delivered`);
    if (!logs.delete(keyOf(log))) logs.set(keyOf(log), log);
  };
  // The libraries would catch a failed assertion.
  connection.onLog((log) => queueMicrotask(() => apply(log)));
  return () => [...logs.values()].sort((a, b) => Number(a.blockNumber - b.blockNumber)).map(keyOf);
}

const clients = new Map();
for (const [library, connect] of Object.entries(LIBRARIES)) {
  clients.set(`${library} indexer at both gateways`, await index(urls.map(connect)));
  for (const [i, url] of urls.entries()) {
    clients.set(`${library} indexer ${i + 1}`, await index([connect(url)]));
    clients.set(`${library} filter ${i + 1}`, watch(connect(url)));
    clients.set(`${library} subscription ${i + 1}`, watch(connect(url.replace('http', 'ws'))));
  }
}

// Neither library says when its filter or subscription exists. The test mines blocks until each has a log.
while (![...clients.values()].every((logs) => logs().length > 0)) await sleep(POLL_MS);
console.log('following');

const { earlier, expected } = await json(process.stdin);
const compared = (logs) => logs().filter((key) => !earlier.includes(key));
const isComplete = () => [...clients.values()].every((logs) => isDeepStrictEqual(compared(logs), expected));
for (let waitedMs = 0; waitedMs < SETTLE_MS && !isComplete(); waitedMs += POLL_MS) await sleep(POLL_MS);
for (const [name, logs] of clients) {
  assert.deepEqual(compared(logs), expected, `${name} does not have the canonical logs`);
  console.log(`${name}: exactly the ${expected.length} canonical logs`);
}
process.exit(0);
