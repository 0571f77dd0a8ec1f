/** The calls of a spawned module, from their acceptance until their callers have the outcome. */
import { afterIo } from '../../../clock.ts';
import { CodedError } from '../../../errors.ts';
import { NO_KEY, OP } from '../../../messaging/wire.ts';
import { aborted, NOT_BEGUN, onAbort } from '../../calls/abort.ts';
import { Call, type Caller } from '../../calls/call.ts';
import { hashKey } from '../../calls/options.ts';
import type { Outbox } from '../../calls/outbox.ts';
import { isWrapper } from '../../values/errors.ts';
import { unpackValue } from '../../values/values.ts';
import { detailOf, type GivenArguments, packArguments } from '../arguments.ts';
import { LANE } from '../protocol.ts';
import { CommitGate, type HeldReply } from './commit-gate.ts';
import { holdProcess, releaseProcess } from './keep-alive.ts';
import { KeyLines } from './key-lines.ts';

/** The limits of the calls that have not settled. A waiting call takes about 1 kB besides its arguments. */
const MAX_PENDING = { calls: 1_000_000, bytes: 2 ** 31 };

export interface CallRequest {
  readonly method: string;
  readonly args: GivenArguments;
  readonly key?: string | undefined;
  /** The id of the stream that it opens or continues. */
  readonly stream?: number;
  /** The thread that must get it. */
  readonly thread?: string | undefined;
  /** The module that has made it through a handle, if one has. */
  readonly origin?: object;
  /** When another thread made it, or UNTIMED. */
  readonly sentUs?: number;
  /** Called before it is sent. */
  readonly onAccept?: ((call: Call) => void) | undefined;
  /** Called when its method has ended, or will not run. Its commit may follow. @param thread empty if it reached none */
  readonly onAnswer?: ((thread: string) => void) | undefined;
}

/** Gets the outcome of a call. The error may still be wrapped. */
export interface Settler {
  resolve(value: unknown): void;
  reject(error: CodedError): void;
}

interface Parts {
  readonly outbox: Outbox;
  /** The numbers of the module's requests. */
  readonly types: ReadonlyMap<string, number>;
  readonly hasFile: boolean;
  /** The error of a call that the pool refuses. */
  describeEnd(): CodedError;
  /** A call has settled. */
  changed(): void;
}

export class Calls {
  readonly gate = new CommitGate();
  readonly #parts: Parts;
  readonly #lines = new KeyLines<PendingCall>(
    (pending) => this.#send(pending),
    ({ call }) => call.caller === undefined,
  );
  readonly #load = { calls: 0, bytes: 0 };
  /** Present while keyed calls are deferred. */
  #deferred: PendingCall[] | undefined;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  get pending(): number {
    return this.#load.calls;
  }

  /** True if no keyed call runs, or waits for anything but a `resume` or a commit. */
  get hasSettledKeys(): boolean {
    return this.#lines.isEmpty && this.gate.threads.length === 0;
  }

  /**
   * @param mayBeDeferred false for a call that a running method may be waiting for
   * @throws MAILBOX_FULL, ABORT_ERR, VALUE_UNSUPPORTED, and then has detached no buffer
   */
  accept(request: CallRequest, settler: Settler, mayBeDeferred: boolean): void {
    const { outbox, types } = this.#parts;
    const { method, args, key, stream = 0 } = request;
    const { name } = outbox.to.protocol;
    if (args.signal?.aborted) throw aborted(name, args.signal, NOT_BEGUN);
    if (outbox.closure !== undefined) throw this.#parts.describeEnd();
    if (this.#load.calls >= MAX_PENDING.calls || this.#load.bytes >= MAX_PENDING.bytes) throw overloaded(name);
    const pending = new PendingCall(this, request, settler);
    const call = new Call(OP.ask, types.get(method)!, LANE, packArguments(args, method, outbox.to), pending);
    // See `ModuleActor` for the first character.
    const [turn, hash] = key === undefined ? [undefined, NO_KEY] : [`:${key}`, hashKey(key)];
    call.routing = { ticket: 0, key: hash, origin: '', turn, detail: detailOf(args, stream) };
    call.signal = args.signal;
    call.isSignalOnlySkip = key !== undefined;
    call.sentUs = request.sentUs ?? call.sentUs;
    call.boundTo = request.thread;
    pending.call = call;
    request.onAccept?.(call);
    this.#load.calls++;
    this.#load.bytes += call.weight;
    holdProcess();
    if (key === undefined) {
      this.#send(pending);
      return;
    }
    // Once it has been sent, the pool follows the signal.
    if (args.signal) pending.unlisten = onAbort(args.signal, () => call.reject(aborted(name, args.signal!, NOT_BEGUN)));
    if (this.#deferred && mayBeDeferred) this.#deferred.push(pending);
    else this.#lines.add(key, pending);
  }

  /** Holds back the keyed calls that are accepted from now on. */
  defer(): void {
    this.#deferred = [];
  }

  /** Lets the deferred calls go on that a running method may now be waiting for. */
  admit(isAwaited: (origin: object | undefined) => boolean): void {
    if (this.#deferred === undefined || this.hasSettledKeys) return;
    const groups = Map.groupBy(this.#deferred, ({ origin }) => isAwaited(origin));
    this.#deferred = groups.get(false) ?? [];
    for (const pending of groups.get(true) ?? []) this.#lines.add(pending.key!, pending);
  }

  resume(): void {
    const deferred = this.#deferred ?? [];
    this.#deferred = undefined;
    for (const pending of deferred) this.#lines.add(pending.key!, pending);
  }

  /** @param isFromMethod false for an outcome that says nothing about an object's state */
  answered(pending: PendingCall, isFromMethod: boolean): void {
    const { key, call, isSent } = pending;
    pending.unlisten?.();
    pending.onAnswer?.(call.offeredTo);
    // The gate comes first, because sending the key's next call may read the notes that follow this reply.
    const isHeld = isFromMethod && this.gate.hold(call.offeredTo, pending);
    if (key !== undefined && isSent) this.#lines.answered(key);
    if (!isHeld) pending.release();
  }

  settled({ call }: PendingCall): void {
    this.#load.calls--;
    this.#load.bytes -= call.weight;
    releaseProcess();
    this.#parts.changed();
  }

  /** Adds what only the owner knows to an error of the pool. */
  explain(error: CodedError): CodedError {
    const { code, data } = error;
    const explained = code === 'ACTOR_DOWN' && data.has_begun === false ? this.#parts.describeEnd() : error;
    // A pool that gives up its threads does not wait for their commits.
    const isUnknown = code === 'ACTOR_DOWN' && data.has_begun === true;
    return this.#parts.hasFile && !isUnknown ? withUnsaved(explained) : explained;
  }

  #send(pending: PendingCall): void {
    const { call } = pending;
    const { outbox } = this.#parts;
    pending.unlisten?.();
    pending.isSent = true;
    // To reject it now would send the key's next call from within this one, and so on.
    const { signal } = call;
    if (signal?.aborted) afterIo(() => call.reject(aborted(outbox.to.protocol.name, signal, NOT_BEGUN)));
    else if (outbox.closure !== undefined || !outbox.send(call)) afterIo(() => call.reject(this.#parts.describeEnd()));
  }
}

/** Says that a call has changed no saved field. */
export function withUnsaved(error: CodedError): CodedError {
  return Object.assign(error, { data: { ...error.data, saved: false } });
}

class PendingCall implements Caller, HeldReply {
  call!: Call;
  isSent = false;
  unlisten: (() => void) | undefined = undefined;
  // It keeps no arguments, because they have been copied.
  readonly key: string | undefined;
  readonly origin: object | undefined;
  readonly onAnswer: CallRequest['onAnswer'];
  readonly #calls: Calls;
  readonly #settler: Settler;
  #reply: unknown;
  #error: CodedError | undefined;

  constructor(calls: Calls, { key, origin, onAnswer }: CallRequest, settler: Settler) {
    this.#calls = calls;
    this.#settler = settler;
    this.key = key;
    this.origin = origin;
    this.onAnswer = onAnswer;
  }

  resolve(reply: unknown): void {
    this.#reply = reply;
    this.#calls.answered(this, true);
  }

  reject(error: CodedError): void {
    const isFromMethod = isWrapper(error);
    this.#error = isFromMethod ? error : this.#calls.explain(error);
    this.#calls.answered(this, isFromMethod);
  }

  release(): void {
    try {
      if (this.#error !== undefined) this.#settler.reject(this.#error);
      else this.#settler.resolve(unpackValue(this.#reply));
    } catch (error) {
      this.#settler.reject(error as CodedError);
    }
    this.#calls.settled(this);
  }

  discard(error: Error): void {
    this.#settler.reject(error as CodedError);
    this.#calls.settled(this);
  }
}

function overloaded(peer: string): CodedError {
  const limits = `${MAX_PENDING.calls} calls or ${MAX_PENDING.bytes / 2 ** 30} GiB of arguments`;
  const message = `${peer} has ${limits} waiting. Await some calls before you make more.`;
  return new CodedError('MAILBOX_FULL', message, { peer, has_begun: false });
}
