import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { PeerList } from '../../actors/pocket/p2p/core/peer-control.ts';
import { type NodeCommand, sendNodeCommand } from '../../local-network/control.ts';
import { localnetLayout } from '../../local-network/files.ts';
import type { LoadDriver } from '../../local-network/load/driver.ts';
import { sumMetric } from '../../local-network/node-observer.ts';
import type { LocalnetReport } from '../../local-network/report.ts';
import { homeLayout } from '../../runtime/files/home-layout.ts';
import { isRunning } from '../../runtime/files/process-identity.ts';
import type { Span } from '../../runtime/tracing/span.ts';
import { NodeClient } from '../../sdk/node/node-client.ts';
import { assertNothingLost, loadOn } from '../support/checks/load.ts';
import { potoroo } from '../support/command.ts';
import { databaseProcesses } from '../support/database-processes.ts';
import { editConfig } from '../support/edit-config.ts';
import { eventually } from '../support/eventually.ts';
import { MovedSigner } from '../support/faults/moved-signer.ts';
import { LocalNetwork } from '../support/local-network.ts';

/**
 * Four real nodes under load. After some transactions from the command line come outages of nodes, databases and a
 * signer. The network must recover by itself, restart no actor and lose nothing. Finally it is stopped and resumed.
 */

const LOAD_TPS = 10;
const LIMIT_MS = 600_000;
/** A block that was decided before a node stopped may still be written afterwards. */
const SETTLE_MS = 2_000;
/** Several view timeouts. */
const WATCH_MS = 6_000;
/** Long enough for a warning in the log, and shorter than the request timeouts. */
const HANG_MS = 8_000;
const SUSPENSION_MS = 5_000;

let network: LocalNetwork;
/** The addresses of two funded accounts. */
let sender: string;
let recipient: string;
let driver: LoadDriver;
const clients: NodeClient[] = [];
/** The signer of node 4, once it is remote. */
let signer: MovedSigner | undefined;

before(async () => {
  network = LocalNetwork.quick(mkdtempSync(join(tmpdir(), 'potoroo-cluster-')), '--no-relays');
  await network.allRunning();
  const accounts = readdirSync(join(network.directory, 'accounts'));
  [sender, recipient] = accounts.map((name) => name.replace('.json', '')) as [string, string];
  clients.push(...network.nodes.map(({ rpc_url }) => new NodeClient(rpc_url)));
  const urls = network.nodes.map(({ rpc_url }) => rpc_url);
  driver = loadOn(localnetLayout(network.directory), urls, LOAD_TPS);
  await driver.start();
  await network.reaches(3);
});

after(async () => {
  driver?.close();
  for (const client of clients) client.close();
  await network?.end();
  await signer?.process.end('SIGTERM');
  rmSync(network.directory, { recursive: true, force: true });
});

function command(action: NodeCommand['action'], node: number): Promise<void> {
  return sendNodeCommand(localnetLayout(network.directory), { action, node });
}

async function metric(number: number, name: string): Promise<number> {
  return sumMetric(await (await fetch(`${network.node(number).metrics_url}/metrics`)).text(), name);
}

interface Listed {
  address: string;
  status: string;
}

interface SetHashes {
  val_set_hash: string;
  next_val_set_hash: string;
}

interface Health {
  ready: boolean;
  reasons: string[];
}

async function health(number: number): Promise<Health> {
  return (await (await fetch(`${network.node(number).rpc_url}/v1/health/ready`)).json()) as Health;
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

async function run(...parameters: string[]) {
  const { code, stdout, stderr } = await potoroo(...parameters, '--dir', network.directory, '--json');
  return { code, stderr, answer: stdout === '' ? null : JSON.parse(stdout) };
}

/** Runs a command that sends a transaction, and waits for its commit. */
async function done(...parameters: string[]): Promise<{ hash: string; height: number; fee: number }> {
  const { code, stderr, answer } = await run(...parameters, '--wait');
  assert.equal(code, 0, stderr);
  return answer;
}

describe('transactions', { timeout: LIMIT_MS }, () => {
  const list = async (): Promise<Listed[]> => (await run('validator', 'list')).answer;
  const statusOf = async (address: string) => (await list()).find((one) => one.address === address)?.status;
  const setHashes = async (height: number): Promise<[string, string]> => {
    const { block } = (await clients[0]!.postJson('/v1/query/block', { height })) as {
      block: { block_header: SetHashes };
    };
    const { val_set_hash, next_val_set_hash } = block.block_header;
    return [val_set_hash, next_val_set_hash];
  };

  it('a transfer is shown by all nodes, and one that is too large is rejected', async () => {
    const { hash, height } = await done('account', 'send', sender, recipient, '4321');
    await network.reaches(height);
    for (const { rpc_url } of network.nodes) {
      const found = await potoroo('query', 'tx', hash, '--node', rpc_url);
      assert.match(found.stdout, new RegExp(`height +${height}`));
    }
    const balance = async (at: number): Promise<bigint> => {
      const { stdout } = await potoroo('query', 'balance', recipient, '--height', `${at}`, '--dir', network.directory);
      return BigInt(/\d+/.exec(stdout)![0]);
    };
    assert.equal((await balance(height)) - (await balance(height - 1)), 4_321n);
    const poor = await run('account', 'send', sender, recipient, `1${'0'.repeat(30)}`);
    assert.equal(poor.code, 1);
    assert.match(poor.stderr, /TX_REFUSED.*INSUFFICIENT_FUNDS/);
  });

  it('a validator pauses, leaves the set at the next height, and unpauses', async () => {
    const { address, home } = network.node(4);
    const key = join(home, 'keys', 'validator.json');
    await done('account', 'send', sender, address, '1000000');
    const { stderr, code } = await run('validator', 'unpause', key, '--wait');
    assert.equal(code, 1);
    assert.match(stderr, /TX_REFUSED.*code 67: ACTOR_NOT_PAUSED/);

    const { height, fee } = await done('validator', 'pause', key);
    assert.equal(fee, 10_000);
    assert.equal(await statusOf(address), `paused at ${height}`);
    await network.reaches(height + 4);
    const [now, next] = await setHashes(height);
    assert.notEqual(now, next);
    assert.equal((await setHashes(height + 1))[0], next);
    await done('validator', 'unpause', key);
    assert.equal(await statusOf(address), 'active');
  });
});

describe('outages', { timeout: LIMIT_MS }, () => {
  it('the network continues with one node down, halts with two down, and resumes when they return', async () => {
    await command('stop', 4);
    await network.reaches((await network.height(1)) + 3, [1, 2, 3]);
    // It returns with fewer blocks than it has signed, and the network needs it.
    const { code, stderr } = await potoroo('rollback', '--home', network.node(4).home, '--blocks', '2');
    assert.equal(code, 0, stderr);
    signer = await MovedSigner.from(homeLayout(network.node(4).home), join(network.directory, 'signer'));
    await command('kill', 3);
    await sleep(SETTLE_MS);
    const running = [1, 2];
    const heights = (): Promise<number[]> => Promise.all(running.map((number) => network.height(number)));
    const messagesSent = (): Promise<number[]> =>
      Promise.all(running.map((number) => metric(number, 'potoroo_consensus_messages_sent_total')));
    const [halted, before] = [await heights(), await messagesSent()];
    await sleep(WATCH_MS);
    assert.deepEqual(await heights(), halted);
    (await messagesSent()).forEach((count, index) => {
      assert.ok(count > before[index]!, 'the remaining nodes keep sending messages');
    });
    await eventually(network, 'the only problem is the missing quorum', async () => {
      assert.deepEqual((await health(1)).reasons, ['validators: NO_QUORUM']);
    });
    await Promise.all([command('start', 3), command('start', 4)]);
    await recovers();
  });

  it('a banned validator stays disconnected, and the chain continues', async () => {
    const peer = async (...parameters: string[]) => {
      const { code, stdout, stderr } = await potoroo('peer', ...parameters, '--home', network.node(1).home, '--json');
      assert.equal(code, 0, stderr);
      return JSON.parse(stdout);
    };
    const { address } = network.node(2);
    const { until } = await peer('ban', address.toUpperCase());
    assert.equal(Math.round((Date.parse(until) - Date.now()) / 3_600_000), 24);
    assert.match(readFileSync(join(network.node(1).home, 'peer-rules.json'), 'utf8'), new RegExp(address));
    await network.reaches((await network.height(1)) + 4);
    const { peers, bans } = (await peer('list')) as PeerList;
    assert.deepEqual(bans, [{ peer: address, until, by: 'operator' }]);
    assert.ok(peers.every((one) => one.address !== address));
    await peer('unban', address);
    await network.until('the connection', async () => (await metric(1, 'potoroo_p2p_validators_proven')) === 3);
  });

  it('a killed database is restarted, and its node continues', async () => {
    const log = logFrom(1);
    signal(serverOf(1).slice(0, 1), 'SIGKILL');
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
      const began = performance.now();
      // A cached response may be served once more.
      await eventually(network, 'the node reports it', async () => {
        const { ready, reasons } = await health(2);
        assert.match(reasons.join(), /database: DATABASE_UNAVAILABLE/);
        assert.equal(ready, false);
      });
      await network.reaches(before + 3, [1, 3, 4]);
      await sleep(HANG_MS - (performance.now() - began));
    } finally {
      signalDatabase(server, 'SIGCONT');
    }
    await recovers();
    assert.match(log(), /"level":"warn".*the database does not answer: waiting for it/);
    assert.match(log(), /the database answers again/);
  });

  it('the network survives killing all databases at once', async () => {
    const servers = network.nodes.map(({ number }) => serverOf(number)[0]!);
    signal(servers, 'SIGKILL');
    await recovers();
  });

  it('the network survives killing all nodes at once', async () => {
    const before = network.nodes.map(({ pid }) => pid!);
    signal(before, 'SIGKILL');
    await network.until('new processes', () => network.nodes.every(({ pid }, i) => pid !== before[i]));
    await recovers();
  });

  it('a suspended process resumes with the same actors', async () => {
    const before = await network.height(1);
    const pids = [network.node(3).pid!];
    signal(pids, 'SIGSTOP');
    try {
      await Promise.all([sleep(SUSPENSION_MS), network.reaches(before + 1, [1, 2, 4])]);
    } finally {
      signal(pids, 'SIGCONT');
    }
    await recovers();
    assert.equal(network.node(3).pid, pids[0]);
  });

  it('a validator whose signer is down follows the chain, and votes again once the signer is back', async () => {
    await signer!.process.end('SIGKILL');
    await command('kill', 4);
    const log = logFrom(4);
    await command('start', 4);
    await network.reaches((await network.height(1)) + 3);
    assert.match(log(), /this node does not vote until it reconnects/);
    await signer!.serve().waitForOutput(/node connected/);
    const returned = await network.height(4);
    await network.until('it takes part', async () => {
      const { height } = await signer!.status();
      return height > returned + 3;
    });
    await recovers();
  });

  it('nothing that was accepted is lost, and all hashes agree', () => assertNothingLost(driver, clients));
});

describe('shutdown', { timeout: LIMIT_MS }, () => {
  it('stops on Ctrl-C, resumes where it stopped, and traces a transfer once a node records traces', async () => {
    driver.close();
    const trace = (hash: string) => run('trace', hash, '--node', '1');
    const { hash } = await done('account', 'send', sender, recipient, '1');
    assert.match((await trace(hash)).stderr, /TRACES_OFF.*trace_sample/);

    const pids = network.nodes.map(({ pid }) => pid!);
    const before = await network.height(1);
    assert.equal(await network.end('SIGINT'), 0, network.output);
    assert.deepEqual(pids.filter(isRunning), []);
    assert.match((await trace(hash)).stderr, /NODE_NOT_RUNNING/);

    editConfig(homeLayout(network.node(1).home), (config) => ({ ...config, telemetry: { trace_sample: 1 } }));
    network = new LocalNetwork(network.directory, '--json');
    await network.allRunning();
    const { hash: traced, height } = await done('account', 'send', sender, recipient, '2');
    await network.reaches(height);
    // Spans are collected from each thread once a second, so they do not all appear together.
    await eventually(network, 'the trace of the transfer is complete', async () => {
      const { spans } = (await trace(traced)).answer as { spans: Span[] };
      const work = spans.map(({ actor, name }) => `${actor} ${name}`).join('\n');
      assert.match(work, /^consensus height$/m);
      assert.match(work, /^utility judged$/m);
      // A node does not execute its own proposal again.
      assert.match(work, /^utility (proposed|executed)$/m);
      assert.match(work, /^persistence committed$/m);
      assert.match(work, /^signer sign$/m);
    });

    await network.reaches(before + 3);
    assert.equal(await network.end('SIGINT'), 0, network.output);
    const report = JSON.parse(network.stdout) as LocalnetReport;
    assert.ok(report.height >= before + 3);
    assert.ok(report.state_hashes_equal);
  });
});
