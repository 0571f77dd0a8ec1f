import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { BROKEN, emptyJournal, MUTE } from '../testing/model-cluster.ts';
import { Simulation } from '../testing/simulation.ts';
import { plan } from './plan.ts';

const SEED = Number(process.env.SEED ?? 1);
const RUNS = Number(process.env.RUNS ?? 6);

function started(validators = 4, seed = SEED, processes = 1): Simulation {
  const simulation = new Simulation(seed, processes);
  simulation.cluster.edit({ validators });
  simulation.settle();
  return simulation;
}

/** What holds while only the operator disturbs the network. */
function assertUndisturbed({ cluster }: Simulation): void {
  const chain = cluster.chain!;
  assert.equal(cluster.haltedTicks, 0, 'the chain missed a block');
  assert.deepEqual(cluster.interrupted, [], 'a validator was stopped while it was in the set');
  assert.ok(chain.paused.length <= 1, 'two validators are paused');
  assert.ok(chain.paused.length === 0 || !cluster.budget?.allowsEviction, 'a drain could evict a second validator');
  assert.equal(chain.slashed.length, 0);
  assert.equal(chain.committed.at(-1)?.error ?? '', '');
  const broken = cluster.podsWith((revision) => revision.startsWith(BROKEN)).map((id) => cluster.addressOf(id));
  assert.ok(!broken.some((address) => chain.active.includes(address)), 'a node that does not run is in the set');
}

function watched(simulation: Simulation): Simulation {
  simulation.afterTick = () => assertUndisturbed(simulation);
  return simulation;
}

function change(simulation: Simulation, changes: Parameters<Simulation['cluster']['edit']>[0]): void {
  simulation.cluster.edit(changes);
  simulation.settle();
}

const rollout = (...ids: number[]): string[] => ids.flatMap((id) => [`pause ${id}`, `unpause ${id}`]);

describe('the operator planner', () => {
  test('scales from 4 to 5, back, and up again with a new key, then rolls out one validator at a time', () => {
    const simulation = watched(started());
    for (const validators of [5, 4, 5]) change(simulation, { validators });
    change(simulation, { revision: 'v2' });
    assert.deepEqual(simulation.transactions(), ['stake 5', 'unstake 5', 'stake 6', ...rollout(6, 4, 3, 2, 1)]);
    assert.notEqual(simulation.cluster.addressOf(5), simulation.cluster.addressOf(6));
  });

  test('pauses a validator in maintenance, keeps its pod through a rollout, and unpauses it afterwards', () => {
    const simulation = started();
    const { cluster } = simulation;
    const { uid } = cluster.objects.get(2)!.pod!;
    cluster.annotateMaintenance(2, true);
    simulation.until(() => cluster.chain!.paused.length === 1);
    cluster.edit({ revision: 'v2' });
    simulation.run(200);
    simulation.untilReason('WaitingForReadiness');
    assert.match(simulation.step!.message, /net-validator-2-0 is in maintenance/);
    assert.deepEqual([cluster.objects.get(2)!.pod!.uid, simulation.transactions()], [uid, ['pause 2']]);
    cluster.annotateMaintenance(2, false);
    simulation.settle();
    assert.deepEqual(simulation.transactions(), rollout(2, 4, 3, 1));
    assert.equal(cluster.chain!.slashed.length, 0);
  });

  test('replaces no pod while all are in maintenance, although the chain has stopped', () => {
    const simulation = started();
    const { cluster } = simulation;
    for (const id of [1, 2, 3, 4]) cluster.annotateMaintenance(id, true);
    cluster.edit({ revision: 'v2' });
    simulation.run(200);
    assert.deepEqual([simulation.step!.reason, cluster.podsWith((one) => one === 'v1')], ['Maintenance', [1, 2, 3, 4]]);
    for (const id of [1, 2, 3, 4]) cluster.annotateMaintenance(id, false);
    simulation.settle();
  });

  test('neither pauses nor replaces a validator whose new pod the cluster would refuse', () => {
    for (const validators of [1, 4]) {
      const simulation = watched(started(validators));
      const { cluster } = simulation;
      cluster.refused.add('v2');
      cluster.edit({ revision: 'v2' });
      simulation.run(100);
      assert.ok(simulation.step!.isStalled);
      assert.match(simulation.step!.message, /dry run.*v2 is forbidden/);
      assert.deepEqual(simulation.transactions(), []);
      assert.ok([...cluster.objects.values()].every(({ workload }) => workload!.revision === 'v1'));
    }
  });

  test('unpauses a validator if the refusal begins after its pause, and goes on when it ends', () => {
    const simulation = watched(started());
    const { cluster } = simulation;
    cluster.edit({ revision: 'v2' });
    simulation.until(() => cluster.chain!.paused.length === 1);
    cluster.refused.add('v2');
    simulation.run(200);
    assert.deepEqual([simulation.step!.reason, simulation.transactions()], ['Refused', rollout(4)]);
    cluster.refused.clear();
    simulation.settle();
  });

  test('pauses each validator once, although nodes miss a health request now and then', () => {
    for (let run = 0; run < RUNS; run++) {
      const simulation = started(4, SEED * 3_000 + run);
      const { cluster, draw } = simulation;
      cluster.chain!.params.minimumPauseBlocks = 4n;
      simulation.afterTick = () => {
        assertUndisturbed(simulation);
        cluster.busy.clear();
        if (draw(5) === 0) cluster.busy.add(1 + draw(4));
      };
      change(simulation, { revision: 'v2' });
      assert.deepEqual(simulation.transactions().sort(), rollout(1, 2, 3, 4).sort());
    }
  });

  test('unpauses the next validator with its old version if an updated one signs but stays unready', () => {
    const simulation = watched(started());
    const { cluster } = simulation;
    cluster.edit({ revision: 'v2' });
    simulation.until(() => simulation.transactions().includes('pause 3'));
    cluster.busy.add(4);
    simulation.run(100);
    assert.deepEqual([simulation.transactions(), cluster.podsWith((one) => one === 'v2')], [rollout(4, 3), [4]]);
    cluster.busy.clear();
    simulation.settle();
  });

  test('quotes the refusal of a first pod or an evicted one, and recovers with a corrected spec', () => {
    for (const simulation of [new Simulation(SEED), started()]) {
      simulation.cluster.refused.add('v1');
      simulation.cluster.evict(1);
      simulation.untilReason('Refused');
      assert.match(simulation.step!.message, /net-validator-1: v1 is forbidden/);
      change(simulation, { revision: 'v2' });
    }
  });

  test('keeps an unstaked validator running until recent blocks were made without it', () => {
    const simulation = started(5);
    const { cluster } = simulation;
    cluster.edit({ validators: 4 });
    simulation.until(() => cluster.journal.members.length === 4);
    const chain = cluster.chain!;
    assert.equal(chain.stateAt(chain.height, undefined).recentMembers.has(cluster.addressOf(5)), false);
  });

  test('sends the same transactions if it is killed once in every step, at any of its requests', () => {
    for (const offset of [1, 2, 3, 4]) {
      const simulation = watched(started(4, SEED + offset));
      // The process dies after `offset` requests of a pass, and its successor completes one.
      simulation.isKilled = () => simulation.requests % (5 + offset) === 0 || simulation.requests % (5 + offset) === 5;
      for (const validators of [5, 4]) change(simulation, { validators });
      change(simulation, { revision: 'v2' });
      assert.deepEqual(simulation.transactions(), ['stake 5', 'unstake 5', ...rollout(4, 3, 2, 1)]);
    }
  });

  test('disturbs nothing under random edits, kills, a second process and actions that arrive late', () => {
    for (let run = 0; run < RUNS; run++) {
      const simulation = watched(started(2 + (run % 5), SEED * 1_000 + run, 2));
      const { cluster, draw, planned } = simulation;
      simulation.isKilled = () => draw(20) === 0;
      for (let tick = 0; tick < 600; tick++) {
        if (draw(70) === 0) cluster.edit({ revision: ['v1', 'v2', 'v3', BROKEN][draw(4)]! });
        if (draw(90) === 0) cluster.edit({ validators: 3 + draw(5) });
        if (tick === 300) cluster.refused.add('v3');
        const late = planned[draw(10) === 0 ? draw(planned.length) : planned.length - 1 - draw(20)];
        if (late !== undefined && draw(4) === 0) cluster.perform(late.action, late.observation);
        simulation.tick();
      }
      change(simulation, { revision: 'v4' });
    }
  });

  test('converges after evictions, outages, lost volumes and a lost status', () => {
    for (let run = 0; run < RUNS; run++) {
      const simulation = started(4 + (run % 3), SEED * 2_000 + run, 2);
      const { cluster, draw } = simulation;
      cluster.chain!.maxMissedBlocks = 15;
      Object.assign(cluster.chain!.params, { maxPauseBlocks: 150n, unstakingBlocks: BigInt(1 + draw(100)) });
      simulation.isKilled = () => draw(20) === 0;
      const lossTick = draw(500);
      for (let tick = 0; tick < 500; tick++) {
        const { members } = cluster.journal;
        const { id } = members[draw(members.length)] ?? { id: 1 };
        const own = cluster.objects.get(id);
        if (draw(70) === 0) cluster.edit({ revision: ['v1', 'v2', BROKEN][draw(3)]! });
        if (draw(90) === 0) cluster.edit({ validators: 4 + draw(4) });
        if (draw(50) === 0) cluster.evict(id);
        if (draw(80) === 0) cluster.down.add(id);
        if (draw(30) === 0) cluster.down.clear();
        if (draw(300) === 0) [cluster.journal, cluster.resourceVersion] = [emptyJournal(), cluster.resourceVersion + 1];
        if (tick === lossTick && own?.volume) own.volume = { ...own.volume, isTerminating: true };
        simulation.tick();
      }
      cluster.down.clear();
      // No operator can restart a chain that has permanently lost a third of its set.
      const { active } = cluster.chain!;
      const lost = [...cluster.objects.values()].some(
        ({ key, volume }) => (!volume || volume.isTerminating) && active.includes(key?.address ?? ''),
      );
      if (!lost || active.length > 3) change(simulation, { revision: 'v4' });
    }
  });

  test('stops at the first validator if an image never becomes ready, and resumes it when the spec is reverted', () => {
    const simulation = watched(started());
    simulation.cluster.edit({ revision: BROKEN });
    simulation.run(200);
    simulation.untilReason('WaitingForReadiness');
    assert.match(simulation.step!.message, /net-validator-4 to become ready: .* still paused after height \d+/);
    assert.deepEqual(
      simulation.cluster.podsWith((revision) => revision === BROKEN),
      [4],
    );
    change(simulation, { revision: 'v1' });
    assert.deepEqual(simulation.transactions(), rollout(4));
  });

  test('warns before the maximum pause ends, and replaces the validator that the chain then unstakes', () => {
    const simulation = watched(started());
    simulation.cluster.chain!.params.maxPauseBlocks = 120n;
    simulation.cluster.edit({ revision: BROKEN });
    simulation.until(() => simulation.step?.isStalled === true);
    assert.deepEqual([simulation.step!.reason, simulation.cluster.chain!.paused.length], ['WaitingForReadiness', 1]);
    simulation.untilReason('WaitingForSync');
    simulation.run(100);
    change(simulation, { revision: 'v1' });
    assert.deepEqual(simulation.transactions(), ['pause 4', 'stake 5']);
  });

  test('does not pause a validator if the maximum pause leaves no time for a restart', () => {
    const simulation = watched(started());
    simulation.cluster.chain!.params.maxPauseBlocks = 20n;
    simulation.cluster.edit({ revision: 'v2' });
    simulation.untilReason('PauseTooShort');
    assert.deepEqual(simulation.transactions(), []);
  });

  test('does not spread a version that is ready but never votes, even after it has halted the chain', () => {
    const simulation = started(3);
    simulation.cluster.edit({ revision: MUTE });
    simulation.run(300);
    assert.ok(simulation.cluster.haltedTicks > 100);
    assert.deepEqual(
      simulation.cluster.podsWith((revision) => revision === MUTE),
      [3],
    );
    change(simulation, { revision: 'v1' });
    assert.deepEqual(simulation.cluster.interrupted, [3]);
  });

  test('replaces the last active validator without a pause, also with a broken image and back', () => {
    const simulation = started(1);
    change(simulation, { revision: 'v2' });
    simulation.cluster.edit({ revision: BROKEN });
    simulation.run(60);
    change(simulation, { revision: 'v2' });
    assert.deepEqual(simulation.transactions(), []);
  });

  test('scales from one validator and back to one without missing a block', () => {
    const simulation = watched(started(1));
    for (const validators of [3, 1]) change(simulation, { validators });
  });

  test('repairs a network whose first image never started', () => {
    const simulation = new Simulation(SEED);
    simulation.cluster.edit({ revision: BROKEN });
    simulation.run(100);
    assert.match(simulation.step!.message, /Waiting for the chain to start: pod net-validator-4-0/);
    change(simulation, { revision: 'v1' });
  });

  test('holds a rollout while a validator is down, and unpauses it after the chain has slashed it', () => {
    const simulation = started();
    const { cluster } = simulation;
    cluster.down.add(2);
    simulation.until(() => cluster.chain!.paused.length === 1);
    simulation.run(5);
    cluster.edit({ revision: 'v2' });
    simulation.run(100);
    assert.deepEqual(simulation.transactions(), []);
    cluster.down.clear();
    simulation.settle();
    assert.deepEqual(simulation.transactions(), ['unpause 2', ...rollout(4, 3, 1)]);
  });

  test('leaves a double-signer paused, and replaces it when its volume is deleted', () => {
    const simulation = started();
    const { cluster } = simulation;
    cluster.chain!.reportDoubleSign(cluster.addressOf(2));
    simulation.run(100);
    simulation.untilReason('DoubleSigned');
    const own = cluster.objects.get(2)!;
    own.volume = { ...own.volume!, isTerminating: true };
    simulation.settle();
    assert.deepEqual(simulation.transactions(), ['unstake 2', 'stake 5']);
  });

  test('keeps the archive, even while it is down', () => {
    const simulation = started(7);
    simulation.cluster.chain!.maxMissedBlocks = 10_000;
    simulation.cluster.down.add(1);
    simulation.run(10);
    simulation.cluster.edit({ validators: 6 });
    simulation.until(() => simulation.transactions().length > 0);
    assert.deepEqual(simulation.transactions(), ['unstake 7']);
  });

  test('removes the validator that is down, and waits if the rest would have no quorum', () => {
    const simulation = started(7);
    const { cluster } = simulation;
    cluster.chain!.maxMissedBlocks = 10_000;
    for (const id of [2, 6]) cluster.down.add(id);
    simulation.run(10);
    simulation.afterTick = () => assert.equal(cluster.haltedTicks, 0);
    change(simulation, { validators: 5 });
    assert.deepEqual(simulation.transactions(), ['unstake 6', 'unstake 2']);

    cluster.down.add(3);
    simulation.run(10);
    cluster.edit({ validators: 4 });
    simulation.settle();
    cluster.down.add(4);
    const own = cluster.objects.get(5)!;
    simulation.run(10);
    own.volume = { ...own.volume!, isTerminating: true };
    simulation.untilReason('WaitingForQuorum');
    simulation.until(() => simulation.transactions().includes('unstake 5'));
    assert.deepEqual(simulation.transactions().slice(2), ['unstake 3', 'stake 8', 'unstake 5']);
  });

  test('counts validators that it does not run in the quorum', () => {
    const simulation = started(3);
    const chain = simulation.cluster.chain!;
    chain.submit({ type: 'stake', id: 0, validUntilHeight: chain.height + 30n }, 'offline');
    simulation.run(15);
    simulation.afterTick = () => assert.equal(simulation.cluster.haltedTicks, 0);
    simulation.cluster.edit({ revision: 'v2' });
    simulation.untilReason('WaitingForQuorum');
    // The rollout goes on once the chain has paused that validator.
    simulation.untilReason(undefined);
    assert.deepEqual(simulation.transactions(), ['stake 0', ...rollout(3, 2, 1)]);
  });

  test('does not delete a validator that was added after it read the journal', () => {
    const simulation = started();
    const { cluster } = simulation;
    const { journal, spec: desired } = cluster;
    change(simulation, { validators: 5 });
    const seen = { ...cluster.readObjects(journal), isConfigCurrent: true };
    const { step } = plan({ name: 'net', desired, journal, ...seen, ...cluster.readChain(journal, seen.objects) });
    assert.equal(step?.action, undefined);
  });

  test('never generates a missing key or genesis file again', () => {
    const simulation = started();
    const { cluster } = simulation;
    const losses = [
      [cluster, 'genesis', 'GenesisMissing'],
      [cluster, 'treasury', 'KeyMissing'],
      [cluster.objects.get(2)!, 'key', 'KeyMissing'],
    ] as const;
    for (const [owner, field, reason] of losses) {
      for (const isStatusLost of [false, true]) {
        const backup: unknown = Reflect.get(owner, field);
        Reflect.set(owner, field, undefined);
        if (isStatusLost) cluster.journal = emptyJournal();
        simulation.untilReason(reason);
        simulation.run(10);
        assert.equal(simulation.step!.isStalled, true);
        Reflect.set(owner, field, backup);
        simulation.settle();
      }
    }
  });

  test('adopts the data of a deleted resource only with the same genesis settings', () => {
    const simulation = started(5);
    const { cluster } = simulation;
    change(simulation, { validators: 4 });
    for (const own of cluster.objects.values()) own.workload = undefined;
    cluster.journal = emptyJournal();
    cluster.edit({ genesisRevision: 'g2' });
    simulation.untilReason('GenesisMismatch');
    change(simulation, { genesisRevision: 'g1', validators: 5 });
    assert.deepEqual(simulation.transactions(), ['unstake 5', 'stake 6']);

    for (const own of cluster.objects.values()) own.volume = undefined;
    cluster.journal = emptyJournal();
    simulation.untilReason('VolumesMissing');
  });

  test('says what a stake lacks, backs off after failed transactions, and does nothing while suspended', () => {
    const simulation = started();
    const { cluster } = simulation;
    const chain = cluster.chain!;
    cluster.edit({ validators: 5, stake: 1n, isSuspended: true });
    simulation.run(20);
    assert.deepEqual([simulation.step!.reason, cluster.objects.size], ['Suspended', 4]);
    cluster.edit({ isSuspended: false });
    simulation.untilReason('StakeTooLow');
    cluster.edit({ stake: chain.treasuryBalance });
    simulation.untilReason('InsufficientFunds');
    chain.refusal = 'ACTORS_FULL';
    cluster.edit({ stake: 20n });
    simulation.run(500);
    assert.ok(chain.committed.length >= 3 && chain.committed.length <= 8, `${chain.committed.length} attempts`);
    simulation.until(() => simulation.step!.isStalled === true);
    assert.match(simulation.step!.message, /stake transaction of net-validator-5 failed: ACTORS_FULL/);
    chain.refusal = '';
    simulation.settle();
  });

  test('resets a StatefulSet that was scaled by hand', () => {
    const simulation = started();
    const own = simulation.cluster.objects.get(1)!;
    own.workload = { ...own.workload!, replicas: 2 };
    simulation.settle();
    assert.equal(own.workload.replicas, 1);
  });
});
