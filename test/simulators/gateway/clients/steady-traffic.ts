import { sleep } from '#runtime/clock.ts';
import { hex } from '../oracle/block-tree.ts';
import type { ClientCall } from '../oracle/history.ts';
import type { Bill } from '../oracle/oracle.ts';
import { BLOCK_NUMBER, LATEST_BLOCK, logsBetween, opaqueRead, read } from './calls.ts';
import { Client } from './client.ts';

/** 20 calls a second. */
const PAUSE_MS = 50;
const WARM_UP_CALLS = 40;
const BILLED_CALLS = 400;
/** On a chain without a tracker, each stays with one servicer. */
const CLIENTS = 100;

/** Sends calls that all have results, without waiting for them. Half of the seeds read only the latest state. */
export async function sendSteadily(client: Client): Promise<Bill> {
  const { world, random } = client;
  const isMixed = random.happens(0.5);
  const senders = Array.from({ length: CLIENTS }, (_, i) => new Client(world, `steady ${i}`));
  const replies: Promise<unknown>[] = [];
  for (let i = 0; i < WARM_UP_CALLS + BILLED_CALLS; i++) {
    if (i === WARM_UP_CALLS) world.oracle.startBill();
    // Each call has its own account, so that sharing cannot hide its cost.
    replies.push(senders[i % CLIENTS]!.call(drawCall(client, `0x${String(i).padStart(40, '0')}`, isMixed)));
    await sleep(world.clock, random.between(0, 2 * PAUSE_MS + 1));
  }
  await Promise.all(replies);
  return world.oracle.checkBill();
}

function drawCall(client: Client, account: string, isMixed: boolean): ClientCall {
  const { world, random } = client;
  if (world.scenario.chain !== 'ethereum') return opaqueRead(client, account);
  if (!isMixed || random.happens(0.6)) return read('eth_getBalance', [account, 'latest'], 'latest');
  const recent = world.chain.head.number - random.between(1, 10);
  const { transactions } = world.chain.blocks.findLast((one) => one.number <= recent && one.transactions.length > 0)!;
  return random.pick([
    BLOCK_NUMBER,
    LATEST_BLOCK,
    read('eth_getBlockByNumber', [hex(recent), false]),
    read('eth_getTransactionReceipt', [transactions[0]]),
    logsBetween(recent - 3, recent),
  ]);
}
