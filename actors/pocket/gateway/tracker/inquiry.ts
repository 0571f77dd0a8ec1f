import { min } from '../../chain/encoding/bigint.ts';
import type { RpcCall } from '../../relay/wire/json-rpc.ts';
import { formatBlockNumber } from '../core/rpc/block-number.ts';
import { describeError } from '../core/rpc/error-kind.ts';
import type { Tag } from '../core/rpc/methods.ts';
import { formatResult } from '../core/rpc/rpc-exchange.ts';
import type { Answer, RelayResult } from '../relay-call.ts';
import type { Backend } from '../route-picker.ts';
import type { BackendView } from './core/backend-view.ts';
import { isOnChain, type Requirement } from './core/requirement.ts';
import { needsView, VERDICTS, type Verdict, verify } from './core/verify.ts';
import type { Finding, Question } from './exchange.ts';
import type { Heads } from './heads.ts';

/** One backend's answer to a call. */
interface Opinion {
  readonly backend: Backend;
  readonly finding: Finding;
  readonly verdict: Verdict;
  readonly result: RelayResult;
}

/** One call on its way through its tries: its requirement, and the answers so far. */
export class Inquiry {
  readonly call: RpcCall;
  readonly requirement: Requirement;
  readonly opinions: Opinion[] = [];
  /** What the client gets if nobody does better. */
  best: Opinion | undefined;
  isSettled = false;
  /** True once a backend has lacked the evidence. */
  isLacking = false;
  /** The backend that has the block but has refused its number. */
  wantsTag: Backend | undefined;
  /** Set after an empty list for a block hash, which counts only from a backend that has returned that block. */
  emptyBlock: string | undefined;

  constructor(call: RpcCall, requirement: Requirement) {
    this.call = call;
    this.requirement = requirement;
  }

  /** True if backends may answer differently although they have the same blocks. */
  get isLocal(): boolean {
    return this.requirement.subject.kind === 'local' || this.requirement.subject.kind === 'opaque';
  }

  /** The view that suits the next try. A first try whose answer is its own evidence needs none, which spreads the load. */
  wish(): { readonly tag: Tag; readonly height: bigint } {
    const { tag = 'latest', height, announced } = this.requirement;
    const { pinned, proof } = this.question();
    const isWanted =
      proof >= 0n ||
      this.opinions.length > 0 ||
      this.isLacking ||
      (tag !== 'latest' && pinned !== undefined) ||
      height > announced;
    return { tag, height: isWanted ? (pinned ?? height) : -1n };
  }

  /** What the next try sends. After an absence or an error, it collects the evidence that another one would need. */
  question(backend?: Backend, isAsWritten = false): Question {
    const { call, requirement, opinions } = this;
    const { target, height, announced, tag } = requirement;
    const isRetry =
      opinions.length === 0 ? this.isLacking : opinions.some(({ finding }) => finding.evidence.pinned !== undefined);
    const getsTag = isAsWritten || target === undefined || (backend !== undefined && backend === this.wantsTag);
    const pinned = getsTag ? undefined : isRetry ? height : target;
    const isInDoubt = opinions.some(
      ({ finding: { reading } }) =>
        reading.outcome === 'empty' || (reading.outcome !== 'result' && (tag !== undefined || height <= announced)),
    );
    return { call, requirement, pinned, proof: isInDoubt || needsView(requirement, pinned) ? (pinned ?? height) : -1n };
  }

  add(backend: Backend, finding: Finding, result: RelayResult, nowMs: number): void {
    if (this.isSettled) return;
    const { requirement, opinions } = this;
    const { evidence, reading } = finding;
    const { outcome } = reading;
    let verdict = verify(requirement, evidence, reading);
    const { block } = requirement.subject;
    if (outcome === 'empty' && typeof block === 'object') this.emptyBlock = block.hash;
    const { pinnedMethods } = backend.view;
    if (outcome === 'result' && evidence.pinned !== undefined) pinnedMethods.add(this.call.method);
    // A null may mean that the chain has become shorter than the number, whereas a tag always names a block.
    const mayBlameNumber =
      ['invalid', 'pruned', 'no-block', 'absent'].includes(outcome) ||
      (outcome === 'unknown' && !pinnedMethods.has(this.call.method));
    if (
      mayBlameNumber &&
      verdict !== 'reject' &&
      evidence.pinned !== undefined &&
      requirement.subject.kind !== 'range'
    ) {
      // An unknown error is blamed on the number only if it repeats.
      const message = describeError(finding.json.error);
      const isRepeated = opinions.some((one) => describeError(one.finding.json.error) === message);
      // The tag would show a block that cannot be announced if the backend is implausibly far.
      const isPlausible = backend.tracker.isPlausible(backend.view, requirement.tag!, evidence.tagged, nowMs);
      if (isPlausible && (outcome !== 'unknown' || isRepeated)) this.wantsTag = backend;
      verdict = 'reject';
    }
    const opinion = { backend, finding, verdict, result };
    opinions.push(opinion);
    if (verdict === 'reject') this.isLacking = true;
    else if (this.best === undefined || rank(opinion) <= rank(this.best)) this.best = opinion;
    const { best } = this;
    for (const {
      backend: { view },
      finding: earlier,
    } of outcome === 'result' && verdict !== 'reject' ? opinions : []) {
      const hasLagged = earlier.reading.outcome === 'no-block' || earlier.reading.outcome === 'absent';
      // A block above the announced height may be one servicer's invention.
      const isAnnounced = (earlier.evidence.pinned ?? reading.number ?? requirement.height) <= requirement.announced;
      if (hasLagged && isAnnounced && nowMs >= view.laggingUntilMs) view.noteLag(1n, nowMs);
    }
    this.isSettled =
      verdict === 'store' ||
      verdict === 'deliver' ||
      (best?.verdict === 'confirm' && opinions.some((one) => isSecondOpinion(best, one)));
  }

  /** Returns the best answer, and notes what it shows to the client. @param epoch the tracker's before the first try */
  deliver(heads: Heads, epoch: number): Answer {
    const { backend, finding, verdict } = this.best!;
    const { subject, tag, height: required } = this.requirement;
    const { kind, block } = subject;
    const { outcome, number, hash } = finding.reading;
    const { pinned, located } = finding.evidence;
    const isResult = outcome === 'result' || outcome === 'empty';
    const height = pinned ?? (typeof block === 'bigint' && tag === undefined ? block : (number ?? located));
    if (kind === 'opaque') backend.tracker.epoch++;
    else if (isOnChain(subject) && (isResult || outcome === 'call')) {
      const reported = kind === 'head' ? number : pinned;
      if (reported !== undefined) backend.tracker.announce(tag!, reported);
      else if (tag !== undefined && tag !== 'latest') heads.showTag(backend, tag);
      if (height !== undefined || kind !== 'range')
        heads.show(backend, height, typeof block === 'object' ? block.hash : hash);
    }
    const isLow = subject.returns === 'height' && number !== undefined && number < required;
    const text = isLow ? formatResult(this.call, `"${formatBlockNumber(required)}"`) : finding.text;
    // An empty list near the head may come from a late index, and an open range is longer a moment later.
    const isComplete =
      kind !== 'range' ||
      (height !== undefined && (number === height || finding.evidence.view > height) && (tag ?? block) === block);
    const canKeep =
      isResult &&
      isComplete &&
      isOnChain(subject) &&
      subject.returns !== 'height' &&
      block !== 'earliest' &&
      subject.first !== 'earliest';
    const { address: servicer, owner } = backend;
    return {
      text,
      outcome,
      servicer,
      owner,
      height: isOnChain(subject) ? height : -1n,
      isFinal: verdict === 'store',
      epoch: canKeep ? epoch : undefined,
    };
  }
}

/** The reports that a backend should have made before it gets a call. @param isCached if final answers are stored */
export function findWantedViews(
  { requirement, pinned, proof }: Question,
  view: BackendView,
  isCached: boolean,
): { readonly tag: Tag; readonly height: bigint; readonly isNeeded: boolean }[] {
  const {
    subject: { kind, block, isFixed },
    tag = 'latest',
    height,
    agreed,
    announced,
    finalityDepth,
  } = requirement;
  const wanted: ReturnType<typeof findWantedViews> = [];
  if (tag !== 'latest' && (kind !== 'head' || proof >= 0n))
    wanted.push({ tag, height: pinned ?? height, isNeeded: true });
  if (proof >= 0n) wanted.push({ tag: 'latest', height: proof, isNeeded: true });
  if (view.staleBranch !== undefined && kind !== 'head')
    wanted.push({ tag: 'latest', height: min(pinned ?? height, announced), isNeeded: typeof block !== 'object' });
  const finalFrom =
    typeof block === 'bigint' ? block + finalityDepth : kind === 'transaction' || kind === 'range' ? 0n : -1n;
  if (isCached && isFixed && finalFrom <= agreed) wanted.push({ tag: 'latest', height: finalFrom, isNeeded: false });
  return wanted;
}

/** Lower is better. With equal verdicts, a pending transaction beats a null, which beats an error. */
function rank({ verdict, finding: { json } }: Opinion): number {
  return 3 * VERDICTS.indexOf(verdict) + (json.result ? 0 : json.error ? 2 : 1);
}

/** A backend that may have lacked the block seconds an error only by giving the same one. */
function isSecondOpinion(first: Opinion, { backend, finding, verdict }: Opinion): boolean {
  if (backend.owner === first.backend.owner || finding.reading.outcome !== first.finding.reading.outcome) return false;
  return verdict === 'confirm' || describeError(finding.json.error) === describeError(first.finding.json.error);
}
