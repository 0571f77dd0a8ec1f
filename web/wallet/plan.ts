import { hasGroupPrefix, readRecipient, withNetworkProblem } from '../../actors/pocket/api/text/recipient.ts';
import type { Message } from '../../actors/pocket/chain/transactions/messages.ts';
import type { DryRun } from '../../sdk/client/queries/types.ts';
import * as messages from '../../sdk/client/transactions/messages.ts';
import { formatAmount } from '../components/values.tsx';
import { parseAmountField } from './amount.ts';
import { client } from './client.ts';
import type { Answers, Intent } from './intent.ts';

/** The votes whose fees stay in the balance of a holder who delegates everything. */
const RESERVED_VOTES = 20n;

interface Draft {
  readonly message: Message;
  /** The holder must accept it before signing. */
  readonly warning?: string | undefined;
}

/** A transaction whose dry run has succeeded. */
export interface Plan extends Draft {
  readonly memo: string;
  readonly maxFee: bigint;
  readonly dryRun: DryRun;
}

/** @throws an error whose message is for the holder */
export async function planTransaction(signer: string, intent: Intent, answers: Answers): Promise<Plan> {
  const { memo = '' } = answers;
  const draft = await draftMessage(signer, intent, answers);
  const transaction = await client.prepare(draft.message, { memo, signsText: true });
  const dryRun = await client.dryRun(transaction);
  if (dryRun.resultCode !== 0) throw new Error(`This would fail. ${explainFailure(dryRun)}`);
  return { ...draft, memo, maxFee: transaction.maxFee!, dryRun };
}

/** The ledger's texts begin with a code, and count in millionths. */
function explainFailure({ error, balanceBefore }: DryRun): string {
  if (!error.startsWith('INSUFFICIENT_FUNDS')) return error.replace(/^[A-Z_]+: /, '');
  return `Your balance of ${formatAmount(balanceBefore)} does not cover it with its fee.`;
}

async function draftMessage(signer: string, intent: Intent, answers: Answers): Promise<Draft> {
  const { to = '', amount: typed = '', chosen = '' } = answers;
  const amount = () => (typed.trim().toLowerCase() === 'all' ? 'all' : parseAmountField(typed));
  switch (intent.kind) {
    case 'pay':
      return draftPayment(signer, to.trim(), parseAmountField(typed));
    case 'delegate':
      return draftDelegation(signer, intent.validator ?? chosen, amount());
    case 'undelegate':
      return { message: messages.undelegateStake({ ...intent, signer, amount: amount() }) };
    case 'redelegate':
      return { message: messages.redelegateStake({ ...intent, signer, amount: amount(), destination: chosen }) };
    case 'withdraw':
      return { message: messages.withdrawStake({ ...intent, signer }) };
    case 'vote':
      return {
        message: messages.voteOnReferendum({
          ...intent,
          signer,
          id: BigInt(intent.id),
          validator: chosen || undefined,
        }),
      };
  }
}

async function draftPayment(from: string, typed: string, amount: bigint): Promise<Draft> {
  const recipient = readRecipient(typed, await client.addressPrefix());
  const { address: to, hasChecksum } = recipient;
  const hasGroup = hasGroupPrefix(to) && (await client.group(to)) !== null;
  const isValidator = (await client.actor('validator', to)) !== null;
  const { problem } = withNetworkProblem(recipient, { hasGroup: () => hasGroup, isValidator: () => isValidator });
  // A validator's key can spend, and needs funds for its fees.
  if (problem !== null && problem.kind !== 'validator') throw new Error(`You cannot pay here: ${problem.text}.`);
  const doubt = problem?.text ?? (hasChecksum ? undefined : 'hex has no checksum, so one wrong digit loses the tokens');
  return { message: messages.send({ from, to, amount }), warning: doubt && `Check the recipient: ${doubt}.` };
}

/** Fees come from the balance, so a holder who delegated all of it could not leave. */
async function draftDelegation(signer: string, validator: string, asked: bigint | 'all'): Promise<Draft> {
  const terms = { signer, validator, amount: 1n };
  const vote = messages.voteOnReferendum({ signer, id: 1n, option: 'yes' });
  const steps = [messages.delegateStake(terms), messages.undelegateStake(terms), messages.withdrawStake(terms)];
  const prepared = await Promise.all(steps.map((step) => client.prepare(step)));
  const reserve = prepared.reduce((sum, { maxFee }) => sum + maxFee!, RESERVED_VOTES * (await client.fee(vote)));
  const available = (await client.balance(signer)) - reserve;
  if (asked === 'all' && available <= 0n)
    throw new Error(`Nothing is left to delegate after ${formatAmount(reserve)} for fees.`);
  const amount = asked === 'all' ? available : asked;
  return {
    message: messages.delegateStake({ ...terms, amount }),
    warning: amount > available ? 'Your balance may not pay the fees to undelegate and withdraw later.' : undefined,
  };
}
