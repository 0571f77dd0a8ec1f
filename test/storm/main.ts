/**
 * `npm run test:e2e -- storm -- [--blows 40] [--seed S] [--load 20] [--own]`
 *
 * A crash test of the database. Four nodes run under load while nodes and PostgreSQL servers are killed with SIGKILL,
 * and blocks are rolled back and pruned. It passes if every accepted transaction is committed once, all chains agree,
 * no key signed twice, and `potoroo db check` finds no damage.
 *
 * With `--own`, all nodes share one external server that has unfavourable default settings.
 */
import assert from 'node:assert/strict';
import { randomInt } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { homeLayout } from '../../actors/home-layout.ts';
import { type TestServer, testServer } from '../../actors/pocket/persistence/testing/harness.ts';
import { HOSTILE_SETTINGS } from '../../actors/pocket/persistence/testing/hostile-settings.ts';
import { loadConfig } from '../../config/load.ts';
import { localnetLayout } from '../../local-network/files.ts';
import { Localnet } from '../../local-network/localnet.ts';
import { prepareNetwork } from '../../local-network/setup/network.ts';
import { verifyChain } from '../../local-network/verify.ts';
import { blockHashes } from '../../sdk/node/block-hashes.ts';
import { NodeClient } from '../../sdk/node/node-client.ts';
import { loadOn } from '../support/checks/load.ts';
import { SafetyWatch } from '../support/checks/safety-watch.ts';
import { BIN, potoroo, until } from '../support/command.ts';
import { editConfig } from '../support/edit-config.ts';
import { fetchJson } from '../support/http.ts';
import { runScenario } from '../support/scenario.ts';
import { describeFault, injectFault, MAX_LAG_BLOCKS } from './faults.ts';
import { ARCHIVE_NODES, KEPT_BLOCKS, planFaults } from './plan.ts';

const NODES = 4;
/** Keeps seeds short enough to retype. */
const SEEDS = 1_000_000;
/** Generous, because one machine runs all four nodes. */
const RECOVERY_MS = 180_000;
const POLL_MS = 20;

const { values: flags } = parseArgs({
  options: {
    blows: { type: 'string', default: '40' },
    seed: { type: 'string', default: String(randomInt(SEEDS)) },
    /** Transactions per second. */
    load: { type: 'string', default: '20' },
    own: { type: 'boolean', default: false },
  },
});
const report = (text: string): void => void process.stderr.write(`${text}\n`);

/** The last node also prunes by itself. States for proofs would hold pruning back. */
function configurePruning(homes: readonly string[]): void {
  for (const home of homes.slice(ARCHIVE_NODES)) {
    const retention = home === homes.at(-1) ? 2 * KEPT_BLOCKS : 'archive';
    editConfig(homeLayout(home), (config) => ({
      ...config,
      database: { ...config.database, retention, proof_heights: 0 },
    }));
  }
}

/** Compares the archive nodes in full. A pruned node has the same chain if it has the same last block. */
async function auditChains(network: Localnet, urls: readonly string[], accepted: readonly string[]): Promise<string[]> {
  const clients = urls.map((url) => new NodeClient(url));
  try {
    const to = Math.min(...(await network.heights()).map((height) => height ?? 0));
    const last = await Promise.all(clients.map(async (client) => (await blockHashes(client, to, to))[0]?.block_hash));
    const { difference, committed, repeated } = await verifyChain(
      clients.slice(0, ARCHIVE_NODES),
      { from: 0, to },
      accepted,
    );
    report(`height ${to}, ${accepted.length} transactions accepted`);
    return [
      ...(difference === '' ? [] : [`the chains differ: ${difference}`]),
      ...(new Set(last).size === 1 ? [] : [`the nodes have different blocks at height ${to}`]),
      ...(committed === accepted.length ? [] : [`${accepted.length - committed} accepted transactions are missing`]),
      ...(repeated === 0 ? [] : [`${repeated} transactions are committed twice`]),
    ];
  } finally {
    for (const client of clients) client.close();
  }
}

async function areMempoolsEmpty(urls: readonly string[]): Promise<boolean> {
  const read = (url: string) => fetchJson<{ total_txs?: number }>(`${url}/v1/query/unconfirmed_txs`, {});
  return (await Promise.all(urls.map(read))).every(({ total_txs }) => total_txs === 0);
}

/** Waits until all nodes have caught up and the chain has advanced. */
async function waitForRecovery(network: Localnet): Promise<void> {
  const before = Math.max(0, ...(await network.heights()).map((height) => height ?? 0));
  const follow = async (): Promise<boolean> => {
    const heights = (await network.heights()).map((height) => height ?? -1);
    return Math.min(...heights) >= Math.max(before + 1, Math.max(...heights) - MAX_LAG_BLOCKS);
  };
  await until('all nodes follow the chain', follow, RECOVERY_MS);
}

/** Runs the test and returns the violated guarantees. */
async function runCrashTest(directory: string, own: TestServer | null): Promise<string[]> {
  const layout = localnetLayout(directory);
  const status = await prepareNetwork(layout, { validators: NODES, databaseUrl: own?.url, relays: false });
  configurePruning(status.nodes.map(({ home }) => home));
  const urls = status.nodes.map(({ rpc_url }) => rpc_url);
  const network = new Localnet(layout, status, { script: BIN, note: report });
  const lastResort = (): void => network.killNow();
  process.once('exit', lastResort);
  try {
    await network.start();
    await waitForRecovery(network);
    const records = status.nodes.map(({ home }) => loadConfig(home).signer.record_file);
    const watches = records.map((file) => new SafetyWatch(file, POLL_MS));
    const load = loadOn(layout, urls, Number(flags.load));
    await load.start();
    for (const [index, fault] of planFaults(Number(flags.seed), Number(flags.blows), NODES).entries()) {
      await sleep(fault.afterMs);
      report(`${index + 1}: ${describeFault(fault)}`);
      // Other nodes must have the blocks that are rolled back, and pruning needs a running node. Others may overlap.
      if (fault.kind === 'rollback' || fault.kind === 'prune') await waitForRecovery(network);
      await injectFault(network, own, fault);
    }
    await waitForRecovery(network);
    load.halt();
    await until('a response to every submission', () => load.figures().unanswered === 0, RECOVERY_MS);
    load.close();
    await until('empty mempools', () => areMempoolsEmpty(urls), RECOVERY_MS);
    await waitForRecovery(network);
    const chainFaults = await auditChains(network, urls, load.acceptedHashes());
    for (const watch of watches) watch.stop();
    await network.stop();
    const checks = await Promise.all(
      status.nodes.map(({ home }) => potoroo('db', 'check', '--home', homeLayout(home).home)),
    );
    return [
      ...chainFaults,
      ...watches.flatMap(({ contradictions }) => contradictions.map((position) => `signed twice: ${position}`)),
      ...checks.filter(({ code }) => code !== 0).map(({ stdout, stderr }) => stdout + stderr),
    ];
  } finally {
    await network.stop();
    process.off('exit', lastResort);
  }
}

report(`seed ${flags.seed}`);
await runScenario('storm', async ({ directory, defer }) => {
  const own = flags.own ? await testServer(HOSTILE_SETTINGS) : null;
  defer(() => own?.stop());
  assert.deepEqual(await runCrashTest(directory, own), []);
});
