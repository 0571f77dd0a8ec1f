/** Outages of nodes, databases and a signer. The network must report them, recover by itself and restart no actor. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Health } from '#api/routes/node.ts';
import { sumMetric } from '#load/observer/exposition.ts';
import { AdminClient } from '#nodes/admin.ts';
import { isRunning } from '#runtime/io/files/process-identity.ts';
import { potorooOrThrow } from '#test/support/command.ts';
import { eventually } from '#test/support/eventually.ts';
import { MovedSigner } from '#test/support/faults/moved-signer.ts';
import { fetchText } from '#test/support/http.ts';
import { databaseProcesses } from '#test/support/networks/database-processes.ts';
import type { TestNetwork } from '#test/support/networks/test-network.ts';
import type { ScenarioContext } from '#test/support/scenario.ts';
import { step } from '#test/support/step.ts';
import { lastSigned } from '../kill-sweep/power-loss.ts';
import type { StormNetwork } from './network.ts';

export async function killAllServers(storm: StormNetwork): Promise<void> {
  const log = logFrom(storm.network, 1);
  await storm.submit(2);
  // Node 4 has the server of node 2.
  await Promise.all([1, 2, 3].map((number) => storm.killServer(number)));
  await storm.network.until('a new server', () => /PostgreSQL is up again/.test(log()));
  assert.match(log(), /"level":"warn".*PostgreSQL died: starting it again/);
  await assertRecovery(storm);
}

export async function hangServer(storm: StormNetwork): Promise<void> {
  const { network } = storm;
  const log = logFrom(network, 3);
  const server = databaseProcesses(network.node(3).home);
  signalDatabase(server, 'SIGSTOP');
  try {
    await network.reaches(await network.advance(3), [1, 2, 4]);
    // A cached response may be served once more.
    await eventually(network, 'the node reports it', async () => {
      const { ready, reasons } = await health(network, 3);
      assert.match(reasons.join(), /database: DATABASE_UNAVAILABLE/);
      assert.equal(ready, false);
    });
    await network.until('a warning', () => /"level":"warn".*the database does not answer: waiting/.test(log()));
  } finally {
    signalDatabase(server, 'SIGCONT');
  }
  await assertRecovery(storm);
  assert.match(log(), /the database answers again/);
}

export async function killAllNodes(storm: StormNetwork): Promise<void> {
  const { network } = storm;
  const before = (await network.allRunning()).map(({ pid }) => pid);
  await storm.submit(1);
  for (const number of network.numbers) network.process(number).signal('SIGKILL');
  await network.until('new processes', () => network.nodes.every(({ pid }, index) => pid !== before[index]));
  await network.allRunning();
  await assertRecovery(storm);
}

export async function loseQuorum(storm: StormNetwork, { directory, defer }: ScenarioContext): Promise<void> {
  const { network } = storm;
  await network.reaches(await network.advanceTo(3));
  await network.control('stop', 4);
  await network.reaches(await network.advance(3), [1, 2, 3]);
  // It returns with fewer blocks than it has signed.
  await potorooOrThrow('rollback', '--home', network.node(4).home, '--blocks', '2', '--yes');
  const signer = await MovedSigner.from(network.home(4), join(directory, 'signer'));
  defer(() => signer.process.end('SIGTERM'));
  await network.control('kill', 3);
  await assertHalt(storm);
  await network.control('start', 3, 4);
  await assertRecovery(storm);
  await step('a node follows the chain while its signer is down, and votes again once that is back', () =>
    killSigner(storm, signer),
  );
}

/** The last votes of node 3 may still decide their block, but no later one. */
async function assertHalt(storm: StormNetwork): Promise<void> {
  const { network } = storm;
  const { height: last } = lastSigned(join(network.home(3).signer, 'record'))!;
  const [hash] = await storm.submit(1);
  await eventually(network, 'the only problems are the missing quorum and those who are silent', async () => {
    const { reasons } = await health(network, 1);
    assert.match(reasons.join('\n'), /^validators: NO_QUORUM\nhalt: VALIDATORS_SILENT: .*$/);
  });
  for (const number of [1, 2]) {
    const url = `${network.node(number).metrics_url}/metrics`;
    const countSent = async () => sumMetric(await fetchText(url), 'potoroo_consensus_messages_sent_total');
    const before = await countSent();
    await network.until(`node ${number} keeps sending messages`, async () => (await countSent()) > before);
  }
  for (const number of [1, 2]) {
    assert.ok((await network.height(number)) <= last, `node ${number} has a block above ${last}`);
    assert.equal(await network.client(number).transaction(hash!), null);
  }
}

async function killSigner(storm: StormNetwork, signer: MovedSigner): Promise<void> {
  const { network } = storm;
  await Promise.all([signer.process.end('SIGKILL'), network.control('kill', 4)]);
  const log = logFrom(network, 4);
  await network.control('start', 4);
  await storm.advanceAll(3);
  await network.until('a warning', () => /this node does not vote until it reconnects/.test(log()));
  await signer.serve().waitForOutput(/node connected/);
  const returned = await network.height(4);
  await assertRecovery(storm);
  await network.advanceUntil('it takes part', async () => (await signer.status()).height > returned + 3);
}

/** Asserts that every node commits blocks, is ready, and has restarted no actor. */
async function assertRecovery(storm: StormNetwork): Promise<void> {
  const { network } = storm;
  await storm.advanceAll(3);
  for (const { number, home } of network.nodes) {
    // Health is cached, so directly after a fault it may still be the old response.
    await eventually(network, `node ${number} is ready`, async () => {
      const { ready, reasons } = await health(network, number);
      assert.ok(ready, reasons.join());
    });
    const restarted = (await new AdminClient(home).status()).filter(({ restarts }) => restarts > 0);
    assert.deepEqual(restarted, []);
  }
}

function health(network: TestNetwork, number: number): Promise<Health> {
  return network.query(number, '/v1/health/ready');
}

/** The server must exist. A backend may have exited since it was listed. */
function signalDatabase([server, ...backends]: readonly number[], name: NodeJS.Signals): void {
  process.kill(server!, name);
  for (const pid of backends) {
    try {
      process.kill(pid, name);
    } catch (error) {
      if (isRunning(pid)) throw error;
    }
  }
}

/** Reads what a node writes to its log from now on. */
function logFrom(network: TestNetwork, number: number): () => string {
  const { log } = network.node(number);
  const begin = readFileSync(log).length;
  return () => readFileSync(log).subarray(begin).toString('utf8');
}
