import { decodeText, isObject, parseJson } from '#actors/pocket/relay/wire/json-text.ts';
import { classifyError } from '../../core/rpc/error-kind.ts';
import { type Chain, type Protocol, readChain } from './protocols.ts';

/** A wrong key, or a spent quota. */
const REFUSAL_STATUSES: ReadonlySet<number> = new Set([401, 402, 403, 407, 429]);
const NO_METHOD: Failure = { state: 'wrong_protocol', cause: 'METHOD_NOT_FOUND', isRpc: true };
const BAD_RESULT: Failure = { state: 'wrong_protocol', cause: 'UNEXPECTED_RESULT', isRpc: true };

export interface Failure {
  readonly state: 'down' | 'refused' | 'wrong_protocol' | 'behind';
  /** A code. It never quotes the backend, whose text may contain the URL's key. */
  readonly cause: string;
  /** True if no connection was opened. That is a fault whatever the protocol. */
  readonly isUnreachable?: boolean;
  /** True if the reply was JSON-RPC, so that the methods of another protocol may work. */
  readonly isRpc?: boolean;
}

export type Reply = { readonly result: unknown } | Failure;

/** What a URL has shown in one check. */
export interface Finding {
  readonly chain?: Chain | undefined;
  readonly height?: bigint | undefined;
  readonly failure?: Failure | undefined;
}

/** Sends a call without params. Never rejects. */
export type Ask = (method: string) => Promise<Reply>;

export function readReply(method: string, status: number, body: Uint8Array): Reply {
  const failure = toStatusFailure(status);
  if (failure.state === 'refused') return failure;
  const json = parseJson(decodeText(body));
  const { result, error } = isObject(json) && 'id' in json ? json : { result: undefined, error: undefined };
  // Bitcoin Core and NEAR report an unknown method with an error status.
  if (error && classifyError(method, error) === 'unsupported') return NO_METHOD;
  if (failure.state === 'down') return failure;
  if (error) return readError(method, error);
  if (status >= 300) return failure;
  return result === undefined ? { state: 'wrong_protocol', cause: 'NOT_JSON_RPC' } : { result };
}

/** What the status of a response without a result says. With 501, a running server says that it lacks the route. */
export function toStatusFailure(status: number): Failure {
  const cause = `STATUS_${status}`;
  if (REFUSAL_STATUSES.has(status)) return { state: 'refused', cause };
  return { state: status >= 500 && status !== 501 ? 'down' : 'wrong_protocol', cause };
}

/** No call is simpler than those of a check, so any error is about the backend or the operator's account. */
function readError(method: string, error: unknown): Failure {
  const kind = classifyError(method, error);
  if (kind === 'syncing') return { state: 'behind', cause: 'SYNCING' };
  return { state: 'refused', cause: kind === 'quota' ? 'QUOTA_SPENT' : 'RPC_ERROR', isRpc: true };
}

/** Asks for the chain in each protocol until one works, and then for the height. */
export async function findChain(ask: Ask, protocols: readonly Protocol[], wantsHeight: boolean): Promise<Finding> {
  let first: Failure | undefined;
  for (const protocol of protocols) {
    const reply = await ask(protocol.chainMethod);
    const chain = 'result' in reply ? readChain(protocol, reply.result) : undefined;
    if (chain !== undefined) return { chain, ...(wantsHeight && (await findHeight(ask, protocol, reply))) };
    const failure = 'result' in reply ? BAD_RESULT : reply;
    first ??= failure;
    if (!failure.isRpc) break;
  }
  return { failure: first };
}

async function findHeight(ask: Ask, protocol: Protocol, chainReply: Reply): Promise<Finding> {
  const reply = protocol.heightMethod === protocol.chainMethod ? chainReply : await ask(protocol.heightMethod);
  // An endpoint for traces may serve no heights.
  if (!('result' in reply)) return reply === NO_METHOD ? {} : { failure: reply };
  const height = protocol.readHeight(reply.result);
  return height === null ? { failure: BAD_RESULT } : { height };
}
