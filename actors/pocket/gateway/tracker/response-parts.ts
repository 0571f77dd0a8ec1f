import type { HttpResponse } from '#chain/relays/relay.ts';
import { OUTAGES } from '../core/response-check.ts';
import { classifyError, describeError } from '../core/rpc/error-kind.ts';
import { type CallResponse, matchResponses, readResponses } from '../core/rpc/rpc-exchange.ts';
import { isOnChain } from './core/requirement.ts';
import { type Exchange, WITNESS_ID } from './exchange.ts';

/** A backend that has refused a batch counts as one node for this long. */
const REFUSAL_MS = 60_000;
const DOUBTFUL_REFUSAL_MS = 1_000;
const OPENING_BRACE = 0x7b;

/** The response to an exchange, taken apart. */
export interface ResponseParts {
  /** The response to each plan, and then that to the witness. */
  readonly matched: readonly (CallResponse | undefined)[];
  readonly unmatched: readonly CallResponse[];
  /** True if each call has a response of its own, and there are no others. */
  readonly isAnswered: boolean;
  /** True if a batch of one call is answered with an object. */
  readonly isUnwrapped?: boolean;
  /** Set if a batch with a witness has lost a call, or has only errors. */
  readonly batchFailure?: { readonly status: number; readonly error: unknown };
}

export const NO_PARTS: ResponseParts = { matched: [], unmatched: [], isAnswered: false };

export function splitResponse({ request, ids, hasWitness }: Exchange, { status, body }: HttpResponse): ResponseParts {
  if (ids.length === 0) return NO_PARTS;
  const { isBatch } = request.rpc;
  const responses = readResponses(body, isBatch);
  const matches = matchResponses(hasWitness ? [...ids, WITNESS_ID] : ids, responses);
  const isComplete = !matches.includes(undefined);
  const isAnswered = status === 200 && isComplete && matches.length === responses.length;
  // One error may answer a whole batch.
  const common = responses.length === 1 && (!isBatch || responses[0]!.json.error) ? responses[0] : undefined;
  const matched = matches.map((one) => one ?? common);
  const isUnwrapped = isBatch && isComplete && body[0] === OPENING_BRACE;
  const parts = { matched, unmatched: isAnswered ? [] : findUnmatched(responses, matched), isAnswered, isUnwrapped };
  if (!hasWitness || (isComplete && responses.some(({ json }) => !json.error))) return parts;
  return { ...parts, batchFailure: { status, error: responses.find(({ json }) => json.error)?.json.error } };
}

export function hasChainResults({ plans }: Exchange, { matched }: ResponseParts): boolean {
  return plans.some(({ requirement }, i) => isOnChain(requirement.subject) && matched[i]?.json.result !== undefined);
}

/** Learns which batches the backend takes. If it has `refused` the gateway's, it should get the calls alone. */
export function noteBatch(
  { backend: { view }, hasWitness }: Exchange,
  parts: ResponseParts,
  nowMs: number,
): 'refused' | undefined {
  if (!hasWitness) return undefined;
  const size = parts.matched.length;
  if (parts.batchFailure === undefined) {
    view.acceptedBatch = Math.max(view.acceptedBatch, size);
    return undefined;
  }
  const { status, error } = parts.batchFailure;
  const namesBatch = /batch/i.test(describeError(error));
  const isOutage = OUTAGES.has(status) || classifyError(null, error) === 'quota';
  const hasOtherCause = isOutage || size <= view.acceptedBatch || (view.isBalanced && parts.isAnswered);
  if (hasOtherCause && !namesBatch) return undefined;
  // Errors for each call may be a passing failure, so they count only briefly.
  const isCertain = namesBatch || !parts.isAnswered;
  view.refusedBatch = { size, untilMs: nowMs + (isCertain ? REFUSAL_MS : DOUBTFUL_REFUSAL_MS) };
  return 'refused';
}

function findUnmatched(responses: readonly CallResponse[], matched: ResponseParts['matched']): CallResponse[] {
  const used = new Set(matched);
  return responses.filter((one) => !used.has(one));
}
