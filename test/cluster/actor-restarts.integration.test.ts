import assert from 'node:assert/strict';
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { after, afterEach, before, test } from 'node:test';
import { getConsensusState, getHealth } from '../../actors/pocket/api/routes/node.ts';
import { BUILT } from '../../runtime/built.ts';
import type { Fault } from '../../runtime/supervision/child-spec.ts';
import { ChainAudit } from '../support/checks/chain-audit.ts';
import { RetryingClients } from '../support/checks/patient-clients.ts';
import { SafetyWatch } from '../support/checks/safety-watch.ts';
import { Scraper } from '../support/checks/scraper.ts';
import { eventually } from '../support/eventually.ts';
import { InProcessNetwork } from '../support/networks/in-process-network.ts';

/**
 * Two real nodes in this process, under load, both needed for a quorum. Every actor of one node is killed with every
 * kind of fault. The chain must advance and lose no transaction, and each actor must recover as its README says.
 */

/** Enough blocks after a crash for the node to have led one. */
const BLOCKS_AFTER = 2;
const LOAD_TPS = 20;
/**
 * A thread that starts just while another has set a V8 flag rewrites its code cache, which all processes of this build
 * share. If restarts ignored the cache, the file of every killed actor would change.
 */
const MAX_RECOMPILED = 2;

/** The modification time of each V8 code cache file. */
function compiled(): Map<string, number> {
  const directory = new URL('threads/compiled/', BUILT);
  return new Map(readdirSync(directory).map((file) => [file, statSync(new URL(file, directory)).mtimeMs]));
}

let network: InProcessNetwork;
let compiledBefore: Map<string, number>;
let audit: ChainAudit;
let safety: SafetyWatch;
let scraper: Scraper;

before(async () => {
  network = await InProcessNetwork.start(
    LOAD_TPS,
    (config) => ({
      ...config,
      // A low memory limit is reached sooner, and the supervisor must tolerate many crashes.
      supervision: { ...config.supervision, max_external_mb: 384, max_restarts: 100 },
      telemetry: { ...config.telemetry, cache_ms: 0 },
    }),
    { validators: 2 },
  );
  const { home, metrics_url } = network.entries[0]!;
  audit = new ChainAudit(network.target.databaseUrl);
  // A view takes at least tens of milliseconds, and the record holds all of it until the next.
  safety = new SafetyWatch(join(home, 'signer', 'record'), 15);
  scraper = new Scraper(metrics_url);
  scraper.start(250);
  compiledBefore = compiled();
  assert.ok(compiledBefore.size > 0);
});

afterEach(() => {
  assert.deepEqual(scraper.falls, [], 'a counter decreased');
  assert.deepEqual(safety.contradictions, [], 'the signer double-signed');
  const now = compiled();
  const recompiled = [...compiledBefore.keys()].filter((file) => now.get(file) !== compiledBefore.get(file));
  assert.ok(recompiled.length <= MAX_RECOMPILED, `${recompiled.join(', ')} were compiled again`);
});

after(async () => {
  safety?.stop();
  await scraper?.stop();
  await audit?.close();
  await network?.stop();
});

/** Kills one actor of the target with each fault in turn, and waits for a block after each. */
async function crash(actor: string, faults: readonly Fault[]): Promise<void> {
  for (const fault of faults) {
    await network.killActors([actor], fault);
    await network.waitForBlocks(1);
  }
}

test('rpc: clients get retryable errors, and accepted transactions are not lost', async () => {
  const clients = new RetryingClients(network.entries[0]!.rpc_url, network.transactions(), 2);
  await crash('rpc', ['exit', 'loop', 'terminate']);
  await clients.stop();
  assert.deepEqual(clients.unexpected, []);
  assert.ok((clients.refusals.get('NODE_UNREACHABLE') ?? 0) > 0, 'they noticed');
  const { accepted } = clients;
  await network.until('all of it is committed', async () => (await audit.committed(accepted)) === accepted.length);
});

test('p2p: the node reconnects to its peer, and its gossip arrives', async () => {
  await crash('p2p', ['throw', 'memory']);
  await network.until('each has its peer, and nothing is missing', async () => {
    const answers = await Promise.all(network.clients.map((client) => client.call(getHealth)));
    return answers.every(({ ready, degraded, peers }) => ready && !degraded && peers === 1);
  });
  // The other node can only propose what was submitted to the target if the target gossips it.
  const source = network.transactions();
  const other = network.entries[1]!.address;
  const given: string[] = [];
  await network.until('the other one has proposed what only the target was given', async () => {
    const { bytes, hash } = source.next(0n);
    await network.clients[0]!.postJson('/v1/client/broadcast_tx_sync', { raw_hex_bytes: bytes });
    given.push(hash);
    return (await Promise.all(given.map((sent) => audit.proposerOf(sent)))).includes(other);
  });
});

test('persistence: killed repeatedly in the middle of a commit, it exposes only whole blocks', async () => {
  let reached = 0;
  for (let time = 0; time < 8; time++) {
    await audit.commitBegins();
    const killed = network.killActors(['persistence']);
    for (let check = 0; check < 3; check++) {
      const { height, faults } = await audit.faults();
      assert.deepEqual(faults, []);
      assert.ok(height >= reached, `height ${height} after ${reached}`);
      reached = height;
    }
    await killed;
  }
  await crash('persistence', ['throw']);
  await network.waitForBlocks(BLOCKS_AFTER);
  assert.deepEqual((await audit.faults()).faults, []);
});

test('signer: however it crashes, it never double-signs', async () => {
  await crash('signer', ['throw', 'terminate', 'reject', 'terminate']);
  await network.waitForBlocks(BLOCKS_AFTER);
  await eventually(network, 'enough signatures were seen', () => {
    assert.ok(safety.signatures > 50, `${safety.signatures} signatures`);
  });
  const samples = await new Scraper(network.entries[1]!.metrics_url).scrape();
  assert.equal(samples?.get('potoroo_consensus_equivocations_total{actor="consensus"}'), 0);
});

test('consensus: it resumes at the same height, and never in a round that it has left', async () => {
  const client = network.clients[0]!;
  const position = () => client.call(getConsensusState);
  for (const fault of ['loop', 'throw', 'terminate', 'exit'] as const) {
    const before = await position();
    await network.killActors(['consensus'], fault);
    const now = await position();
    const isBack = now.height < before.height || (now.height === before.height && now.round < before.round);
    assert.ok(!isBack, `${JSON.stringify(before)}, then ${JSON.stringify(now)}`);
  }
  await network.waitForBlocks(BLOCKS_AFTER);
});

test('telemetry: no counter decreases when it crashes, alone or with another actor between two scrapes', async () => {
  const handled = 'potoroo_actor_messages_total{actor="consensus",lane="consensus"}';
  const before = (await scraper.scrape())?.get(handled) ?? 0;
  assert.ok(before > 0);
  await network.killActors(['telemetry'], 'throw');
  await network.killActors(['telemetry', 'consensus']);
  await network.killActors(['rpc', 'telemetry']);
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
    await network.killActors(actors);
    await network.waitForBlocks(BLOCKS_AFTER);
  });
}

test('accepted transactions are committed once on every node, and the chains are equal', async () => {
  await network.until('a load', () => network.driver.acceptedHashes().length > LOAD_TPS);
  await network.settle();
});

test('utility: without a quorum nothing is committed, and accepted transactions survive its crash', async () => {
  await network.settle();
  await network.stopNode(2);
  const client = network.clients[0]!;
  const source = network.transactions();
  const sent = Array.from({ length: 30 }, () => source.next(0n));
  for (const { bytes } of sent) await client.postJson('/v1/client/broadcast_tx_sync', { raw_hex_bytes: bytes });
  const pending = async (): Promise<string[]> => {
    const answer = await client.postJson('/v1/query/unconfirmed_txs', { page: 1, per_page: 100 });
    return (answer as { transactions: { hash: string }[] }).transactions.map(({ hash }) => hash);
  };
  const hashes = sent.map(({ hash }) => hash);
  const height = await network.top();
  assert.deepEqual(await pending(), hashes);
  for (const [actors, fault] of [
    [['utility'], 'throw'],
    // Utility depends on it, and restarts with it.
    [['persistence'], 'exit'],
  ] as const) {
    await network.killActors(actors, fault);
    // The journal is replayed in the background, so that a dead persistence does not block the start.
    await network.until('it is all there again', async () => (await pending()).length === hashes.length);
    assert.deepEqual(await pending(), hashes, `in the same order after the death of ${actors}`);
  }
  assert.equal(await network.top(), height);
  await network.startNode(2);
  await network.until('all of it is committed', async () => (await pending()).length === 0);
  await network.assertAgreement(hashes);
});
