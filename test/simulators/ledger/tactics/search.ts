import { toHex } from '#chain/encoding/hex.ts';
import { isActive, NO_HEIGHT } from '#chain/state/actor.ts';
import type { RandomSource } from '../../kit/random-source.ts';
import { sum } from '../oracle/facts.ts';
import type { Draft, Executed } from '../world/chain.ts';
import { electionOf } from '../world/election.ts';
import type { World } from '../world/world.ts';
import { MESSAGE_TYPES, type MessageType, mover } from './moves.ts';
import { appended, type Tactic } from './tactic.ts';

/** The variants tried for each block. A turn is worth more, because it gives another search. */
const TRIES = 5;
const TRIES_FOR_TURNS = 16;
/** The heights in which it looks for its next turn. */
const HORIZON = 8;
/** A mutation gets a ticket when it first changes a score, and one more each time it pays, up to this many. */
const MAX_TICKETS = 8;
/** The fraction of tries that draw a ticket. The others explore. */
const REUSE = 0.6;

/** Rates a block by the state after it. Higher is better for the adversary. */
type Goal = (block: Executed, world: World) => number;

const GOALS = {
  // Later turns need stake too. Without the other terms, the search spends a validator on each turn.
  turns: (block, world) => turnProximity(block, world) + voteShare(block, world) - spentValidators(block, world),
  stake: voteShare,
  income: (block, world) => gainOf(block, world, (address) => world.hostile.has(address)),
  harm: (block, world) => {
    const honest = block.validators.actors.filter(({ address }) => !world.hostile.has(toHex(address)));
    const health = sum(honest.map((one) => (isActive(one) ? 2n : 1n) * one.stakedAmount - one.missedBlocks));
    return -Number(health) - gainOf(block, world, (address) => !world.hostile.has(address));
  },
} satisfies Record<string, Goal>;

/** 1 if the adversary has the next turn, and 1 / HORIZON less for each height that it must wait. */
function turnProximity({ validators }: Executed, world: World): number {
  let wait = 0;
  while (wait < HORIZON && !world.hasTurn(electionOf(validators), world.chain.height + BigInt(wait + 1))) wait++;
  return 1 - wait / HORIZON;
}

function voteShare({ validators: { active } }: Executed, { keys }: World): number {
  return Number(sum(keys.hostile.map(({ hex }) => active.byAddress(hex)?.power ?? 0n))) / Number(active.totalPower);
}

/** The adversary's validators that the block unstakes or slashes. */
function spentValidators({ changes }: Executed, world: World): number {
  const own = changes.actors.filter(({ address }) => world.hostile.has(toHex(address)));
  return own.filter((one) => one.unstakingHeight !== NO_HEIGHT || one.stakedAmount < world.stakeOf(toHex(one.address)))
    .length;
}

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
    const tickets: Mutation[] = [];
    const choose = (): Mutation => {
      if (tickets.length > 0 && random.happens(REUSE)) return random.pick(tickets);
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
        for (let tried = 0; tried < (goal === 'turns' ? TRIES_FOR_TURNS : TRIES); tried++) {
          // One kind at a time, so that only what pays gets the credit.
          const mutation = choose();
          const draft = Array.from({ length: random.between(1, 6) }, () => mutation).reduce(mutate, best.draft);
          const score = rate(draft);
          const held = tickets.filter((one) => one === mutation).length;
          if (score !== best.score && held < (score > best.score ? MAX_TICKETS : 1)) tickets.push(mutation);
          if (score > best.score) best = { draft, score };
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
