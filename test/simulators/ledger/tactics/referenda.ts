import { changeOf } from '#actors/pocket/utility/testing/fixtures.ts';
import {
  batchMessageOf,
  delegateOf,
  executionOf,
  REFERENDUM,
  redelegateOf,
  submitOf,
  voteOf,
} from '#actors/pocket/utility/testing/holders.ts';
import { referendaIn } from '#actors/pocket/utility/testing/model/holders/compare.ts';
import { toHex } from '#chain/encoding/hex.ts';
import type { Referendum } from '#chain/state/referenda/referendum.ts';
import type { Message } from '#chain/transactions/messages.ts';
import type { RandomSource } from '../../kit/random-source.ts';
import { DELEGATORS, HOLDER, MEMBERS, POKT, USER } from '../world/cast.ts';
import type { World } from '../world/world.ts';
import { ANY_DEPOSIT, HOSTILE_CHANGE, messagesOf } from './holder-moves.ts';
import { ownerOf } from './honest.ts';
import { fromVersion5, type Tactic } from './tactic.ts';

/** What honest holders propose. The last conflicts with `claims_per_block`, so its execution fails. */
const PROPOSED: Readonly<Record<string, readonly (number | bigint)[]>> = {
  minimum_delegation: [1, 2n * POKT],
  referendum_quorum: [34, 50],
  referendum_threshold: [50, 75],
  proofs_per_block: [1],
};

/** The owner shortens the periods, and hands parameters to referenda. Honest voters never support the adversary's. */
export function referenda(world: World, random: RandomSource): Tactic {
  const names = Object.keys(PROPOSED);
  const terms = Object.entries({
    referendum_blocks: random.pick([20, 23]),
    referendum_delay_blocks: random.pick([0, 3]),
    referendum_quorum: 34,
    commission_delay_blocks: random.pick([1, 9]),
  });
  const handOver = (): Message[] => {
    const owners = names
      .map((name) => `${name}_owner`)
      .filter((name) => world.state.params.get(name) !== REFERENDUM.hex);
    return [...terms.splice(0), ...owners.map((name) => [name, REFERENDUM.hex] as const)].map(([name, value]) =>
      changeOf(name, value, ownerOf(world)),
    );
  };
  const submission = (): Message => {
    const changes = random
      .sample(names, random.between(0, 4))
      .map((name) => changeOf(name, random.pick(PROPOSED[name]!), REFERENDUM));
    return submitOf(random.pick(DELEGATORS), changes, ANY_DEPOSIT);
  };
  const actOn = (referendum: Referendum): Message[] => {
    const { id, submitter, result } = referendum;
    if (result !== null) return random.happens(0.15) ? [executionOf(USER, id, messagesOf(referendum))] : [];
    const isHostile = world.hostile.has(toHex(submitter));
    const voters = [...world.honestValidators, ...DELEGATORS.map((output) => ({ key: undefined, output }))];
    const option = () => (!isHostile && random.happens(0.8) ? 'yes' : random.pick(['no', 'abstain'] as const));
    return voters
      .filter(() => random.happens(isHostile ? 0.005 : 0.1))
      .map(({ key, output }) => voteOf(output, id, option(), key));
  };
  return fromVersion5(world, () => {
    const [changes, open] = [handOver(), referendaIn(world.state.records)];
    const submits = changes.length === 0 && random.happens(open.length === 0 ? 0.3 : 0.05);
    return [...changes, ...(submits ? [submission()] : []), ...open.flatMap(actOn)];
  });
}

/** Votes for its own referenda with all that it has, and moves its tokens and votes again, to be counted twice. */
export function coup(world: World, random: RandomSource): Tactic {
  const { chain, keys } = world;
  const campaignFor = (referendum: Referendum): Message[] => {
    const { id, height } = referendum;
    const staked = keys.hostile.filter(({ hex }) => world.stakeOf(hex) > 0n);
    if (chain.height === height + 1n) return staked.map((key) => voteOf(HOLDER, id, 'yes', key));
    const [member, [from, to]] = [random.pick(MEMBERS), random.sample(keys.steady, 2)];
    const vote = voteOf(member, id, 'yes');
    const attempts = [
      batchMessageOf(member, [delegateOf(member, from!, world.headroom || 1n), vote]),
      batchMessageOf(member, [vote, redelegateOf(member, from!, to ?? HOLDER), vote]),
      voteOf(member, id, 'yes', from),
      submitOf(member, [], referendum.deposit),
      executionOf(member, id, [HOSTILE_CHANGE]),
    ];
    return random.sample(attempts, 1);
  };
  return fromVersion5(world, () => {
    const own = referendaIn(world.state.records).find(({ submitter }) => toHex(submitter) === HOLDER.hex);
    if (own !== undefined) return campaignFor(own);
    if (world.state.params.get(`${HOSTILE_CHANGE.name}_owner`) !== REFERENDUM.hex) return [];
    // Sometimes it takes every place.
    return Array(random.happens(0.1) ? 17 : 1).fill(submitOf(HOLDER, [HOSTILE_CHANGE], ANY_DEPOSIT));
  });
}
