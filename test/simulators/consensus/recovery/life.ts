import { roundTimeMs } from '#actors/pocket/consensus/core/voting/pacemaker.ts';
import { MAX_TRANSFERS } from '../node/processor.ts';
import { checkPeersForgiven, checkRecovery, FORGOTTEN_MS } from './checks.ts';
import type { LifeWorld, Pace } from './life-world.ts';
import { TROUBLES } from './troubles.ts';

const TROUBLES_PER_LIFE = 3;
/** The blocks under load after which the limit, the timeout and the interval must be normal. */
const RECOVERY_BLOCKS = 12;
const MEASURED_BLOCKS = 8;
/** The delays of links and disks are random. */
const INTERVAL_TOLERANCE = 1.25;
/** The first block must come this soon after the genesis time. */
const LAUNCH_MS = 3_000;

/** Launches a network, gives it troubles, and compares it with what it was before them. @throws Violation */
export function runLife(world: LifeWorld) {
  launch(world);
  const healthy = world.advance(MEASURED_BLOCKS);
  for (const trouble of world.random.sample(TROUBLES, TROUBLES_PER_LIFE)) {
    world.trace.note(world.nowMs, '--', trouble.name);
    trouble(world);
  }
  world.setLoad(false);
  world.run(FORGOTTEN_MS);
  for (const { name, state } of world.nodes) checkPeersForgiven(name, state!);
  world.setLoad(true);
  world.advance(RECOVERY_BLOCKS);
  checkPace(world, healthy);
}

/** In some runs, the nodes start before the genesis time. */
function launch(world: LifeWorld) {
  const earlyMs = world.random.pick([0, 0, 30_000]);
  for (const node of world.nodes) node.clockErrorMs = -earlyMs;
  world.start().setLoad(true);
  world.advance(1, earlyMs + LAUNCH_MS);
  for (const { name, events } of world.nodes) {
    checkRecovery(!events.some(({ kind }) => kind === 'rejected'), `${name} rejects a proposal of the first block`);
  }
  world.advance(2);
}

function checkPace(world: LifeWorld, healthy: Pace) {
  for (const { name, state, processor } of world.validators) {
    const [limit, timeoutMs] = [processor!.limit, roundTimeMs(state!, 0)];
    checkRecovery(limit === MAX_TRANSFERS, `${name} still limits its blocks to ${limit} transfers`);
    checkRecovery(timeoutMs === world.settings.timeoutMs, `${name} still has a timeout of ${timeoutMs} ms`);
  }
  const from = world.checker.height;
  const { intervalMs } = world.advance(MEASURED_BLOCKS);
  const isNormal = intervalMs <= INTERVAL_TOLERANCE * healthy.intervalMs;
  checkRecovery(isNormal, `blocks take ${intervalMs} ms, and took ${healthy.intervalMs} ms before the troubles`);
  for (const node of world.nodes) {
    checkRecovery(node.height > from && world.checker.takesPart(node, from), `${node.name} has not rejoined`);
  }
}
