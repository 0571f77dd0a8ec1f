import { HANDOVER_WAIT_MS } from '#actors/pocket/signer/protocol.ts';
import { STEP_COMMIT, STEP_DECIDE, STEP_NEWROUND, STEP_PREPARE } from '#chain/consensus/consensus.ts';
import { isQuorumOf } from '#chain/consensus/validators.ts';
import { hasRule } from '#chain/governance/versions.ts';
import type { RandomSource } from '../../kit/random-source.ts';
import { type Invariant, Violation } from '../invariants.ts';
import { failedRounds, missedBy } from '../testing.ts';
import { BREAKDOWNS, type BreakdownName, breakDown } from './breakdowns.ts';
import type { SignerClient } from './signer-client.ts';
import type { SharedKey, StandbyWorld } from './standby-world.ts';

const BREAKDOWN_NAMES = Object.keys(BREAKDOWNS) as BreakdownName[];
/** A signer sees these for itself. */
const SILENCING: readonly BreakdownName[] = ['actor', 'process', 'power', 'freeze', 'cut from its signer'];
/** Leaves two of the five seconds that the manual promises to the next block. */
const TAKEOVER_MS = 3_000;
/** Enough for a stall to show, for the signer's patience, and for rounds that have grown meanwhile. */
const RECOVERY_MS = 90_000;
/** Signers do not know which of them has the broken node. They may try several combinations, in ever longer rounds. */
const BROKEN_RECOVERY_MS = 900_000;
/** Longer than a signer needs to leave a silent or lagging node. */
const WATCH_MS = 5_000;
const CHECK_MS = 100;

/** Active nodes break down and stay broken. */
export interface Failover {
  readonly keys: readonly SharedKey[];
  readonly breakdown: BreakdownName;
  /** They break down as the first of them sends a message of this step. With null, at once. */
  readonly step: number | null;
}

/** Runs lagging standbys, handovers, a failover and random faults, in this order. @throws Violation */
export function runStandby(world: StandbyWorld, random: RandomSource) {
  world.start().mempools.fill();
  if (!world.hasLeases) {
    world.run(3_000);
    return injectFaults(world, random, world.shared);
  }
  checkProgress(world, world.shared);
  checkStable(world, () => world.shared.map((key) => breakDown(world, standbyOf(key), random.pick(BREAKDOWN_NAMES))));
  checkHandover(world, random.pick(world.shared));
  const running = stopKeys(world, random.sample(world.shared, random.pick([0, 5, 5])));
  checkFailover(world, running, drawFailover(world, random, running));
  injectFaults(world, random, running);
  checkProgress(world, running);
}

/** No lease moves while the active nodes are healthy, whatever becomes of the standbys. @throws Violation */
export function checkStable(world: StandbyWorld, breakStandbys: () => (() => void)[]) {
  const before = world.shared.map(({ signer }) => signer.takeovers.length);
  const { height } = world.checker;
  const repairs = breakStandbys();
  world.run(WATCH_MS);
  for (const repair of repairs) repair();
  checkProgress(world, world.shared);
  // Beside a validator that is a quorum alone, a node can be too slow for every block.
  const moved = world.shared
    .flatMap(({ signer }, at) => signer.takeovers.slice(before[at]))
    .find(({ node }) => Math.max(...missedBy(node, node.disk.committed.slice(height))) < 3);
  if (moved) throw new Violation('lease', `${moved.node.name} takes over from a healthy node: ${moved.cause}`);
}

/** @throws Violation */
export function checkHandover(world: StandbyWorld, key: SharedKey) {
  const [active, standby] = [activeOf(key), standbyOf(key)];
  const { height } = world.checker;
  active.wantsHandover = true;
  const isDone = () => active.node.state!.isStandby && !standby.node.state!.isStandby;
  waitFor(world, 'lease', `${active.node.name} does not hand over`, HANDOVER_WAIT_MS + 1_000, isDone);
  const goal = world.checker.height + 2;
  waitFor(world, 'liveness', `no block ${goal}`, RECOVERY_MS, () => standby.node.height >= goal);
  const { election, blockIntervalMs } = world.settings;
  const isDominant = isQuorumOf(world.keys.validators, [key]);
  const hasGaps = !isDominant && election === 'round_robin' && blockIntervalMs >= 1_000 && countsMisses(world);
  if (hasGaps && failedRounds(standby.node.disk.committed.slice(height)) > 0)
    throw new Violation('lease', `the handover to ${standby.node.name} costs a round`);
}

/** Stops both nodes of each of these keys, as long as the rest is a quorum. @returns the keys that still run */
export function stopKeys(world: StandbyWorld, keys: readonly SharedKey[]): SharedKey[] {
  let running = world.shared;
  for (const key of keys) {
    const others = running.filter((one) => one !== key);
    if (!isQuorumOf(world.keys.validators, others)) continue;
    for (const client of key.clients) breakDown(world, client, 'power');
    running = others;
  }
  return running;
}

/** The broken nodes are no quorum, because a block that only they have would be lost with them. */
function drawFailover(world: StandbyWorld, random: RandomSource, running: readonly SharedKey[]): Failover {
  const keys = random.sample(running, random.pick([1, 1, 2]));
  while (isQuorumOf(world.keys.validators, keys)) keys.pop();
  const step = random.pick([null, STEP_NEWROUND, STEP_PREPARE, STEP_COMMIT, STEP_DECIDE]);
  return { keys, breakdown: random.pick(BREAKDOWN_NAMES), step };
}

/** The chain goes on, and the keys vote through their other nodes, before anything is repaired. @throws Violation */
export function checkFailover(world: StandbyWorld, running: readonly SharedKey[], { keys, breakdown, step }: Failover) {
  checkProgress(world, running);
  const victims = keys.map(activeOf);
  let isDue = step === null;
  const { filterSent } = world;
  world.filterSent = (node, outbound) => {
    isDue ||= outbound[0]?.message.step === step && victims.some((one) => one.node === node);
    return outbound;
  };
  world.run(3 * WATCH_MS, () => isDue);
  world.filterSent = filterSent;
  const repairs = victims.map((client) => breakDown(world, client, breakdown));
  checkTakeover(world, running, victims, breakdown);
  for (const repair of repairs) repair();
}

function checkTakeover(
  world: StandbyWorld,
  running: readonly SharedKey[],
  victims: readonly SignerClient[],
  breakdown: BreakdownName,
) {
  if (SILENCING.includes(breakdown)) {
    const isDone = () =>
      running.every(({ clients }) => clients.some((one) => one.node.state?.isValidator && !victims.includes(one)));
    waitFor(world, 'lease', `no takeover after the fault "${breakdown}"`, TAKEOVER_MS, isDone);
  }
  // A slow node may keep the lease while its votes count. Before version 4, nothing shows that they do not.
  const isHidden = !countsMisses(world) && breakdown === 'sends nothing';
  if (isHidden || breakdown === 'slow disk') checkBlocks(world);
  else checkProgress(world, running, victims);
}

/** Faults of nodes, signers and links overlap, and all are repaired in the end. */
function injectFaults(world: StandbyWorld, random: RandomSource, running: readonly SharedKey[]) {
  const durationMs = random.between(5_000, 15_000);
  for (let left = random.between(3, 12); left > 0; left--) {
    const beginMs = random.between(0, durationMs);
    const lastsMs = random.between(0, Math.min(8_000, durationMs - beginMs));
    const key = random.pick(running);
    world.after(beginMs, () => world.after(lastsMs, injectFault(world, random, key, lastsMs)));
  }
  world.run(durationMs);
}

/** @returns the repair */
function injectFault(world: StandbyWorld, random: RandomSource, key: SharedKey, lastsMs: number): () => void {
  const { network, nodes, trace, nowMs } = world;
  const client = random.happens(0.7) ? activeOf(key) : standbyOf(key);
  const fault = random.pick(['node', 'node', 'node', 'partition', 'signer restart', 'signer freeze', 'handover']);
  if (fault === 'node') return breakDown(world, client, random.pick(BREAKDOWN_NAMES));
  trace.note(nowMs, client.node.name, fault);
  if (fault === 'partition') {
    const sides = nodes.map(() => random.between(0, 2));
    network.split(nodes, ({ index }) => sides[index]!);
    return () => network.heal();
  }
  if (fault === 'signer restart') key.signer.crash();
  if (fault === 'signer freeze') key.signer.freeze(lastsMs);
  if (fault === 'handover') client.wantsHandover = true;
  return () => {
    key.signer.start();
    client.wantsHandover = false;
  };
}

/** Every sound node commits three more blocks, and each key has one that is active and votes. @throws Violation */
export function checkProgress(
  world: StandbyWorld,
  running: readonly SharedKey[],
  broken: readonly SignerClient[] = [],
) {
  const { checker } = world;
  const reached = checker.height;
  const sound = running.map(({ clients }) => clients.filter((one) => !broken.includes(one)).map(({ node }) => node));
  const limitMs = broken.length > 0 ? BROKEN_RECOVERY_MS : RECOVERY_MS;
  const isDone = () =>
    checker.height >= reached + 3 &&
    sound.every((nodes) => {
      const active = nodes.filter(({ state }) => state?.isValidator);
      const isAtTip = nodes.every(({ height }) => height >= checker.height - 1);
      return isAtTip && active.length === 1 && checker.takesPart(active[0]!, reached);
    });
  waitFor(world, 'liveness', `not all keys vote and reach height ${reached + 3}`, limitMs, isDone);
}

function countsMisses({ headers }: StandbyWorld): boolean {
  return hasRule(headers.protocol.version, 'weightedLeaders');
}

function checkBlocks(world: StandbyWorld) {
  const goal = world.checker.height + 5;
  waitFor(world, 'liveness', `no block ${goal}`, RECOVERY_MS, () => world.checker.height >= goal);
}

function waitFor(world: StandbyWorld, invariant: Invariant, problem: string, limitMs: number, isDone: () => boolean) {
  for (let leftMs = limitMs; leftMs > 0; leftMs -= CHECK_MS) {
    world.run(CHECK_MS);
    if (isDone()) return;
  }
  const positions = world.nodes.map(({ name, height, state }) =>
    state ? `${name} ${height}/${state.view.round}${state.isStandby ? ' standby' : ''}` : `${name} down`,
  );
  throw new Violation(invariant, `${problem} in ${limitMs} ms: ${positions.join(', ')}`);
}

/** The node that was last given the lease. */
export function activeOf({ signer, clients }: SharedKey): SignerClient {
  return clients.find(({ node }) => node === signer.takeovers.at(-1)?.node) ?? clients[0]!;
}

export function standbyOf(key: SharedKey): SignerClient {
  return key.clients.find((client) => client !== activeOf(key))!;
}
