import { TEST_SETTINGS } from '#actors/pocket/consensus/testing/settings.ts';
import { equalBytes } from '#chain/encoding/hex.ts';
import type { LeaderElection } from '#chain/genesis/genesis.ts';
import { LATEST_VERSION, RULES_SINCE } from '#chain/governance/versions.ts';
import { RandomSource } from '../kit/random-source.ts';
import type { Range, WideAreaProfile } from '../kit/wide-area.ts';
import { type BrokenRules, type BrokenRulesName, brokenRules } from './broken-rules.ts';
import { ALL_FAULTS, addCounts, type Fault, type FaultCounts } from './faults/faults.ts';
import { FaultInjector } from './faults/injector.ts';
import { createBurstWorld, runBursts } from './idle/bursts.ts';
import { drawLongIntervalMs } from './idle/empty-interval.ts';
import { createIdleWorld } from './idle/idle-world.ts';
import { runWake } from './idle/wake.ts';
import { Violation } from './invariants.ts';
import { type Membership, modelKeys, realKeys } from './node/keys.ts';
import type { Protocol } from './node/protocol.ts';
import { runJoin } from './recovery/join.ts';
import { runLife } from './recovery/life.ts';
import { LifeWorld } from './recovery/life-world.ts';
import { runStandby } from './standby/standby.ts';
import { createStandbyWorld, StandbyWorld } from './standby/standby-world.ts';
import { createTopology, runTopology } from './topology/run-topology.ts';
import { BATCH_FATES, type BatchFate, BatchGossip } from './world/batch-gossip.ts';
import { populate } from './world/population.ts';
import type { WorldSettings } from './world/settings.ts';
import type { Traffic } from './world/traffic.ts';
import { World } from './world/world.ts';

/** Blocks that every node must still commit once the faults are over. */
const BLOCKS_AFTER = 3;
/** Enough for rounds that grew long during the faults, and for the most consecutive Byzantine leaders. */
const RECOVERY_MS = 90_000;
/** A node that is still behind after this many more blocks is stuck. */
const BLOCKS_BEHIND = 60;
/** The share of runs in which the fault `upgrade` happens. */
const UPGRADE_SHARE = 0.3;
/** The share of runs in which the fault `wan` happens. */
const WAN_SHARE = 0.25;
/** The share of runs in which the fault `batches` happens. */
const BATCHES_SHARE = 0.5;
/** Among other faults, only every nth seed has these. A life costs as much CPU time as several ordinary runs. */
const RECOVERY_EVERY = { life: 20, join: 4, wake: 2, bursts: 8, standby: 40 };
/** One continent, the whole world, and a mix of nearby and distant nodes. */
const WAN_RTTS_MS: readonly Range[] = [
  [20, 100],
  [100, 300],
  [2, 300],
];
/** A simulated block has about 1 KB, so the slowest links treat it as 20 Mbit/s treat a block of 200 KB. */
const WAN_KBIT_PER_SECOND: readonly Range[] = [
  [100, 500],
  [100, 20_000],
  [20_000, 100_000],
];
/** Honest nodes forward part of a flood. Its messages are not scaled down, and would fill the slowest links. */
const FLOODED_KBIT_PER_SECOND: Range = [2_000, 20_000];

export interface Scenario {
  readonly seed: number;
  /** The number of validators, or its range. */
  readonly nodes: number | readonly [number, number];
  /** The enabled faults. The default is all. */
  readonly faults?: readonly Fault[];
  /** A known bug to inject into all honest nodes. */
  readonly rules?: BrokenRulesName | null;
  /** The duration of the faults in virtual time. By default it is derived from the seed. */
  readonly faultsMs?: number;
  /** Use real Ed25519 signatures. */
  readonly real?: boolean;
  /** Drawn from the seed unless given. */
  readonly election?: LeaderElection | null;
  /** The links of the run. Without it, nodes are near each other unless the fault `wan` happens. */
  readonly wideArea?: WideAreaProfile | null;
  /** Transactions that every block carries in addition, in kilobytes. */
  readonly blockKb?: number;
  /** The latest unless given. */
  readonly protocolVersion?: number;
  /** Adds sentries and full nodes, and checks the bounds of `topology/`. */
  readonly topology?: boolean;
}

export interface Outcome {
  /** Heights that honest nodes committed. */
  readonly height: number;
  /** Inputs that the cores processed. */
  readonly steps: number;
  readonly faults: FaultCounts;
  /** Virtual time of the whole run. */
  readonly elapsedMs: number;
  readonly traffic: Traffic;
  /** A digest of the whole trace. */
  readonly digest: string;
}

/** A scenario with all defaults resolved. */
export interface Drawn extends Required<Scenario> {
  readonly nodes: number;
}

/** A run that ended in a violation, with the end of its history. */
export class FailedRun extends Error {
  readonly scenario: Drawn;
  readonly violation: Violation;
  /** Virtual time from the start, in ms. */
  readonly atMs: number;
  readonly steps: number;
  /** Heights that honest nodes had committed. */
  readonly height: number;
  /** The last events, oldest first. */
  readonly history: readonly string[];

  constructor(scenario: Drawn, violation: Violation, world: World, beganMs: number) {
    super(`seed ${scenario.seed}: ${violation.message}`, { cause: violation });
    this.name = 'FailedRun';
    this.scenario = scenario;
    this.violation = violation;
    this.atMs = world.nowMs - beganMs;
    this.steps = world.steps;
    this.height = world.checker.height;
    this.history = world.trace.last(HISTORY);
  }
}

const HISTORY = 60;

/**
 * Injects random faults, then checks recovery. The same scenario always gives the same run.
 * @param broken overrides the scenario's known bug
 * @throws FailedRun
 */
export function simulate(scenario: Scenario, broken: BrokenRules | null = mistakeOf(scenario)): Outcome {
  const drawn = draw(scenario);
  if (drawn.topology) return simulateTopology(drawn);
  const outcome = simulateMesh(drawn, broken);
  if (!broken) addCounts(outcome.faults, simulateRecovery(drawn));
  return outcome;
}

function simulateMesh(drawn: Drawn, broken: BrokenRules | null): Outcome {
  const { seed, nodes, faultsMs, real } = drawn;
  const own = RandomSource.of(seed, 'scenario');
  const longIntervalMs = drawLongIntervalMs(seed, drawn.faults);
  const settings = {
    ...drawSettings(own),
    ...(longIntervalMs && { emptyBlockIntervalMs: longIntervalMs }),
    ...(drawn.election && { election: drawn.election }),
    // Twice the padding leaves room for the framing of its transactions.
    maxBlockBytes: TEST_SETTINGS.maxBlockBytes + 2_000 * drawn.blockKb,
  };
  const faults = new Set(drawn.faults);
  const keys = (real ? realKeys : modelKeys)(nodes, drawMembership(own, faults));
  const protocol = drawProtocol(seed, faults, drawn.protocolVersion);
  const world = new World(keys, seed, settings, protocol);
  world.paddingBytes = 1_000 * drawn.blockKb;
  const beganMs = world.nowMs;
  try {
    const { coalition, counts } = populate(world, seed, faults, broken);
    const wideArea = drawn.wideArea ?? drawWideArea(seed, faults, counts.flood !== undefined);
    if (wideArea) world.network.spread(seed, wideArea);
    const fates = drawBatchFates(seed, faults);
    if (fates) world.gossip = new BatchGossip(world, seed, fates);
    const starts = RandomSource.of(seed, 'starts');
    for (const node of world.nodes) world.after(starts.between(0, 300), () => node.start());
    const injector = new FaultInjector(world, seed, faults, faultsMs, coalition);
    world.run(faultsMs);
    injector.end();
    if (longIntervalMs) world.mempools.fill();
    recover(world);
    // With a broken rule, honest nodes forward invalid data and are rightly accused.
    if (!broken) checkAccusations(world);
    addCounts(counts, injector.counts);
    if (longIntervalMs) addCounts(counts, { idle: 1 });
    if (wideArea) addCounts(counts, { wan: 1 });
    if (world.gossip) addCounts(counts, { batches: world.gossip.links.outcomes.requested });
    if (protocol.upgrade && world.checker.height > protocol.upgrade.height) addCounts(counts, { upgrade: 1 });
    return outcomeOf(world, counts, beganMs);
  } catch (error) {
    if (error instanceof Violation) throw new FailedRun(drawn, error, world, beganMs);
    throw error;
  }
}

/** These faults have nodes of their own, whose blocks and traffic are not part of the outcome. */
function simulateRecovery(drawn: Drawn): FaultCounts {
  const { seed, faults, protocolVersion } = drawn;
  const kinds = faults.filter((fault): fault is keyof typeof RECOVERY_EVERY => fault in RECOVERY_EVERY);
  const due = kinds.filter((kind) => kinds.length === faults.length || seed % RECOVERY_EVERY[kind] === 0);
  for (const kind of due) {
    const world = createRecoveryWorld(kind, seed, protocolVersion);
    const beganMs = world.nowMs;
    try {
      // On the world's timeline, a core that throws is reported as a violation.
      if (kind === 'join') world.after(0, () => runJoin(seed, world.trace));
      else if (world instanceof LifeWorld) runLife(world);
      else if (world instanceof StandbyWorld) runStandby(world, RandomSource.of(seed, 'standby'));
      else if (kind === 'bursts') runBursts(world.start(), RandomSource.of(seed, 'bursts'));
      else runWake(world.start(), RandomSource.of(seed, 'wake'), world.nodes);
      world.run(0);
    } catch (error) {
      if (error instanceof Violation) throw new FailedRun(drawn, error, world, beganMs);
      throw error;
    }
  }
  return Object.fromEntries(due.map((kind) => [kind, 1]));
}

function createRecoveryWorld(kind: keyof typeof RECOVERY_EVERY, seed: number, version: number): World {
  if (kind === 'wake') return createIdleWorld(seed, version);
  if (kind === 'standby') return createStandbyWorld(seed, version);
  return kind === 'bursts' ? createBurstWorld(seed, version) : new LifeWorld(seed, version);
}

function simulateTopology(drawn: Drawn): Outcome {
  const world = createTopology(drawn);
  const beganMs = world.nowMs;
  try {
    return outcomeOf(world, runTopology(world, drawn), beganMs);
  } catch (error) {
    if (error instanceof Violation) throw new FailedRun(drawn, error, world, beganMs);
    throw error;
  }
}

function outcomeOf(world: World, faults: FaultCounts, beganMs: number): Outcome {
  return {
    height: world.checker.height,
    steps: world.steps,
    faults,
    elapsedMs: world.nowMs - beganMs,
    traffic: { ...world.sent, nodeBlocks: world.nodes.length * world.checker.height },
    digest: world.trace.digest(),
  };
}

/** About a third of the runs have weighted votes. Spare keys exist only if the validator set can change. */
function drawMembership(random: RandomSource, faults: ReadonlySet<Fault>): Membership {
  const weighted = random.happens(0.3);
  const powers = Array.from({ length: 64 }, () => BigInt(random.between(1, 6)));
  const waiting = random.between(0, 3);
  return {
    waiting: faults.has('validators') ? waiting : 0,
    powerOf: (index) => (weighted ? (powers[index % powers.length] ?? 1n) : 1n),
  };
}

/** A run has about seven blocks, so epochs are short and the upgrade comes early. */
function drawProtocol(seed: number, faults: ReadonlySet<Fault>, version: number): Protocol {
  const random = RandomSource.of(seed, 'protocol');
  const protocol = { version, epochBlocks: BigInt(random.between(4, 7)) };
  const oldest = RULES_SINCE.governance;
  if (!faults.has('upgrade') || version <= oldest || !random.happens(UPGRADE_SHARE)) return protocol;
  return { ...protocol, upgrade: { from: random.between(oldest, version), height: BigInt(random.between(2, 5)) } };
}

function drawWideArea(seed: number, faults: ReadonlySet<Fault>, isFlooded: boolean): WideAreaProfile | null {
  const random = RandomSource.of(seed, 'wan');
  if (!faults.has('wan') || !random.happens(WAN_SHARE)) return null;
  const rttMs = random.pick(WAN_RTTS_MS);
  return { rttMs, kbitPerSecond: isFlooded ? FLOODED_KBIT_PER_SECOND : random.pick(WAN_KBIT_PER_SECOND) };
}

/** These faults last for the whole run, because they must never stop a chain. */
function drawBatchFates(seed: number, faults: ReadonlySet<Fault>): BatchFate[] | null {
  const random = RandomSource.of(seed, 'batches');
  if (!faults.has('batches') || !random.happens(BATCHES_SHARE)) return null;
  return ['delivered', ...random.sample(BATCH_FATES, 3)];
}

function mistakeOf({ rules = null }: Scenario): BrokenRules | null {
  return rules === null ? null : brokenRules[rules];
}

function draw(scenario: Scenario): Drawn {
  const { seed, faults = ALL_FAULTS, rules = null, real = false, election = null } = scenario;
  const [least, most] = typeof scenario.nodes === 'number' ? [scenario.nodes, scenario.nodes] : scenario.nodes;
  const nodes = RandomSource.of(seed, 'nodes').between(least, most + 1);
  const faultsMs = scenario.faultsMs ?? RandomSource.of(seed, 'time').between(3_000, 8_000);
  const { wideArea = null, blockKb = 0, protocolVersion = LATEST_VERSION, topology = false } = scenario;
  return {
    seed,
    nodes,
    faults,
    rules,
    faultsMs,
    real,
    election,
    wideArea,
    blockKb,
    protocolVersion,
    topology,
  };
}

/** Quick rounds, so that much happens in a short time. */
function drawSettings(random: RandomSource): Partial<WorldSettings> {
  const timeoutMs = random.between(300, 1_200);
  const blockIntervalMs = random.between(100, 400);
  return {
    blockIntervalMs,
    emptyBlockIntervalMs: blockIntervalMs + random.between(0, 400),
    timeoutMs,
    election: random.happens(0.4) ? 'sortition' : 'round_robin',
    timeoutCapMs: 5_000,
    resendMs: random.between(250, 600),
  };
}

/** All honest nodes must commit new blocks, and the validators must also vote. @throws Violation */
function recover(world: World) {
  const { honest, checker } = world;
  const reached = Math.max(...honest.map(({ height }) => height));
  const goal = reached + BLOCKS_AFTER;
  const there = () => honest.every((node) => node.height >= goal && checker.takesPart(node, reached));
  const faultsEndMs = world.nowMs;
  world.run(RECOVERY_MS, () => there() || world.checker.height >= goal + BLOCKS_BEHIND);
  if (there()) return;
  const positions = honest.map((node) => {
    const idle = checker.takesPart(node, reached) ? '' : ' does not vote';
    return `${node.name} ${node.height}/${node.state?.view.round}${idle}`;
  });
  const afterMs = world.nowMs - faultsEndMs;
  throw new Violation(
    'liveness',
    `not all vote and reach height ${goal} in ${afterMs} ms of calm: ${positions.join(', ')}`,
  );
}

/** @throws Violation */
function checkAccusations({ honest }: World) {
  for (const { name, accused } of honest) {
    const wronged = honest.find(({ options }) => accused.some((address) => equalBytes(address, options.address)));
    if (wronged) throw new Violation('accusation', `${name} accuses ${wronged.name}, which is honest`);
  }
}

/** The failure of a run, or null if it passes. */
export function failure(scenario: Scenario, broken?: BrokenRules): FailedRun | null {
  try {
    simulate(scenario, broken);
  } catch (error) {
    if (error instanceof FailedRun) return error;
    throw error;
  }
  return null;
}
