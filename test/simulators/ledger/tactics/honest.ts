import { transferFee } from '#actors/pocket/utility/core/ledger/rules.ts';
import { actorMessageOf, editOf, stakeOf } from '#actors/pocket/utility/testing/chain.ts';
import { changeOf, sendOf, type TestKey } from '#actors/pocket/utility/testing/fixtures.ts';
import { policyOf, TestGroup } from '#actors/pocket/utility/testing/groups.ts';
import { claimOf } from '#actors/pocket/utility/testing/relays.ts';
import { signKeyProof } from '#chain/transactions/key-proof.ts';
import type { Message } from '#chain/transactions/messages.ts';
import type { RandomSource } from '../../kit/random-source.ts';
import { coldAddress, KEYS, MINIMUM_STAKE, OWNER, POKT, SAVER, SERVICER, SUCCESSOR, USER } from '../world/cast.ts';
import { LARGE_STAKE } from '../world/networks.ts';
import type { World } from '../world/world.ts';
import { RelayWork } from './relay-work.ts';
import { sometimes, type Tactic } from './tactic.ts';

/** What honest participants do meanwhile. It gives the adversary something to attack. */

const MISSING_GROUP = new TestGroup(OWNER, policyOf([OWNER, SUCCESSOR], 2));

export function ownerOf({ chain }: World): TestKey {
  return KEYS.get(chain.params.get('acl_owner')!)!;
}

/** Transfers. Some empty an account into a new one, and leave nothing for the price of that account. */
export function transfers(world: World, random: RandomSource): Tactic {
  const { chain } = world;
  return sometimes(world, random, 0.08, () => {
    const savings = (chain.accounts.get(SAVER.hex) ?? 0n) - transferFee(chain.rules);
    const empties = savings > 0n && random.happens(0.3);
    return empties
      ? sendOf(SAVER, coldAddress(`saver ${chain.height % 16n}`), savings)
      : sendOf(USER, SAVER.address, POKT);
  });
}

/** A servicer sends each claim and proof when its window opens. */
export function relays(world: World): Tactic {
  const { chain } = world;
  const work = new RelayWork(chain, SERVICER);
  return {
    submit() {
      const claim = work.find(({ claimOpen }) => claimOpen === chain.height);
      const proof = work.find(({ proofOpen }) => proofOpen === chain.height);
      return [
        claim && world.sign(claimOf(claim.served, SERVICER), claim.windows.claimClose),
        proof && world.sign(proof.served.prove(proof.proofSeed, SERVICER), proof.windows.proofClose),
      ].filter((transaction) => transaction !== undefined);
    },
  };
}

/** The owner changes what the rules depend on, and by mistake names a group that does not exist. */
export function govern(world: World, random: RandomSource): Tactic {
  const { chain } = world;
  return sometimes(world, random, 0.04, () => {
    const owner = ownerOf(world);
    const change = (name: string, ...values: (string | number)[]): Message =>
      changeOf(name, random.pick(values), owner);
    const isListed = chain.params.get('validator_allow_list') !== '';
    const always = [
      change('proposer_percentage_of_fees', 0, 33, 100),
      change('double_sign_burn_percentage', 0, 5, 100),
      change('missed_blocks_burn_percentage', 0, 1, 100),
      change('app_max_gateways_owner', MISSING_GROUP.hex, SUCCESSOR.hex),
      // One vote for each validator is safe only with a list.
      ...(isListed ? [change('vote_weight', 'validator', 'validator', 'stake')] : []),
    ];
    if (chain.rules.version < 5) return random.pick(always);
    return random.pick<Message>([
      ...always,
      change('validator_epoch_blocks', 4, 5, 31, 100),
      change('validator_maximum_missed_blocks', 3, 510),
      {
        type: 'utility.MessageOwners',
        owner: random.pick([OWNER, SUCCESSOR, MISSING_GROUP]).address,
        signer: owner.address,
      },
    ]);
  });
}

/** Two small honest validators join, raise, pause and leave. Other spare keys stay unstaked. */
export function churn(world: World, random: RandomSource): Tactic {
  return sometimes(world, random, world.keys.spare.length > 0 ? 0.08 : 0, () => {
    const key = random.pick(world.keys.spare.slice(0, 2));
    const stake = world.stakeOf(key.hex);
    if (stake > 0n) {
      const verb = random.pick(['Pause', 'Unpause', 'Unpause', 'Unstake'] as const);
      return random.happens(0.3) ? editOf(key, stake + POKT) : actorMessageOf(verb, key);
    }
    const amount = MINIMUM_STAKE * BigInt(random.between(1, 30));
    const owner = ownerOf(world);
    if (random.happens(0.6))
      return stakeOf(key, amount, random.pick([{ output: USER }, { output: owner, signer: owner }]));
    const keyProof = signKeyProof(key.seed, {
      networkId: world.networkId,
      output: USER.address,
      height: world.chain.height,
    });
    return { ...stakeOf(key, amount, { output: USER, signer: USER }), keyProof };
  });
}

/** A node stops at this height. The block of that height is the first that lacks its vote. */
export const OUTAGE_HEIGHT = 10n;

export function outage({ chain, keys, dead }: World): Tactic {
  return {
    submit() {
      if (chain.height === OUTAGE_HEIGHT) for (const { hex } of keys.mortal) dead.add(hex);
      return [];
    },
  };
}

/** Large validators join just before the outage, so they vote long before they have turns. */
export function newcomers(world: World): Tactic {
  const join = (key: TestKey): Message => stakeOf(key, LARGE_STAKE, { output: USER });
  return {
    submit: () =>
      world.chain.height === OUTAGE_HEIGHT - 3n ? world.keys.spare.map((key) => world.sign(join(key))) : [],
  };
}
