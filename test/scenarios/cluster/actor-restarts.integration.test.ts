import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { after, afterEach, before, test } from 'node:test';
import { getConsensusState, getHealth } from '#api/routes/node.ts';
import { TransactionSource } from '#load/generator/transactions.ts';
import { AdminClient } from '#nodes/admin.ts';
import type { Fault } from '#runtime/supervision/child-spec.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { ChainAudit } from '#test/support/checks/chain-audit.ts';
import { loadKeysOf } from '#test/support/checks/load.ts';
import { RetryingClients } from '#test/support/checks/patient-clients.ts';
import { SafetyWatch } from '#test/support/checks/safety-watch.ts';
import { Scraper } from '#test/support/checks/scraper.ts';
import { eventually } from '#test/support/eventually.ts';
import { WITH_OUTAGES } from '#test/support/networks/chain-driver.ts';
import { TestNetwork } from '#test/support/networks/test-network.ts';
import { PrivateBuild } from './private-build.ts';

/**
 * Two validators under load, both needed for a quorum. Every actor of the first, the target, is killed with every kind
 * of fault. The chain must advance and lose no transaction, and each actor must recover as its README says.
 */

/** Enough blocks after a crash for the node to have led one. */
const BLOCKS_AFTER = 2;
const LEAK_ROUNDS = 3;
/** The other node accepts transfers while the target cannot. */
const LOAD = { via: 2, transfers: 5, pauseMs: 1_000 };

const build = new PrivateBuild();
let network: TestNetwork;
let admin: AdminClient;
let compiledBefore: Map<string, number>;
let audit: ChainAudit;
let safety: SafetyWatch;
let scraper: Scraper;

before(async () => {
  const target = {
    // Low limits are reached sooner, and the supervisor must tolerate many crashes.
    supervision: { max_external_mb: 384, stall_timeout_ms: 5_000, max_restarts: 100 },
    telemetry: { cache_ms: 0 },
  };
  network = await TestNetwork.start(temporaryDirectory(), {
    validators: 2,
    genesis: WITH_OUTAGES,
    mode: (number) => (number === 1 ? build : 'shared'),
    config: (number) => (number === 1 ? target : { telemetry: target.telemetry }),
  });
  const { home, metrics_url, psql_url } = network.node(1);
  admin = new AdminClient(home);
  audit = new ChainAudit(psql_url!);
  // A view takes at least tens of milliseconds, and the record holds all of it until the next.
  safety = new SafetyWatch(join(home, 'signer', 'record'), 15);
  scraper = new Scraper(metrics_url);
  scraper.start(250);
  compiledBefore = build.readCacheTimes();
  assert.ok(compiledBefore.size > 0);
});

afterEach(() => {
  assert.deepEqual(network.exits, []);
  assert.deepEqual(scraper.falls, [], 'a counter decreased');
  assert.deepEqual(safety.contradictions, [], 'the signer double-signed');
  assert.deepEqual(build.readCacheTimes(), compiledBefore, 'an actor was compiled again');
});

after(async () => {
  safety?.stop();
  await scraper?.stop();
  await audit?.close();
  await network?.stop();
});

async function advance(blocks: number): Promise<void> {
  await network.reaches(await network.advance(blocks, LOAD));
}

/** Resolves when these actors of the target have restarted after `kill`, and all others run too. */
async function restartAfter(actors: readonly string[], kill: () => Promise<unknown>): Promise<void> {
  const before = new Map((await admin.status()).map(({ name, incarnation }) => [name, incarnation]));
  await kill();
  await eventually(network, `${actors.join(' and ')} run again`, async () => {
    for (const { name, phase, incarnation } of await admin.status()) {
      assert.equal(phase, 'running', `${name} is ${phase}`);
      assert.ok(!actors.includes(name) || incarnation > before.get(name)!, `${name} has not restarted`);
    }
  });
}

/** Kills these actors of the target at once, just after it has acknowledged transfers that start a block. */
function killActors(actors: readonly string[], by: Fault = 'terminate'): Promise<void> {
  return restartAfter(actors, async () => {
    await network.driver.submit(network.client(1), LOAD.transfers);
    await Promise.all(actors.map((actor) => admin.kill(actor, by)));
    await network.driver.submit(network.client(LOAD.via), LOAD.transfers);
  });
}

/** Kills one actor of the target with each fault in turn, and waits for a block after each. */
async function crash(actor: string, faults: readonly Fault[]): Promise<void> {
  for (const fault of faults) {
    await killActors([actor], fault);
    await advance(1);
  }
}

test('a restart writes a missing code cache, which all later restarts use', async () => {
  build.removeCache('signer');
  assert.equal(build.readCacheTimes().size, compiledBefore.size - 1);
  await killActors(['signer']);
  assert.equal(build.readCacheTimes().size, compiledBefore.size);
  compiledBefore = build.readCacheTimes();
  await killActors(['signer']);
});

test('rpc: clients get retryable errors, and accepted transactions are not lost', async () => {
  const clients = new RetryingClients(network.node(1).rpc_url, new TransactionSource(loadKeysOf(network.layout)), 2);
  await crash('rpc', ['exit', 'loop', 'terminate']).finally(() => clients.stop());
  assert.deepEqual(clients.unexpected, []);
  assert.ok((clients.refusals.get('NODE_UNREACHABLE') ?? 0) > 0, 'they noticed');
  const { accepted } = clients;
  await network.until('all of it is committed', async () => (await audit.committed(accepted)) === accepted.length);
});

test('p2p: the node reconnects to its peer, and its gossip arrives', async () => {
  await crash('p2p', ['throw', 'memory']);
  await network.until('each has its peer, and nothing is missing', async () => {
    const answers = await Promise.all(network.numbers.map((number) => network.client(number).call(getHealth)));
    return answers.every(({ ready, degraded, peers }) => ready && !degraded && peers === 1);
  });
  // The other node can only propose what was submitted to the target if the target gossips it.
  const { accepted } = network.driver;
  const before = accepted.length;
  const isGossiped = async () =>
    accepted.length > before && (await audit.proposerOf(accepted.at(-1)!)) === network.node(2).address;
  await network.advanceUntil('the other one has proposed what only the target was given', isGossiped, { via: 1 });
});

test('persistence: killed repeatedly in the middle of a commit, it exposes only whole blocks', async () => {
  let reached = 0;
  const checkBlocks = async (): Promise<void> => {
    for (let check = 0; check < 3; check++) {
      const { height, faults } = await audit.faults();
      assert.deepEqual(faults, []);
      assert.ok(height >= reached, `height ${height} after ${reached}`);
      reached = height;
    }
  };
  for (const table of ['block', 'proposal', 'block', 'block']) {
    const kill = () => audit.interruptWrite(table, () => admin.kill('persistence', 'terminate')).then(checkBlocks);
    await network.advanceDuring(restartAfter(['persistence'], kill), LOAD);
  }
  await crash('persistence', ['throw']);
  await advance(BLOCKS_AFTER);
  assert.deepEqual((await audit.faults()).faults, []);
});

test('signer: however it crashes, it never double-signs', async () => {
  await crash('signer', ['throw', 'terminate', 'reject', 'terminate']);
  await advance(BLOCKS_AFTER);
  await network.advanceUntil('enough signatures were seen', () => safety.signatures > 50);
  const samples = await new Scraper(network.node(2).metrics_url).scrape();
  assert.equal(samples?.get('potoroo_consensus_equivocations_total{actor="consensus"}'), 0);
});

test('consensus: it resumes at the same height, and never in a round that it has left', async () => {
  const client = network.client(1);
  const position = () => client.call(getConsensusState);
  for (const fault of ['loop', 'throw', 'terminate', 'exit'] as const) {
    const before = await position();
    await killActors(['consensus'], fault);
    const now = await position();
    const isBack = now.height < before.height || (now.height === before.height && now.round < before.round);
    assert.ok(!isBack, `${JSON.stringify(before)}, then ${JSON.stringify(now)}`);
  }
  await advance(BLOCKS_AFTER);
});

test('telemetry: no counter decreases when it crashes, alone or with another actor between two scrapes', async () => {
  const handled = 'potoroo_actor_messages_total{actor="consensus",lane="consensus"}';
  const before = (await scraper.scrape())?.get(handled) ?? 0;
  assert.ok(before > 0);
  await killActors(['telemetry'], 'throw');
  await killActors(['telemetry', 'consensus']);
  await killActors(['rpc', 'telemetry']);
  await eventually(network, 'the counter has grown', async () => {
    const now = (await scraper.scrape())?.get(handled) ?? 0;
    assert.ok(now > before, `${before}, then ${now}`);
  });
});

for (const actors of [
  ['persistence', 'consensus'],
  ['signer', 'p2p', 'utility'],
]) {
  test(`the node keeps running after ${actors.join(' and ')} crash at once`, async () => {
    await killActors(actors);
    await advance(BLOCKS_AFTER);
  });
}

test('restarts leak no threads or descriptors', { skip: process.platform !== 'linux' }, async () => {
  const statuses = await admin.status();
  const actors = statuses.map(({ name }) => name);
  // An actor takes its dependents down with it, and one that is down cannot be killed. So they go first.
  const dependents = statuses.flatMap(({ dependents }) => dependents);
  const killAll = async (): Promise<void> => {
    for (const wave of [dependents, actors.filter((actor) => !dependents.includes(actor))])
      await Promise.all(wave.map((actor) => admin.kill(actor, 'terminate')));
  };
  const count = (kind: 'task' | 'fd'): number => readdirSync(`/proc/${network.node(1).pid}/${kind}`).length;
  const restartAll = async (): Promise<void> => {
    await restartAfter(actors, killAll);
    await advance(1);
  };
  await restartAll();
  const before = { task: count('task'), fd: count('fd') };
  for (let round = 0; round < LEAK_ROUNDS; round++) await restartAll();
  // Connection pools follow the load, so the counts vary. A leak adds at least one in each round.
  await eventually(network, 'the counts are as before', () => {
    for (const kind of ['task', 'fd'] as const) {
      assert.ok(count(kind) < before[kind] + LEAK_ROUNDS, `${kind}: ${before[kind]}, then ${count(kind)}`);
    }
  });
});

test('accepted transactions are committed once on every node, and the chains are equal', async () => {
  await advance(1);
  await network.assertAgreement();
});

test('utility: without a quorum nothing is committed, and accepted transactions survive its crash', async () => {
  await network.assertAgreement();
  await network.control('stop', 2);
  const client = network.client(1);
  const hashes: string[] = [];
  while (hashes.length < 30) hashes.push(...(await network.driver.submit(client, 1)));
  const pending = async (): Promise<string[]> => {
    const answer = await client.postJson('/v1/query/unconfirmed_txs', { page: 1, per_page: 100 });
    return (answer as { transactions: { hash: string }[] }).transactions.map(({ hash }) => hash);
  };
  const height = await network.height(1);
  assert.deepEqual(await pending(), hashes);
  for (const [actors, fault] of [
    [['utility'], 'throw'],
    // Utility depends on it, and restarts with it.
    [['persistence'], 'exit'],
  ] as const) {
    await restartAfter(actors, () => admin.kill(actors[0], fault));
    // The journal is replayed in the background, so that a dead persistence does not block the start.
    await network.until('it is all there again', async () => (await pending()).length === hashes.length);
    assert.deepEqual(await pending(), hashes, `in the same order after the death of ${actors}`);
  }
  assert.equal(await network.height(1), height);
  await network.control('start', 2);
  await network.assertAgreement();
});
