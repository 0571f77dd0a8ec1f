import { invariant } from '#runtime/errors.ts';
import { parseBlockId, parseQuantity } from '../core/rpc/block-number.ts';
import { type CallResponse, withMembers } from '../core/rpc/rpc-exchange.ts';
import type { Backend } from '../route-picker.ts';
import { before, exceeds, type Height, higher, lower, reaches } from './core/height.ts';
import type { Plan } from './core/plan.ts';
import { type Summary, summarize } from './core/summary.ts';
import type { Evidence } from './core/verify.ts';
import { type Exchange, needsWitness } from './exchange.ts';
import type { ResponseParts } from './response-parts.ts';

/** One backend's response to one call, with all that `verify` needs. */
export interface Reply extends CallResponse {
  readonly summary: Summary;
  readonly evidence: Evidence;
  /** See `Exchange.isWhole`. */
  readonly isInWhole: boolean;
  /** See `ResponseParts`. */
  readonly isUnwrapped: boolean;
}

/** What is known about the one node of a backend that has run a request. */
interface NodeEvidence extends Pick<Evidence, 'view' | 'head'> {
  /** True if it may be behind other nodes of the backend, whose reports then do not hold for it. */
  readonly isLagging: boolean;
}

/** Gives the tracker the reports in a response, and returns the reply to each plan that has one. */
export function collectReplies(
  exchange: Exchange,
  { matched, isAnswered, isUnwrapped = false }: ResponseParts,
  nowMs: number,
): (Reply | undefined)[] {
  const node = readWitness(exchange, exchange.hasWitness ? matched.at(-1)?.json.result : undefined, nowMs);
  return exchange.plans.map((plan, i) => {
    if (matched[i] === undefined) return undefined;
    const { text, json } = matched[i];
    const { call, requirement } = plan;
    const summary = summarize(call.method, requirement.subject, json);
    reportToTracker(exchange, plan, summary, json.result, nowMs);
    const evidence = collectEvidence(exchange, i, node, summary, nowMs);
    const hasOwnId = !exchange.request.rpc.isBatch || (isAnswered && exchange.ids[i] === call.id);
    return {
      text: hasOwnId ? text : withMembers(text, { id: call.id }),
      json,
      summary,
      evidence,
      isInWhole: exchange.isWhole,
      isUnwrapped: isUnwrapped && requirement.subject.kind === 'opaque',
    };
  });
}

function readWitness(
  { backend: { view, tracker }, snapshot, branch, witnessTag, plans }: Exchange,
  result: unknown,
  nowMs: number,
): NodeEvidence {
  const { head, lowestHead, announced, atMs } = snapshot;
  if (witnessTag !== undefined) {
    const number = parseBlockId(result)?.number;
    if (number !== undefined) tracker.reportHead(view, witnessTag, number, atMs, nowMs);
    const isLagging = plans.some(({ requirement }) => !reaches(number, requirement.height));
    return { view: lower(head, number), head, isLagging };
  }
  if (branch !== undefined) {
    const known = branch.isByHash ? higher(branch.number, lowestHead) : branch.number;
    return { view: parseBlockId(result)?.hash === branch.hash ? known : undefined, head, isLagging: false };
  }
  const witness = parseQuantity(result);
  if (witness === null) return { view: lowestHead, head, isLagging: false };
  tracker.reportHead(view, 'latest', witness, atMs, nowMs);
  view.noteLag((announced ?? witness) - witness, nowMs);
  // A node may run the witness after the call, so the witness can only lower the view.
  const known = lower(head, witness);
  const isBehindOthers = view.isBalanced && !reaches(witness, lower(view.peak, announced));
  // A node that has missed a reorganization may be the first sign of a load balancer.
  const mayBeOnOldBranch = tracker.reorganizations > 0 && !reaches(witness, announced);
  return { view: known, head: known, isLagging: isBehindOthers || mayBeOnOldBranch };
}

function reportToTracker(
  { backend: { view, tracker }, snapshot }: Exchange,
  { call, requirement, pinned }: Plan,
  { outcome, number, header }: Summary,
  result: unknown,
  nowMs: number,
): void {
  const { subject, tag } = requirement;
  const chainId = subject.returns === 'chain-id' ? parseQuantity(result) : null;
  if (chainId !== null) tracker.reportChainId(view, chainId, nowMs);
  if (outcome === 'result' && pinned !== undefined) view.pinnedMethods.add(call.method);
  if (subject.kind === 'head' && number !== undefined) {
    invariant(tag !== undefined, 'a call for a head has a tag');
    tracker.reportHead(view, tag, number, snapshot.atMs, nowMs, header);
    if (tag === 'latest') view.noteLag((snapshot.announced ?? number) - number, nowMs);
  } else if (header !== undefined && number === (pinned ?? subject.block)) tracker.reportBlock(view, header, nowMs);
}

function collectEvidence(
  exchange: Exchange,
  index: number,
  node: NodeEvidence,
  summary: Summary,
  nowMs: number,
): Evidence {
  const { backend, snapshot } = exchange;
  const plan = exchange.plans[index]!;
  // Beside a write, a read has neither a number for its tag nor a witness. If it needs them, it is repeated.
  const isAsWritten = exchange.form === 'as-written';
  const lacksWitness = isAsWritten && needsWitness(plan, backend, snapshot);
  const isTagUnknown = isAsWritten || (node.isLagging && needsWitness(plan, backend, snapshot));
  return {
    pinned: plan.pinned,
    acceptsNumber: backend.view.pinnedMethods.has(plan.call.method),
    view: node.view,
    head: node.head,
    tagged: isTagUnknown ? undefined : snapshot.tagged[index],
    isHeadless: backend.view.isHeadless && backend.view.height === undefined,
    located: plan.located,
    conflict: lacksWitness ? 'refuted' : findConflict(backend, plan, summary, nowMs),
    refusesMissing: false,
    history: 'kept',
  };
}

function findConflict(backend: Backend, plan: Plan, summary: Summary, nowMs: number): Evidence['conflict'] {
  const { view, tracker } = backend;
  const { subject, tag = 'latest', height } = plan.requirement;
  if (view.isForeign || isOnReplacedBranch(backend, plan, summary)) return 'refuted';
  if (subject.returns === 'chain-id' && tracker.isSplit) return 'disputed';
  if (subject.kind !== 'head' || summary.number === undefined) return 'none';
  // A height is never raised to a block that is known only from a hint.
  if (view.isAhead || exceeds(height, tracker.peak)) return 'refuted';
  const isNear = reaches(summary.number, before(height, tracker.rules.allowance));
  return isNear && tracker.isPlausible(view, tag, summary.number, nowMs) ? 'none' : 'disputed';
}

function isOnReplacedBranch(
  { view, tracker }: Backend,
  { requirement, pinned }: Plan,
  { number, hash }: Summary,
): boolean {
  const { subject, height } = requirement;
  // A backend also finds the blocks of replaced branches by their hash.
  if (typeof subject.block === 'object') return false;
  if (tracker.isReplaced(hash, view)) return true;
  const named: Height = subject.kind === 'range' ? undefined : number;
  return view.staleBranch !== undefined && reaches(named ?? pinned ?? height, view.staleBranch.from);
}
