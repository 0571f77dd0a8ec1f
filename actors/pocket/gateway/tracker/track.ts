import type { RpcCall } from '#actors/pocket/relay/wire/json-rpc.ts';
import { isRead } from '../core/read-calls.ts';
import { parseHash } from '../core/rpc/block-number.ts';
import { withCalls } from '../core/rpc/rpc-exchange.ts';
import type { Delivery } from '../delivery.ts';
import type { Backend } from '../route-picker.ts';
import { exceeds, type Height } from './core/height.ts';
import { findSubject, isOnChain, type Subject, toRequirement } from './core/requirement.ts';
import type { Heads } from './heads.ts';
import { TrackedCall } from './tracked-call.ts';

/** A longer call is not remembered as a poll. */
const MAX_PARAMS_LENGTH = 200;
const OPAQUE: Subject = { kind: 'opaque' };

/** Refreshes the heights, and fixes the requirement of each call that expects a response. */
export async function trackCalls(
  delivery: Delivery,
  backends: readonly Backend[],
  heads: Heads,
  nowMs: number,
): Promise<void> {
  const { request, isClientsChoice, isProbe, minBlock, clientId, servicer } = delivery.call;
  const tracker = backends[0]?.tracker;
  if (tracker === undefined || isClientsChoice || request.rpc.form !== 'json-rpc') return;
  const calls = request.rpc.calls.filter(({ id }) => id !== undefined);
  const subjects = calls.map((one) => subjectOf(delivery, one));
  const { announced } = tracker.tags.latest;
  const keys = calls.map((one, i) =>
    servicer === undefined ? findPollKey(one, subjects[i]!, announced, clientId) : undefined,
  );
  const isPolling = subjects.every(({ isPending }, i) => isPending || tracker.polls.find(keys[i], nowMs));
  if (!isProbe) await heads.refresh(backends, subjects, isPolling);
  const isTracked = isProbe || tracker.hasHeights;
  // A hint that has come during the refresh is part of the epoch, but not of the requirements.
  const epoch = heads.hasHints(tracker) ? undefined : tracker.epoch;
  const tracked = subjects.map((one, i) => {
    const subject = isTracked || !(isOnChain(one) || one.isPending) ? one : OPAQUE;
    const isShown = typeof one.block === 'object' && heads.hasShown(tracker, one.block.hash);
    const poll = isShown ? undefined : tracker.polls.find(keys[i], nowMs);
    const requirement = toRequirement(subject, tracker, delivery.settings, { minBlock, poll, isShown });
    return new TrackedCall(calls[i]!, requirement, keys[i]);
  });
  delivery.onTracked(tracked, epoch);
}

/** Remembers what a call has not found, so that N5 can decide about the next poll for it. */
export function notePoll({ call, requirement, best, pollKey, isSettled }: TrackedCall, atMs: number): void {
  if (best === undefined) return;
  const { backend, reply, rule } = best;
  const { polls, reorganizations } = backend.tracker;
  const absentUpTo = reorganizations === requirement.reorganizations ? requirement.announced : undefined;
  // A transaction that a node has just accepted is too new to be pruned.
  const sent = call.method === 'eth_sendRawTransaction' ? parseHash(reply.json.result) : null;
  if (sent !== null) polls.note(toReceiptKey(sent), { absentUpTo: undefined, owner: undefined, atMs });
  if (pollKey === undefined) return;
  const isMissing = reply.json.result === null || reply.summary.outcome === 'no-block';
  if (isMissing && (isSettled || rule !== 'Z4')) polls.note(pollKey, { absentUpTo, owner: backend.owner, atMs });
  else if (typeof requirement.subject.block !== 'bigint') polls.end(pollKey);
}

function subjectOf({ call: { request }, settings, isRead: hasOnlyReads }: Delivery, call: RpcCall): Subject {
  return hasOnlyReads || isRead(withCalls(request, [call]), settings.reads)
    ? findSubject(call, request.path)
    : { kind: 'write' };
}

/** Undefined if the call cannot be a poll. A client that has waited for one block will wait for the next. */
function findPollKey(
  { method, paramsText }: RpcCall,
  { kind, block }: Subject,
  announced: Height,
  clientId = '',
): string | undefined {
  if (typeof block === 'bigint') return exceeds(block, announced) ? `${method} for ${clientId}` : undefined;
  if (kind !== 'transaction' && typeof block !== 'object') return undefined;
  return paramsText && paramsText.length <= MAX_PARAMS_LENGTH ? `${method} ${paramsText}` : undefined;
}

function toReceiptKey(hash: string): string {
  return `eth_getTransactionReceipt ["${hash}"]`;
}
