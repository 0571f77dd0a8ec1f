import { isObject, type JsonObject } from '#actors/pocket/relay/wire/json-text.ts';
import { type BlockId, parseBlockId, parseBlockNumber, parseHash, parseQuantity } from '../../core/rpc/block-number.ts';
import { classifyError, type ErrorKind, findError } from '../../core/rpc/error-kind.ts';
import { isOnChain, type Subject } from './requirement.ts';

const ZERO = /^0x0*$/;

/** `absent` is a null, or a transaction that is in no sealed block. `empty` is an empty list, a zero or a blank account. */
export type Outcome = 'result' | 'absent' | 'empty' | ErrorKind;

/** What a response says, as far as the rules need it. */
export interface Summary {
  readonly outcome: Outcome;
  /** The last block that the result names. */
  readonly number?: bigint | undefined;
  readonly hash?: string | undefined;
  readonly header?: BlockId;
}

export function summarize(method: string | null, subject: Subject, response: JsonObject): Summary {
  const { result } = response;
  const error = findError(method, response);
  if (error !== undefined) return { outcome: classifyError(method, error) };
  if (!isOnChain(subject)) return { outcome: 'result' };
  if (result === null || result === undefined) return { outcome: 'absent' };
  if (subject.returns === 'height') return { outcome: 'result', number: parseQuantity(result) ?? undefined };
  const header = subject.returns === 'header' ? parseBlockId(result) : null;
  if (header !== null) return { outcome: 'result', number: header.number, hash: header.hash, header };
  return summarizeData(subject, result);
}

/** True if the backend has run the call at some block, and the answer tells the client about that block. */
export function isExecuted(outcome: Outcome): boolean {
  return outcome === 'result' || outcome === 'empty' || outcome === 'call';
}

/** False for the results that nodes return for a block that they lack. */
export function hasData(result: unknown): boolean {
  if (typeof result === 'string') return !ZERO.test(result);
  if (isObject(result) && typeof result.balance === 'string')
    return [result.balance, result.nonce, result.code, result.accountProof].some(
      (part) => !isObject(part) && hasData(part),
    );
  return Array.isArray(result) ? result.length > 0 : result !== null && result !== undefined;
}

function summarizeData({ kind }: Subject, result: unknown): Summary {
  // No block or transaction has an empty encoding.
  if (result === '0x' && kind !== 'state') return { outcome: 'absent' };
  if (!hasData(result)) return { outcome: 'empty' };
  const last: unknown = Array.isArray(result) ? result.at(-1) : result;
  // A caller can make a trace or a simulation name any block.
  if (!isObject(last) || kind === 'state') return { outcome: 'result' };
  const hash = parseHash(last.blockHash) ?? undefined;
  const isUnsealed = last.blockHash === null || last.blockNumber === null || Number(hash) === 0;
  if (kind === 'transaction' && isUnsealed) return { outcome: 'absent' };
  return { outcome: 'result', number: parseBlockNumber(last.blockNumber) ?? undefined, hash };
}
