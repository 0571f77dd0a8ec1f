import { transactionText } from '#chain/transactions/signed-text.ts';
import type { DryRun } from '#sdk/client/queries/types.ts';
import { findHazards } from '#sdk/client/review/find-hazards.ts';
import { describeLargeValidators } from '#sdk/client/review/powers.ts';
import { readReviewState } from '#sdk/client/review/read-state.ts';
import type { Hazard } from '#sdk/client/review/types.ts';
import { client } from './client.ts';
import { type Draft, draftMessage } from './draft.ts';
import { explain } from './explain.ts';
import type { Answers, Intent } from './intent.ts';

/** The lines of the signed text that are fixed only when it is signed. */
const LATER_LINES = /^(?:Last block|ID): /;

/** A message, with all that the holder has entered for it. */
interface Order extends Draft {
  readonly memo: string;
  readonly typedAddresses: readonly string[];
}

/** A transaction whose dry run has succeeded. */
export interface Plan extends Order {
  readonly maxFee: bigint;
  readonly dryRun: DryRun;
  /** The holder must accept them before signing. */
  readonly hazards: readonly Hazard[];
  /** A risk to the network, of which the command warns too. */
  readonly caution: string | undefined;
  /** What the wallet's prompt will say, apart from its last block and its ID. */
  readonly prompt: string;
}

/** @throws an error whose message is for the holder */
export async function planTransaction(signer: string, intent: Intent, answers: Answers): Promise<Plan> {
  const { memo = '', to = '' } = answers;
  const draft = await draftMessage({ signer, params: await client.params() }, intent, answers);
  const typedAddresses = [to.trim()];
  // A wrong address is named before any other mistake.
  refuseWaste(findHazards([draft.message], { typedAddresses }));
  return reviewOrder({ ...draft, memo, typedAddresses });
}

/** Reviews a message on the latest state. @throws an error whose message is for the holder */
export async function reviewOrder(order: Order): Promise<Plan> {
  const { message, memo, typedAddresses } = order;
  const transaction = await client.prepare(message, { memo, signsText: true });
  const dryRun = await client.dryRun(transaction);
  if (dryRun.resultCode !== 0) throw new Error(`Nothing was sent, because this would fail. ${explain(dryRun.error)}`);
  const state = await readReviewState(client, [message], { typedAddresses, forecast: dryRun });
  const hazards = findHazards([message], state);
  refuseWaste(hazards);
  const [caution] = describeLargeValidators([message], state).map(explain);
  const lines = transactionText(transaction, await client.notation()).split('\n');
  const prompt = lines.filter((line) => !LATER_LINES.test(line)).join('\n');
  return { ...order, maxFee: transaction.maxFee!, dryRun, hazards, caution, prompt };
}

/** Nobody opens a wallet in order to burn tokens, or to cast an empty vote, so these hazards cannot be accepted. */
function refuseWaste(hazards: readonly Hazard[]): void {
  for (const { code, problem, remedy } of hazards) {
    if (code === 'ADDRESS_UNSPENDABLE') throw new Error(`You cannot pay here: ${problem}.`);
    if (code === 'VOTE_WITHOUT_STAKE') throw new Error(`${problem}. ${remedy}.`);
  }
}
