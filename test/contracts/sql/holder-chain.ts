import { actorMessageOf, doubleSign } from '#actors/pocket/utility/testing/chain.ts';
import {
  genesisText,
  NETWORK,
  SHORT_SESSIONS,
  stakedEntry,
  type TestKey,
  testKey,
  testKeys,
} from '#actors/pocket/utility/testing/fixtures.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { SHARES_PER_UPOKT } from '#chain/state/delegation/shares.ts';
import type { VoteOption } from '#chain/state/delegation/vote-option.ts';
import { POOL_DAO } from '#chain/state/pools.ts';
import { REFERENDUM_ADDRESS } from '#chain/state/referenda/referendum.ts';
import { signerOf } from '#chain/transactions/message-codecs.ts';
import type { BatchedMessage, GovernanceMessage, Message } from '#chain/transactions/messages.ts';
import { signTransaction } from '#chain/transactions/transaction.ts';

/** A chain with every kind of delegation, referendum result and batch. */

const KEYS = testKeys(1, 2, 3, 4, 5, 6, 7);
export const [STEADY, OFFENDER, LEAVER, UNNAMED, ALICE, BOB, CAROL] = KEYS;
export const PAYEES = Array.from({ length: 62 }, (_, index) => testKey(20 + index));
export const POKT = 1_000_000n;
export const NAME = `"'; \\u0000 <b>💰`;
export const LAST_HEIGHT = 54;
const EVIDENCE_AGE = 8n;

/** With the whole reward as commission, only the first validator's bond earns, whoever proposes. */
function validator(key: TestKey, commission: number, tokens: bigint): object {
  return { ...stakedEntry(key, 20_000n * POKT), profile: { name: NAME, commission }, delegated_tokens: String(tokens) };
}

function delegation(from: TestKey, to: TestKey, amount: bigint): object {
  return { delegator: from.hex, validator: to.hex, shares: String(amount * SHARES_PER_UPOKT) };
}

export const GENESIS = genesisText(
  [],
  KEYS.map((key) => [key, 100_000n * POKT]),
  {
    protocol_version: 5,
    vote_weight: 'stake',
    pools: [{ address: toHex(POOL_DAO), amount: '1000' }],
    validators: [
      validator(STEADY, 1_000, 90_000n * POKT),
      validator(OFFENDER, 10_000, 1_000n * POKT),
      validator(LEAVER, 10_000, 10n * POKT),
      stakedEntry(UNNAMED, 20_000n * POKT),
    ],
    delegations: [
      delegation(ALICE, STEADY, 90_000n * POKT),
      delegation(BOB, OFFENDER, 1_000n * POKT),
      delegation(ALICE, LEAVER, POKT),
      delegation(CAROL, LEAVER, 2n * POKT),
    ],
    params: {
      ...SHORT_SESSIONS,
      acl_owner: toHex(REFERENDUM_ADDRESS),
      validator_epoch_blocks: 4,
      validator_unstaking_blocks: 12,
      validator_max_evidence_age_in_blocks: String(EVIDENCE_AGE),
      commission_delay_blocks: 20,
      referendum_blocks: 20,
      referendum_delay_blocks: 0,
      referendum_threshold: 75,
    },
  },
);

const GRANTS = PAYEES.slice(0, 2).map(
  ({ address: to }): GovernanceMessage => ({
    type: 'utility.MessageDaoTreasury',
    action: 'send',
    to,
    amount: 7n,
    signer: REFERENDUM_ADDRESS,
  }),
);

const between = (from: TestKey, to: TestKey) => ({ signer: from.address, validator: to.address });
const delegate = (from: TestKey, to: TestKey, amount: bigint): BatchedMessage => ({
  type: 'utility.MessageStakeDelegate',
  ...between(from, to),
  amount,
});
const withdraw = (from: TestKey, to: TestKey): Message => ({
  type: 'utility.MessageStakeWithdraw',
  ...between(from, to),
  delegator: from.address,
});
const pay = ({ address: to }: TestKey): BatchedMessage => ({
  type: 'utility.MessageSend',
  from: ALICE.address,
  to,
  amount: 5n,
});
const batch = (...messages: BatchedMessage[]): Message => ({
  type: 'utility.MessageBatch',
  messages,
  signer: signerOf(messages[0]!)!,
});
const submit = (messages: GovernanceMessage[] = []): Message => ({
  type: 'utility.MessageReferendumSubmit',
  title: NAME,
  messages,
  maxDeposit: 16_000n * POKT,
  signer: CAROL.address,
});

function vote(key: TestKey, id: bigint, option: VoteOption): BatchedMessage {
  const isValidator = key === STEADY || key === UNNAMED;
  return {
    type: 'utility.MessageReferendumVote',
    id,
    option,
    signer: key.address,
    ...(isValidator && { validator: key.address }),
  };
}

/** Referenda 1 to 5 are tallied at height 21. The leaver is paid out at 15, and Bob's entries are released at 17. */
const MESSAGES: Readonly<Record<number, Message[]>> = {
  1: [submit(GRANTS), submit(GRANTS), submit(), submit(), submit()],
  2: [
    batch(pay(ALICE), ...PAYEES.map(pay), pay(PAYEES[61]!)),
    batch(pay(PAYEES[61]!), delegate(ALICE, UNNAMED, POKT)),
    { type: 'utility.MessageValidatorProfile', ...between(STEADY, STEADY), name: NAME, website: '', commission: 1_100 },
  ],
  3: [
    { type: 'utility.MessageStakeUndelegate', ...between(BOB, OFFENDER), amount: 400n * POKT },
    {
      type: 'utility.MessageStakeRedelegate',
      ...between(BOB, OFFENDER),
      amount: 200n * POKT,
      destination: STEADY.address,
    },
    actorMessageOf('Unstake', LEAVER),
  ],
  5: [
    batch(
      vote(STEADY, 1n, 'no'),
      vote(STEADY, 1n, 'yes'),
      vote(STEADY, 2n, 'yes'),
      vote(STEADY, 4n, 'no'),
      vote(STEADY, 5n, 'yes'),
    ),
  ],
  6: [vote(BOB, 1n, 'no'), vote(ALICE, 4n, 'yes'), vote(UNNAMED, 4n, 'no')],
  7: [vote(BOB, 1n, 'abstain')],
  18: [withdraw(BOB, OFFENDER), withdraw(CAROL, LEAVER)],
  22: [{ type: 'utility.MessageReferendumExecute', id: 1n, messages: GRANTS, signer: BOB.address }],
  35: [submit()],
  36: [vote(BOB, 6n, 'yes')],
  [LAST_HEIGHT]: [batch(...PAYEES.slice(0, 3).map(pay)), batch(delegate(CAROL, STEADY, POKT), vote(CAROL, 6n, 'no'))],
};

export function transactionsAt(height: number): Uint8Array[] {
  if (height === 4) return [doubleSign(OFFENDER, 3n, EVIDENCE_AGE)];
  return (MESSAGES[height] ?? []).map((message, index) => {
    const { seed } = KEYS.find(({ hex }) => hex === toHex(signerOf(message)!))!;
    return signTransaction(
      { message, nonce: String(index), networkId: NETWORK, validUntilHeight: BigInt(height) },
      seed,
    ).bytes;
  });
}
