import { min } from '../../../chain/encoding/bigint.ts';
import { isObject, type JsonObject } from '../../../relay/wire/json-text.ts';
import { type BlockId, parseBlockId, parseBlockNumber, parseHash, parseQuantity } from '../../core/rpc/block-number.ts';
import { classifyError, type ErrorKind } from '../../core/rpc/error-kind.ts';
import { isOnChain, type Requirement, type Subject } from './requirement.ts';

/**
 * From best to worst:
 * - `store`: deliver it, and it cannot change;
 * - `confirm`: ask another owner. It stands once that one agrees, or if there is none;
 * - `retry`: ask other owners. It stands only if none does better;
 * - `reject`: no client gets it.
 */
export const VERDICTS = ['store', 'deliver', 'confirm', 'retry', 'reject'] as const;
export type Verdict = (typeof VERDICTS)[number];

/** What is known about the backend that gave an answer. Unknown heights are -1. */
export interface Evidence {
  /** The number that was sent in place of the call's tag. */
  readonly pinned: bigint | undefined;
  /** The highest block that the node is known to have had when it ran the call. */
  readonly view: bigint;
  /** The head, and the block at the call's tag, that the backend reported before the call was sent. */
  readonly head: bigint;
  readonly tagged: bigint;
  /** For a call by hash: the block's number, if the backend has just returned that block. */
  readonly located: bigint | undefined;
  /** How the answer fits the reports of others. `refuted` is another chain, a replaced branch or a false head. */
  readonly standing: 'sound' | 'disputed' | 'refuted';
}

/** What a response says, as far as the rules need it. */
export interface Reading {
  /** `absent` is a null, or a transaction that is in no sealed block. `empty` is an empty list. */
  readonly outcome: 'result' | 'absent' | 'empty' | ErrorKind;
  /** The last block that the result names. */
  readonly number?: bigint | undefined;
  readonly hash?: string | undefined;
  readonly header?: BlockId;
}

export function readAnswer(method: string | null, subject: Subject, { result, error }: JsonObject): Reading {
  if (error !== undefined && error !== null) return { outcome: classifyError(method, error) };
  if (!isOnChain(subject)) return { outcome: 'result' };
  if (result === null || result === undefined) return { outcome: 'absent' };
  if (subject.returns === 'height') return { outcome: 'result', number: parseQuantity(result) ?? undefined };
  const header = subject.returns === 'header' ? parseBlockId(result) : null;
  if (header !== null) return { outcome: 'result', number: header.number, hash: header.hash, header };
  const last: unknown = Array.isArray(result) ? result.at(-1) : result;
  // A caller can make a trace or a simulation name any block.
  if (!isObject(last) || subject.kind === 'state') return { outcome: last === undefined ? 'empty' : 'result' };
  const hash = parseHash(last.blockHash) ?? undefined;
  if (subject.kind === 'transaction' && (last.blockHash === null || last.blockNumber === null || Number(hash) === 0))
    return { outcome: 'absent' };
  return { outcome: 'result', number: parseBlockNumber(last.blockNumber) ?? undefined, hash };
}

/** Decides what may be done with an answer from any backend. It reads no clock and no tracker. */
export function verify(requirement: Requirement, evidence: Evidence, { outcome, number }: Reading): Verdict {
  const { subject, tag, announced, agreed, finalityDepth } = requirement;
  const { kind, block } = subject;
  const { pinned, view, located, standing } = evidence;
  const height = pinned ?? requirement.height;
  const isByHash = typeof block === 'object';
  if (kind === 'write') return 'deliver';
  if (standing === 'refuted') return 'reject';
  if (outcome === 'quota' || outcome === 'unsupported' || outcome === 'syncing') return 'retry';
  if (outcome === 'invalid') return pinned === undefined || kind === 'range' ? 'deliver' : 'retry';
  if (kind === 'head' && outcome === 'result') {
    // A low height is raised to the requirement. A low block cannot be.
    if ((number ?? -1n) < height && (number === undefined || subject.returns !== 'height')) return 'reject';
    return standing === 'sound' ? 'deliver' : 'retry';
  }
  // A backend that has not finalized a block may have another one at its height.
  if (tag !== undefined && tag !== 'latest' && evidence.tagged < height) return 'reject';
  if (outcome !== 'result' && outcome !== 'empty' && outcome !== 'call') {
    if (view >= height) return outcome === 'pruned' || outcome === 'no-block' ? 'retry' : 'confirm';
    return kind !== 'range' && tag === undefined && height > announced ? 'retry' : 'reject';
  }
  if (outcome === 'empty' && isByHash) {
    if (located === undefined || view < located) return 'reject';
  } else if ((outcome === 'empty' || needsView(requirement, pinned)) && view < height) return 'reject';
  if (standing === 'disputed') return 'retry';
  if (outcome === 'call' || !subject.isFixed || tag !== undefined) return 'deliver';
  if (kind === 'constant' || (isByHash && kind !== 'range' && outcome === 'result')) return 'store';
  const last = typeof block === 'bigint' ? block : (number ?? located);
  const head = kind === 'range' && view <= (last ?? view) ? view : evidence.head;
  return last !== undefined && last + finalityDepth <= min(head, agreed) ? 'store' : 'deliver';
}

/** True if even a result does not show that the backend had the required block. */
export function needsView({ subject: { kind, block }, tag, height }: Requirement, pinned: bigint | undefined): boolean {
  if (typeof block === 'bigint' && block < height) return true;
  return kind === 'range' ? typeof block !== 'object' : kind !== 'head' && tag !== undefined && pinned === undefined;
}
