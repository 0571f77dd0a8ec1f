import type { ParsedRequest, RpcCall } from '#actors/pocket/relay/wire/json-rpc.ts';
import { CodedError, hasCode } from '#runtime/errors.ts';
import { toErrorResponse } from './core/error-response.ts';
import { joinResponses } from './core/rpc/rpc-exchange.ts';
import type { Delivery } from './delivery.ts';
import { gatewayError, MAY_BE_EXECUTED } from './errors.ts';
import type { Answer, RelayResult } from './relay-call.ts';
import { deliver } from './tracker/deliver.ts';
import type { Heads } from './tracker/heads.ts';
import type { Attempt, TrackedCall } from './tracker/tracked-call.ts';

const GATEWAY_LIMIT = 'The gateway had no room for the request or its response: raise gateway.max_buffered_bytes.';
const SERVICER_LIMIT =
  'The servicer had no room for the response: its operator can raise servicer.max_buffered_bytes or max_streams.';

/** Puts the client's response together. Each call of a batch has its own outcome. @throws as `Dispatcher.relay` does */
export function conclude(delivery: Delivery, heads: Heads): RelayResult {
  const { call, calls, isRead, opaqueResult, poorResult, error, hasLackedRoom } = delivery;
  if (opaqueResult !== undefined) return opaqueResult;
  if (call.signal?.aborted) throw gatewayError('GATEWAY_CANCELLED');
  const first = calls.find(hasAnswer)?.best;
  if (first !== undefined) return join(delivery, first, heads);
  const isLacking = calls.some((one) => one.isLacking);
  if (call.request.rpc.isBatch && isLacking && isRead) return join(delivery, undefined, heads);
  if (poorResult !== undefined && error === undefined && !isLacking && !hasLackedRoom) return poorResult;
  throw explain(delivery, isRead ? calls[0] : undefined);
}

function hasAnswer({ best }: TrackedCall): boolean {
  return best !== undefined;
}

/** @param first provides the headers, and the whole response if that has every answer as it is */
function join(delivery: Delivery, first: Attempt | undefined, heads: Heads): RelayResult {
  const { calls, unmatched, epoch } = delivery;
  const answers = new Map<RpcCall, Answer>();
  let isUnchanged = first?.reply.isInWhole === true;
  for (const one of calls) {
    const answer = one.best === undefined ? fail(delivery, one) : deliver(one, heads, epoch);
    answers.set(one.call, answer);
    isUnchanged &&= one.best?.result === first?.result && answer.text === one.best?.reply.text;
  }
  const { response, servicer = '' } = first?.result ?? {};
  const joined = isUnchanged
    ? response!
    : joinResponses(findShape(delivery), [...answers.values(), ...unmatched], response);
  return unmatched.length > 0 ? { response: joined, servicer } : { response: joined, servicer, answers };
}

/** The request whose form the response has. CometBFT answers a batch of one call with an object. */
function findShape({ call: { request }, calls }: Delivery): ParsedRequest {
  const isUnwrapped = request.rpc.callCount === 1 && calls[0]?.attempts.some(({ reply }) => reply.isUnwrapped);
  return isUnwrapped ? { ...request, rpc: { ...request.rpc, isBatch: false } } : request;
}

function fail(delivery: Delivery, one: TrackedCall): Answer {
  const { text } = toErrorResponse(explain(delivery, one), {
    form: 'json-rpc',
    isBatch: false,
    calls: [one.call],
    callCount: 1,
  });
  return { text, outcome: 'no-block', servicer: '' };
}

function explain(delivery: Delivery, one: TrackedCall | undefined): CodedError {
  const { error, lastFailure, mayBeDone, isRead } = delivery;
  const isWrite = one === undefined ? !isRead : one.requirement.subject.kind === 'write';
  if (isWrite && mayBeDone) return explainLostWrite(delivery);
  if (error !== undefined) return error;
  if (delivery.hasLackedRoom) return gatewayError('GATEWAY_FULL', GATEWAY_LIMIT);
  if (one?.isLacking)
    return gatewayError('GATEWAY_BLOCK_UNAVAILABLE', `The call requires block ${one.requirement.height}.`);
  if (lastFailure === 'RELAY_REQUEST_FORBIDDEN' && !mayBeDone)
    return gatewayError(
      'GATEWAY_METHOD_DENIED',
      'The servicers do not serve it. A servicer decides that with allowed_methods and denied_methods in servicer.services.',
    );
  const advice = lastFailure.startsWith('RELAY_NO_ROOM') ? ` ${SERVICER_LIMIT} Retry shortly.` : '';
  return gatewayError('GATEWAY_NO_ANSWER', `Last failure: ${lastFailure}.${advice}`);
}

/** Never GATEWAY_FULL, whose status and Retry-After would make a client repeat the write. */
function explainLostWrite({ error, lastFailure, hasLackedRoom }: Delivery): CodedError {
  if (hasCode(error, 'GATEWAY_ANSWER_TOO_LARGE'))
    return new CodedError('GATEWAY_ANSWER_TOO_LARGE', `The response is too large. ${MAY_BE_EXECUTED}`);
  const sentences = [`Last failure: ${lastFailure}.`];
  if (hasLackedRoom) sentences.push(GATEWAY_LIMIT);
  if (lastFailure.startsWith('RELAY_NO_ROOM')) sentences.push(SERVICER_LIMIT);
  return gatewayError('GATEWAY_NO_ANSWER', [...sentences, MAY_BE_EXECUTED].join(' '));
}
