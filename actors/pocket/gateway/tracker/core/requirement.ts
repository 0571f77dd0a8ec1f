import type { RpcCall } from '#actors/pocket/relay/wire/json-rpc.ts';
import { isObject, type JsonObject, splitJson } from '#actors/pocket/relay/wire/json-text.ts';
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
import type { ServiceSettings } from '../../core/settings.ts';
import type { ChainTracker } from './chain-tracker.ts';
import { before, exceeds, type Height, higher, lower } from './height.ts';
import type { Poll } from './polls.ts';

/** Clients write a range without an end as one that ends at a number such as 0xffffffff. No page is this long. */
const OPEN_END_BLOCKS = 50_000_000n;
/** A block that is this far past every report is not worth waiting for. */
const FAR_BLOCKS = 32n;
const LATEST_END = '"latest"]';
const PENDING: Subject = { kind: 'local', isPending: true };

/** What a call asks for, by the method table. */
export interface Subject {
  readonly kind: Method['kind'];
  readonly returns?: Method['returns'];
  readonly block?: NamedBlock | undefined;
  /** The first block of a range. */
  readonly first?: NamedBlock | undefined;
  /** True if the call names the same data whenever it is sent, so that its answer can become final. */
  readonly isFixed?: boolean;
  /** True if it reads the state after the backend's head and pool. */
  readonly isPending?: boolean;
  /** True if its tag has a form that some nodes refuse. A number would hide the mistake. */
  readonly keepsTag?: boolean;
  /** True if it reads an account at a numbered block. A correct node then has a value or an error, but no null. */
  readonly isNeverNull?: boolean;
}

/** What an answer must meet. It is fixed before the call is sent. */
export interface Requirement {
  readonly subject: Subject;
  /** The block that a backend must have. */
  readonly height: Height;
  /** Its hash, if the call is part of a read from one branch. */
  readonly hash?: string | undefined;
  /** The tag that the call reads, and the numbers that replace its tags on the first try. */
  readonly tag: Tag | undefined;
  readonly target: Height;
  readonly firstTarget: Height;
  /** The announced and the agreed height of `latest`. */
  readonly announced: Height;
  readonly agreed: Height;
  readonly finalityDepth: bigint;
  readonly reorganizations: number;
  /** Every node keeps the blocks from this one on. */
  readonly recentFrom: Height;
  /** Set if the call names a block that no backend has reported. */
  readonly future: 'next' | 'near' | 'far' | undefined;
  readonly poll: Poll | undefined;
  /** True for a block hash that the gateway has not shown to a client. It may not exist. */
  readonly hasUnknownHash: boolean;
}

interface Circumstances {
  /** See `CallContext`. */
  readonly minBlock?: MinBlock | undefined;
  readonly poll?: Poll | undefined;
  /** True if a client has seen the block whose hash the call names. */
  readonly isShown?: boolean;
}

/** @param call a read. @param path a service may have other chains below other paths */
export function findSubject(call: RpcCall, path: string): Subject {
  const method = path === '/' && call.paramsText !== null ? findMethod(call.method) : undefined;
  if (method === undefined) return { kind: 'opaque' };
  const { kind, returns, position } = method;
  if (method.readsPending) return PENDING;
  const block = findNamedBlock(call);
  if (position === undefined) return { kind, returns, block, isFixed: kind === 'constant' || kind === 'transaction' };
  if (block === undefined) return { kind: 'opaque' };
  if (block === 'pending' && kind !== 'range') return PENDING;
  if (typeof block === 'object') return { kind, returns, block, isFixed: !/requireCanonical/i.test(call.text) };
  const parameter = (call.params as unknown[])[position];
  if (kind === 'range') return toRangeSubject(returns, block, parameter as JsonObject);
  if (isTag(block)) return toTagSubject(method, block, parameter);
  return { kind, returns, block, isFixed: typeof block === 'bigint', isNeverNull: kind === 'state' && position > 0 };
}

function toTagSubject({ kind, returns, defaultsToPending }: Method, block: Tag, parameter: unknown): Subject {
  if (parameter === block) return { kind: returns === 'header' ? 'head' : kind, returns, block };
  if (defaultsToPending && !isObject(parameter)) return PENDING;
  // A call for a block must name one, so the backend will refuse this.
  if (kind === 'block' && !isObject(parameter)) return { kind: 'opaque' };
  const isUsual = parameter === undefined || (isObject(parameter) && Object.keys(parameter).join() === 'blockNumber');
  return { kind, returns, block, keepsTag: kind !== 'state' || !isUsual };
}

function toRangeSubject(returns: Method['returns'], block: NamedBlock, filter: JsonObject): Subject {
  // Nodes disagree about where a range of traces begins by default.
  const first = parseNamedBlock(filter.fromBlock ?? (returns === 'logs' ? 'latest' : 'earliest'));
  // It is sent as written, but its beginning may be pruned.
  if (block === 'pending') return isTag(first) ? PENDING : { ...PENDING, first };
  const isFixed = typeof block === 'bigint' && typeof first === 'bigint';
  // A reversed range has no blocks.
  if (isFixed && first > block) return { kind: 'opaque' };
  return { kind: 'range', returns, block, first, isFixed };
}

/** True if the answer depends on how far a backend has followed the chain. */
export function isOnChain({ kind, block }: Subject): boolean {
  return block !== undefined || kind === 'transaction';
}

export function isFinalityTag(tag: Tag | undefined): tag is 'safe' | 'finalized' {
  return tag === 'safe' || tag === 'finalized';
}

export function toRequirement(
  subject: Subject,
  tracker: ChainTracker,
  settings: Pick<ServiceSettings, 'finalityDepth' | 'archivalDepth' | 'partial_ranges'>,
  { minBlock, poll, isShown }: Circumstances = {},
): Requirement {
  const { first } = subject;
  const { announced, agreed } = tracker.tags.latest;
  const isOpen = minBlock === undefined && hasOpenEnd(subject, tracker, settings.partial_ranges);
  const block = isOpen ? 'latest' : subject.block;
  const tag = isTag(block) ? block : undefined;
  const firstTarget = isTag(first) && first !== tag ? tracker.tags[first].newest : undefined;
  const { height, target } =
    tag === undefined
      ? { height: higher(findOwnHeight(subject, announced), minBlock?.number), target: undefined }
      : resolveTag(subject, tag, tracker, typeof first === 'bigint' ? first : firstTarget);
  return {
    subject,
    height,
    hash: minBlock?.hash,
    tag,
    target,
    firstTarget,
    announced,
    agreed,
    finalityDepth: settings.finalityDepth,
    reorganizations: tracker.reorganizations,
    recentFrom: before(announced, settings.archivalDepth),
    future: minBlock === undefined ? placeInFuture(block, tracker.tags.latest.newest) : undefined,
    poll,
    hasUnknownHash: typeof block === 'object' && !isShown,
  };
}

function placeInFuture(block: NamedBlock | undefined, newest: Height): Requirement['future'] {
  if (typeof block !== 'bigint' || newest === undefined || block <= newest) return undefined;
  if (block === newest + 1n) return 'next';
  return block > newest + FAR_BLOCKS ? 'far' : 'near';
}

/** True for a range whose last block, which does not exist yet, stands for `latest`. */
function hasOpenEnd({ kind, block, first }: Subject, tracker: ChainTracker, allowsPartial: boolean): boolean {
  const { newest } = tracker.tags.latest;
  if (kind !== 'range' || typeof block !== 'bigint' || newest === undefined || block <= newest) return false;
  return allowsPartial || block > higher(typeof first === 'bigint' ? first : 0n, tracker.furthest) + OPEN_END_BLOCKS;
}

/** A hash may belong to any block that a client has seen, and `pending` includes them all. */
function findOwnHeight(subject: Subject, announced: Height): Height {
  if (typeof subject.block === 'bigint') return subject.block;
  return isOnChain(subject) || subject.isPending ? announced : undefined;
}

/** @param start the first block of a range */
function resolveTag(
  subject: Subject,
  tag: Tag,
  tracker: ChainTracker,
  start: Height,
): Pick<Requirement, 'height' | 'target'> {
  const { announced, newest } = tracker.tags[tag];
  // Nodes accept a range from a later block to `latest`, but not always to its number.
  const keepsTag = subject.keepsTag || subject.kind === 'head' || (tag === 'latest' && exceeds(start, newest));
  if (keepsTag) return { height: announced, target: undefined };
  // The first report that is shown becomes the announced height.
  return { height: higher(announced, lower(start, newest)) ?? newest, target: newest };
}

/** The source text of a call's params, with numbers for its tags. @param number replaces the requirement's tag */
export function pinParams(call: RpcCall, { subject, tag, firstTarget }: Requirement, number: Height): string {
  const quote = (block: bigint): string => `"${formatBlockNumber(block)}"`;
  // Most calls end with their tag, and need not be taken apart.
  const position = findMethod(call.method)!.position!;
  if (call.paramsText!.endsWith(LATEST_END) && (call.params as unknown[]).length === position + 1)
    return `${call.paramsText!.slice(0, -LATEST_END.length)}${quote(number!)}]`;
  const params = splitJson(call.paramsText!, Number.POSITIVE_INFINITY);
  if (subject.kind === 'range') {
    const first = subject.first === tag ? number : firstTarget;
    if (first !== undefined) params[0] = withMembers(params[0]!, { fromBlock: quote(first) });
    if (number !== undefined) params[0] = withMembers(params[0]!, { toBlock: quote(number) });
  } else params[position] = quote(number!);
  return `[${params.join(',')}]`;
}
