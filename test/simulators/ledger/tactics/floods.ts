import { sendOf, type TestKey } from '#actors/pocket/utility/testing/fixtures.ts';
import { batchMessageOf, delegateOf, submitOf, voteOf, withdrawOf } from '#actors/pocket/utility/testing/holders.ts';
import { referendaIn } from '#actors/pocket/utility/testing/model/holders/compare.ts';
import { MAX_POSITIONS } from '#chain/state/delegation/delegator.ts';
import type { Message } from '#chain/transactions/messages.ts';
import type { RandomSource } from '../../kit/random-source.ts';
import { RECOVERY_BLOCKS } from '../oracle/clients.ts';
import { PROPOSAL_LIMIT } from '../oracle/load.ts';
import { FLOODERS, HOLDER, POKT } from '../world/cast.ts';
import type { World } from '../world/world.ts';
import { fromVersion5, type Tactic } from './tactic.ts';

/** All floods keep one cycle, in blocks from the start of version 5: preparation, flood, recovery and a probe. */

const FLOOD_START = 12;
const FLOOD_END = FLOOD_START + 30;
const RECOVERED = FLOOD_END + RECOVERY_BLOCKS;
export const CYCLE_BLOCKS = RECOVERED + 8;
const EXPIRED_TRANSFERS = 8_000;

/** Negative before the upgrade. */
function phaseOf({ chain, upgradeHeight }: World): number {
  return Number(chain.height - 1n - (upgradeHeight ?? 0n)) % CYCLE_BLOCKS;
}

function isFlooding(world: World): boolean {
  return phaseOf(world) >= FLOOD_START && phaseOf(world) < FLOOD_END;
}

/** Messages of random senders, `total` or a few more, alone or in batches of these sizes. */
function burstOf(
  random: RandomSource,
  { senders, sizes, total }: { senders: readonly TestKey[]; sizes: readonly number[]; total: number },
  make: (sender: TestKey) => Message,
): Message[] {
  const burst: Message[] = [];
  for (let count = 0; count < total;) {
    const [sender, size] = [random.pick(senders), random.pick(sizes)];
    burst.push(size === 1 ? make(sender) : batchMessageOf(sender, Array(size).fill(make(sender))));
    count += size;
  }
  return burst;
}

function transferOf(sender: TestKey): Message {
  return sendOf(sender, HOLDER.address);
}

/** Offers twice as many transfers as blocks take. */
export function floodBatches(world: World, random: RandomSource): Tactic {
  const senders = FLOODERS.slice(0, random.pick([1, 4, FLOODERS.length]));
  const sizes = random.pick([[64], [1, 2, 8, 33, 64], [1, 8, 20]]);
  return fromVersion5(world, () =>
    isFlooding(world) ? burstOf(random, { senders, sizes, total: 2 * PROPOSAL_LIMIT }, transferOf) : [],
  );
}

/** Two accounts take all the positions that they can. Then they vote, and others name them in withdrawals that fail. */
export function floodVotes(world: World, random: RandomSource): Tactic {
  const voters = FLOODERS.slice(-2);
  const senders = FLOODERS.slice(-random.pick([2, 6]));
  const sizes = random.pick([
    [1, 2],
    [1, 4, 16],
  ]);
  const validators = world.keys.steady.slice(0, MAX_POSITIONS);
  const prepare = (): Message[] => {
    const { records } = world.state;
    if (!validators.every(({ hex }) => records.profile.has(hex))) return [];
    const entries = (voter: TestKey): Message[] => validators.map((one) => delegateOf(voter, one, 100n * POKT));
    const missing = [
      ...voters.filter(({ hex }) => !records.delegator.has(hex)).map((one) => batchMessageOf(one, entries(one))),
      ...(referendaIn(records).length === 0 ? [submitOf(HOLDER)] : []),
    ];
    return [...world.pending.values()].some(({ sender }) => world.hostile.has(sender)) ? [] : missing;
  };
  const heavyMessageOf = (sender: TestKey): Message =>
    voters.includes(sender) ? voteOf(sender, 1n, 'yes') : withdrawOf(random.pick(voters), validators[0]!, sender);
  return fromVersion5(world, () =>
    isFlooding(world) ? burstOf(random, { senders, sizes, total: PROPOSAL_LIMIT / 2 }, heavyMessageOf) : prepare(),
  );
}

/** Once in each flood, a client resubmits an old backlog. */
export function floodExpired(world: World, random: RandomSource): Tactic {
  const phase = random.between(FLOOD_START, FLOOD_END);
  return {
    submit() {
      if (phaseOf(world) !== phase) return [];
      const expired = FLOODERS.map((sender) => world.sign(transferOf(sender), world.chain.height - 1n));
      return Array.from({ length: EXPIRED_TRANSFERS }, (_, index) => expired[index % expired.length]!);
    },
  };
}

export function restart(world: World, random: RandomSource): Tactic {
  const phase = random.between(FLOOD_START, FLOOD_END);
  return { restartsNode: () => phaseOf(world) === phase };
}

/** After the time for recovery, the same accounts reach every limit once more. A count that has drifted shows then. */
export function probe(world: World, random: RandomSource): Tactic {
  const burst = (senders: readonly TestKey[], blocks: number): Message[] =>
    burstOf(random, { senders, sizes: [1, 4, 16], total: blocks * PROPOSAL_LIMIT }, transferOf);
  return {
    ...fromVersion5(world, () =>
      phaseOf(world) === RECOVERED ? [...burst(FLOODERS.slice(0, 1), 2), ...burst(FLOODERS, 4)] : [],
    ),
    expectsRecovery: () => phaseOf(world) >= RECOVERED,
  };
}
