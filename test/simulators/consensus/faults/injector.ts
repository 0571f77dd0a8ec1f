import { MESSAGE_PROPOSE, STEP_DECIDE, STEP_PREPARE } from '#chain/consensus/consensus.ts';
import {
  isAboveFaultThreshold,
  powerOf,
  type Validator,
  type ValidatorSet,
  validatorSet,
} from '#chain/consensus/validators.ts';
import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import { RandomSource } from '../../kit/random-source.ts';
import type { Coalition } from '../byzantine/coalition.ts';
import { LockAttack } from '../byzantine/lock-attack.ts';
import { joins, leaves } from '../node/ledger.ts';
import type { Crash, SimulatedMessage, SimulatedNode } from '../node/node.ts';
import { drawLinks } from '../world/links.ts';
import { NO_FAULTS } from '../world/settings.ts';
import type { World } from '../world/world.ts';
import type { Fault, FaultCounts } from './faults.ts';

/** The network gets this long to start before the first fault. */
const FIRST_MS = 500;

/** Injects the faults that are external to the nodes. Each kind has its own random stream. */
export class FaultInjector {
  readonly world: World;
  readonly #seed: number;
  readonly #faults: ReadonlySet<Fault>;
  readonly #endMs: number;
  /** The probability that a kind of fault is enabled. Some runs have few kinds, and others have all. */
  readonly #density: number;
  readonly #counts: FaultCounts = {};
  readonly #lockAttack: LockAttack | null;
  #over = false;
  /** The pending ambush: the next leader that proposes this step reaches only a few validators. */
  #ambush: { readonly step: number; readonly random: RandomSource; strike(leader: SimulatedNode): void } | null = null;

  constructor(world: World, seed: number, faults: ReadonlySet<Fault>, durationMs: number, coalition: Coalition) {
    this.world = world;
    this.#seed = seed;
    this.#faults = faults;
    this.#endMs = durationMs;
    this.#density = RandomSource.of(seed, 'density').pick([0.2, 0.35, 0.5, 0.9]);
    const random = RandomSource.of(seed, 'siege');
    const hasLockAttack = faults.has('siege') && coalition.members.length > 0 && random.happens(0.6);
    this.#lockAttack = hasLockAttack ? new LockAttack(world, random, coalition) : null;
    this.#conditions();
    this.#partitions();
    this.#links();
    this.#validators();
    this.#machines();
    this.#mempool();
    world.filterSent = (node, outbound) =>
      this.#applyAmbush(node, this.#lockAttack?.filterSent(node, outbound) ?? outbound);
  }

  get counts(): FaultCounts {
    const { lost, delayed, duplicated, reordered } = this.world.network.counts;
    const counted = {
      loss: lost,
      delay: delayed,
      duplication: duplicated,
      reordering: reordered,
      siege: this.#lockAttack?.count ?? 0,
    };
    const happened = Object.entries(counted).filter(([, count]) => count > 0);
    return { ...this.#counts, ...Object.fromEntries(happened) };
  }

  /** Ends all faults, and starts the stopped nodes. */
  end() {
    this.#over = true;
    this.#ambush = null;
    this.#lockAttack?.end();
    this.world.network.conditions = { ...NO_FAULTS };
    this.world.network.heal();
    for (const node of this.world.nodes) {
      node.slownessMs = 0;
      // A machine that is slower than a quorum would never catch up under full load.
      if (node.processor) node.processor.batchSize = 0;
      node.start();
    }
  }

  #conditions() {
    const { conditions } = this.world.network;
    const severity = (fault: Fault, most: number) => {
      const random = RandomSource.of(this.#seed, fault);
      return this.#faults.has(fault) && random.happens(this.#density) ? (random.between(1, 101) / 100) * most : 0;
    };
    conditions.loss = severity('loss', 0.25);
    conditions.duplication = severity('duplication', 0.2);
    conditions.lateness = severity('delay', 0.15);
    conditions.reordering = severity('reordering', 0.5);
    conditions.errorRate = severity('trouble', 0.03);
    if (conditions.errorRate > 0) this.#count('trouble');
  }

  #partitions() {
    const { world } = this;
    const { nodes } = world;
    this.#often('partition', [300, 2_500], (random) => {
      const what = random.between(0, 6);
      world.network.heal();
      if (what === 0 || what > 3) return;
      this.#count('partition');
      if (what === 1) {
        const groups = new Map(nodes.map((node) => [node.index, random.between(0, 2)]));
        world.network.split(nodes, ({ index }) => groups.get(index)!);
      } else if (what === 2) world.isolate(random.pick(nodes));
      else {
        // Messages already sent still arrive.
        const { longestDelayMs } = world.network;
        this.#setAmbush(random, (leader) => world.after(longestDelayMs, () => !this.#over && world.isolate(leader)));
      }
    });
    this.#often('one-way', [300, 2_500], (random) => {
      if (random.happens(0.5)) return world.network.heal();
      const some = random.sample(nodes, random.between(1, 3));
      const others = random.sample(nodes, random.between(1, nodes.length + 1));
      const deaf = random.happens(0.5);
      this.#count('one-way');
      for (const one of some) {
        for (const other of others) if (one !== other) world.network.cut(deaf ? other : one, deaf ? one : other);
      }
    });
  }

  /** Changes the topology. Only the honest validators that stay in the set are guaranteed to form a connected graph. */
  #links() {
    const { world } = this;
    const core = stayingHonest(world);
    const others = world.nodes.filter((node) => !core.includes(node));
    this.#often('links', [500, 5_000], (random) => {
      this.#count('links');
      world.mesh.connect(world.nodes, drawLinks(random, core, others));
    });
  }

  /** The worst moment for a leader to fail is after it has sent a certificate to only some validators. */
  #setAmbush(random: RandomSource, strike: (leader: SimulatedNode) => void) {
    this.#ambush = { step: random.between(STEP_PREPARE, STEP_DECIDE + 1), random, strike };
  }

  #applyAmbush(leader: SimulatedNode, outbound: readonly SimulatedMessage[]): readonly SimulatedMessage[] {
    const ambush = this.#ambush;
    const [first, second] = outbound;
    // Only a broadcast counts. Resends go to one validator at a time.
    if (!ambush || !first || !second || first.message.step !== ambush.step) return outbound;
    if (first.message.type !== MESSAGE_PROPOSE) return outbound;
    this.#ambush = null;
    ambush.strike(leader);
    return ambush.random.sample(outbound, ambush.random.between(0, outbound.length));
  }

  /** Honest keys join and leave the validator set. The Byzantine ones always stay below a third. */
  #validators() {
    const { world } = this;
    const changes = harmlessChanges(world);
    this.#often('validators', [400, 2_500], (random) => {
      if (changes.length === 0) return;
      this.#count('validators');
      world.pool.push(random.pick(changes));
    });
  }

  #machines() {
    const ends = (random: RandomSource, how: Crash) => {
      const end = (node: SimulatedNode) => {
        node.crash(how);
        this.world.after(random.between(10, random.happens(0.5) ? 200 : 2_000), () => node.start());
      };
      if (random.happens(0.5)) return this.#setAmbush(random, end);
      const { nodes } = this.world;
      const some = random.happens(0.25) ? nodes : random.sample(nodes, random.between(1, 3));
      for (const node of some) end(node);
    };
    this.#often('crash', [500, 4_000], (random) => {
      this.#count('crash');
      ends(random, random.happens(0.5) ? 'actor' : 'process');
    });
    this.#often('power', [800, 5_000], (random) => {
      this.#count('power');
      ends(random, 'power');
    });
    this.#often('slow-disk', [500, 3_000], (random) => {
      this.#count('slow-disk');
      const node = random.pick(this.world.nodes);
      node.slownessMs = random.between(50, 800);
      this.world.after(random.between(500, 3_000), () => {
        node.slownessMs = 0;
      });
    });
  }

  /** Not a fault: transactions shorten the wait for a block. */
  #mempool() {
    const random = RandomSource.of(this.#seed, 'mempool');
    for (let atMs = FIRST_MS; atMs < this.#endMs; atMs += random.between(300, 2_000)) {
      const transactions = random.between(0, 2);
      this.world.after(atMs, () => {
        for (const node of this.world.nodes) node.setMempool(transactions);
      });
    }
  }

  /** Injects a fault repeatedly, at times from its own random stream. */
  #often(fault: Fault, [leastMs, mostMs]: readonly [number, number], happen: (random: RandomSource) => void) {
    const random = RandomSource.of(this.#seed, fault);
    if (!this.#faults.has(fault) || !random.happens(this.#density)) return;
    for (let atMs = FIRST_MS + random.between(0, mostMs); atMs < this.#endMs; atMs += random.between(leastMs, mostMs)) {
      const at = RandomSource.of(this.#seed, `${fault} ${atMs}`);
      this.world.after(atMs, () => {
        this.world.trace.note(this.world.nowMs, '--', fault);
        happen(at);
      });
    }
  }

  #count(fault: Fault) {
    this.#counts[fault] = (this.#counts[fault] ?? 0) + 1;
  }
}

function harmlessChanges(world: World): Uint8Array[] {
  const { all } = world.keys;
  const staying = stayingValidators(world);
  return all.flatMap((one, index) => (staying.includes(one) ? [] : [joins(index), leaves(index)]));
}

/** The honest validators that never leave the set, which keeps the Byzantine ones below a third. */
function stayingValidators(world: World): Validator[] {
  const { validators } = world.keys;
  const byzantine = world.nodes.filter(({ options }) => options.liar).map(({ options }) => options);
  const isHonest = ({ address }: Validator) => !byzantine.some((one) => equalBytes(one.address, address));
  const isTolerated = (set: ValidatorSet) => !isAboveFaultThreshold(set, powerOf(set, byzantine));
  let staying = [...validators.list];
  for (const one of validators.list.filter(isHonest)) {
    const without = staying.filter((other) => other !== one);
    if (without.length > 0 && isTolerated(validatorSet(without))) staying = without;
  }
  return staying;
}

function stayingHonest(world: World): SimulatedNode[] {
  const staying = stayingValidators(world).map(({ address }) => toHex(address));
  return world.nodes.filter(({ options }) => !options.liar && staying.includes(toHex(options.address)));
}
