import { readRecipient } from '#api/text/recipient.ts';
import { divideUp, max } from '#chain/encoding/bigint.ts';
import type { Message } from '#chain/transactions/messages.ts';
import type { Delegation } from '#sdk/client/queries/types.ts';
import { votingStakeOf } from '#sdk/client/review/votes.ts';
import { feesToLeave, isNearlyAll, minimumDelegationOf, readPositions } from '#sdk/client/transactions/leaving.ts';
import * as messages from '#sdk/client/transactions/messages.ts';
import { formatAmount } from '../data/network-text.ts';
import { isDelegatingTo, type Waiting } from '../data/waiting.ts';
import type { Moved } from '../text/sentence/sentence.ts';
import { parseAmountField } from './amount.ts';
import { client } from './client.ts';
import type { Answers, Intent } from './intent.ts';
import type { Quote } from './worsening.ts';

/** The votes whose fees "All" leaves in the balance of a delegator. */
const RESERVED_VOTES = 20n;
/** "All" leaves the fees to leave this many times, because they can rise meanwhile. */
const FEE_MARGIN = 2n;

/** The message for a filled-in form. */
export interface Draft {
  readonly message: Message;
  /** What it would move on the latest state, where its fields do not say so. */
  readonly moved?: Moved | undefined;
  /** Null if the review shows no amount but those of the message and the dry run. */
  readonly quote: Quote | null;
  /** What the holder should know, but need not accept. */
  readonly notes?: readonly string[];
}

interface Context {
  readonly signer: string;
  readonly params: ReadonlyMap<string, string>;
  /** The signer's earlier transactions that can still be executed. */
  readonly waiting: readonly Waiting[];
}

type Asked = bigint | 'all';

/** @throws an error whose message is for the holder */
export async function draftMessage(context: Context, intent: Intent, answers: Answers): Promise<Draft> {
  const { signer } = context;
  const { to = '', amount: typed = '', chosen = '' } = answers;
  const amount = (): Asked => (typed.trim().toLowerCase() === 'all' ? 'all' : parseAmountField(typed));
  switch (intent.kind) {
    case 'pay':
      return draftPayment(context, to.trim(), amount());
    case 'delegate':
      return draftDelegation(context, intent.validator ?? chosen, amount());
    case 'undelegate': {
      const { taken, ...about } = await quoteSale(context, intent.validator, amount());
      return { ...about, message: messages.undelegateStake({ ...intent, signer, amount: taken }) };
    }
    case 'redelegate':
      return draftRedelegation(context, intent.validator, chosen, amount());
    case 'withdraw': {
      const due = (await readPosition(intent.delegator, intent.validator))?.withdrawable;
      const message = messages.withdrawStake({ ...intent, signer });
      if (due === undefined) return { message, quote: null };
      return { message, moved: { amount: String(due) }, quote: { amount: due, basis: String(due) } };
    }
    case 'vote': {
      const vote = { ...intent, signer, id: BigInt(intent.id), validator: chosen || undefined };
      return { message: messages.voteOnReferendum(vote), ...(await quoteVote(signer, chosen)) };
    }
  }
}

/** @param validator empty for a vote with the signer's delegations */
async function quoteVote(signer: string, validator: string): Promise<Omit<Draft, 'message'>> {
  if (validator === '') {
    const positions = await readPositions(client, signer);
    const amount = votingStakeOf(positions);
    const basis = positions.flatMap((one) => (one.shares > 0n ? `${one.validator} ${one.shares}` : [])).join();
    return { quote: { amount, basis }, notes: [`Your vote counts with your ${formatAmount(amount)} of delegations.`] };
  }
  const { stakedAmount = 0n, delegatedTokens = 0n } = (await client.actor('validator', validator)) ?? {};
  const note = `This vote counts with the validator's own ${formatAmount(stakedAmount)}, and with up to ${formatAmount(delegatedTokens)} of delegators who do not vote.`;
  return { quote: { amount: stakedAmount + delegatedTokens, basis: String(stakedAmount) }, notes: [note] };
}

async function draftPayment(context: Context, typed: string, asked: Asked): Promise<Draft> {
  const { address: to } = readRecipient(typed, await client.addressPrefix());
  const build = (amount: bigint): Message => messages.send({ from: context.signer, to, amount });
  const { amount, notes } = await resolveSpending(context, asked, 1n, build);
  return { message: build(amount), quote: null, notes };
}

async function draftDelegation(context: Context, validator: string, asked: Asked): Promise<Draft> {
  const build = (amount: bigint): Message => messages.delegateStake({ signer: context.signer, validator, amount });
  const { amount, notes } = await resolveSpending(context, asked, max(1n, minimumDelegationOf(context.params)), build);
  return { message: build(amount), quote: null, notes };
}

async function draftRedelegation(context: Context, from: string, to: string, asked: Asked): Promise<Draft> {
  const { taken, moved, quote, notes } = await quoteSale(context, from, asked);
  const message = messages.redelegateStake({ signer: context.signer, validator: from, destination: to, amount: taken });
  if (moved === undefined) return { message, quote };
  // What a slash could take stays behind.
  const amount = BigInt(moved.amount);
  const percent = BigInt(context.params.get('double_sign_burn_percentage') ?? 0);
  const arrived = amount - max(1n, divideUp(amount * percent, 100n));
  return {
    message,
    moved: { ...moved, arrived: String(arrived) },
    quote: quote && { ...quote, basis: `${quote.basis} ${percent}` },
    notes,
  };
}

/**
 * "All" is the balance less the transaction's cost. Fees come from the balance, so a delegator also keeps those to
 * vote and to leave.
 * @param least an amount with which the message can succeed. Its cost is the same for any amount
 */
async function resolveSpending(
  { signer, params }: Context,
  asked: Asked,
  least: bigint,
  build: (amount: bigint) => Message,
): Promise<{ amount: bigint; notes: string[] }> {
  if (asked !== 'all') return { amount: asked, notes: [] };
  const { cost, balanceBefore, resultCode } = await client.dryRun(build(least), { signsText: true });
  // The review explains why even this fails.
  if (resultCode !== 0) return { amount: least, notes: [] };
  const fees = feesToLeave(signer, await readPositions(client, signer), params, [build(least)]);
  const vote = messages.voteOnReferendum({ signer, id: 1n, option: 'yes' });
  const kept = fees === 0n ? 0n : FEE_MARGIN * fees + RESERVED_VOTES * (await client.fee(vote));
  const amount = balanceBefore - cost.total - kept;
  if (amount <= 0n) throw new Error(`Nothing is left after ${formatAmount(cost.total + kept)} for fees.`);
  const note = `“All” keeps ${formatAmount(kept)} back, for the fees to vote, undelegate and withdraw.`;
  return { amount, notes: kept === 0n ? [] : [note] };
}

/** Rewards raise a delegation with every block, so the amount that the form showed is never quite all of it. */
async function quoteSale(
  { signer, params, waiting }: Context,
  validator: string,
  asked: Asked,
): Promise<{ taken: Asked; moved: Moved | undefined; quote: Quote | null; notes: string[] }> {
  const position = await readPosition(signer, validator);
  if (position === undefined) return { taken: asked, moved: undefined, quote: null, notes: [] };
  const { value, shares } = position;
  // Rounding can make a delegation worth one millionth less than was paid.
  const taken = asked === 'all' || asked === value + 1n || isNearlyAll(asked, value, params) ? 'all' : asked;
  if (taken !== asked && waiting.some((one) => isDelegatingTo(one, validator)))
    throw new Error(
      'An earlier transaction is still waiting, and would add to this delegation. Try again after it, or choose All to take both.',
    );
  const quote = taken === 'all' ? { amount: value, basis: String(shares) } : { amount: taken, basis: '' };
  const minimum = formatAmount(minimumDelegationOf(params));
  const note = `Less than the minimum of ${minimum} would stay delegated, so this takes all of it. To keep a delegation, go back and take less.`;
  return { taken, moved: { amount: String(quote.amount) }, quote, notes: taken === asked ? [] : [note] };
}

async function readPosition(delegator: string, validator: string): Promise<Delegation | undefined> {
  return (await client.delegations({ delegator, validator }).next()).value ?? undefined;
}
