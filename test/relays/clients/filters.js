/** viem and ethers watch events over HTTP, which both do with filters. Prints what they saw when standard input ends. */
import { once } from 'node:events';
import { JsonRpcProvider } from 'ethers';
import { createPublicClient, http } from 'viem';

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
console.error('watching');
await once(process.stdin.resume(), 'end');
console.log(JSON.stringify(seen));
process.exit(0);
