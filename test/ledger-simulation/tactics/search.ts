import { toHex } from '../../../actors/pocket/chain/encoding/hex.ts';
import { isActive } from '../../../actors/pocket/chain/state/actor.ts';
import type { RandomSource } from '../../simulation/world/random-source.ts';
import { sum } from '../oracle/facts.ts';
import type { Draft, Executed } from '../world/chain.ts';
import { electionOf } from '../world/election.ts';
import type { World } from '../world/world.ts';
import { MESSAGE_TYPES, type MessageType, mover } from './moves.ts';
import { appended, type Tactic } from './tactic.ts';

/** The variants tried for each block. A turn is worth more, because it gives another search. */
const TRIES = 5;
const TRIES_FOR_TURNS = 16;
/** How many of the latest successful mutations are remembered, and how often one of them is tried again. */
const MEMORY = 32;
const REUSE = 0.7;

/** Rates a block by the state after it. Higher is better for the adversary. */
type Goal = (block: Executed, world: World) => number;

const GOALS = {
  turns: (block, world) => Number(world.hasTurn(electionOf(block.validators), world.chain.height + 1n)),
  stake: ({ validators: { active } }, { keys }) =>
    Number(sum(keys.hostile.map(({ hex }) => active.byAddress(hex)?.power ?? 0n))) / Number(active.totalPower),
  income: (block, world) => gainOf(block, world, (address) => world.hostile.has(address)),
  harm: (block, world) => {
    const honest = block.validators.actors.filter(({ address }) => !world.hostile.has(toHex(address)));
    const health = sum(honest.map((one) => (isActive(one) ? 2n : 1n) * one.stakedAmount - one.missedBlocks));
    return -Number(health) - gainOf(block, world, (address) => !world.hostile.has(address));
  },
} satisfies Record<string, Goal>;

function gainOf({ changes }: Executed, { chain }: World, counts: (address: string) => boolean): number {
  const rows = changes.accounts.filter(({ address }) => counts(toHex(address)));
  return Number(sum(rows.map(({ address, amount }) => amount - (chain.accounts.get(toHex(address)) ?? 0n))));
}

/** A message type stands for adding a random message of it. */
type Mutation = MessageType | 'drop' | 'shuffle' | 'omit';

/**
 * Hill climbing that knows no attack. It mutates each of its blocks, executes the variants on the real ledger, and keeps
 * those that are better for its goal. Mutations that have paid are tried more often.
 */
export function search(goal: keyof typeof GOALS): (world: World, random: RandomSource) => Tactic {
  return (world, random) => {
    const move = mover(world, random);
    let paid: Mutation[] = [];
    const choose = (): Mutation => {
      if (paid.length > 0 && random.happens(REUSE)) return random.pick(paid);
      return random.pick<Mutation>(random.happens(0.2) ? ['drop', 'shuffle', 'omit'] : MESSAGE_TYPES);
    };
    const mutate = (draft: Draft, mutation: Mutation): Draft => {
      const { signers, transactions } = draft;
      if (mutation === 'omit')
        return { ...draft, signers: world.withoutVotes(signers, random.sample(world.keys.steady, 3)) };
      if (mutation === 'shuffle') return { ...draft, transactions: random.sample(transactions, Infinity) };
      if (mutation === 'drop') return { ...draft, transactions: transactions.filter(() => random.happens(0.5)) };
      return appended(draft, move(mutation));
    };
    const rate = (draft: Draft): number => GOALS[goal](world.build(world.withinBudget(draft)), world);
    return {
      propose(first) {
        let best = { draft: first, score: rate(first) };
        for (let tried = 0; goal === 'turns' ? best.score < 1 && tried < TRIES_FOR_TURNS : tried < TRIES; tried++) {
          const mutations = Array.from({ length: random.between(1, 4) }, choose);
          const draft = mutations.reduce(mutate, best.draft);
          const score = rate(draft);
          if (score <= best.score) continue;
          best = { draft, score };
          paid = [...paid, ...mutations].slice(-MEMORY);
        }
        return best.draft;
      },
    };
  };
}

/** Sends random messages of every type, whether they pay or not: through the mempool, and in its own blocks. */
export function spray(world: World, random: RandomSource): Tactic {
  const move = mover(world, random);
  // Several types take a validator out, so those that bring one back come more often.
  const types: MessageType[] = [
    ...MESSAGE_TYPES,
    ...Array(3).fill(['utility.MessageUnpause', 'utility.MessageStake']).flat(),
  ];
  return {
    submit: () => random.sample(types, random.pick([0, 0, 0, 3])).flatMap(move),
    propose: (draft) => appended(draft, random.sample(types, random.between(0, 4)).flatMap(move)),
  };
}
