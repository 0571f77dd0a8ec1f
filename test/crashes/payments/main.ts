/**
 * `npm run test:e2e -- payments -- [--payments 200] [--seed S]`
 *
 * A program pays as docs/develop/client.md says, through a load balancer that closes connections. Of the three nodes
 * behind it, one prunes and one is cut off from its peers from time to time. The nodes and the program are killed with
 * SIGKILL. It passes if every payment is made exactly once, and a subscription through the same balancer reports each
 * once.
 */

import assert from 'node:assert/strict';
import { randomInt } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { type Random, seededRandom } from '#runtime/random.ts';
import { Client, signerFromKey, toHex } from '#sdk/client.ts';
import { seedsIn } from '#test/support/networks/account-seeds.ts';
import { STALL_MS } from '#test/support/networks/heights.ts';
import { TestNetwork } from '#test/support/networks/test-network.ts';
import { RunningProcess } from '#test/support/running-command.ts';
import { runScenario } from '#test/support/scenario.ts';
import { Balancer } from './balancer.ts';
import { Faults, PRUNING, VALIDATOR } from './faults.ts';
import { amountOf, recipientOf } from './payments.ts';

/** Concurrent payments share a block. */
const BLOCK_MS = 250;
/** The test makes a block if the program has been silent for this long. */
const SILENCE_MS = 500;
const KEPT_BLOCKS = 16;
/** The program is killed after it has signed up to this many new payments. */
const MAX_PAYMENTS_PER_RUN = 50;
/** A node is killed after every so many new payments. */
const PAYMENTS_PER_NODE_KILL = 25;

const { values: flags } = parseArgs({
  options: { payments: { type: 'string', default: '200' }, seed: { type: 'string', default: String(randomInt(1e6)) } },
});
const payments = Number(flags.payments);
const randomFor = (purpose: bigint): Random => seededRandom(3n * BigInt(flags.seed) + purpose);
const report = (text: string): void => void process.stderr.write(`${text}\n`);
const stalled = new AbortController();
const { signal } = stalled;
/** Every completed payment restarts it. */
const watchdog = setTimeout(() => stalled.abort(new Error('no payment was completed or reported')), 2 * STALL_MS);

/** A transaction that reached only the lagging node is sent again after some blocks, which nothing else may cause. */
async function advanceWhileSilent(faults: Faults, payer: RunningProcess): Promise<void> {
  while (!payer.hasExited) {
    const before = payer.stdout.length;
    await Promise.race([payer.exit, sleep(SILENCE_MS)]);
    if (!payer.hasExited && payer.stdout.length === before) await faults.advance(1);
  }
}

/** Runs the program until it ends by itself, and returns how often it printed each event. */
async function runPayer(faults: Faults, args: readonly string[]): Promise<Record<string, number>> {
  const random = randomFor(1n);
  const counts: Record<string, number> = { kills: 0 };
  const program = join(import.meta.dirname, 'payer.ts');
  for (;;) {
    const payer = new RunningProcess([process.execPath, program, ...args], {
      stdio: ['ignore', 'pipe', 'inherit'],
      signal,
    });
    let left = Math.ceil(MAX_PAYMENTS_PER_RUN * (0.5 + random.fraction() / 2));
    createInterface(payer.child.stdout!).on('line', (line) => {
      const [event = ''] = line.split(' ');
      counts[event] = (counts[event] ?? 0) + 1;
      if (event === 'paid') watchdog.refresh();
      if (event !== 'signed') return;
      if (--left === 0) payer.child.kill('SIGKILL');
      if (counts.signed! % PAYMENTS_PER_NODE_KILL === 0) faults.killNextNode().catch((error) => stalled.abort(error));
    });
    await advanceWhileSilent(faults, payer);
    if ((await payer.exit) === 0) return counts;
    assert.equal(payer.child.signalCode, 'SIGKILL', 'the program failed');
    report(`killed the program after ${counts.signed} payments`);
    // Every second time, it stays down until its transactions have expired.
    if (counts.kills!++ % 2 === 0) await faults.expireTransactions();
  }
}

/** The recipients of the first `payments` transfers that a subscription reports. */
async function watchPayments(client: Client, sender: string): Promise<string[]> {
  const recipients: string[] = [];
  for await (const { recipient } of client.subscribe({ events: ['transaction'], sender, from: 1n, signal })) {
    if (recipients.push(recipient) === payments) break;
  }
  return recipients;
}

report(`seed ${flags.seed}`);
await runScenario('payments', async ({ directory, defer }) => {
  const network = await TestNetwork.start(join(directory, 'net'), {
    fullNodes: 2,
    mode: 'process',
    genesis: { block_interval_ms: BLOCK_MS },
    config: (number) => (number === PRUNING ? { database: { retention: KEPT_BLOCKS, proof_heights: 0 } } : {}),
  });
  defer(() => network.stop());
  const faults = new Faults(network, signal);
  defer(() => faults.settled());
  defer(() => stalled.abort());
  const [seed, keyFile] = [seedsIn(network.layout.accounts)[0]!, join(directory, 'payer.key')];
  writeFileSync(keyFile, toHex(seed));
  const urls = network.nodes.map(({ rpc_url }) => rpc_url);
  const balancer = new Balancer(urls, randomFor(2n));
  defer(() => balancer.close());
  const archive = new Client(urls[VALIDATOR - 1]!);
  const [url, networkId] = [await balancer.listen(), await archive.networkId()];
  watchdog.refresh();
  const [counts, reported] = await Promise.all([
    runPayer(faults, [url, networkId, keyFile, directory, String(payments)]),
    watchPayments(new Client(url, { networkId }), signerFromKey(seed).address),
  ]);
  // A second payment could still be in a mempool.
  const height = await faults.expireTransactions();
  const prunedBelow = await network.until('pruned blocks', async () => {
    const { blocksFrom } = await new Client(urls[PRUNING - 1]!).retention();
    return blocksFrom > 1n && Number(blocksFrom);
  });
  report(JSON.stringify({ program: counts, balancer: balancer.counts, height, prunedBelow }));
  const indexes = Array.from({ length: payments }, (_, index) => index);
  assert.deepEqual(
    await Promise.all(indexes.map((index) => archive.balance(recipientOf(index)))),
    indexes.map(amountOf),
  );
  assert.deepEqual(reported.sort(), indexes.map(recipientOf));
  const seen = { ...balancer.counts, kills: counts.kills, expired: counts.expired };
  for (const [fault, count] of Object.entries(seen)) assert.ok(count, `the run lacks this fault: ${fault}`);
  report(`passed: ${payments} payments were made exactly once`);
});
