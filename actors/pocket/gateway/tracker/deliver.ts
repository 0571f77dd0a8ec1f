import { invariant } from '#runtime/errors.ts';
import { formatBlockNumber } from '../core/rpc/block-number.ts';
import { formatResult } from '../core/rpc/rpc-exchange.ts';
import type { Answer } from '../relay-call.ts';
import { exceeds, type Height } from './core/height.ts';
import { isFinalityTag, isOnChain, type Requirement } from './core/requirement.ts';
import { isExecuted } from './core/summary.ts';
import { hasUncheckedStart } from './core/verify.ts';
import type { Heads } from './heads.ts';
import type { Reply } from './replies.ts';
import type { Attempt, TrackedCall } from './tracked-call.ts';

/** Returns a call's best answer, and notes what it shows to the client. @param epoch see `Delivery` */
export function deliver({ call, requirement, best }: TrackedCall, heads: Heads, epoch: number | undefined): Answer {
  invariant(best !== undefined && best.verdict !== 'reject', 'no client gets a rejected answer');
  const { backend, reply, verdict } = best;
  const { subject } = requirement;
  const { outcome, number } = reply.summary;
  const height = findShownHeight(requirement, reply);
  if (subject.kind === 'opaque') backend.tracker.epoch++;
  else if (isOnChain(subject) && isExecuted(outcome)) noteShown(requirement, best, height, heads);
  // R2 raises a low height.
  const isLow = subject.returns === 'height' && number !== undefined && exceeds(requirement.height, number);
  const isReusable = verdict !== 'retry' && !hasUncheckedStart(requirement, reply.evidence);
  return {
    text: isLow ? formatResult(call, `"${formatBlockNumber(requirement.height!)}"`) : reply.text,
    outcome,
    servicer: backend.address,
    owner: backend.owner,
    height: isOnChain(subject) ? height : null,
    isFinal: verdict === 'store',
    epoch: isReusable && lastsForEpoch(requirement, reply, height) ? epoch : undefined,
  };
}

function findShownHeight({ subject: { block }, tag }: Requirement, { evidence, summary }: Reply): Height {
  if (typeof block === 'bigint' && tag === undefined) return block;
  return evidence.pinned ?? summary.number ?? evidence.located;
}

/** No later request may get less than this answer shows. */
function noteShown(
  { subject: { kind, block }, tag }: Requirement,
  { backend, reply }: Attempt,
  height: Height,
  heads: Heads,
): void {
  const reported = kind === 'head' ? reply.summary.number : reply.evidence.pinned;
  if (tag !== undefined && reported !== undefined) backend.tracker.announce(tag, reported);
  else if (isFinalityTag(tag)) heads.showTag(backend, tag);
  // A range without a number and without logs shows no block.
  if (height === undefined && kind === 'range') return;
  heads.show(backend, height, typeof block === 'object' ? block.hash : reply.summary.hash, typeof block === 'bigint');
}

/** True if the answer stays right until a client learns something new. */
function lastsForEpoch({ subject, tag }: Requirement, { summary, evidence }: Reply, height: Height): boolean {
  if (summary.outcome !== 'result' && summary.outcome !== 'empty') return false;
  if (!isOnChain(subject) || subject.returns === 'height') return false;
  if (subject.block === 'earliest' || subject.first === 'earliest') return false;
  if (subject.kind !== 'range') return true;
  // An open range is longer a moment later.
  if (height === undefined || (tag !== undefined && tag !== subject.block)) return false;
  // A last block without logs may come from a late index.
  return summary.number === height || exceeds(evidence.view, height);
}
