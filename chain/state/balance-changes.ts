import type { IbcHistory, PacketNote } from './ibc-history.ts';
import type { ReferendumEvent } from './referenda/referendum-event.ts';

/** Why the ledger changes a balance. SQL shows these names, so a released one never changes. */
export const BALANCE_REASONS = {
  fee: 'The fee of a transaction, also of a failed one',
  state_growth: 'The price of the bytes that a transaction added to the state',
  transfer: 'A transfer that the account sent or received, also on behalf of a group. `counterparty` is the other side',
  stake: 'A new or raised stake. `counterparty` is the actor, and `detail` its type',
  stake_payout: 'A stake that was returned after unstaking. `counterparty` is the actor, and `detail` its type',
  slash: 'Stake that the actor at this address lost. `amount` is 0, `burned` is the loss, and `detail` the offence',
  block_reward:
    "The proposer's share of the fees of its block. While `treasury_reward_ppm` is positive, also its share of the treasury's rewards and of relay payments",
  relay_reward: "The proposer's share of relay payments, while the treasury pays no rewards",
  relay_pay:
    'Pay for a settled claim, or a revenue share of it. `counterparty` is the servicer, and `detail` the service',
  owner_pay: "The service owner's share of a settled claim. `counterparty` is the servicer, and `detail` the service",
  report_pay: 'Pay for a settled report. `counterparty` is the fisherman, and `detail` the service',
  service_fee: 'The price of adding the service in `detail`',
  dao_payment: 'A payment from the DAO treasury',
  ibc_send: 'uPOKT that left through the channel in `detail`',
  ibc_receive: 'uPOKT that came back through the channel in `detail`',
  ibc_refund: 'uPOKT of a packet that timed out or was refused. `detail` is the channel',
  delegation: 'Tokens that were delegated. `counterparty` is the validator',
  undelegation: 'Delegated tokens that were withdrawn, with their rewards. `counterparty` is the validator',
  delegation_slash:
    'Delegated tokens that were burned. `amount` is 0, and `burned` is the loss. At a validator, its bond lost them and `detail` is the offence. At a delegator, they were unbonding from `counterparty`',
  deposit: 'The deposit for the referendum whose ID is in `detail`',
  deposit_refund: 'The returned deposit of the referendum whose ID is in `detail`',
} as const;

export interface BalanceCause {
  readonly reason: keyof typeof BALANCE_REASONS;
  /** A hex address. */
  readonly counterparty?: string;
  readonly detail?: string;
  /** The stake that a slash destroyed. */
  readonly burned?: bigint;
  readonly packet?: PacketNote;
}

/** One entry in the history of an account. Absent text is empty. */
export interface BalanceChange extends Required<Omit<BalanceCause, 'packet'>>, Pick<BalanceCause, 'packet'> {
  /** Of its transaction in the block, or `NO_TRANSACTION`. */
  readonly index: number;
  /** In hex. */
  readonly address: string;
  /** Negative for a debit. */
  readonly amount: bigint;
}

/** The index of a change that the block itself causes. */
export const NO_TRANSACTION = -1;

/** What a block adds to the histories of accounts. It is not part of the state, and no hash covers it. */
export interface AccountHistory {
  /**
   * In the order of execution, on which the API's cursors depend. A `MessageSend` transaction's fee and amount are
   * omitted, as its bytes give them.
   */
  readonly balanceChanges: readonly BalanceChange[];
  /** Concatenated addresses that the block touched, and that had no account before it. */
  readonly newAddresses: Uint8Array;
  /** In the order of execution. Absent if there are none. */
  readonly referendumEvents?: readonly ReferendumEvent[] | undefined;
  /** Absent if no packet or voucher moved. */
  readonly ibc?: IbcHistory | undefined;
}
