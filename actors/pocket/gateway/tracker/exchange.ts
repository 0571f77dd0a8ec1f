import { max, min } from '../../chain/encoding/bigint.ts';
import type { HttpResponse } from '../../chain/relays/relay.ts';
import type { ParsedRequest, RpcCall } from '../../relay/wire/json-rpc.ts';
import { OUTAGES, PLAIN_ID } from '../core/response-check.ts';
import { formatBlockNumber, parseBlockId, parseQuantity } from '../core/rpc/block-number.ts';
import { classifyError, describeError } from '../core/rpc/error-kind.ts';
import { type CallResponse, matchResponses, readResponses, withMembers } from '../core/rpc/rpc-exchange.ts';
import type { Backend } from '../route-picker.ts';
import { isOnChain, pinParams, type Requirement } from './core/requirement.ts';
import { type Evidence, type Reading, readAnswer } from './core/verify.ts';

/** The nodes behind a load balancer differ, so the one that runs a call reports its own head in the same batch. */
const WITNESS_ID = '2147483647';
const WITNESS = `{"jsonrpc":"2.0","id":${WITNESS_ID},"method":"eth_blockNumber","params":[]}`;
/** Such nodes can also have one height on two branches. A read from one branch asks for its last block instead. */
const blockWitness = ({ height }: Requirement): string =>
  `{"jsonrpc":"2.0","id":${WITNESS_ID},"method":"eth_getBlockByNumber","params":["${formatBlockNumber(height)}",false]}`;
/** A backend that has refused a batch counts as one node for this long. */
const REFUSAL_MS = 60_000;
const DOUBTFUL_REFUSAL_MS = 1_000;

/** One call, as one try sends it. */
export interface Question {
  readonly call: RpcCall;
  readonly requirement: Requirement;
  readonly pinned: bigint | undefined;
  /** The view that its answer is expected to need, or -1. */
  readonly proof: bigint;
  readonly located?: bigint | undefined;
}

export interface Finding extends CallResponse {
  readonly reading: Reading;
  readonly evidence: Evidence;
  /** See `Exchange.isWhole`. */
  readonly isInWhole: boolean;
}

/** One request to one backend. It notes the backend's view before the request is sent, and takes the response apart. */
export class Exchange {
  readonly request: ParsedRequest;
  /** True if the response can reach the client as it is: it answers all of its calls, with their ids, and no others. */
  readonly isWhole: boolean;
  readonly hasWitness: boolean;
  /** Set by `read`: whether each call has its response, and the responses that belong to none. */
  isAnswered = false;
  unmatched: readonly CallResponse[] = [];
  readonly #backend: Backend;
  readonly #questions: readonly Question[];
  /** The requirement whose block is the witness, if any. */
  readonly #branch: Requirement | undefined;
  readonly #isAsWritten: boolean;
  readonly #ids: string[];
  readonly #before: {
    readonly atMs: number;
    readonly head: bigint;
    readonly tagged: bigint[];
    readonly announced: bigint;
  };
  /** How far the node that runs the request may be behind the backend's view. */
  readonly #spread: bigint;
  #responses: (CallResponse | undefined)[] = [];

  /** @param form `as-written` for a request with a write. A `first` try also carries the notifications. */
  constructor(
    backend: Backend,
    given: ParsedRequest,
    questions: readonly Question[],
    form: 'as-written' | 'first' | 'later',
    atMs: number,
  ) {
    const { view, tracker } = backend;
    const head = view.heightAt('latest', atMs);
    const isOneNode = atMs < view.refusedBatch.untilMs && questions.length + 1 >= view.refusedBatch.size;
    const isAsWritten = form === 'as-written';
    const tagged = questions.map(({ requirement }) => view.heightAt(requirement.tag ?? 'latest', atMs));
    const ids = questions.map(({ call }) => call.id!);
    this.#backend = backend;
    this.#questions = questions;
    this.#before = { atMs, head, tagged, announced: tracker.tags.latest.announced };
    this.#spread = isOneNode ? 0n : tracker.rules.allowance;
    this.#isAsWritten = isAsWritten;
    this.hasWitness = !isAsWritten && !isOneNode && questions.some((one) => this.#needsWitness(one));
    if (this.hasWitness && view.isBalanced) this.#branch = questions.find((one) => one.requirement.hash)?.requirement;
    const isBatch = (given.rpc.isBatch && (form !== 'later' || ids.length > 1)) || this.hasWitness;
    const keepsIds =
      isAsWritten ||
      !isBatch ||
      (new Set([...ids, WITNESS_ID]).size > ids.length && ids.every((id) => PLAIN_ID.test(id)));
    this.#ids = keepsIds ? ids : ids.map((_, i) => String(i));
    const calls = questions.map(({ call, requirement, pinned }, i) => {
      const isPinned = (pinned ?? requirement.firstTarget) !== undefined;
      if (isAsWritten || (keepsIds && !isPinned)) return call;
      const id = this.#ids[i];
      if (!isPinned) return { ...call, id, text: withMembers(call.text, { id }) };
      const params = pinParams(call, requirement, pinned);
      return { ...call, id, text: `{${call.otherMembers}"id":${id},"method":"${call.method}","params":${params}}` };
    });
    if (form === 'first' && calls.length < given.rpc.calls.length)
      calls.push(...given.rpc.calls.filter(({ id }) => id === undefined));
    this.isWhole =
      isAsWritten ||
      (keepsIds && !this.hasWitness && isBatch === given.rpc.isBatch && calls.length === given.rpc.calls.length);
    this.request = given;
    if (isAsWritten || (this.isWhole && questions.every(({ call }, i) => call === calls[i]))) return;
    if (this.hasWitness)
      calls.unshift({ ...calls[0]!, id: WITNESS_ID, text: this.#branch ? blockWitness(this.#branch) : WITNESS });
    const text = calls.map((call) => call.text).join(',');
    const rpc = { form: given.rpc.form, isBatch, calls, callCount: calls.length };
    this.request = { ...given, body: Buffer.from(isBatch ? `[${text}]` : text), rpc };
  }

  get hasChainResults(): boolean {
    return this.#questions.some(
      ({ requirement }, i) => isOnChain(requirement.subject) && this.#responses[i]?.json.result !== undefined,
    );
  }

  /** Returns false if the backend has refused the batch that the gateway made, and should get the calls alone. */
  read({ status, body }: HttpResponse, nowMs: number): boolean {
    if (this.#questions.length === 0) return true;
    const { view } = this.#backend;
    const { isBatch } = this.request.rpc;
    const responses = readResponses(body, isBatch);
    const matches = matchResponses(this.hasWitness ? [...this.#ids, WITNESS_ID] : this.#ids, responses);
    this.isAnswered = status === 200 && matches.length === responses.length && !matches.includes(undefined);
    // One error may answer a whole batch.
    const common = responses.length === 1 && (!isBatch || responses[0]!.json.error) ? responses[0] : undefined;
    this.#responses = matches.map((one) => one ?? common);
    const used = this.isAnswered ? undefined : new Set(this.#responses);
    if (used !== undefined) this.unmatched = responses.filter((one) => !used.has(one));
    if (!this.hasWitness) return true;
    const error = responses.find(({ json }) => json.error)?.json.error;
    const isFailed = matches.includes(undefined) || responses.every(({ json }) => json.error);
    if (!isFailed) view.acceptedBatch = Math.max(view.acceptedBatch, matches.length);
    const mayPass =
      matches.length <= view.acceptedBatch ||
      OUTAGES.has(status) ||
      classifyError(null, error) === 'quota' ||
      (view.isBalanced && this.isAnswered);
    if (!isFailed || (mayPass && !/batch/i.test(describeError(error)))) return true;
    // Errors for each call may be a passing failure, so they count only briefly.
    const isCertain = !this.isAnswered || /batch/i.test(describeError(error));
    view.refusedBatch = { size: matches.length, untilMs: nowMs + (isCertain ? REFUSAL_MS : DOUBTFUL_REFUSAL_MS) };
    return false;
  }

  /** Gives the tracker the reports in the response, and returns the evidence for each question that has an answer. */
  examine(nowMs: number): (Finding | undefined)[] {
    const { view, tracker } = this.#backend;
    const { atMs, head, tagged, announced } = this.#before;
    const witness = this.hasWitness ? parseQuantity(this.#responses.at(-1)?.json.result) : null;
    if (witness !== null) tracker.reportHead(view, 'latest', witness, atMs, nowMs);
    if (witness !== null) view.noteLag(announced - witness, nowMs);
    let known = witness === null ? max(head - this.#spread, min(head, 0n)) : min(head, witness);
    if (this.#branch)
      known = parseBlockId(this.#responses.at(-1)?.json.result)?.hash === this.#branch.hash ? this.#branch.height : -1n;
    const isLaggingNode = view.isBalanced && witness !== null && witness < min(view.peak, announced);
    return this.#questions.map((question, i) => {
      const { call, requirement, pinned, located } = question;
      if (this.#responses[i] === undefined) return undefined;
      const { text, json } = this.#responses[i];
      const reading = readAnswer(call.method, requirement.subject, json);
      const chainId = requirement.subject.returns === 'chain-id' ? parseQuantity(json.result) : null;
      if (chainId !== null) tracker.reportChainId(view, chainId, nowMs);
      const reported = this.#report(requirement, pinned, reading, nowMs);
      // Beside a write, a read has neither a number for its tag nor a witness. If it needs them, it is repeated.
      const standing = this.#isAsWritten && this.#needsWitness(question) ? 'refuted' : reported;
      const isTagKnown = !this.#isAsWritten && !(isLaggingNode && this.#needsWitness(question));
      const evidence = {
        pinned,
        located,
        standing,
        view: known,
        head: min(head, witness ?? head),
        tagged: isTagKnown ? tagged[i]! : -1n,
      };
      const hasOwnId = !this.request.rpc.isBatch || (this.isAnswered && this.#ids[i] === call.id);
      return {
        text: hasOwnId ? text : withMembers(text, { id: call.id }),
        json,
        reading,
        evidence,
        isInWhole: this.isWhole,
      };
    });
  }

  /** True if it matters which of the backend's nodes runs the call. */
  #needsWitness({ proof, pinned, requirement: { subject, tag, announced } }: Question): boolean {
    const { head } = this.#before;
    const { isBalanced } = this.#backend.view;
    if (proof >= max(0n, head - this.#spread)) return true;
    // A node that lags has an older block at `safe` or `finalized`, and may have another one at a recent height.
    if (tag !== undefined)
      return (
        (isBalanced || this.#backend.tracker.reorganizations > 0) &&
        tag !== 'latest' &&
        subject.kind !== 'head' &&
        (pinned ?? head) >= head - this.#spread
      );
    // A later probe may reach another node, and then fail to confirm a new block that this one shows.
    if (typeof subject.block === 'bigint') return subject.block > max(announced, head);
    return isBalanced && (subject.block !== undefined || subject.kind === 'transaction');
  }

  #report(
    { subject, tag, height }: Requirement,
    pinned: bigint | undefined,
    { number, hash, header }: Reading,
    nowMs: number,
  ): Evidence['standing'] {
    const { view, tracker } = this.#backend;
    const { kind, block, returns } = subject;
    const isHead = kind === 'head' && number !== undefined;
    if (isHead) tracker.reportHead(view, tag!, number, this.#before.atMs, nowMs, header);
    else if (header !== undefined && number === (pinned ?? block)) tracker.reportBlock(view, header, nowMs);
    if (isHead && tag === 'latest') view.noteLag(this.#before.announced - number, nowMs);
    // A height is never raised to a block that is known only from a hint.
    if (view.isForeign || (isHead && (view.isAhead || height > tracker.peak))) return 'refuted';
    // A backend also finds the blocks of replaced branches by their hash.
    const shown = kind === 'range' ? (pinned ?? height) : (number ?? pinned ?? height);
    const isReplaced =
      tracker.isReplaced(hash, view) || (view.staleBranch !== undefined && shown >= view.staleBranch.from);
    if (isReplaced && typeof block !== 'object') return 'refuted';
    if (!isHead) return tracker.isSplit && returns === 'chain-id' ? 'disputed' : 'sound';
    return number >= height - tracker.rules.allowance && tracker.isPlausible(view, tag!, number, nowMs)
      ? 'sound'
      : 'disputed';
  }
}
