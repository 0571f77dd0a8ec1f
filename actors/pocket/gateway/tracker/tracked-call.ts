import { invariant } from '../../../../runtime/errors.ts';
import type { RpcCall } from '../../relay/wire/json-rpc.ts';
import { describeError } from '../core/rpc/error-kind.ts';
import type { Tag } from '../core/rpc/methods.ts';
import type { RelayResult } from '../relay-call.ts';
import type { Backend } from '../route-picker.ts';
import { exceeds, type Height, reaches } from './core/height.ts';
import type { Plan } from './core/plan.ts';
import { isFinalityTag, type Requirement } from './core/requirement.ts';
import { RULES, type Rule, VERDICTS, type Verdict } from './core/rules.ts';
import { needsView, verify } from './core/verify.ts';
import type { Reply } from './replies.ts';

/** One backend's answer to a call, and what was decided about it. */
export interface Attempt {
  readonly backend: Backend;
  readonly reply: Reply;
  readonly rule: Rule;
  readonly verdict: Verdict;
  readonly result: RelayResult;
}

/** One call on its way through its tries: its requirement, and the answers so far. */
export class TrackedCall {
  readonly call: RpcCall;
  readonly requirement: Requirement;
  readonly attempts: Attempt[] = [];
  /** What the client gets if nobody does better. It is never a rejected answer. */
  best: Attempt | undefined;
  isSettled = false;
  /** True once a backend has lacked the evidence. */
  isLacking = false;
  /** The backend that has the block but has refused its number (T1). */
  wantsTag: Backend | undefined;
  /** Set after an empty result for a block hash, which counts only from a backend that has returned that block (Z2). */
  emptyBlock: string | undefined;

  constructor(call: RpcCall, requirement: Requirement) {
    this.call = call;
    this.requirement = requirement;
  }

  /** The view that suits the next try. A first try whose answer is its own evidence needs none, which spreads the load. */
  preferredView(): { readonly tag: Tag; readonly height: Height } {
    const { tag = 'latest', height, announced } = this.requirement;
    const { pinned, proof } = this.plan();
    const isRetry = this.attempts.length > 0 || this.isLacking;
    const needsReport = proof !== undefined || (isFinalityTag(tag) && pinned !== undefined);
    return { tag, height: isRetry || needsReport || exceeds(height, announced) ? (pinned ?? height) : undefined };
  }

  /** What the next try sends. */
  plan(backend?: Backend, isAsWritten = false): Plan {
    const { call, requirement } = this;
    const keepsTag = isAsWritten || (backend !== undefined && backend === this.wantsTag);
    const pinned = keepsTag ? undefined : this.#chooseNumber();
    const needsProof = this.#isInDoubt() || needsView(requirement, pinned);
    return { call, requirement, pinned, proof: needsProof ? (pinned ?? requirement.height) : undefined };
  }

  add(backend: Backend, reply: Reply, result: RelayResult, nowMs: number): void {
    invariant(!this.isSettled, 'a settled call takes no further answer');
    const { outcome } = reply.summary;
    const { block } = this.requirement.subject;
    const rule = verify(this.requirement, reply.evidence, reply.summary);
    const attempt = { backend, reply, rule, verdict: RULES[rule].verdict, result };
    if (outcome === 'empty' && typeof block === 'object') this.emptyBlock = block.hash;
    if (rule === 'T1' && this.#mayGetTag(attempt, nowMs)) this.wantsTag = backend;
    if (attempt.verdict === 'reject') this.isLacking = true;
    else this.#accept(attempt, nowMs);
    this.attempts.push(attempt);
    this.isSettled = this.#canSettle();
  }

  /** The first try names the newest block, and a retry the required one, which more backends have. */
  #chooseNumber(): Height {
    const { target, height } = this.requirement;
    if (target === undefined) return undefined;
    if (this.attempts.length === 0) return this.isLacking ? height : target;
    return this.attempts.some(({ reply }) => reply.evidence.pinned !== undefined) ? height : target;
  }

  /** After an absence or an error, the next try collects the evidence that another one would need. */
  #isInDoubt(): boolean {
    const { tag, height, announced } = this.requirement;
    const mustExist = tag !== undefined || reaches(announced, height);
    return this.attempts.some(({ reply: { summary } }) =>
      mustExist ? summary.outcome !== 'result' : summary.outcome === 'empty',
    );
  }

  #mayGetTag({ backend: { view, tracker }, reply }: Attempt, nowMs: number): boolean {
    // The tag would show a block that cannot be announced if the backend is implausibly far.
    if (!tracker.isPlausible(view, this.requirement.tag!, reply.evidence.tagged, nowMs)) return false;
    // An unknown error is blamed on the number only if it repeats.
    return reply.summary.outcome !== 'unknown' || this.attempts.some((one) => isSameError(one.reply, reply));
  }

  #accept(attempt: Attempt, nowMs: number): void {
    if (this.best === undefined || rank(attempt) <= rank(this.best)) this.best = attempt;
    const { outcome, number } = attempt.reply.summary;
    if (outcome === 'result') this.#markLaggingBackends(number, nowMs);
  }

  /** @param number the block of a result that the earlier attempts have not found */
  #markLaggingBackends(number: Height, nowMs: number): void {
    const { height, announced } = this.requirement;
    for (const { backend, reply } of this.attempts) {
      const hasLagged = reply.summary.outcome === 'no-block' || reply.summary.outcome === 'absent';
      // A block above the announced height may be one servicer's invention.
      const isAnnounced = reaches(announced, reply.evidence.pinned ?? number ?? height);
      if (hasLagged && isAnnounced && nowMs >= backend.view.laggingUntilMs) backend.view.noteLag(1n, nowMs);
    }
  }

  #canSettle(): boolean {
    const { best } = this;
    if (best?.verdict === 'confirm') return this.attempts.some((one) => confirms(one, best));
    return best?.verdict === 'store' || best?.verdict === 'deliver';
  }
}

/** Lower is better. With equal verdicts, a pending transaction beats a null, which beats an error. */
function rank({ verdict, reply: { json } }: Attempt): number {
  const base = 3 * VERDICTS.indexOf(verdict);
  if (json.result) return base;
  return base + (json.error ? 2 : 1);
}

/** A backend that may have lacked the block confirms an error only by giving the same one. */
function confirms({ backend, reply, verdict }: Attempt, best: Attempt): boolean {
  if (backend.owner === best.backend.owner || reply.summary.outcome !== best.reply.summary.outcome) return false;
  return verdict === 'confirm' || isSameError(reply, best.reply);
}

function isSameError(a: Reply, b: Reply): boolean {
  return describeError(a.json.error) === describeError(b.json.error);
}
