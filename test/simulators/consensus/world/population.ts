import type { Rules } from '#actors/pocket/consensus/core/rules.ts';
import { isAboveFaultThreshold, powerOf, type Validator } from '#chain/consensus/validators.ts';
import { equalBytes } from '#chain/encoding/hex.ts';
import { RandomSource } from '../../kit/random-source.ts';
import type { BrokenRules } from '../broken-rules.ts';
import { BEHAVIOURS, type BehaviourName } from '../byzantine/behaviours.ts';
import { Coalition } from '../byzantine/coalition.ts';
import { Liar } from '../byzantine/liar.ts';
import { lyingRules } from '../byzantine/lie.ts';
import type { Fault, FaultCounts } from '../faults/faults.ts';
import { type Keys, rulesWith } from '../node/keys.ts';
import { Processor } from '../node/processor.ts';
import { safeSigner, signsAnything } from '../node/signer.ts';
import type { World } from './world.ts';

/** Two clocks then differ by less than TEST_SETTINGS.maxClockDriftMs, drift included. */
const SKEW_MS = 2_000;
/** A hundred times the drift of a bad quartz clock. */
const DRIFT = 0.01;
/** The share of runs in which the fault `load` happens. */
const LOAD_SHARE = 0.3;

export interface Population {
  readonly coalition: Coalition;
  /** The faults that are assigned to nodes at the start. */
  readonly counts: FaultCounts;
}

/** Creates the nodes of a seed. Less than a third of the voting power is Byzantine. */
export function populate(
  world: World,
  seed: number,
  faults: ReadonlySet<Fault>,
  broken: BrokenRules | null,
): Population {
  const { keys } = world;
  const list = keys.all;
  const counts: FaultCounts = {};
  const coalition = new Coalition();
  const clocks = RandomSource.of(seed, 'clocks');
  const honest = rulesWith(keys, broken?.rules(keys) ?? {});
  const roles = byzantineRoles(seed, keys, faults);
  list.forEach(({ address }, index) => {
    // Always drawn, so that removing a fault does not change the other clocks.
    const skewMs = clocks.between(-SKEW_MS, SKEW_MS);
    const drift = (clocks.between(-100, 101) / 100) * DRIFT;
    const skewed = faults.has('skew');
    const drifts = faults.has('drift');
    if (skewed) addOne(counts, 'skew');
    if (drifts) addOne(counts, 'drift');
    const role = roles.get(index);
    const common = {
      address,
      liar: role !== undefined,
      skewMs: skewed ? skewMs : 0,
      drift: drifts ? drift : 0,
    };
    if (role === undefined || role === 'twins') {
      const signer = (broken?.signer ?? safeSigner)(honest);
      world.add({ ...common, rules: honest, signer });
      if (role === 'twins') {
        world.add({ ...common, rules: honest, signer });
        addOne(counts, 'twins');
      }
      return;
    }
    const rules: Rules = role.includes('lie') ? { ...honest, ...lyingRules(coalition) } : honest;
    const node = world.add({ ...common, rules, signer: signsAnything });
    coalition.members.push(node);
    coalition.forges ||= role.includes('forge');
    const behaviours = role.map((name) => BEHAVIOURS[name]);
    node.hooks = new Liar(node, world, RandomSource.of(seed, `liar ${index}`), coalition, behaviours);
    for (const name of role) addOne(counts, name);
  });
  if (faults.has('load')) addLoad(world, RandomSource.of(seed, 'load'), counts);
  return { coalition, counts };
}

function addLoad({ nodes }: World, random: RandomSource, counts: FaultCounts) {
  if (!random.happens(LOAD_SHARE)) return;
  addOne(counts, 'load');
  for (const node of nodes) {
    node.processor = new Processor({ blockMs: random.between(1, 30), transferMs: random.between(5, 100) / 1_000 }, 1);
  }
}

/** Picks the Byzantine keys, up to the tolerated number, and their roles. */
function byzantineRoles(
  seed: number,
  { all, validators }: Keys,
  faults: ReadonlySet<Fault>,
): Map<number, BehaviourName[] | 'twins'> {
  const random = RandomSource.of(seed, 'byzantine');
  const most = random.happens(0.5) ? validators.list.length : random.between(0, validators.list.length);
  const chosen: Validator[] = [];
  for (const one of random.sample(validators.list, validators.list.length)) {
    if (chosen.length < most && !isAboveFaultThreshold(validators, powerOf(validators, [...chosen, one])))
      chosen.push(one);
  }
  const roles = new Map<number, BehaviourName[] | 'twins'>();
  for (const index of chosen.map(({ address }) => all.findIndex((one) => equalBytes(one.address, address)))) {
    const names = rolesOf(seed, index).filter((name) => faults.has(name));
    if (names[0] === 'twins') roles.set(index, 'twins');
    else if (names.length > 0) roles.set(index, names.filter((name) => name !== 'twins') as BehaviourName[]);
  }
  return roles;
}

/** One Byzantine key in five runs as twins. The others get one to four behaviours, and a quarter also swap bodies. */
function rolesOf(seed: number, index: number): Fault[] {
  const random = RandomSource.of(seed, `role ${index}`);
  if (random.happens(0.2)) return ['twins'];
  const names = Object.keys(BEHAVIOURS) as BehaviourName[];
  const chosen = random.sample<BehaviourName>(
    names.filter((name) => name !== 'swap'),
    random.between(1, 5),
  );
  if (random.happens(0.25)) chosen.push('swap');
  return names.filter((name) => chosen.includes(name));
}

function addOne(counts: FaultCounts, fault: Fault) {
  counts[fault] = (counts[fault] ?? 0) + 1;
}
