/**
 * `npm run test:e2e -- storm -- [PART…] [--blows N] [--seed S] [--load 20]`
 *
 * A crash test. Four nodes run under load while nodes and PostgreSQL servers are killed with SIGKILL, and blocks are
 * rolled back and pruned. It passes if every accepted transaction is committed once, all chains agree, no key signed
 * twice, and `potoroo db check` finds no damage.
 *
 * The part `faults` injects every kind of fault once, or with `--blows` that many random ones.
 */
import assert from 'node:assert/strict';
import { randomInt } from 'node:crypto';
import { parseArgs } from 'node:util';
import { loadConfig } from '#config/load.ts';
import { blockHashes } from '#sdk/node/block-hashes.ts';
import { SafetyWatch } from '#test/support/checks/safety-watch.ts';
import { potorooOrThrow } from '#test/support/command.ts';
import { chooseParts, runScenario, type ScenarioContext } from '#test/support/scenario.ts';
import { step } from '#test/support/step.ts';
import { injectFaults } from './faults.ts';
import { StormNetwork } from './network.ts';
import { hangServer, killAllNodes, killAllServers, loseQuorum } from './outages.ts';
import { ARCHIVE_NODES, EVERY_KIND, planFaults } from './plan.ts';

/** Keeps seeds short enough to retype. */
const SEEDS = 1_000_000;
const POLL_MS = 20;

const { values: flags, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    blows: { type: 'string' },
    seed: { type: 'string', default: String(randomInt(SEEDS)) },
    /** The transfers of each batch. */
    load: { type: 'string', default: '20' },
  },
});
const faults = flags.blows === undefined ? EVERY_KIND : planFaults(Number(flags.seed), Number(flags.blows));

type Part = readonly [title: string, run: (storm: StormNetwork, context: ScenarioContext) => Promise<void>];

const PARTS: Readonly<Record<string, Part>> = {
  'all-servers': ['all databases are killed at once, and their nodes continue', killAllServers],
  'hung-server': ['a node waits for a hung database, and reports it in the log and /v1/health', hangServer],
  faults: ['nodes and databases are killed, rolled back and pruned', (storm) => injectFaults(storm, faults)],
  'all-nodes': ['the network survives killing all nodes at once', killAllNodes],
  quorum: ['the network continues with one node down, halts with two down, and resumes', loseQuorum],
};

/** Compares the archive nodes in full. A pruned node has the same chain if it has the same last block. */
async function auditChains(storm: StormNetwork): Promise<void> {
  const { network } = storm;
  for (const number of network.numbers) {
    await network.until(`an empty mempool on node ${number}`, async () => (await network.pending(number)) === 0);
  }
  const to = await storm.advanceAll(1);
  const last = await Promise.all(network.numbers.map((number) => blockHashes(network.client(number), to, to)));
  assert.equal(new Set(last.map(([block]) => block?.block_hash)).size, 1, `different blocks at height ${to}`);
  await network.assertAgreement(network.numbers.slice(0, ARCHIVE_NODES));
  console.log(`height ${to}, ${network.driver.accepted.length} transactions accepted`);
}

const parts = chooseParts(Object.keys(PARTS), positionals);
if (flags.blows !== undefined) console.log(`seed ${flags.seed}`);
await runScenario('storm', async (context) => {
  const storm = await StormNetwork.start(context, Number(flags.load));
  const { network } = storm;
  const watches = network.nodes.map(({ home }) => new SafetyWatch(loadConfig(home).signer.record_file, POLL_MS));
  for (const [name, [title, run]] of Object.entries(PARTS)) {
    if (parts.includes(name)) await step(`${name}: ${title}`, () => storm.underLoad(run(storm, context)));
  }
  await step('the chains are equal and sound, nothing is lost, and no key signed twice', async () => {
    await auditChains(storm);
    for (const exit of network.exits) console.log(exit);
    await network.stop();
    for (const watch of watches) watch.stop();
    for (const { contradictions } of watches) assert.deepEqual(contradictions, []);
    await Promise.all(network.nodes.map(({ home }) => potorooOrThrow('db', 'check', '--home', home)));
  });
});
