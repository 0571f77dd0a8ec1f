import type { RpcCall } from '#actors/pocket/relay/wire/json-rpc.ts';
import { isObject } from '#actors/pocket/relay/wire/json-text.ts';
import { invariant } from '#runtime/errors.ts';
import { describeError, METHOD_NOT_FOUND } from '../core/rpc/error-kind.ts';
import type { Tag } from '../core/rpc/methods.ts';
import type { RelayResult } from '../relay-call.ts';
import type { Backend } from '../route-picker.ts';
import { NEVER } from './core/backend-view.ts';
import { exceeds, type Height, lower, reaches } from './core/height.ts';
import { findHistoryNeed } from './core/history.ts';
import type { Plan } from './core/plan.ts';
import { isFinalityTag, type Requirement } from './core/requirement.ts';
import { RULES, type Rule, VERDICTS, type Verdict } from './core/rules.ts';
import { isExecuted } from './core/summary.ts';
import { needsView, trustsReport, verify } from './core/verify.ts';
import type { Reply } from './replies.ts';

/** A backend that takes only tags gets a number again after this time. */
const TAG_ONLY_MS = 10 * 60_000;
/** After an empty result for an unknown block hash, this many other backends are asked for the block. */
const MAX_HASH_DENIALS = 3;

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
  readonly pollKey: string | undefined;
  readonly attempts: Attempt[] = [];
  /** What the client gets if nobody does better. It is never a rejected answer. */
  best: Attempt | undefined;
  isSettled = false;
  /** True once a backend has lacked the evidence. */
  isLacking = false;
  /** True if the backend of the latest attempt should get the call again at once, with its tag. */
  repeatsWithTag = false;
  /** Set after an empty result for a block hash, which counts only from a backend that has returned that block (Z2). */
  emptyBlock: string | undefined;
  /** The latest attempt whose backend has the block but has refused its number. */
  #refusal: Attempt | undefined;
  #denials = 0;

  constructor(call: RpcCall, requirement: Requirement, pollKey: string | undefined) {
    this.pollKey = pollKey;
    this.call = call;
    this.requirement = requirement;
  }

  /** True if a backend has lacked, or may have lacked, old data that the call reads. */
  get seeksHistory(): boolean {
    return this.attempts.some(
      ({ rule, reply }) => rule === 'Z3' || rule === 'Z4' || reply.summary.outcome === 'pruned',
    );
  }

  /** The backend whose empty result is for a block that the others deny. It alone may have kept a replaced block. */
  get lastResort(): Backend | undefined {
    if (this.#denials !== MAX_HASH_DENIALS || this.emptyBlock === undefined) return undefined;
    return this.attempts.find(({ rule }) => rule === 'Z2')?.backend;
  }

  /** True if the only empty result came from this backend. If it denies the block now, the block was probably replaced. */
  mayHaveDroppedBlock({ view }: Backend): boolean {
    const empty = this.attempts.filter(({ rule }) => rule === 'Z2');
    return this.requirement.subject.kind === 'block' && empty.length === 1 && empty[0]!.backend.view === view;
  }

  /** The view that suits the next try. Most first tries prefer none, which spreads the load. For state, see `StateShares`. */
  preferredView(): { readonly tag: Tag; readonly height: Height } {
    const { tag = 'latest', announced, recentFrom } = this.requirement;
    const height = this.#unsearchedHeight;
    // Nearly every backend has reached an old block, also one that has not been probed.
    if (this.requirement.subject.isFixed && exceeds(recentFrom, height) && !this.isLacking)
      return { tag, height: undefined };
    const { pinned, proof } = this.plan();
    const isRetry = this.attempts.length > 0 || this.isLacking;
    const needsReport = proof !== undefined || (isFinalityTag(tag) && pinned !== undefined);
    return { tag, height: isRetry || needsReport || exceeds(height, announced) ? (pinned ?? height) : undefined };
  }

  /** What the next try sends. */
  plan(backend?: Backend, isAsWritten = false, nowMs = NEVER): Plan {
    const { call, requirement } = this;
    const keepsTag = isAsWritten || (backend !== undefined && this.#getsTag(backend, nowMs));
    const pinned = keepsTag ? undefined : this.#chooseNumber();
    const proof = this.#needsProof(pinned) ? (pinned ?? this.#unsearchedHeight) : undefined;
    return { call, requirement, pinned, proof, trustsReport: this.#savesWitness(pinned) };
  }

  /** A probe has shown that a backend lacks the block. The search for one that probably does not exist ends soon. */
  noteDenial(): void {
    const { future, hasUnknownHash } = this.requirement;
    this.isLacking = true;
    this.#denials++;
    if (future === 'far' && this.attempts.length > 0) this.isSettled = true;
    if (hasUnknownHash && this.emptyBlock !== undefined && this.#denials > MAX_HASH_DENIALS) this.isSettled = true;
  }

  add(backend: Backend, reply: Reply, result: RelayResult, nowMs: number): void {
    invariant(!this.isSettled, 'a settled call takes no further answer');
    const { outcome } = reply.summary;
    const { block } = this.requirement.subject;
    const rule = verify(this.requirement, reply.evidence, reply.summary);
    const attempt = { backend, reply, rule, verdict: RULES[rule].verdict, result };
    if (outcome === 'empty' && typeof block === 'object') this.emptyBlock = block.hash;
    this.repeatsWithTag = this.#noteRewriting(attempt, nowMs);
    if (attempt.verdict === 'reject') this.isLacking = true;
    else this.#accept(attempt, nowMs);
    this.attempts.push(attempt);
    this.isSettled = this.#canSettle(nowMs);
  }

  /** After a current backend that prunes, only the old blocks are left, for which a late archive will do. */
  get #unsearchedHeight(): Height {
    const { height, recentFrom, subject } = this.requirement;
    const isByHash = subject.kind === 'transaction' || typeof subject.block === 'object';
    const isOldHash = isByHash && this.attempts.some(({ reply }) => reply.summary.outcome === 'pruned');
    return isOldHash || this.#lacksOnlyHistory ? lower(height, recentFrom) : height;
  }

  get #lacksOnlyHistory(): boolean {
    return this.best?.rule === 'Z4' && this.best.reply.summary.outcome === 'absent';
  }

  /** The first try names the newest block, and a retry the required one, which more backends have. */
  #chooseNumber(): Height {
    const { tag, target, height } = this.requirement;
    if (target === undefined) return undefined;
    if (this.attempts.length === 0) return this.isLacking ? height : target;
    // The block probably has no item at that index. Such a null stands only for the tag (T1).
    const isNull = this.attempts[0]!.reply.summary.outcome === 'absent';
    if (isNull && tag === 'latest' && this.call.method?.endsWith('AndIndex')) return undefined;
    return this.attempts.some(({ reply }) => reply.evidence.pinned !== undefined) ? height : target;
  }

  #getsTag(backend: Backend, nowMs: number): boolean {
    const { view, tracker } = backend;
    const { tag, subject } = this.requirement;
    if (tag === undefined || subject.kind === 'range') return false;
    if (backend === this.#refusal?.backend) return true;
    if (nowMs < (view.tagOnlyUntilMs.get(this.call.method) ?? NEVER))
      return tracker.isPlausible(view, tag, view.reports[tag].height, nowMs);
    // If the call fails in the same way as it was written, the number is not the cause.
    const isUnexplained = this.attempts.length === 1 && this.attempts[0]!.reply.summary.outcome === 'unknown';
    return isUnexplained && !view.pinnedMethods.has(this.call.method);
  }

  #needsProof(pinned: Height): boolean {
    const { subject, future, poll, height } = this.requirement;
    // The likely answer is the backend's refusal, which needs none. B1 rejects any answer, so it does not change that.
    if (future !== undefined) return this.attempts.some(({ rule, verdict }) => verdict === 'reject' && rule !== 'B1');
    // The likely answer is another null, and there are new blocks for it to cover.
    if (subject.kind === 'transaction' && poll !== undefined && !reaches(poll.absentUpTo, height)) return true;
    return this.#isInDoubt() || needsView(this.requirement, pinned);
  }

  /** A second try collects only the evidence for its likely answer. If it gets another, the third collects all. */
  #savesWitness(pinned: Height): boolean {
    const { requirement, attempts } = this;
    const first = attempts.length === 1 ? attempts[0]!.reply.summary.outcome : undefined;
    // The first backend has lagged, and this one will have a result.
    if (pinned !== undefined && (first === 'no-block' || first === 'absent')) return !needsView(requirement, pinned);
    return trustsReport(requirement, first);
  }

  /** After an absence or an error, the next try collects the evidence that another one would need. */
  #isInDoubt(): boolean {
    const { tag, height, announced } = this.requirement;
    const mustExist = tag !== undefined || reaches(announced, height);
    return this.attempts.some(({ reply: { summary } }) =>
      mustExist ? summary.outcome !== 'result' : summary.outcome === 'empty',
    );
  }

  /** Learns whether the backend refuses numbers. Returns true if it should get the tag now. */
  #noteRewriting(attempt: Attempt, nowMs: number): boolean {
    const { backend, reply, rule } = attempt;
    if (reply.evidence.pinned !== undefined) {
      if (!this.#blamesNumber(attempt, nowMs)) return false;
      this.#refusal = attempt;
      return true;
    }
    if (backend !== this.#refusal?.backend || !isExecuted(reply.summary.outcome)) return false;
    const { summary, evidence } = this.#refusal.reply;
    const isAboutBlock = ['absent', 'no-block', 'skipped'].includes(summary.outcome);
    if (!isAboutBlock && !evidence.acceptsNumber)
      backend.view.tagOnlyUntilMs.set(this.call.method, nowMs + TAG_ONLY_MS);
    // The second try may have had no witness.
    return this.attempts.length === 1 && (rule === 'B4' || rule === 'Z1');
  }

  #blamesNumber({ backend: { view, tracker }, reply, rule }: Attempt, nowMs: number): boolean {
    const { summary, evidence } = reply;
    // "Not supported" may be about the number, and not about the method.
    const isUnsupported =
      summary.outcome === 'unsupported' && codeOf(reply) !== METHOD_NOT_FOUND && !evidence.acceptsNumber;
    if ((rule !== 'T1' && !isUnsupported) || this.requirement.subject.kind === 'range') return false;
    // The tag would show a block that cannot be announced if the backend is implausibly far.
    if (!tracker.isPlausible(view, this.requirement.tag!, evidence.tagged, nowMs)) return false;
    // An unknown error is blamed on the number only if it repeats.
    return summary.outcome !== 'unknown' || this.attempts.some((one) => one.reply.summary.outcome === 'unknown');
  }

  #accept(attempt: Attempt, nowMs: number): void {
    if (this.best === undefined || rank(attempt) <= rank(this.best)) this.best = attempt;
    const { outcome, number } = attempt.reply.summary;
    if (isExecuted(outcome)) this.#markLaggingBackends(number, nowMs);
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

  #isNullOfArchive({ backend, reply: { summary, evidence } }: Attempt, nowMs: number): boolean {
    if (summary.outcome !== 'absent' || !reaches(evidence.head, this.#unsearchedHeight)) return false;
    const need = findHistoryNeed(this.call.method, this.requirement);
    invariant(need !== undefined, 'Z4 applies only to old data');
    const { sample } = backend.view.historyOf(need.method, nowMs);
    // It has the data that the pruning backend was found to lack.
    return sample !== undefined && reaches(this.best!.backend.view.historyOf(need.method, nowMs).lacked, sample.number);
  }

  #canSettle(nowMs: number): boolean {
    const { best } = this;
    if (this.#lacksOnlyHistory)
      return this.attempts.some((one) => one.rule === 'B5' && this.#isNullOfArchive(one, nowMs));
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
function confirms({ backend, reply, rule, verdict }: Attempt, best: Attempt): boolean {
  if (backend.owner === best.backend.owner) return false;
  // One node says with a null what another says with an error.
  if (rule === 'N4' && best.rule === 'N4') return true;
  if (reply.summary.outcome !== best.reply.summary.outcome) return false;
  return verdict === 'confirm' || wordingOf(reply) === wordingOf(best.reply);
}

/** Words with a digit, such as request ids and heights, differ between equal errors. */
function wordingOf({ json }: Reply): string {
  return describeError(json.error)
    .split(' ')
    .filter((word) => !/\d/.test(word))
    .join(' ');
}

function codeOf({ json: { error } }: Reply): unknown {
  return isObject(error) ? error.code : undefined;
}
