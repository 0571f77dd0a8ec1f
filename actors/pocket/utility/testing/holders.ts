import { toHex } from '#chain/encoding/hex.ts';
import { shareValue } from '#chain/state/delegation/shares.ts';
import type { VoteOption } from '#chain/state/delegation/vote-option.ts';
import { POOL_DAO } from '#chain/state/pools.ts';
import { REFERENDUM_ADDRESS, type Referendum, referendumKey } from '#chain/state/referenda/referendum.ts';
import type { BatchedMessage, GovernanceMessage, Message, MessageBatch } from '#chain/transactions/messages.ts';
import { genesisText, SHORT_SESSIONS, type TestKey, testKeys } from './fixtures.ts';
import { MessageChain } from './service-chain.ts';

/** The messages of delegation, referenda and batches, and a chain for them. */

type Party = Pick<TestKey, 'address'>;

export const POKT = 1_000_000n;
export const REFERENDUM = { address: REFERENDUM_ADDRESS, hex: toHex(REFERENDUM_ADDRESS) };
/** Two validators of 15,000 POKT, of which A proposes in a `TestChain`. */
export const [A, B] = testKeys(1, 2).sort((x, y) => (x.hex < y.hex ? -1 : 1));
export const [ALICE, BOB, OWNER] = testKeys(3, 4, 5);

export function profileOf({ address: validator }: Party, commission = 0, by: Party = { address: validator }) {
  return {
    type: 'utility.MessageValidatorProfile',
    validator,
    name: 'Test',
    website: '',
    commission,
    signer: by.address,
  } as const;
}

export function delegateOf(by: Party, validator: Party, amount: bigint) {
  return { type: 'utility.MessageStakeDelegate', signer: by.address, validator: validator.address, amount } as const;
}

export function undelegateOf(by: Party, validator: Party, amount: bigint | 'all' = 'all') {
  return { type: 'utility.MessageStakeUndelegate', signer: by.address, validator: validator.address, amount } as const;
}

export function redelegateOf(by: Party, from: Party, to: Party, amount: bigint | 'all' = 'all') {
  return {
    ...undelegateOf(by, from, amount),
    type: 'utility.MessageStakeRedelegate',
    destination: to.address,
  } as const;
}

export function withdrawOf(delegator: Party, validator: Party, by = delegator) {
  return {
    type: 'utility.MessageStakeWithdraw',
    signer: by.address,
    delegator: delegator.address,
    validator: validator.address,
  } as const;
}

export function submitOf(by: Party, messages: GovernanceMessage[] = [], maxDeposit = 100_000n * POKT) {
  return { type: 'utility.MessageReferendumSubmit', signer: by.address, title: 'Test', messages, maxDeposit } as const;
}

export function voteOf(by: Party, id: bigint, option: VoteOption, validator?: Party) {
  return {
    type: 'utility.MessageReferendumVote',
    signer: by.address,
    id,
    option,
    ...(validator && { validator: validator.address }),
  } as const;
}

export function executionOf(by: Party, id: bigint, messages: GovernanceMessage[]) {
  return { type: 'utility.MessageReferendumExecute', signer: by.address, id, messages } as const;
}

export function batchMessageOf(by: Party, messages: Message[]): MessageBatch {
  return { type: 'utility.MessageBatch', signer: by.address, messages: messages as BatchedMessage[] };
}

/** Epochs end at the heights 1, 5, 9 and so on. Proposers earn nothing, unless `params` says otherwise. */
export function holderGenesis(params: Record<string, string> = {}, rest: object = {}): string {
  const funded = [A, B, ALICE, BOB, OWNER].map((key): [TestKey, bigint] => [key, 1_000_000n * POKT]);
  return genesisText([A, B], funded, {
    protocol_version: 5,
    vote_weight: 'stake',
    pools: [{ address: toHex(POOL_DAO), amount: String(POKT) }],
    params: {
      ...SHORT_SESSIONS,
      acl_owner: OWNER.hex,
      proposer_percentage_of_fees: '0',
      validator_minimum_stake: '1',
      validator_epoch_blocks: '4',
      validator_unstaking_blocks: '8',
      commission_delay_blocks: '5',
      referendum_deposit: String(POKT),
      referendum_blocks: '20',
      referendum_delay_blocks: '2',
      ...params,
    },
    ...rest,
  });
}

export class HolderChain extends MessageChain {
  constructor(...args: Parameters<typeof holderGenesis>) {
    super(holderGenesis(...args));
  }

  /** Puts messages into one block, and returns `ok` or the name of the error for each, separated by spaces. */
  run(...messages: Message[]): string {
    const receipts = this.next({ transactions: messages.map((message) => this.signed(message)) });
    return receipts.map(({ code, error }) => (code === 0 ? 'ok' : error.split(':')[0])).join(' ');
  }

  record<T extends 'bond' | 'profile' | 'delegator'>(tree: T, { address }: Party) {
    return this.source.record(tree, toHex(address));
  }

  referendum(id: bigint): Referendum | undefined {
    return this.source.record('referendum', toHex(referendumKey(id))) as Referendum | undefined;
  }

  worth(delegator: Party, validator: TestKey): bigint {
    const position = this.record('delegator', delegator)!.positions.find(
      (one) => toHex(one.validator) === validator.hex,
    );
    return shareValue(this.record('bond', validator)!, position!.shares);
  }
}
