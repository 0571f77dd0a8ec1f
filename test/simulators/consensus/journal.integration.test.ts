import assert from 'node:assert/strict';
import {
  appendFileSync,
  existsSync,
  mkdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import type { JournaledInput } from '#actors/pocket/consensus/core/recovery.ts';
import type { State } from '#actors/pocket/consensus/core/state.ts';
import { step } from '#actors/pocket/consensus/core/step.ts';
import { Journal } from '#actors/pocket/consensus/io/journal.ts';
import { encodeInput, scanRecords } from '#actors/pocket/consensus/io/journal-format.ts';
import { consensusMetrics } from '#actors/pocket/consensus/metrics.ts';
import { eventsOf } from '#actors/pocket/consensus/testing/events.ts';
import { UNSIGNED_STATE } from '#actors/pocket/signer/core/rules.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { modelKeys } from './node/keys.ts';
import type { SimulatedNode } from './node/node.ts';
import { advance, failedRounds, reach } from './testing.ts';
import { NO_FAULTS } from './world/settings.ts';
import { World } from './world/world.ts';

/** Networks of the real core whose nodes keep the real journal, in real files. */

const log = pino({ level: 'silent' });

/** After a commit, the journal has no input until the next tick. */
const UNTIL_INPUT_MS = 600;

interface Journaled {
  readonly node: SimulatedNode;
  readonly path: string;
  readonly metrics: ReturnType<typeof consensusMetrics>['journal'];
}

interface Options {
  seed: number;
  maxBytes?: number;
  /** Damages the file before a restarted node opens it. */
  tear?: (world: World, path: string) => void;
  circumstances?: () => string;
}

function network({ seed, maxBytes = 1 << 20, tear, circumstances = () => '' }: Options) {
  const directory = temporaryDirectory();
  const world = new World(modelKeys(4), seed);
  const nodes = world.keys.validators.list.map(({ address }, index): Journaled => {
    const path = join(directory, `${index}`);
    const { journal: metrics } = consensusMetrics(new Registry());
    const journal = (): Journal => {
      tear?.(world, path);
      return Journal.open({ path, maxBytes, circumstances: circumstances(), metrics, log });
    };
    const node = world.add({ address, skewMs: world.random.between(-200, 200), journal });
    return { node, path, metrics };
  });
  return { world: world.start(), nodes };
}

async function count(
  metric: { get(): Promise<{ values: { value: number; labels: Record<string, unknown> }[] }> },
  label = '',
): Promise<number> {
  const { values } = await metric.get();
  const wanted = values.filter(({ labels }) => label === '' || Object.values(labels).includes(label));
  return wanted.reduce((sum, { value }) => sum + value, 0);
}

/** The state without its caches and last effects. Sets and schedules contain functions, so they become lists. */
function comparable({ verified, due, out, voters, validators, leaders, forwarding, ...own }: State) {
  const sync = { ...own.sync, set: null, setHash: null };
  const tables = [leaders.current, leaders.next].map(({ draws, absent }) => [draws?.seed, draws?.table, absent]);
  return { ...own, sync, tables, wanted: forwarding.wanted, voters: voters.list, validators: validators.list };
}

function injectFaults(world: World) {
  world.network.conditions = { loss: 0.15, duplication: 0.1, lateness: 0.2, reordering: 0, errorRate: 0.02 };
}

test('replaying the journal restores the state from before the crash', async () => {
  let recovered = 0;
  for (let seed = 1; seed <= 8; seed++) {
    // Small journals are renewed in the middle of a height.
    const { world, nodes } = network({ seed, maxBytes: seed % 2 ? 64_000 : 1 << 20 });
    injectFaults(world);
    const line = world.nodes.slice(1).map((node, at) => [world.nodes[at]!, node] as const);
    // Later seeds use a line topology, which adds forwarded messages.
    if (seed > 4) world.mesh.connect(world.nodes, line);
    for (let death = 0; death < 60; death++) {
      world.run(world.random.between(1, 400));
      const { node, metrics } = nodes[world.random.between(0, nodes.length)]!;
      const before = node.state!;
      const replayed = await count(metrics.replayed);
      node.crash();
      node.start();
      if ((await count(metrics.replayed)) === replayed) continue;
      recovered += 1;
      // The recovered state must equal the one that the old incarnation would have continued with.
      step(before, { kind: 'recovered' }, world.nowMs + node.options.skewMs);
      assert.deepEqual(comparable(node.state!), comparable(before), `seed ${seed}, death ${death}`);
    }
    for (const { node, metrics } of nodes) {
      assert.equal(await count(metrics.discarded, 'diverged'), 0);
      assert.deepEqual(eventsOf(node, 'recordBehind'), [], 'the record has every sent message');
    }
  }
  assert.ok(recovered > 200, `${recovered} recoveries`);
});

/** Truncates the journal at a random point, as a power failure would. */
function lose(world: World, path: string) {
  if (!existsSync(path) || world.random.happens(0.5)) return;
  const { length } = readFileSync(path);
  truncateSync(
    path,
    length - Math.min(length, world.random.between(0, world.random.happens(0.3) ? length + 1 : 1_500)),
  );
}

test('nodes recover without a fork after crashes, including simultaneous ones, with intact or torn journals', async () => {
  const reasons = new Set<string>();
  for (let seed = 101; seed <= 112; seed++) {
    const { world, nodes } = network({ seed, tear: lose });
    injectFaults(world);
    for (let atMs = 200; atMs < 15_000; atMs += world.random.between(100, 1_500)) {
      const all = world.random.happens(0.2);
      const one = world.random.between(0, nodes.length);
      world.after(atMs, () => {
        for (const [index, { node }] of nodes.entries()) {
          if (!all && index !== one) continue;
          node.crash();
          world.after(world.random.between(1, 800), () => node.start());
        }
      });
    }
    world.run(16_000);
    world.network.conditions = NO_FAULTS;
    advance(world, 3, 300_000);
    for (const { node, metrics } of nodes) {
      assert.deepEqual(eventsOf(node, 'recordBehind'), [], 'the record has every sent message');
      for (const { labels, value } of (await metrics.discarded.get()).values) {
        if (value > 0) reasons.add(String(labels.reason));
      }
    }
  }
  assert.ok(reasons.has('record_ahead'), 'the signer knew of more than a torn journal');
  assert.ok(!reasons.has('diverged'), 'no replay took another course');
});

/** Restarts one node at once. Returns the reason if its journal was discarded. */
async function restart({ node, metrics }: Journaled, meanwhile: () => void = () => undefined): Promise<string | null> {
  const sum = async () => ({
    replayed: await count(metrics.replayed),
    discarded: (await metrics.discarded.get()).values.map(({ value }) => value),
  });
  const before = await sum();
  node.crash();
  meanwhile();
  node.start();
  const { values } = await metrics.discarded.get();
  const reason = values.find(({ value }, index) => value > (before.discarded[index] ?? 0))?.labels.reason;
  assert.equal((await sum()).replayed > before.replayed, reason === undefined);
  return reason === undefined ? null : String(reason);
}

/** In the middle of height 3. */
function running(options: Partial<Options> = {}) {
  const made = network({ seed: 1, ...options });
  reach(made.world, 2);
  made.world.run(UNTIL_INPUT_MS);
  return { ...made, first: made.nodes[0]! };
}

test('an input that crashes the core does so once: the journal that contains it is not replayed again', async () => {
  const { world, first } = running();
  const sequence = lengthOf(first.path);
  const number = first.node.state!.nextNumber;
  const poison = {
    nowMs: world.nowMs,
    number,
    input: { kind: 'message', message: null },
  } as unknown as JournaledInput;
  assert.equal(await restart(first, () => appendFileSync(first.path, encodeInput(sequence, poison))), 'diverged');
  advance(world, 2);
});

test('a validator whose safety record was replaced by an old copy continues from what it knows it signed, and reports it', async () => {
  const { world, nodes, first } = running();
  const proposed = (one: Journaled) => one.node.state!.view.ownMessages.size > 0;
  assert.ok(world.run(5_000, () => nodes.every(proposed)));
  const { round } = first.node.state!.view;
  const ownMessages = [...first.node.state!.view.ownMessages];
  first.node.disk.record.write(UNSIGNED_STATE);
  assert.equal(await restart(first), null);
  assert.deepEqual([round, ownMessages], [first.node.state!.view.round, [...first.node.state!.view.ownMessages]]);
  assert.equal(eventsOf(first.node, 'recordBehind').length, 1);
  advance(world, 1);
});

test('a replay that diverges from the recording is abandoned', async () => {
  const { world, first } = running();
  const { nextNumber } = first.node.state!;
  const other = { nowMs: world.nowMs, number: nextNumber + 1, input: { kind: 'rebound' } } as const;
  const sequence = lengthOf(first.path);
  assert.equal(await restart(first, () => appendFileSync(first.path, encodeInput(sequence, other))), 'diverged');
});

function lengthOf(path: string): number {
  return scanRecords(readFileSync(path)).payloads.length;
}

test('state is recovered at most three times at one height', async () => {
  const { world, first } = running();
  for (let death = 0; death < 3; death++) assert.equal(await restart(first), null);
  assert.equal(await restart(first), 'recovered_too_often');
  advance(world, 1);
  world.run(UNTIL_INPUT_MS);
  assert.equal(await restart(first), null, 'the count resets at the next height');
});

test('consensus starts without a journal that is from other software, has other settings, or is invalid', async () => {
  let circumstances = 'these';
  const { world, first } = running({ circumstances: () => circumstances });
  circumstances = 'others';
  assert.equal(await restart(first), 'other_circumstances');
  assert.equal(await restart(first, () => writeFileSync(first.path, 'POTCJRN unknown')), 'unreadable');
  assert.equal(await count(first.metrics.tornBytes), 'POTCJRN unknown'.length);
  assert.equal(await restart(first, () => writeFileSync(first.path, new Uint8Array((1 << 20) + 1))), 'too_large');
  advance(world, 2);
});

test('a file that is not a journal is rejected and left unchanged', () => {
  const path = join(temporaryDirectory(), 'genesis.json');
  const { journal: metrics } = consensusMetrics(new Registry());
  const open = () => Journal.open({ path, maxBytes: 1 << 20, circumstances: '', metrics, log });
  for (const text of ['{"genesis_time":"2026-01-31T12:00:00.000Z"}', 'POTCJR{', '{']) {
    writeFileSync(path, text);
    assert.throws(open, {
      code: 'CONSENSUS_JOURNAL_FOREIGN',
      message: /consensus\.journal_file points to .*genesis\.json/,
    });
    assert.equal(readFileSync(path, 'utf8'), text);
  }
  for (const own of ['', 'P', 'POTCJRN', 'POTCJRN\x01\0\0', '\0'.repeat(100)]) {
    writeFileSync(path, own);
    open().close();
  }
});

test('a journal of a finished height is ignored at no cost', async () => {
  const { world, first } = running();
  const old = readFileSync(first.path);
  advance(world, 1);
  world.run(UNTIL_INPUT_MS);
  assert.equal(await restart(first, () => writeFileSync(first.path, old)), 'other_tip');
  advance(world, 1);
});

test('a journal that exceeds its size limit is discarded, and consensus continues', async () => {
  const { world, first } = running({ maxBytes: 2_000 });
  assert.ok((await count(first.metrics.discarded, 'too_large')) >= 1);
  assert.equal(readFileSync(first.path).length, 0);
  assert.equal(await count(first.metrics.active), 0);
  advance(world, 2);
});

test('a long height does not grow the journal beyond its limit, and can still be resumed', async () => {
  const maxBytes = 40_000;
  const { world, first } = running({ maxBytes });
  world.isolate(first.node, world.nodes[1]!);
  for (let second = 0; second < 500; second++) {
    world.run(1_000);
    assert.ok(readFileSync(first.path).length <= maxBytes);
  }
  assert.ok((await count(first.metrics.records)) > 1_000);
  const { round } = first.node.state!.view;
  assert.equal(await restart(first), null);
  assert.equal(first.node.state!.view.round, round);
  world.network.heal();
  advance(world, 2);
});

const FULL_DISK = '/dev/full';
const skip = !existsSync(FULL_DISK) && `this system has no ${FULL_DISK}`;

test('on a full disk a validator continues without a journal, and resumes it when there is space', {
  skip,
}, async () => {
  const { world, first } = running();
  first.node.crash();
  rmSync(first.path);
  symlinkSync(FULL_DISK, first.path);
  first.node.start();
  advance(world, 3);
  assert.ok((await count(first.metrics.failures)) >= 3, 'it is tried at each height');
  assert.equal(await count(first.metrics.active), 0);
  first.node.crash();
  rmSync(first.path);
  first.node.start();
  advance(world, 1);
  assert.equal(await count(first.metrics.active), 1);
  world.run(UNTIL_INPUT_MS);
  assert.equal(await restart(first), null);
});

test('a journal that fails in the middle of a height resumes at the next one, without a restart', async () => {
  const { world, first } = running({ maxBytes: 40_000 });
  // Blocks the creation of the file that replaces an oversized journal.
  mkdirSync(`${first.path}.new`);
  world.isolate(first.node, world.nodes[1]!);
  assert.ok(world.run(300_000, () => readFileSync(first.path).length > 20_000));
  world.run(5_000);
  assert.equal(await count(first.metrics.active), 0);
  assert.equal(await count(first.metrics.failures), 1, 'it is not tried with every input');
  world.network.heal();
  advance(world, 1);
  assert.equal(await count(first.metrics.active), 1);
  world.run(UNTIL_INPUT_MS);
  assert.equal(await restart(first), null);
});

test('a syncing node keeps no journal, and resumes it once it has caught up', async () => {
  const { world, first } = running();
  first.node.crash();
  advance(world, 40, 90_000, world.nodes.slice(1));
  first.node.start();
  assert.ok(world.run(10_000, () => first.node.state!.catchup !== null));
  world.run(1);
  assert.equal(readFileSync(first.path).length, 0);
  assert.ok(world.run(30_000, () => first.node.state!.catchup === null));
  advance(world, 1);
  assert.equal(await count(first.metrics.active), 1);
});

for (const how of ['actor', 'process', 'power'] as const) {
  test(`a leader that crashes between its broadcast and the save (${how}) stores the block and votes in that round`, () => {
    const { world } = network({ seed: 4 });
    const gaps: { leader: SimulatedNode; blockHash: Uint8Array }[] = [];
    world.intercept = (leader, effect) => {
      if (gaps.length > 0 || effect.kind !== 'ask' || effect.ask.kind !== 'save') return true;
      gaps.push({ leader, blockHash: effect.ask.blockHash });
      leader.crash(how);
      // The quorum now needs the leader's vote.
      world.nodes.find((node) => node !== leader)!.crash();
      return false;
    };
    assert.ok(world.run(60_000, () => gaps.length > 0));
    const { leader, blockHash } = gaps[0]!;
    assert.ok(world.run(1_000, () => world.nodes.some(({ disk }) => disk.isDurable(blockHash))));
    assert.equal(leader.disk.isDurable(blockHash), false);
    leader.start();
    reach(world, 1, 60_000, [leader]);
    assert.deepEqual(leader.disk.committed[0]!.hash, blockHash);
    assert.equal(failedRounds(leader.disk.committed), 0);
  });
}
