/**
 * Holds `newHeads` and log subscriptions with viem and ethers until standard input ends, while a contract emits logs. Then it
 * compares what arrived with the chain. Neither library may reconnect, so the gateway alone keeps the subscriptions alive.
 */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { WebSocketProvider } from 'ethers';
import { createPublicClient, http, webSocket } from 'viem';

const CONTRACT = `0x${'c'.repeat(40)}`;
/** PUSH1 1, PUSH0, PUSH0, LOG1: emits one log for every call. */
const CODE = '0x60015f5fa1';
const SEND_INTERVAL_MS = 200;
const SETTLE_MS = 30_000;

async function settle(isDone) {
  for (let waitedMs = 0; waitedMs < SETTLE_MS && !isDone(); waitedMs += SEND_INTERVAL_MS) await sleep(SEND_INTERVAL_MS);
}

const [gatewayUrl, backendUrl] = process.argv.slice(2);
const backend = createPublicClient({ transport: http(backendUrl), cacheTime: 0 });
await backend.request({ method: 'anvil_setCode', params: [CONTRACT, CODE] });
const [from] = await backend.request({ method: 'eth_accounts' });

const received = { viem: { heads: [], logs: [] }, ethers: { heads: [], logs: [] } };
const onError = (error) => assert.fail(error);
const viem = createPublicClient({ transport: webSocket(gatewayUrl, { reconnect: false }) });
viem.watchBlockNumber({ onBlockNumber: (number) => received.viem.heads.push(Number(number)), onError });
viem.watchEvent({
  address: CONTRACT,
  onLogs: (logs) => received.viem.logs.push(...logs.map((log) => log.transactionHash)),
  onError,
});
const ethers = new WebSocketProvider(gatewayUrl);
await ethers.on({ address: CONTRACT }, (log) => received.ethers.logs.push(log.transactionHash));
await ethers.on('block', (number) => received.ethers.heads.push(number));
while (Object.values(received).some(({ heads }) => heads.length < 2)) await sleep(SEND_INTERVAL_MS);
console.log('subscribed');

let isSending = true;
void once(process.stdin.resume(), 'end').then(() => {
  isSending = false;
});
while (isSending) {
  await backend.request({ method: 'eth_sendTransaction', params: [{ from, to: CONTRACT }] });
  await sleep(SEND_INTERVAL_MS);
}
// The last transaction may be in the next block.
const head = Number(await backend.getBlockNumber()) + 2;
const isAtHead = () => Object.values(received).every(({ heads }) => heads.at(-1) >= head);
await settle(isAtHead);

const emitted = (await backend.getLogs({ address: CONTRACT, fromBlock: 0n })).map((log) => log.transactionHash);
await settle(() => Object.values(received).every(({ logs }) => logs.length >= emitted.length));
for (const [library, { heads, logs }] of Object.entries(received)) {
  const consecutive = heads.map((_, i) => heads[0] + i);
  assert.deepEqual(heads, consecutive, `${library} missed or repeated a head`);
  assert.ok(heads.at(-1) >= head, `${library} stopped receiving heads`);
  assert.deepEqual(logs, emitted, `${library} missed or repeated a log`);
  console.log(`${library}: ${heads.length} heads and ${logs.length} logs, each once and in order`);
}
process.exit(0);
