import type { ParsedRequest, RpcCall } from '#actors/pocket/relay/wire/json-rpc.ts';
import { PLAIN_ID } from '../core/response-check.ts';
import { formatBlockNumber } from '../core/rpc/block-number.ts';
import type { Tag } from '../core/rpc/methods.ts';
import { withMembers } from '../core/rpc/rpc-exchange.ts';
import type { Backend } from '../route-picker.ts';
import { REORG_DEPTH } from './core/backend-view.ts';
import { before, exceeds, type Height, higher, reaches } from './core/height.ts';
import type { Plan } from './core/plan.ts';
import { isFinalityTag, isOnChain, pinParams } from './core/requirement.ts';

/** The nodes behind a load balancer differ, so the one that runs a call reports its own head in the same batch. */
export const WITNESS_ID = '2147483647';

/** A request with a write is sent `as-written`. A `first` try also carries the notifications. */
export type Form = 'as-written' | 'first' | 'later';

/** What the gateway knew before it sent a request. What it learns later is no evidence. */
interface Snapshot {
  readonly atMs: number;
  /** True if the backend refuses the batch with a witness. */
  readonly isOneNode: boolean;
  readonly announced: Height;
  readonly head: Height;
  /** The lowest head that any of the backend's nodes may have. */
  readonly lowestHead: Height;
  /** For each plan, the backend's report for its tag. */
  readonly tagged: readonly Height[];
}

/** Nodes can also have one height on two branches. If a call needs one of them, its witness is a block. */
interface WitnessBlock {
  readonly number: bigint;
  readonly hash: string;
  /** True if the node only has to know the block, which may be replaced. */
  readonly isByHash: boolean;
}

/** One request to one backend. */
export interface Exchange {
  readonly backend: Backend;
  readonly form: Form;
  readonly plans: readonly Plan[];
  readonly snapshot: Snapshot;
  readonly request: ParsedRequest;
  /** For each plan, the id of its call in `request`. */
  readonly ids: readonly string[];
  /** True if the response can reach the client as it is: it answers all of its calls, with their ids, and no others. */
  readonly isWhole: boolean;
  readonly hasWitness: boolean;
  readonly branch: WitnessBlock | undefined;
  /** Set if the witness is the node's block at `safe` or `finalized`, because all calls name that tag. */
  readonly witnessTag?: Tag | undefined;
}

/** @param given the client's request */
export function buildExchange(
  backend: Backend,
  given: ParsedRequest,
  plans: readonly Plan[],
  form: Form,
  atMs: number,
): Exchange {
  const isOneNode = backend.view.refusesBatch(plans.length + 1, atMs);
  const snapshot = takeSnapshot(backend, plans, isOneNode, atMs);
  const ownIds = plans.map(({ call }) => call.id!);
  if (form === 'as-written')
    return {
      backend,
      form,
      plans,
      snapshot,
      request: given,
      ids: ownIds,
      isWhole: true,
      hasWitness: false,
      branch: undefined,
    };

  const hasWitness = !isOneNode && plans.some((plan) => needsWitness(plan, backend, snapshot));
  const witnessTag = hasWitness ? findWitnessTag(plans) : undefined;
  const branch = hasWitness && !witnessTag ? findBranch(backend, plans) : undefined;
  const isBatch = hasWitness || plans.length > 1 || (given.rpc.isBatch && form === 'first');
  const ids = isBatch ? toDistinctIds(ownIds) : ownIds;
  const calls = plans.map((plan, i) => rewriteCall(plan, ids[i]!));
  if (form === 'first' && calls.length < given.rpc.calls.length)
    calls.push(...given.rpc.calls.filter(({ id }) => id === undefined));

  const isWhole =
    ids === ownIds && !hasWitness && isBatch === given.rpc.isBatch && calls.length === given.rpc.calls.length;
  const isUnchanged = isWhole && plans.every(({ call }, i) => call === calls[i]);
  if (hasWitness) calls.unshift({ ...calls[0]!, id: WITNESS_ID, text: formatWitness(branch, witnessTag) });
  const request = isUnchanged ? given : toRequest(given, calls, isBatch);
  return { backend, form, plans, snapshot, request, ids, isWhole, hasWitness, branch, witnessTag };
}

/** True if it matters which of the backend's nodes runs the call. */
export function needsWitness(
  { proof, trustsReport, pinned, requirement }: Plan,
  { view, tracker }: Backend,
  { head, lowestHead }: Snapshot,
): boolean {
  const { subject, tag, announced } = requirement;
  const isNearHead = proof !== undefined && reaches(proof, lowestHead);
  if (isNearHead && (!trustsReport || view.isBalanced)) return true;
  if (isFinalityTag(tag) && subject.kind !== 'head') {
    // A node that lags has an older block at `safe` or `finalized`, and may have another one at a recent height.
    if (pinned === undefined && requirement.height !== undefined) return true;
    const mayDiffer = view.isBalanced || tracker.reorganizations > 0;
    // A node that has missed a reorganization is barely behind, but differs all the way back to the fork.
    const depth = view.isBalanced && tracker.reorganizations > 0 ? REORG_DEPTH : 0n;
    return mayDiffer && reaches(pinned ?? head, before(lowestHead, depth));
  }
  if (tag !== undefined || !view.isBalanced) return false;
  // A later probe may reach another node, and then fail to confirm a new block that this one shows.
  if (typeof subject.block === 'bigint') return exceeds(subject.block, higher(announced, head));
  return isOnChain(subject);
}

function takeSnapshot({ view, tracker }: Backend, plans: readonly Plan[], isOneNode: boolean, atMs: number): Snapshot {
  const head = view.heightAt('latest', atMs);
  const lowestHead = isOneNode || head === undefined ? head : (before(head, tracker.rules.allowance) ?? 0n);
  const tagged = plans.map(({ requirement }) => view.heightAt(requirement.tag ?? 'latest', atMs));
  return { atMs, isOneNode, announced: tracker.tags.latest.announced, head, lowestHead, tagged };
}

/** A node's head does not tell which block it has at such a tag, and a later probe may reach another node. */
function findWitnessTag(plans: readonly Plan[]): Tag | undefined {
  const tag = plans[0]?.requirement.tag;
  // Without a required height the chain may lack the tag, and the witness's error would look like a refused batch.
  const keepsTag = ({ pinned, requirement }: Plan): boolean =>
    requirement.tag === tag && pinned === undefined && requirement.height !== undefined;
  return isFinalityTag(tag) && plans.every(keepsTag) ? tag : undefined;
}

function findBranch({ view }: Backend, plans: readonly Plan[]): WitnessBlock | undefined {
  const { height, hash } = plans.find(({ requirement }) => requirement.hash)?.requirement ?? {};
  if (height !== undefined && hash !== undefined)
    return view.isBalanced ? { number: height, hash, isByHash: false } : undefined;
  // For Z2: the node may have dropped the block since the probe. Other calls would need the head as their witness.
  const { located, requirement } = plans[0]!;
  const { block } = requirement.subject;
  if (plans.length > 1 || located === undefined || typeof block !== 'object') return undefined;
  return { number: located, hash: block.hash, isByHash: true };
}

/** Returns the same list if the responses to these ids can be told apart. */
function toDistinctIds(ids: string[]): string[] {
  const areDistinct = new Set([...ids, WITNESS_ID]).size > ids.length && ids.every((id) => PLAIN_ID.test(id));
  return areDistinct ? ids : ids.map((_, i) => String(i));
}

function rewriteCall({ call, requirement, pinned }: Plan, id: string): RpcCall {
  if (pinned === undefined && requirement.firstTarget === undefined)
    return id === call.id ? call : { ...call, id, text: withMembers(call.text, { id }) };
  const params = pinParams(call, requirement, pinned);
  return { ...call, id, text: `{${call.otherMembers}"id":${id},"method":"${call.method}","params":${params}}` };
}

function formatWitness(branch: WitnessBlock | undefined, tag: Tag | undefined): string {
  const start = `{"jsonrpc":"2.0","id":${WITNESS_ID},"method":`;
  if (tag !== undefined) return `${start}"eth_getBlockByNumber","params":["${tag}",false]}`;
  if (branch === undefined) return `${start}"eth_blockNumber","params":[]}`;
  if (branch.isByHash) return `${start}"eth_getBlockByHash","params":["${branch.hash}",false]}`;
  return `${start}"eth_getBlockByNumber","params":["${formatBlockNumber(branch.number)}",false]}`;
}

function toRequest(given: ParsedRequest, calls: RpcCall[], isBatch: boolean): ParsedRequest {
  const text = calls.map((call) => call.text).join(',');
  const rpc = { form: given.rpc.form, isBatch, calls, callCount: calls.length };
  return { ...given, body: Buffer.from(isBatch ? `[${text}]` : text), rpc };
}
