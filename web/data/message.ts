import type { Effects } from '#api/routes/transactions/effects.ts';
import type { CommittedTx } from '#api/routes/transactions/transactions.ts';
import type { TypedMessageJson } from '#chain/transactions/message-codecs.ts';
import { type Moved, type Outcome, plainMessagesOf, runsMessages } from '../text/sentence/sentence.ts';

interface Tokens {
  readonly amount: string;
  readonly denom: string;
}

type Changes = NonNullable<Effects['balance_changes']>;

/** The reasons that make up `cost`. */
const COSTS = ['fee', 'state_growth', 'service_fee'];

export function messageOf({ message_type, tx }: CommittedTx): TypedMessageJson {
  return { type: message_type, fields: tx.txMsg.message } as TypedMessageJson;
}

/** The tokens that a message's fields name. */
export function tokensOf({ type, fields }: TypedMessageJson): Tokens | null {
  if (type === 'utility.MessageVoucherSend') return fields.voucher;
  const { amount, denom } = fields as Partial<Tokens>;
  return amount === undefined || denom === undefined ? null : { amount, denom };
}

/** All that the signer paid, or the fixed fee if the node did not record the rest. */
export function feeOf({ cost, tx }: CommittedTx): string {
  return cost?.total ?? tx.txMsg.fee.amount;
}

/** False if it failed, or only stored or revoked an approval. */
export function hasRun(transaction: CommittedTx): boolean {
  return transaction.result_code === 0 && runsMessages(messageOf(transaction), transaction.created);
}

/** What its sentence needs. The amounts come from `effects`, so request the transaction with them. */
export function outcomeOf(transaction: CommittedTx): Outcome {
  const { result_code, created, effects } = transaction;
  if (result_code !== 0) return { tense: 'failed', fee: feeOf(transaction) };
  if (effects === undefined || !hasRun(transaction)) return { tense: 'done', created };
  const messages = plainMessagesOf(messageOf(transaction));
  const stakes = messages.filter(({ type }) => /Message(Edit)?Stake$/.test(type));
  const moved = messages.map((message, index): Moved | undefined => {
    const unbonding = effects.unbondings.find((one) => one.message === index);
    if (message.type === 'utility.MessageStakeUndelegate') return unbonding && { amount: unbonding.amount };
    if (unbonding?.redelegated !== undefined)
      return { amount: sum([unbonding.amount, unbonding.redelegated]), arrived: unbonding.redelegated };
    if (message.type === 'utility.MessageTransfer')
      return effects.transfers?.[0]?.refunded ? { amount: '0', isRefunded: true } : undefined;
    // A change does not name its message.
    if (message.type === 'utility.MessageEditStake' && stakes.length > 1) return undefined;
    return effects.balance_changes && movedInBalances(message, effects.balance_changes);
  });
  return { tense: 'done', created, moved };
}

function movedInBalances({ type, fields }: TypedMessageJson, changes: Changes): Moved | undefined {
  const having = (...reasons: string[]) => changes.filter(({ reason }) => reasons.includes(reason));
  const total = (amounts: string[]) => (amounts.length > 0 ? { amount: sum(amounts).replace('-', '') } : undefined);
  const amountOf = ({ amount }: Changes[number]) => amount;
  switch (type) {
    case 'utility.MessageStakeWithdraw': {
      const { delegator, validator } = fields;
      const paid = having('undelegation').filter((one) => one.address === delegator && one.counterparty === validator);
      return { amount: sum(paid.map(amountOf)) };
    }
    case 'utility.MessageEditStake':
      return total(having('stake').map(amountOf));
    case 'utility.MessageReferendumSubmit':
      return total(having('deposit').map(amountOf));
    case 'utility.MessageDoubleSign':
    case 'utility.MessageFalseCheckpoint':
      return total(having('slash', 'delegation_slash').map(({ burned }) => burned));
    case 'utility.MessageIbc': {
      const paid = having('ibc_receive', 'ibc_refund');
      const moved = total(paid.map(amountOf));
      return moved && { ...moved, payees: paid.map(({ address }) => address) };
    }
    default:
      return undefined;
  }
}

/** What a transaction added to an account's balance, or took from it, apart from fees. Null if that is nothing, or was refunded. */
export function changeOf(transaction: CommittedTx, account: string): Tokens | null {
  if (!hasRun(transaction)) return null;
  const { payments = [], effects } = transaction;
  const signed = (amount: string, from: string, to = '') =>
    BigInt(amount) * (BigInt(to === account) - BigInt(from === account));
  const [first] = plainMessagesOf(messageOf(transaction));
  if (first?.type === 'utility.MessageTransfer' && effects?.transfers?.[0]?.refunded) return null;
  const denom = (first && tokensOf(first)?.denom) ?? 'upokt';
  // Vouchers have no balance changes, and no batch moves them.
  const amounts =
    first?.type === 'utility.MessageTransfer'
      ? [signed(first.fields.amount, first.fields.from_addr)]
      : denom === 'upokt' && effects?.balance_changes
        ? effects.balance_changes.flatMap((one) =>
            one.address !== account || COSTS.includes(one.reason) ? [] : one.amount,
          )
        : payments.map(({ amount, from, to }) => signed(amount, from, to));
  const amount = sum(amounts);
  return amount === '0' ? null : { amount, denom };
}

function sum(amounts: readonly (string | bigint)[]): string {
  return String(amounts.reduce<bigint>((total, amount) => total + BigInt(amount), 0n));
}
