import { accountPrice } from '#actors/pocket/utility/core/ledger/max-fee.ts';
import { transferFee } from '#actors/pocket/utility/core/ledger/rules.ts';
import { actorMessageOf } from '#actors/pocket/utility/testing/chain.ts';
import { changeOf, featureOf, sendOf, type TestKey, upgradeOf } from '#actors/pocket/utility/testing/fixtures.ts';
import {
  batchMessageOf,
  delegateOf,
  executionOf,
  profileOf,
  REFERENDUM,
  submitOf,
  undelegateOf,
  voteOf,
} from '#actors/pocket/utility/testing/holders.ts';
import { referendaIn } from '#actors/pocket/utility/testing/model/holders/compare.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { MAX_ENTRIES } from '#chain/state/delegation/delegator.ts';
import { POOL_DAO } from '#chain/state/pools.ts';
import { referendumHeights } from '#chain/state/referenda/referendum.ts';
import type { GovernanceMessage } from '#chain/transactions/messages.ts';
import type { RandomSource } from '../../kit/random-source.ts';
import { param } from '../oracle/facts.ts';
import { coldAddress, DELEGATORS, OWNER, POKT, SAVER, SERVICER, SUCCESSOR, USER } from '../world/cast.ts';
import { SESSION_BLOCKS } from '../world/genesis.ts';
import type { World } from '../world/world.ts';
import type { Tactic } from './tactic.ts';
import { achieve, attempt, LIFE_BLOCKS, type Script, scripted, waitUntil } from './user.ts';

/** What honest users want from a node. Each script has its own senders. */

const [DELEGATOR, PETITIONER, EMPLOYER] = DELEGATORS;
/** Payrolls end before the state is full. */
const SPARE_BYTES = 8_000;

export function profiles(world: World): Tactic {
  return scripted(world, achieve(world, ...world.honestValidators.map(({ key, output }) => profileOf(key, 0, output))));
}

/** A user transfers, spare validators pause and unpause, and a delegator votes and leaves in parts. */
export function errands(world: World, random: RandomSource): Tactic {
  const { chain, keys } = world;
  const idle = (least = 1n): Script => waitUntil(world, chain.height + least + BigInt(random.between(0, 5)));
  function* transfer(): Script {
    for (; ; yield* idle()) yield* achieve(world, sendOf(USER, SERVICER.address, POKT));
  }
  function* maintain(key: TestKey): Script {
    for (; ; yield* idle(param(world.state, 'validator_minimum_pause_blocks'))) {
      yield* achieve(world, actorMessageOf(world.state.set.has(key.hex) ? 'Pause' : 'Unpause', key));
    }
  }
  function* hold(validator: TestKey): Script {
    while (!world.state.records.profile.has(validator.hex)) yield [];
    yield* achieve(world, delegateOf(DELEGATOR, validator, 1_000n * POKT));
    for (let entries = 0; ; yield* idle()) {
      const open = referendaIn(world.state.records).find(
        (one) => referendumHeights(one).end > chain.height + LIFE_BLOCKS,
      );
      if (random.happens(0.4) && entries++ < MAX_ENTRIES)
        yield* achieve(world, undelegateOf(DELEGATOR, validator, POKT));
      else if (open !== undefined) yield* achieve(world, voteOf(DELEGATOR, open.id, 'no'));
    }
  }
  return scripted(world, transfer(), ...keys.spare.map(maintain), hold(keys.steady[0]!));
}

/** Batches pay new accounts, some of them twice. One payer is rich, and the other can afford some or all of them. */
export function payroll(world: World, random: RandomSource): Tactic {
  const { chain } = world;
  const hasRoom = (): boolean => chain.rules.space!.freeBytes > SPARE_BYTES;
  const paymentsOf = (payer: TestKey) =>
    Array.from({ length: random.between(2, 6) }, () =>
      sendOf(payer, coldAddress(`${payer.hex} ${chain.height} ${random.between(0, 6)}`)),
    );
  function* rich(): Script {
    for (; hasRoom(); yield* waitUntil(world, chain.height + BigInt(random.between(0, 12)))) {
      yield* achieve(world, batchMessageOf(EMPLOYER, paymentsOf(EMPLOYER)));
    }
  }
  function* poor(): Script {
    while (hasRoom()) {
      const payments = paymentsOf(SAVER);
      const count = BigInt(payments.length);
      const accounts = BigInt(new Set(payments.map(({ to }) => toHex(to))).size);
      const kept = count + (count + 1n) * transferFee(chain.rules) + accounts * accountPrice(chain.rules);
      yield* achieve(world, sendOf(SUCCESSOR, SAVER.address, kept + POKT));
      const rest = chain.accounts.get(SAVER.hex)! - kept + random.pick([0n, 1n, accountPrice(chain.rules)]);
      yield* attempt(world, 'careless', batchMessageOf(SAVER, [...payments, sendOf(SAVER, SERVICER.address, rest)]));
    }
  }
  return scripted(world, rich(), poor());
}

/** Referenda own the network. A user submits one if its dry run sees no problem, and executes it after the vote. */
export function petition(world: World, random: RandomSource): Tactic {
  function* script(): Script {
    // The owner schedules an upgrade in block 1, and a cost is checked only for a sender's single transaction.
    if (world.activation !== null) yield* waitUntil(world, 2n);
    yield* achieve(world, changeOf('referendum_blocks', 20, OWNER));
    yield* achieve(world, changeOf('referendum_delay_blocks', random.pick([0, 3]), OWNER));
    yield* achieve(world, { type: 'utility.MessageOwners', owner: REFERENDUM.address, signer: OWNER.address });
    for (;;) {
      const isMistaken = random.happens(0.8);
      const messages = random.pick((isMistaken ? mistakenPetitions : soundPetitions)(world));
      const unsent = yield* attempt(world, isMistaken ? 'careful' : 'goal', submitOf(PETITIONER, messages));
      if (unsent.length > 0) continue;
      const referendum = referendaIn(world.state.records).find(({ submitter }) => toHex(submitter) === PETITIONER.hex)!;
      const { id } = referendum;
      yield* achieve(world, ...world.honestValidators.map(({ key, output }) => voteOf(output, id, 'yes', key)));
      yield* waitUntil(world, referendumHeights(referendum).executable);
      yield* achieve(world, executionOf(PETITIONER, id, messages));
    }
  }
  return scripted(world, script());
}

/** A session start that no run reaches. */
const DISTANT_START = 1_000_000n * SESSION_BLOCKS;

function burnOf(amount: bigint): GovernanceMessage {
  return {
    type: 'utility.MessageDaoTreasury',
    action: 'burn',
    to: new Uint8Array(),
    amount,
    signer: REFERENDUM.address,
  };
}

function soundPetitions({ state }: World): GovernanceMessage[][] {
  const raised = param(state, 'proofs_per_block') + 1n;
  return [
    [featureOf('burn_fees', true, DISTANT_START, REFERENDUM)],
    [burnOf(POKT)],
    // The second is valid only after the first.
    [changeOf('proofs_per_block', raised, REFERENDUM), changeOf('claims_per_block', raised, REFERENDUM)],
  ];
}

/** The ledger accepts their submission, but not their execution. */
function mistakenPetitions({ chain }: World): GovernanceMessage[][] {
  const most = burnOf((2n * chain.pools.get(toHex(POOL_DAO))!) / 3n);
  return [
    [featureOf('burn_fees', true, DISTANT_START + 7n, REFERENDUM)],
    [upgradeOf(5, DISTANT_START, REFERENDUM)],
    [changeOf('proofs_per_block', 1, REFERENDUM)],
    [changeOf('validator_unstaking_blocks', 1, REFERENDUM)],
    // Each is valid alone.
    [most, most],
    [changeOf('acl_owner', OWNER.hex, REFERENDUM), burnOf(POKT)],
  ];
}
