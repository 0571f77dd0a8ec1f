import { invariant } from '#runtime/errors.ts';
import { exceeds, type Height, lower, reaches } from './height.ts';
import { isFinalityTag, type Requirement } from './requirement.ts';
import type { Rule } from './rules.ts';
import { isExecuted, type Outcome, type Summary } from './summary.ts';

/** What is known about the backend that gave an answer. */
export interface Evidence {
  /** The number that was sent in place of the call's tag. */
  readonly pinned: Height;
  /** True if the backend has had a result for this method with such a number. */
  readonly acceptsNumber: boolean;
  /** The highest block that the node is known to have had when it ran the call. `BoundsCheck` may lower it. */
  view: Height;
  /** The head, and the block at the call's tag, that the backend reported before the call was sent. */
  readonly head: Height;
  readonly tagged: Height;
  /** True if it refuses to report any head, as an endpoint only for traces does. */
  readonly isHeadless: boolean;
  /** For a call by hash: the block's number, if the backend has just returned that block. */
  readonly located: Height;
  /** How the answer fits the reports of others. `refuted` is another chain, a replaced branch or a false head. */
  readonly conflict: 'none' | 'disputed' | 'refuted';
  /** True if the backend is known to refuse this call for a block that it lacks. `BoundsCheck` sets this and `history`. */
  refusesMissing: boolean;
  /** Whether it keeps the oldest data that the call reads, or as much of it as any backend. `assumed` lacks a search. */
  history: 'kept' | 'assumed' | 'unknown' | 'pruned';
}

/** Returns the rule that decides what may be done with an answer. It reads no clock and no tracker. */
export function verify(requirement: Requirement, evidence: Evidence, summary: Summary): Rule {
  const { outcome } = summary;
  const { kind } = requirement.subject;
  invariant(evidence.pinned === undefined || requirement.tag !== undefined, 'a number replaces only a tag');
  if (kind === 'write') return 'R1'; // It is never sent again.
  if (evidence.conflict === 'refuted') return 'B1';
  // These errors do not depend on the blocks that a backend has.
  if (outcome === 'quota' || outcome === 'unsupported' || outcome === 'syncing') return 'E1';
  if (isMistake(requirement, evidence, outcome)) return mayBlameNumber(requirement, evidence, outcome) ? 'T1' : 'E2';
  if (kind === 'head' && outcome === 'result') return verifyHead(requirement, evidence, summary);
  // A backend that has not finalized a block may have another one at its height.
  if (isFinalityTag(requirement.tag) && !reaches(evidence.tagged, evidence.pinned ?? requirement.height)) return 'B3';
  if (isExecuted(outcome)) return verifyResult(requirement, evidence, summary);
  return verifyNullOrError(requirement, evidence, outcome);
}

/**
 * The block that a backend must have reported as its head before a call for state at a number. Some nodes answer for a
 * block that they have not executed yet, from older state. At `safe` and `finalized`, B3 requires a report already.
 */
export function findStateBlock({ subject: { kind, block }, tag }: Requirement, pinned: Height): Height {
  if (kind !== 'state') return undefined;
  if (tag === 'latest') return pinned;
  return typeof block === 'bigint' ? block : undefined;
}

/** True if even a result does not show that the backend had the required block. */
export function needsView({ subject: { kind, block, isPending }, tag, height }: Requirement, pinned: Height): boolean {
  // A part of a longer read requires a later block than the one that it names.
  if (typeof block === 'bigint' && exceeds(height, block)) return true;
  // Some nodes end a range at their own head.
  if (kind === 'range') return typeof block !== 'object';
  // Every node has some block for a tag.
  if (isPending) return true;
  return kind !== 'head' && tag !== undefined && pinned === undefined;
}

/**
 * True if the backend's own report is evidence enough, although the node that runs the call may lag behind it. Two
 * owners rarely return the same spurious error, and a pending state needs one pool, and so one node, anyway.
 */
export function trustsReport({ subject, hasUnknownHash }: Requirement, outcome: Outcome | undefined): boolean {
  if (subject.isPending) return true;
  if (outcome === 'no-block') return hasUnknownHash;
  return (outcome === 'unknown' || outcome === 'invalid') && (subject.kind !== 'range' || hasUnknownHash);
}

/** True if the error shows that every backend would refuse the call as it was sent. */
function isMistake(requirement: Requirement, evidence: Evidence, outcome: Outcome): boolean {
  if (outcome !== 'invalid') return outcome === 'skipped';
  // Some nodes call a range invalid if it passes their own head.
  return requirement.subject.first === undefined || hadBlock(requirement, evidence, outcome);
}

function verifyHead({ subject, height }: Requirement, { conflict }: Evidence, { number }: Summary): Rule {
  // A low height is raised to the requirement. A low block cannot be.
  const canRaise = subject.returns === 'height' && number !== undefined;
  if (!reaches(number, height) && !canRaise) return 'B2';
  return conflict === 'disputed' ? 'R6' : 'R2';
}

function verifyNullOrError(requirement: Requirement, evidence: Evidence, outcome: Outcome): Rule {
  if (isStillMissing(requirement, evidence, outcome)) return 'N5';
  if (!hadBlock(requirement, evidence, outcome)) return verifyMissingBlock(requirement, outcome);
  if (mayBlameNumber(requirement, evidence, outcome)) return 'T1';
  // Another backend may still store it.
  if (outcome === 'pruned' || (outcome === 'no-block' && !requirement.hasUnknownHash)) return 'N1';
  // Some nodes return null for a range without logs.
  if (outcome === 'absent' && requirement.subject.first !== undefined && evidence.history === 'pruned') return 'Z3';
  if (outcome === 'absent' && mayHavePruned(evidence.history)) return 'Z4';
  return 'N2';
}

/** The backend may lack the block. That is the right answer only if no client has seen it. */
function verifyMissingBlock({ subject, tag, height, announced, future, poll }: Requirement, outcome: Outcome): Rule {
  if (outcome === 'absent' && subject.isNeverNull) return 'B5';
  // The client may know the next block from another gateway, unless it has been asking ahead of the chain.
  if (future !== undefined) return future === 'next' && poll === undefined ? 'N3' : 'N4';
  // A backend has reported the block, but it is not announced yet.
  if (subject.kind !== 'range' && tag === undefined && exceeds(height, announced)) return 'N3';
  return 'B5';
}

/** An earlier poll has had the second opinion and the check for pruning. */
function isStillMissing(requirement: Requirement, evidence: Evidence, outcome: Outcome): boolean {
  const { subject, poll, future, height } = requirement;
  if (poll === undefined || (outcome !== 'absent' && outcome !== 'no-block')) return false;
  if (typeof subject.block === 'bigint') return future !== undefined && subject.kind === 'block';
  return reaches(poll.absentUpTo, height) || hadBlock(requirement, evidence, outcome);
}

function verifyResult(requirement: Requirement, evidence: Evidence, summary: Summary): Rule {
  const { outcome } = summary;
  const violated = verifyUpperEnd(requirement, evidence, outcome) ?? verifyLowerEnd(requirement, evidence, outcome);
  if (violated !== undefined) return violated;
  if (evidence.conflict === 'disputed') return 'R6';
  if (outcome === 'call') return 'E2';
  return hasUncheckedStart(requirement, evidence) ? 'R3' : verifyFinality(requirement, evidence, summary);
}

/** Returns a rule if the backend may not have reached the call's last block. */
function verifyUpperEnd(requirement: Requirement, evidence: Evidence, outcome: Outcome): Rule | undefined {
  const { located, view, head, pinned, refusesMissing, isHeadless } = evidence;
  const mayMeanMissing = outcome === 'empty' && !refusesMissing;
  if (mayMeanMissing && typeof requirement.subject.block === 'object')
    return located !== undefined && reaches(view, located) ? undefined : 'Z2';
  if (hadBlock(requirement, evidence, outcome)) return undefined;
  if (mayMeanMissing) return 'Z1';
  const lacksReport = !isHeadless && !reaches(head, findStateBlock(requirement, pinned));
  return needsView(requirement, pinned) || lacksReport ? 'B4' : undefined;
}

/** Returns a rule if the backend may have pruned the call's first block. */
function verifyLowerEnd({ subject }: Requirement, { history }: Evidence, outcome: Outcome): Rule | undefined {
  // Even a range that has logs may have lost its beginning.
  const mayBeShort = outcome === 'empty' || (outcome === 'result' && subject.first !== undefined);
  if (!mayBeShort || !mayHavePruned(history)) return undefined;
  return history === 'pruned' ? 'Z3' : 'Z4';
}

function mayHavePruned(history: Evidence['history']): boolean {
  return history === 'unknown' || history === 'pruned';
}

/** True for a range that may lack its beginning, although no backend is known to have more. It is never cached. */
export function hasUncheckedStart({ subject }: Requirement, { history }: Evidence): boolean {
  return subject.first !== undefined && history === 'assumed';
}

/** Decides whether an accepted result may be stored. */
function verifyFinality(requirement: Requirement, evidence: Evidence, { outcome, number }: Summary): Rule {
  const { subject, tag, agreed, finalityDepth } = requirement;
  const { kind, block } = subject;
  if (!subject.isFixed || tag !== undefined) return 'R3';
  if (kind === 'constant') return 'R4';
  // A hash fixes a block's content, but a node may index its logs late.
  const isContent = kind === 'state' || (kind === 'block' && outcome === 'result');
  if (typeof block === 'object' && isContent) return 'R4';
  const last = typeof block === 'bigint' ? block : (number ?? evidence.located);
  if (last === undefined) return 'R3';
  const mayLackIndex = kind === 'range' && !exceeds(evidence.view, last);
  const head = mayLackIndex ? evidence.view : evidence.head;
  return reaches(lower(head, agreed), last + finalityDepth) ? 'R5' : 'R3';
}

function hadBlock(requirement: Requirement, { view, head, pinned }: Evidence, outcome: Outcome): boolean {
  return reaches(trustsReport(requirement, outcome) ? head : view, pinned ?? requirement.height);
}

/** Even a null may mean that the chain has become shorter than the number, whereas a tag always names a block. */
function mayBlameNumber({ subject }: Requirement, { pinned, acceptsNumber }: Evidence, outcome: Outcome): boolean {
  if (pinned === undefined || subject.kind === 'range') return false;
  return outcome !== 'unknown' || !acceptsNumber;
}
