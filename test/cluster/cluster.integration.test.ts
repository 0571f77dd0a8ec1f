import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { getBlock } from '../../actors/pocket/api/routes/blocks.ts';
import type { Health } from '../../actors/pocket/api/routes/node.ts';
import type { PeerList } from '../../actors/pocket/p2p/core/peer-control.ts';
import { localnetLayout } from '../../local-network/files.ts';
import type { LoadDriver } from '../../local-network/load/driver.ts';
import { sumMetric } from '../../local-network/node-observer.ts';
import { isRunning } from '../../runtime/io/files/process-identity.ts';
import { temporaryDirectory } from '../../runtime/testing/temporary-directory.ts';
import { NodeClient } from '../../sdk/node/node-client.ts';
import { assertNothingLost, loadOn } from '../support/checks/load.ts';
import { potoroo, potorooJson, potorooOrThrow } from '../support/command.ts';
import { eventually } from '../support/eventually.ts';
import { MovedSigner } from '../support/faults/moved-signer.ts';
import { fetchText } from '../support/http.ts';
import { databaseProcesses } from '../support/networks/database-processes.ts';
import { LocalNetwork } from '../support/networks/local-network.ts';

/**
 * Four real nodes under load. After some transactions from the command line come outages of nodes, databases and a
 * signer. The network must recover by itself, restart no actor and lose nothing.
 */

const LOAD_TPS = 10;
const LIMIT_MS = 600_000;
/** A block that was decided before a node stopped may still be written afterwards. */
const SETTLE_MS = 2_000;

let network: LocalNetwork;
/** The addresses of two funded accounts. */
let sender: string;
let recipient: string;
let driver: LoadDriver;
const clients: NodeClient[] = [];
/** The signer of node 4, once it is remote. */
let signer: MovedSigner | undefined;

before(async () => {
  network = LocalNetwork.quick(join(temporaryDirectory(), 'network'), '--no-relays');
  await network.allRunning();
  [sender, recipient] = network.accounts as [string, string];
  const urls = network.nodes.map(({ rpc_url }) => rpc_url);
  clients.push(...urls.map((url) => new NodeClient(url)));
  driver = loadOn(localnetLayout(network.directory), urls, LOAD_TPS);
  await driver.start();
  await network.reaches(3);
});

after(async () => {
  try {
    await assertNothingLost(driver, clients);
  } finally {
    driver?.close();
    for (const client of clients) client.close();
    await network?.end();
    await signer?.process.end('SIGTERM');
  }
});

async function metric(number: number, name: string): Promise<number> {
  return sumMetric(await fetchText(`${network.node(number).metrics_url}/metrics`), name);
}

function health(number: number): Promise<Health> {
  return network.query(number, '/v1/health/ready');
}

function serverOf(number: number): number[] {
  return databaseProcesses(network.node(number).home);
}

function signal(pids: readonly number[], name: NodeJS.Signals): void {
  for (const pid of pids) process.kill(pid, name);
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
function logFrom(number: number): () => string {
  const { log } = network.node(number);
  const begin = readFileSync(log).length;
  return () => readFileSync(log).subarray(begin).toString('utf8');
}

/** Asserts that every node is ready, commits blocks, and has restarted no actor. */
async function recovers(): Promise<void> {
  const numbers = network.nodes.map(({ number }) => number);
  const top = Math.max(...(await Promise.all(numbers.map((number) => network.height(number)))));
  await network.reaches(top + 3);
  // Health is cached, so directly after a fault it may still be the old response.
  await eventually(network, 'all nodes are ready', async () => {
    for (const { ready, reasons } of await Promise.all(numbers.map(health))) assert.ok(ready, reasons.join());
  });
  const restarts = await Promise.all(numbers.map((number) => metric(number, 'potoroo_actor_restarts_total')));
  assert.deepEqual(restarts, [0, 0, 0, 0]);
}

const run = (...parameters: string[]) => potoroo(...parameters, '--dir', network.directory);

/** Runs a command that sends a transaction, and waits for its commit. */
function commit(...parameters: string[]): Promise<{ hash: string; height: number; fee: number }> {
  return network.json(...parameters, '--wait');
}

describe('transactions', { timeout: LIMIT_MS, concurrency: true }, () => {
  it('a transfer is shown by all nodes, and one that is too large is rejected', async () => {
    const { hash, height } = await commit('account', 'send', sender, recipient, '4321');
    await network.reaches(height);
    for (const client of clients) assert.equal((await client.transaction(hash))?.height, BigInt(height));
    assert.match((await run('query', 'tx', hash)).stdout, new RegExp(`height +${height}`));
    const balance = async (at: number): Promise<bigint> =>
      BigInt(/\d+/.exec((await run('query', 'balance', recipient, '--height', `${at}`)).stdout)![0]);
    assert.equal((await balance(height)) - (await balance(height - 1)), 4_321n);
    const poor = await run('account', 'send', sender, recipient, `1${'0'.repeat(30)}`);
    assert.equal(poor.code, 1);
    assert.match(poor.stderr, /TX_REFUSED.*INSUFFICIENT_FUNDS/);
  });

  it('a validator pauses, leaves the set at the next height, and unpauses', async () => {
    const [{ address }, key] = [network.node(3), network.home(3).validatorKey];
    const status = async () => {
      const list: { address: string; status: string }[] = await network.json('validator', 'list');
      return list.find((one) => one.address === address)?.status;
    };
    const header = async (height: number) => (await clients[0]!.call(getBlock, { height })).block.block_header;
    await commit('account', 'send', sender, address, '1000000');
    const { stderr, code } = await run('validator', 'unpause', key, '--wait');
    assert.equal(code, 1);
    assert.match(stderr, /TX_REFUSED.*code 67: ACTOR_NOT_PAUSED/);

    const { height, fee } = await commit('validator', 'pause', key);
    assert.equal(fee, 10_000);
    assert.equal(await status(), `paused at ${height}`);
    await network.reaches(height + 4);
    const { val_set_hash, next_val_set_hash } = await header(height);
    assert.notEqual(val_set_hash, next_val_set_hash);
    assert.equal((await header(height + 1)).val_set_hash, next_val_set_hash);
    await commit('validator', 'unpause', key);
    assert.equal(await status(), 'active');
  });
});

describe('outages', { timeout: LIMIT_MS }, () => {
  it('the network continues with one node down, halts with two down, and resumes when they return', async (t) => {
    await network.control('stop', 4);
    await network.advances(3, [1, 2, 3]);
    // It returns with fewer blocks than it has signed, and the network needs it.
    await potorooOrThrow('rollback', '--home', network.node(4).home, '--blocks', '2');
    signer = await MovedSigner.from(network.home(4), join(network.directory, 'signer'));
    await network.control('kill', 3);
    await sleep(SETTLE_MS);
    const heights = () => Promise.all([network.height(1), network.height(2)]);
    const halted = await heights();
    for (const number of [1, 2]) {
      const countSent = () => metric(number, 'potoroo_consensus_messages_sent_total');
      const before = await countSent();
      await network.until(`node ${number} keeps sending messages`, async () => (await countSent()) > before);
    }
    await eventually(network, 'the only problem is the missing quorum', async () => {
      assert.deepEqual((await health(1)).reasons, ['validators: NO_QUORUM']);
    });
    assert.deepEqual(await heights(), halted);
    await network.control('start', 3, 4);
    await recovers();

    await t.test('node 4 follows the chain while its signer is down, and votes again once that is back', async () => {
      await Promise.all([signer!.process.end('SIGKILL'), network.control('kill', 4)]);
      const log = logFrom(4);
      await network.control('start', 4);
      await network.advances(3);
      assert.match(log(), /this node does not vote until it reconnects/);
      await signer!.serve().waitForOutput(/node connected/);
      const returned = await network.height(4);
      await network.until('it takes part', async () => (await signer!.status()).height > returned + 3);
      await recovers();
    });
  });

  it('a banned validator stays disconnected, and the chain continues', async () => {
    const peer = (...parameters: string[]) => potorooJson('peer', ...parameters, '--home', network.node(1).home);
    const { address } = network.node(2);
    const { until } = await peer('ban', address.toUpperCase());
    assert.equal(Math.round((Date.parse(until) - Date.now()) / 3_600_000), 24);
    assert.match(readFileSync(join(network.node(1).home, 'peer-rules.json'), 'utf8'), new RegExp(address));
    await network.advances(4);
    const { peers, bans } = (await peer('list')) as PeerList;
    assert.deepEqual(bans, [{ peer: address, until, by: 'operator' }]);
    assert.ok(peers.every((one) => one.address !== address));
    await peer('unban', address);
    await network.until('the connection', async () => (await metric(1, 'potoroo_p2p_validators_proven')) === 3);
  });

  it('all databases are killed at once, and their nodes restart them and continue', async () => {
    const log = logFrom(1);
    const servers = network.nodes.map(({ number }) => serverOf(number)[0]!);
    signal(servers, 'SIGKILL');
    await network.until('a new server', () => /PostgreSQL is up again/.test(log()));
    assert.match(log(), /"level":"warn".*PostgreSQL died: starting it again/);
    await recovers();
  });

  it('a node waits for a hung database, and reports it in the log and /v1/health', async () => {
    const log = logFrom(2);
    const before = await network.height(1);
    const server = serverOf(2);
    signalDatabase(server, 'SIGSTOP');
    try {
      // A cached response may be served once more.
      await eventually(network, 'the node reports it', async () => {
        const { ready, reasons } = await health(2);
        assert.match(reasons.join(), /database: DATABASE_UNAVAILABLE/);
        assert.equal(ready, false);
      });
      await network.reaches(before + 3, [1, 3, 4]);
      await network.until('a warning', () => /"level":"warn".*the database does not answer: waiting/.test(log()));
    } finally {
      signalDatabase(server, 'SIGCONT');
    }
    await recovers();
    assert.match(log(), /the database answers again/);
  });

  it('the network survives killing all nodes at once', async () => {
    const before = network.nodes.map(({ pid }) => pid!);
    signal(before, 'SIGKILL');
    await network.until('new processes', () => network.nodes.every(({ pid }, i) => pid !== before[i]));
    await recovers();
  });
});
