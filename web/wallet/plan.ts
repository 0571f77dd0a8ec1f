import { messageJson, type TypedMessageJson } from '#chain/transactions/message-codecs.ts';
import { transactionText } from '#chain/transactions/signed-text.ts';
import type { DryRun } from '#sdk/client/queries/types.ts';
import { findHazards } from '#sdk/client/review/find-hazards.ts';
import { describeLargeValidators } from '#sdk/client/review/powers.ts';
import { readReviewState } from '#sdk/client/review/read-state.ts';
import type { Hazard } from '#sdk/client/review/types.ts';
import { prepareTransaction } from '#sdk/client/transactions/prepare.ts';
import { isRepeatedBy, type Waiting } from '../data/waiting.ts';
import { client } from './client.ts';
import { type Draft, draftMessage } from './draft.ts';
import { explain } from './explain.ts';
import type { Answers, Intent } from './intent.ts';
import { readOwnWaiting } from './own-waiting.ts';

/** The lines of the signed text that are fixed only when it is signed. */
const LATER_LINES = /^(?:Last block|ID): /;

/** All that the holder has chosen and typed. It has no figure of the chain, so it cannot go out of date. */
export interface Order {
  readonly signer: string;
  readonly intent: Intent;
  readonly answers: Answers;
}

/** A transaction whose dry run has succeeded. */
export interface Plan extends Draft {
  readonly order: Order;
  readonly json: TypedMessageJson;
  readonly memo: string;
  readonly maxFee: bigint;
  readonly dryRun: DryRun;
  /** The holder must accept them before signing. */
  readonly hazards: readonly Hazard[];
  /** Waiting transactions that do the same. The holder must accept them too. */
  readonly duplicates: readonly Waiting[];
  /** A risk to the network, of which the command warns too. */
  readonly caution: string | undefined;
  /** What the wallet's prompt will say, apart from its last block and its ID. */
  readonly prompt: string;
}

/** Drafts an order and reviews it, both on the latest state. @throws an error whose message is for the holder */
export async function planTransaction(order: Order): Promise<Plan> {
  const { signer, intent, answers } = order;
  const { memo = '', to = '' } = answers;
  // First, so that a transaction that is committed meanwhile is either still listed or already in the figures.
  const [params, waiting] = await Promise.all([client.params(), readOwnWaiting(signer)]);
  const draft = await draftMessage({ signer, params, waiting }, intent, answers);
  const { message } = draft;
  const typedAddresses = [to.trim()];
  // A wrong address is named before any other mistake.
  refuseWaste(findHazards([message], { typedAddresses }));
  // `client.prepare` would refuse the hazards that the holder is about to be shown.
  await client.waitUntilReady();
  const transaction = await prepareTransaction(client, message, { memo, signsText: true });
  const dryRun = await client.dryRun(transaction);
  if (dryRun.resultCode !== 0) throw new Error(`Nothing was sent, because this would fail. ${explain(dryRun.error)}`);
  const state = await readReviewState(client, [message], { typedAddresses, forecast: dryRun });
  const hazards = findHazards([message], state);
  refuseWaste(hazards);
  const [caution] = describeLargeValidators([message], state).map(explain);
  const lines = transactionText(transaction, await client.notation()).split('\n');
  const prompt = lines.filter((line) => !LATER_LINES.test(line)).join('\n');
  const json = { type: message.type, fields: messageJson(message) } as TypedMessageJson;
  const duplicates = waiting.filter((one) => isRepeatedBy(one, json, memo));
  return { ...draft, order, json, memo, maxFee: transaction.maxFee!, dryRun, hazards, duplicates, caution, prompt };
}

/** Nobody opens a wallet in order to burn tokens, or to cast an empty vote, so these hazards cannot be accepted. */
function refuseWaste(hazards: readonly Hazard[]): void {
  for (const { code, problem, remedy } of hazards) {
    if (code === 'ADDRESS_UNSPENDABLE') throw new Error(`You cannot pay here: ${problem}.`);
    if (code === 'VOTE_WITHOUT_STAKE') throw new Error(`${problem}. ${remedy}.`);
  }
}
