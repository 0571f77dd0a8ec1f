import { isLeader } from '#actors/pocket/consensus/core/state.ts';
import { MESSAGE_PROPOSE, STEP_COMMIT, STEP_DECIDE, STEP_PREPARE } from '#chain/consensus/consensus.ts';
import { isQuorumOf } from '#chain/consensus/validators.ts';
import type { RandomSource } from '../../kit/random-source.ts';
import { Violation } from '../invariants.ts';
import type { Crash, SimulatedNode } from '../node/node.ts';
import { sumTimeoutsMs } from '../world/round-timeouts.ts';
import type { World } from '../world/world.ts';

/** The rounds with a running leader: one that is lost, one that a returning validator is late for, and a good one. */
const LED_ROUNDS = 3;
/** Covers gossip to a validator that has restarted, one slow repeat, and the fetch of a block. */
const SLACK_MS = 10_000;

/** A transfer arrives on an idle chain, and the leader fails. */
export interface Wake {
  readonly idleMs: number;
  readonly failure: Crash | 'freeze';
  /** The leader fails as it proposes this step. With null, it fails just before the transfer arrives. */
  readonly step: number | null;
  /** The share of the validators that this proposal reaches, if the leader crashes. */
  readonly reach: number;
  readonly awayMs: number;
}

/**
 * Stops some validators, and wakes the chain once with a leader that fails. The empty interval has no part in the bound.
 * @param optional the validators without which the others stay connected
 * @throws Violation
 */
export function runWake(world: World, random: RandomSource, optional: readonly SimulatedNode[]) {
  const absent: SimulatedNode[] = [];
  for (const node of random.sample(optional, random.pick([0, optional.length, optional.length]))) {
    if (!isQuorumWithout(world, node)) continue;
    node.crash();
    absent.push(node);
  }
  // A block that is on its way may be committed at once, so the bound is checked for the one after it too.
  for (const height of [world.checker.height + 1, world.checker.height + 2]) {
    world.mempools.fill(height);
    checkCommit(world, height);
  }
  checkWake(world, drawWake(random), optional);
  for (const node of absent) node.start();
}

function drawWake(random: RandomSource): Wake {
  return {
    idleMs: random.between(0, 4_000),
    failure: random.pick(['freeze', 'freeze', 'actor', 'process', 'power']),
    step: random.pick([null, null, STEP_PREPARE, STEP_COMMIT, STEP_DECIDE]),
    reach: random.pick([0, 0.5, 1]),
    awayMs: random.between(100, 15_000),
  };
}

/**
 * If the others are a connected quorum, they must commit without the leader. Otherwise the bound counts from its return.
 * @throws Violation
 */
export function checkWake(world: World, wake: Wake, optional: readonly SimulatedNode[]) {
  world.run(wake.idleMs);
  const height = world.checker.height + 1;
  const victim = failLeader(world, wake, height);
  if (victim) {
    const returnMs = world.nowMs + wake.awayMs;
    if (optional.includes(victim) && isQuorumWithout(world, victim)) checkCommit(world, height);
    world.run(Math.max(0, returnMs - world.nowMs));
    world.trace.note(world.nowMs, victim.name, 'returns');
    victim.resume();
    victim.start();
  }
  checkCommit(world, height);
}

/**
 * Sends the transfer. If the scheduled leader is down already, another validator fails.
 * @returns null if the block was committed without a proposal of the step
 */
function failLeader(world: World, { failure, step, reach }: Wake, height: number): SimulatedNode | null {
  let victim: SimulatedNode | null = null;
  const fail = (node: SimulatedNode) => {
    victim = node;
    world.trace.note(world.nowMs, node.name, failure);
    if (failure === 'freeze') node.pause();
    else node.crash(failure);
  };
  const running = runningValidators(world);
  if (step === null) fail(running.find(({ state }) => isLeader(state!)) ?? running[0]!);
  const { filterSent } = world;
  world.filterSent = (node, outbound) => {
    const message = outbound[0]?.message;
    if (victim || message?.type !== MESSAGE_PROPOSE || message.step !== step) return outbound;
    fail(node);
    return failure === 'freeze' ? outbound : outbound.slice(0, Math.round(reach * outbound.length));
  };
  world.mempools.fill(height);
  checkCommit(world, height, () => victim !== null);
  world.filterSent = filterSent;
  return victim;
}

/** Every running validator commits this height within the bound, unless the wait is interrupted. @throws Violation */
function checkCommit(world: World, height: number, isInterrupted = () => false) {
  const running = runningValidators(world);
  const isDone = () => isInterrupted() || running.every((node) => node.height >= height);
  if (isDone()) return;
  const states = running.filter((node) => node.height < height).map(({ state }) => state!);
  const state = states.reduce((one, other) => (other.height > one.height ? other : one));
  const first = Math.min(...states.filter((one) => one.height === state.height).map(({ view }) => view.round));
  const { blockIntervalMs, emptyBlockIntervalMs } = world.settings;
  const limitMs = blockIntervalMs + SLACK_MS + sumTimeoutsMs(world, state, first, LED_ROUNDS);
  if (world.run(limitMs, isDone)) return;
  const positions = running.map((node) => `${node.name} ${node.height}/${node.state?.view.round}`);
  throw new Violation(
    'latency',
    `a transfer has waited ${limitMs} ms for block ${height} with a quorum, at an empty interval of ${emptyBlockIntervalMs} ms: ${positions.join(', ')}`,
  );
}

function runningValidators({ nodes }: World): SimulatedNode[] {
  return nodes.filter(({ state, isPaused }) => state?.isValidator && !isPaused);
}

function isQuorumWithout(world: World, node: SimulatedNode): boolean {
  const others = runningValidators(world).filter((one) => one !== node);
  return isQuorumOf(
    world.keys.validators,
    others.map(({ options }) => options),
  );
}
