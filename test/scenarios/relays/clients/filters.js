/**
 * viem and ethers watch events over HTTP, which both do with filters. Standard input ends with the transactions to ignore and
 * the last one to wait for. Then it prints what they saw.
 */
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { JsonRpcProvider } from 'ethers';
import { createPublicClient, http } from 'viem';

const POLL_MS = 100;
const SETTLE_MS = 30_000;

const [url, address] = process.argv.slice(2);
const seen = { viem: [], ethers: [], errors: [] };
createPublicClient({ transport: http(url), pollingInterval: 500 }).watchEvent({
  address,
  onLogs: (logs) => seen.viem.push(...logs.map((log) => log.transactionHash)),
  onError: (error) => seen.errors.push(error.shortMessage),
});
const provider = new JsonRpcProvider(url, undefined, { pollingInterval: 500 });
await provider.on({ address }, (log) => seen.ethers.push(log.transactionHash));
await provider.on('error', (error) => seen.errors.push(error.shortMessage));
while (seen.viem.length === 0 || seen.ethers.length === 0) await sleep(POLL_MS);
console.error('watching');

const { earlier, last } = await json(process.stdin);
const isComplete = () => seen.viem.includes(last) && seen.ethers.includes(last);
for (let waitedMs = 0; waitedMs < SETTLE_MS && !isComplete(); waitedMs += POLL_MS) await sleep(POLL_MS);
for (const library of ['viem', 'ethers']) seen[library] = seen[library].filter((hash) => !earlier.includes(hash));
console.log(JSON.stringify(seen));
process.exit(0);
