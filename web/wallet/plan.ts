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

/** A transaction whose dry run has succeeded. */
export interface Plan extends Draft {
  readonly memo: string;
  readonly maxFee: bigint;
  readonly dryRun: DryRun;
  /** The holder must accept them before signing. */
  readonly warnings: readonly string[];
  /** A risk to the network, of which the command warns too. */
  readonly caution: string | undefined;
  /** What the wallet's prompt will say, apart from its last block and its ID. */
  readonly prompt: string;
}

/** @throws an error whose message is for the holder */
export async function planTransaction(signer: string, intent: Intent, answers: Answers): Promise<Plan> {
  const { memo = '', to = '' } = answers;
  const params = await client.params();
  const draft = await draftMessage({ signer, params }, intent, answers);
  const typedAddresses = [to.trim()];
  // A wrong address is named before any other mistake.
  refuseBurn(findHazards([draft.message], { typedAddresses }));
  const transaction = await client.prepare(draft.message, { memo, signsText: true });
  const dryRun = await client.dryRun(transaction);
  if (dryRun.resultCode !== 0) throw new Error(`This would fail. ${explain(dryRun.error)}`);
  const state = await readReviewState(client, [draft.message], { typedAddresses, forecast: dryRun });
  const hazards = findHazards([draft.message], state);
  refuseBurn(hazards);
  const warnings = hazards.map(({ problem, remedy }) => `${explain(problem)} ${remedy}.`);
  const [caution] = describeLargeValidators([draft.message], state).map(explain);
  const lines = transactionText(transaction, await client.notation()).split('\n');
  const prompt = lines.filter((line) => !LATER_LINES.test(line)).join('\n');
  return { ...draft, memo, maxFee: transaction.maxFee!, dryRun, warnings, caution, prompt };
}

/** Nobody opens a wallet in order to burn tokens, so this hazard cannot be accepted. */
function refuseBurn(hazards: readonly Hazard[]): void {
  const burn = hazards.find(({ code }) => code === 'ADDRESS_UNSPENDABLE');
  if (burn !== undefined) throw new Error(`You cannot pay here: ${burn.problem}.`);
}
