import { invariant } from '../../../../../runtime/errors.ts';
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
  /** The highest block that the node is known to have had when it ran the call. */
  readonly view: Height;
  /** The head, and the block at the call's tag, that the backend reported before the call was sent. */
  readonly head: Height;
  readonly tagged: Height;
  /** For a call by hash: the block's number, if the backend has just returned that block. */
  readonly located: Height;
  /** How the answer fits the reports of others. `refuted` is another chain, a replaced branch or a false head. */
  readonly conflict: 'none' | 'disputed' | 'refuted';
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
  if (outcome === 'invalid') return mayBlameNumber(requirement, evidence, outcome) ? 'T1' : 'E2';
  if (kind === 'head' && outcome === 'result') return verifyHead(requirement, evidence, summary);
  // A backend that has not finalized a block may have another one at its height.
  if (isFinalityTag(requirement.tag) && !reaches(evidence.tagged, evidence.pinned ?? requirement.height)) return 'B3';
  if (isExecuted(outcome)) return verifyResult(requirement, evidence, summary);
  return verifyNullOrError(requirement, evidence, outcome);
}

/** True if even a result does not show that the backend had the required block. */
export function needsView({ subject: { kind, block }, tag, height }: Requirement, pinned: Height): boolean {
  // A part of a longer read requires a later block than the one that it names.
  if (typeof block === 'bigint' && exceeds(height, block)) return true;
  // Some nodes end a range at their own head.
  if (kind === 'range') return typeof block !== 'object';
  // Every node has some block for a tag.
  return kind !== 'head' && tag !== undefined && pinned === undefined;
}

function verifyHead({ subject, height }: Requirement, { conflict }: Evidence, { number }: Summary): Rule {
  // A low height is raised to the requirement. A low block cannot be.
  const canRaise = subject.returns === 'height' && number !== undefined;
  if (!reaches(number, height) && !canRaise) return 'B2';
  return conflict === 'disputed' ? 'R6' : 'R2';
}

function verifyNullOrError(requirement: Requirement, evidence: Evidence, outcome: Outcome): Rule {
  if (!hadBlock(requirement, evidence)) {
    if (asksForFutureBlock(requirement)) return 'N3'; // "Not found" may be right.
    return 'B5'; // This backend may only lag.
  }
  if (mayBlameNumber(requirement, evidence, outcome)) return 'T1';
  if (outcome === 'pruned' || outcome === 'no-block') return 'N1'; // Another backend may still store it.
  return 'N2';
}

function verifyResult(requirement: Requirement, evidence: Evidence, summary: Summary): Rule {
  const { outcome } = summary;
  if (outcome === 'empty' && typeof requirement.subject.block === 'object') {
    if (evidence.located === undefined || !reaches(evidence.view, evidence.located)) return 'Z2';
  } else if (!hadBlock(requirement, evidence)) {
    if (outcome === 'empty') return 'Z1';
    if (needsView(requirement, evidence.pinned)) return 'B4';
  }
  if (evidence.conflict === 'disputed') return 'R6';
  if (outcome === 'call') return 'E2';
  return verifyFinality(requirement, evidence, summary);
}

/** Decides whether an accepted result may be stored. */
function verifyFinality(requirement: Requirement, evidence: Evidence, { outcome, number }: Summary): Rule {
  const { subject, tag, agreed, finalityDepth } = requirement;
  const { kind, block } = subject;
  if (!subject.isFixed || tag !== undefined) return 'R3';
  if (kind === 'constant') return 'R4';
  // A hash fixes a block's content, but a node may index its logs late.
  if (typeof block === 'object' && kind !== 'range' && outcome === 'result') return 'R4';
  const last = typeof block === 'bigint' ? block : (number ?? evidence.located);
  if (last === undefined) return 'R3';
  const mayLackIndex = kind === 'range' && !exceeds(evidence.view, last);
  const head = mayLackIndex ? evidence.view : evidence.head;
  return reaches(lower(head, agreed), last + finalityDepth) ? 'R5' : 'R3';
}

function hadBlock({ height }: Requirement, { view, pinned }: Evidence): boolean {
  return reaches(view, pinned ?? height);
}

function asksForFutureBlock({ subject, tag, height, announced }: Requirement): boolean {
  return subject.kind !== 'range' && tag === undefined && exceeds(height, announced);
}

/** Even a null may mean that the chain has become shorter than the number, whereas a tag always names a block. */
function mayBlameNumber({ subject }: Requirement, { pinned, acceptsNumber }: Evidence, outcome: Outcome): boolean {
  if (pinned === undefined || subject.kind === 'range') return false;
  return outcome !== 'unknown' || !acceptsNumber;
}
