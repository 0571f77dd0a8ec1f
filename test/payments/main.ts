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
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { homeLayout } from '../../actors/home-layout.ts';
import { localnetLayout } from '../../local-network/files.ts';
import { Localnet } from '../../local-network/localnet.ts';
import { prepareNetwork } from '../../local-network/setup/network.ts';
import { type Random, seededRandom } from '../../runtime/random.ts';
import { Client, signerFromKey, toHex } from '../../sdk/client.ts';
import { BIN, until } from '../support/command.ts';
import { editConfig } from '../support/edit-config.ts';
import { seedsIn } from '../support/networks/account-seeds.ts';
import { RunningProcess } from '../support/running-command.ts';
import { runScenario } from '../support/scenario.ts';
import { Balancer } from './balancer.ts';
import { amountOf, recipientOf } from './payments.ts';

const [VALIDATOR, PRUNING, LAGGING] = [1, 2, 3];
const BLOCK_MS = 250;
const KEPT_BLOCKS = 16;
/** The program is killed after it has signed up to this many new payments. */
const MAX_PAYMENTS_PER_RUN = 50;
/** Every second time, it stays down until its transactions have expired. */
const OUTAGE_BLOCKS = 12;
const MAX_FAULT_PAUSE_MS = 6_000;
/** Generous, because one machine runs everything. */
const LIMIT_MS = 600_000;

const { values: flags } = parseArgs({
  options: { payments: { type: 'string', default: '200' }, seed: { type: 'string', default: String(randomInt(1e6)) } },
});
const payments = Number(flags.payments);
const randomFor = (purpose: bigint): Random => seededRandom(3n * BigInt(flags.seed) + purpose);
const report = (text: string): void => void process.stderr.write(`${text}\n`);
const signal = AbortSignal.timeout(LIMIT_MS);

/** Kills and restarts each node in turn. The lagging node is alternately connected and cut off. */
async function injectFaults(network: Localnet, isDone: () => boolean): Promise<void> {
  const random = randomFor(0n);
  const lagging = homeLayout(network.member(LAGGING).node.status.home);
  const { p2p } = JSON.parse(readFileSync(lagging.config, 'utf8'));
  const cutOff = { ...p2p, listen: ['/ip4/127.0.0.1/tcp/0'], peers: [], peers_file: '' };
  for (let round = 0; !isDone(); round++) {
    for (const number of [LAGGING, PRUNING, VALIDATOR]) {
      if (isDone()) return;
      const { node } = network.member(number);
      report(`killing node ${number}`);
      await node.kill();
      if (number === LAGGING) editConfig(lagging, (config) => ({ ...config, p2p: round % 2 === 0 ? cutOff : p2p }));
      await node.start();
      await sleep(MAX_FAULT_PAUSE_MS * random.fraction());
    }
  }
}

/** Runs the program until it ends by itself, and returns how often it printed each event. */
async function runPayer(network: Localnet, args: readonly string[]): Promise<Record<string, number>> {
  const random = randomFor(1n);
  const counts: Record<string, number> = { kills: 0 };
  const program = fileURLToPath(new URL('./payer.js', import.meta.url));
  for (;;) {
    const payer = new RunningProcess([process.execPath, program, ...args], {
      stdio: ['ignore', 'pipe', 'inherit'],
      signal,
    });
    let left = Math.ceil(MAX_PAYMENTS_PER_RUN * (0.5 + random.fraction() / 2));
    createInterface(payer.child.stdout!).on('line', (line) => {
      const [event = ''] = line.split(' ');
      counts[event] = (counts[event] ?? 0) + 1;
      if (event === 'signed' && --left === 0) payer.child.kill('SIGKILL');
    });
    if ((await payer.exit) === 0) return counts;
    assert.equal(payer.child.signalCode, 'SIGKILL', 'the program failed');
    report(`killed the program after ${counts.signed} payments`);
    if (counts.kills!++ % 2 === 1) continue;
    const goal = (await until('a height', async () => (await network.topHeight()) || false, LIMIT_MS)) + OUTAGE_BLOCKS;
    await until('its transactions expire', async () => (await network.topHeight()) >= goal, LIMIT_MS);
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
  const [genesis, keyFile] = [join(directory, 'genesis.json'), join(directory, 'payer.key')];
  writeFileSync(genesis, JSON.stringify({ block_interval_ms: BLOCK_MS, empty_block_interval_ms: BLOCK_MS }));
  const layout = localnetLayout(join(directory, 'localnet'));
  const status = await prepareNetwork(layout, {
    validators: 1,
    fullNodes: 2,
    databaseUrl: undefined,
    relays: false,
    genesis,
  });
  editConfig(homeLayout(layout.home(PRUNING)), (config) => ({
    ...config,
    database: { ...config.database, retention: KEPT_BLOCKS, proof_heights: 0 },
  }));
  const seed = seedsIn(layout.accounts)[0]!;
  writeFileSync(keyFile, toHex(seed));
  const urls = status.nodes.map(({ rpc_url }) => rpc_url);
  const network = new Localnet(layout, status, { script: BIN, note: report });
  const balancer = new Balancer(urls, randomFor(2n));
  defer(() => Promise.all([network.stop(), balancer.close()]));
  await network.start();
  const archive = new Client(urls[VALIDATOR - 1]!);
  await until('the first block', async () => (await network.topHeight()) > 0, LIMIT_MS);
  const [url, networkId] = [await balancer.listen(), await archive.networkId()];
  let isPaid = false;
  const [counts, reported] = await Promise.all([
    runPayer(network, [url, networkId, keyFile, directory, String(payments)]).finally(() => (isPaid = true)),
    watchPayments(new Client(url, { networkId }), signerFromKey(seed).address),
    injectFaults(network, () => isPaid),
  ]);
  // A second payment could still be in a mempool.
  const goal = (await network.topHeight()) + OUTAGE_BLOCKS;
  await until('every transaction has expired', async () => (await archive.height()) >= goal, LIMIT_MS);
  const { blocksFrom } = await new Client(urls[PRUNING - 1]!).retention();
  report(JSON.stringify({ program: counts, balancer: balancer.counts, height: goal, prunedBelow: Number(blocksFrom) }));
  const indexes = Array.from({ length: payments }, (_, index) => index);
  assert.deepEqual(
    await Promise.all(indexes.map((index) => archive.balance(recipientOf(index)))),
    indexes.map(amountOf),
  );
  assert.deepEqual(reported.sort(), indexes.map(recipientOf));
  const faults = { ...balancer.counts, kills: counts.kills, expired: counts.expired, pruned: blocksFrom > 1n };
  for (const [fault, count] of Object.entries(faults)) assert.ok(count, `the run lacks this fault: ${fault}`);
  report(`passed: ${payments} payments were made exactly once`);
});
