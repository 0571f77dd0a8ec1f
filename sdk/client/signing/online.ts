/** The review of a client that has a node. */

import type { Connection, RequestOptions } from '#api/client/connection.ts';
import { listPeers } from '#api/routes/node.ts';
import type { DryRunResult } from '#api/routes/transactions/dry-run.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { unlessUnavailable } from '#runtime/errors.ts';
import type { QueryClient } from '../queries/query-client.ts';
import { toDryRun } from '../queries/results.ts';
import type { DryRun } from '../queries/types.ts';
import { messagesDecidedBy } from '../review/decided-messages.ts';
import { findHazards } from '../review/find-hazards.ts';
import { addsValidator } from '../review/powers.ts';
import { readReviewState } from '../review/read-state.ts';
import type { Hazard, SignerKnowledge } from '../review/types.ts';
import { checkPrefixes } from '../transactions/build.ts';
import { settledDryRun, tryDryRun, wouldFail } from '../transactions/forecast.ts';
import { type PrepareOptions, prepareTransaction } from '../transactions/prepare.ts';
import { RecentChain, requestOptionsOf } from '../transactions/recent-chain.ts';
import { addKnowledge, knowledgeOf } from './knowledge.ts';
import { markPrepared } from './offline.ts';
import { type HazardOptions, openHazards, refuseHazards } from './refuse.ts';
import { isClearedPayment, isPayment } from './screen-payment.ts';

export interface SignOptions extends PrepareOptions, HazardOptions {}

/** Returns only if the options allow every hazard of the message. @throws the code of a hazard, NODE_* */
export async function reviewForSigning(node: QueryClient, message: Message, options: SignOptions): Promise<void> {
  const { hazards, forecast } = await review(node, message, options);
  // As for a transaction that has failed in its block.
  refuseHazards(hazards, options, wouldFail(forecast) ? { code: forecast!.result_code } : {});
}

/** It leaves the refusal of a failure to `signTransaction`, because the caller may only want the transaction's dry run. */
export async function reviewForPreparing(node: QueryClient, message: Message, options: SignOptions): Promise<void> {
  const open = openHazards((await review(node, message, options)).hazards, options);
  refuseHazards(
    open.filter(({ code }) => code !== 'TX_REFUSED'),
    {},
  );
  markPrepared(message, open);
}

async function review(
  node: QueryClient,
  message: Message,
  options: SignOptions,
): Promise<{ hazards: Hazard[]; forecast: DryRunResult | null }> {
  const recent = RecentChain.of(node);
  // The state of a node that is behind would mislead.
  await recent.health(options);
  await checkPrefixes(message, () => node.addressPrefix(options));
  if (isPayment(message) && (await isClearedPayment(node, message, options))) return { hazards: [], forecast: null };
  const draft = await prepareTransaction(node, message, options, recent);
  const forecast = await (options.allow?.includes('TX_REFUSED') ? tryDryRun : settledDryRun)(node, draft, options);
  return { hazards: await readHazards(node, message, forecast && toDryRun(forecast), options), forecast };
}

export async function readHazards(
  node: QueryClient,
  message: Message,
  forecast: DryRun | null,
  options: RequestOptions & SignerKnowledge,
): Promise<Hazard[]> {
  const request = requestOptionsOf(options);
  const known = knowledgeOf(message, options);
  const [state, running] = await Promise.all([
    readReviewState(node, [message], { ...known, forecast }, request),
    messagesDecidedBy(message).some(addsValidator) ? readNodeKey(node, request) : null,
  ]);
  // Only the state tells whose stake an edit raises.
  const outputs = state.chain!.actors.map(({ outputAddr }) => outputAddr);
  const runningValidators = [...(known.runningValidators ?? []), ...(running === null ? [] : [running])];
  return findHazards([message], { ...state, ...addKnowledge({ ...known, runningValidators }, [], outputs) });
}

/** The validator key of the node that takes the transaction. Null if it does not tell, or another could take it. */
export async function readNodeKey(node: Connection, options?: RequestOptions): Promise<string | null> {
  if (node.urlCount > 1) return null;
  return (await unlessUnavailable(node.call(listPeers, undefined, options)))?.self.address ?? null;
}
