/**
 * Follows a contract's logs with viem through each gateway: as an indexer, with a filter and with a subscription. Standard input
 * ends with the canonical logs, which every client must then have.
 */
import assert from 'node:assert/strict';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { createPublicClient, http, webSocket } from 'viem';

const POLL_MS = 150;
const SETTLE_MS = 30_000;

const [address, ...urls] = process.argv.slice(2);
const keyOf = (log) => `${log.blockHash} ${log.logIndex}`;

/** Follows the head, and rolls back by parent hashes. */
function index(client, firstHash) {
  let chain = [firstHash];
  let logs = [];
  const step = async () => {
    const branch = [await client.getBlock()];
    if (chain.includes(branch[0].hash)) return;
    while (!chain.includes(branch[0].parentHash))
      branch.unshift(await client.getBlock({ blockHash: branch[0].parentHash }));
    const [fromBlock, toBlock] = [branch[0].number, branch.at(-1).number];
    const added = await client.getLogs({ address, fromBlock, toBlock });
    logs = [...logs.filter(({ blockNumber }) => blockNumber < fromBlock), ...added];
    chain = [...chain.slice(0, chain.indexOf(branch[0].parentHash) + 1), ...branch.map(({ hash }) => hash)];
  };
  const run = async () => {
    for (; ; await sleep(POLL_MS)) await step().catch(() => undefined);
  };
  void run();
  return () => logs.map(keyOf);
}

function watch(client) {
  const logs = new Map();
  const onLogs = (events) => {
    for (const log of events) {
      assert.equal(logs.has(keyOf(log)), log.removed, `${keyOf(log)} was repeated or never delivered`);
      if (!logs.delete(keyOf(log))) logs.set(keyOf(log), log);
    }
  };
  // viem would catch a failed assertion.
  client.watchEvent({ address, onLogs: (events) => queueMicrotask(() => onLogs(events)), pollingInterval: POLL_MS });
  return () => [...logs.values()].sort((a, b) => Number(a.blockNumber - b.blockNumber)).map(keyOf);
}

const clients = new Map();
for (const [i, url] of urls.entries()) {
  const connect = () => createPublicClient({ transport: http(url), cacheTime: 0 });
  const socket = createPublicClient({ transport: webSocket(url.replace('http', 'ws'), { reconnect: false }) });
  clients.set(`indexer ${i + 1}`, index(connect(), (await connect().getBlock()).hash));
  clients.set(`filter ${i + 1}`, watch(connect()));
  clients.set(`subscription ${i + 1}`, watch(socket));
}

// viem does not say when its filter or subscription exists. The test mines blocks until each has a log.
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
