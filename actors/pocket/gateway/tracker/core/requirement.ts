import { max, min } from '../../../chain/encoding/bigint.ts';
import type { RpcCall } from '../../../relay/wire/json-rpc.ts';
import { type JsonObject, splitJson } from '../../../relay/wire/json-text.ts';
import { formatBlockNumber, type MinBlock } from '../../core/rpc/block-number.ts';
import {
  findMethod,
  findNamedBlock,
  isTag,
  type Method,
  type NamedBlock,
  parseNamedBlock,
  type Tag,
} from '../../core/rpc/methods.ts';
import { withMembers } from '../../core/rpc/rpc-exchange.ts';
import type { ServiceConfig } from '../../service-config.ts';
import type { ChainTracker } from './chain-tracker.ts';

/** Clients write a range without an end as one that ends far in the future. */
const OPEN_END_BLOCKS = 256n;

/** What a call asks for, by the method table. */
export interface Subject {
  readonly kind: Method['kind'];
  readonly returns?: Method['returns'];
  readonly block?: NamedBlock | undefined;
  /** The first block of a range. */
  readonly first?: NamedBlock | undefined;
  /** True if the call names the same data whenever it is sent, so that its answer can become final. */
  readonly isFixed?: boolean;
}

/** What an answer must meet. It is fixed before the call is sent. Unknown heights are -1. */
export interface Requirement {
  readonly subject: Subject;
  /** The block that a backend must have. */
  readonly height: bigint;
  /** Its hash, if the call is part of a read from one branch. */
  readonly hash?: string | undefined;
  /** The tag that the call reads, and the numbers that replace its tags on the first try. */
  readonly tag: Tag | undefined;
  readonly target: bigint | undefined;
  readonly firstTarget: bigint | undefined;
  /** The announced and the agreed height of `latest`. */
  readonly announced: bigint;
  readonly agreed: bigint;
  readonly finalityDepth: bigint;
}

/** @param call a read. @param path a service may have other chains below other paths */
export function findSubject(call: RpcCall, path: string): Subject {
  const method = path === '/' && call.paramsText !== null ? findMethod(call.method) : undefined;
  if (method === undefined) return { kind: 'opaque' };
  const { kind, returns, position } = method;
  const block = findNamedBlock(call);
  if (position === undefined) return { kind, returns, block, isFixed: kind === 'constant' || kind === 'transaction' };
  if (block === undefined || block === 'pending') return { kind: block === undefined ? 'opaque' : 'local' };
  if (typeof block === 'object') return { kind, returns, block, isFixed: !/requireCanonical/i.test(call.text) };
  const parameter = (call.params as unknown[])[position];
  if (returns === 'header' && isTag(parameter)) return { kind: 'head', returns, block };
  if (kind !== 'range') return { kind, returns, block, isFixed: typeof block === 'bigint' };
  // Nodes disagree about where a range of traces begins by default.
  const first = parseNamedBlock((parameter as JsonObject).fromBlock ?? (returns === 'logs' ? 'latest' : 'earliest'));
  return { kind, returns, block, first, isFixed: typeof block === 'bigint' && typeof first === 'bigint' };
}

/** True if the answer depends on how far a backend has followed the chain. */
export function isOnChain({ kind, block }: Subject): boolean {
  return block !== undefined || kind === 'transaction';
}

/** @param minBlock see `CallContext` */
export function toRequirement(
  subject: Subject,
  tracker: ChainTracker,
  settings: Pick<ServiceConfig, 'finality_depth' | 'partial_ranges'>,
  minBlock?: MinBlock,
): Requirement {
  const { kind, block, first } = subject;
  const { announced, agreed, newest } = tracker.tags.latest;
  const isPastHead = kind === 'range' && typeof block === 'bigint' && newest !== undefined && block > newest;
  const isOpen =
    isPastHead &&
    minBlock === undefined &&
    (settings.partial_ranges ||
      block > max(tracker.furthest, typeof first === 'bigint' ? first : 0n) + OPEN_END_BLOCKS);
  const tag = isOpen ? 'latest' : isTag(block) ? block : undefined;
  let height = typeof block === 'bigint' ? block : isOnChain(subject) ? announced : -1n;
  let target = tag === undefined || kind === 'head' ? undefined : tracker.tags[tag].newest;
  const firstTarget = isTag(first) && first !== tag ? tracker.tags[first].newest : undefined;
  const start = typeof first === 'bigint' ? first : (firstTarget ?? -1n);
  // Nodes accept a range from a later block to `latest`, but not always to its number.
  if (tag === 'latest' && target !== undefined && start > target) target = undefined;
  if (tag !== undefined) height = max(tracker.tags[tag].announced, min(start, target ?? -1n));
  else height = max(height, minBlock?.number ?? -1n);
  // The first report that is shown becomes the announced height.
  if (height < 0n) height = target ?? height;
  return {
    subject,
    height,
    hash: minBlock?.hash,
    tag,
    target,
    firstTarget,
    announced,
    agreed,
    finalityDepth: BigInt(settings.finality_depth),
  };
}

/** The source text of a call's params, with numbers for its tags. @param number replaces the requirement's tag */
export function pinParams(
  call: RpcCall,
  { subject, tag, firstTarget }: Requirement,
  number: bigint | undefined,
): string {
  const quote = (block: bigint): string => `"${formatBlockNumber(block)}"`;
  const params = splitJson(call.paramsText!, Number.POSITIVE_INFINITY);
  if (subject.kind === 'range') {
    const first = subject.first === tag ? number : firstTarget;
    if (first !== undefined) params[0] = withMembers(params[0]!, { fromBlock: quote(first) });
    if (number !== undefined) params[0] = withMembers(params[0]!, { toBlock: quote(number) });
  } else params[findMethod(call.method)!.position!] = quote(number!);
  return `[${params.join(',')}]`;
}
