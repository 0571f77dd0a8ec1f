/** The profile `polling`: what calls without a result cost, and how clients that keep their backend are spread. */
import { sleep } from '#runtime/clock.ts';
import { IDLE_ACCOUNT, signTransaction } from '../nodes/ethereum-node.ts';
import { hex } from '../oracle/block-tree.ts';
import { type Call, describe } from '../oracle/history.ts';
import type { World } from '../world/world.ts';
import { gatewayEndpoint } from './endpoint.ts';
import { MISTAKES } from './mistakes.ts';
import { callOf } from './user.ts';

const POLLS = 60;
const MAX_PAID_CALLS_PER_POLL = 1.5;
const REPEATS = 4;
const MAX_PAID_CALLS_PER_MISTAKE = 2;
const CLIENTS = 72;

export async function checkPolling(world: World): Promise<void> {
  if (world.scenario.chain === 'ethereum') await checkPolls(world);
  await checkMistakes(world);
  await checkFairness(world);
}

async function checkPolls(world: World): Promise<void> {
  const { clock, oracle, scenario } = world;
  const endpoint = gatewayEndpoint(world, 'poller');
  const pauseMs = scenario.blockMs / world.random('polls').pick([3, 12]);
  let next = Number((await endpoint.call(callOf('eth_blockNumber'))).result) + 1;
  const measure = async (name: string, poll: () => Promise<unknown>): Promise<void> => {
    const first = next;
    oracle.startBill();
    for (let i = 0; i < POLLS; i++) await Promise.all([poll(), sleep(clock, Math.ceil(pauseMs))]);
    // A poll that finds a block may cost one more call. That exceeds the average if most polls find one.
    oracle.checkCost(name, POLLS, Math.max(MAX_PAID_CALLS_PER_POLL, 1 + (next - first) / POLLS));
  };
  await measure('polls for the next block', async () => {
    const { result } = await endpoint.call(callOf('eth_getBlockByNumber', hex(next), false));
    if (result || world.chain.blocks[next]?.isSkipped) next++;
  });
  const receipt = callOf('eth_getTransactionReceipt', signTransaction(IDLE_ACCOUNT, 0));
  await measure('polls for a missing receipt', () => endpoint.call(receipt));
}

async function checkMistakes(world: World): Promise<void> {
  const endpoint = gatewayEndpoint(world, 'careless');
  for (const call of MISTAKES[world.scenario.chain]) {
    world.oracle.startBill();
    for (let i = 0; i < REPEATS; i++) await endpoint.call(call);
    // A valid call causes the shared probes too.
    world.oracle.checkCost(
      `calls of ${describe(call)}`,
      REPEATS,
      MAX_PAID_CALLS_PER_MISTAKE,
      world.records.sharedProbes,
    );
  }
}

async function checkFairness(world: World): Promise<void> {
  const isEthereum = world.scenario.chain === 'ethereum';
  const call: Call = isEthereum
    ? callOf('eth_getTransactionCount', IDLE_ACCOUNT, 'pending')
    : callOf(world.dialect.height);
  world.oracle.startBill();
  for (let i = 0; i < CLIENTS; i++) await gatewayEndpoint(world, `client ${i}`).call(call);
  world.oracle.checkLoad();
}
