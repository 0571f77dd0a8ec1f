/** Owns the pool of one spawned module, on the supervisor's thread: it takes its calls, and orders its resizes and its stop. */
import type { Behaviour, Envelope } from '../../../actor/actor.ts';
import { afterIo, systemClock as clock } from '../../../clock.ts';
import { CodedError } from '../../../errors.ts';
import type { Protocol } from '../../../messaging/protocol.ts';
import { SerialQueue } from '../../../util/serial-queue.ts';
import type { Endpoint } from '../../calls/endpoint.ts';
import { interrupted } from '../../calls/failures.ts';
import type { Outbox } from '../../calls/outbox.ts';
import { Watchers } from '../../calls/watchers.ts';
import { UNTIMED } from '../../monitoring/timings.ts';
import type { PoolOwner } from '../../pool/router.ts';
import { packBody, unpackValue } from '../../values/values.ts';
import { describeArguments } from '../arguments.ts';
import { rejectForCaller } from '../caller-errors.ts';
import type { Address, Target } from '../handles.ts';
import { type Declaration, type Forwarded, MAX_BODY, NOTE, REQUEST } from '../protocol.ts';
import type { FileClaim } from '../store/object-file.ts';
import { type CallRequest, Calls, type Settler, withUnsaved } from './calls.ts';
import { type Callee, ForwardedCalls, modules } from './forwarded-calls.ts';
import { keepingAlive } from './keep-alive.ts';
import { type OpenStream, Streams } from './streams.ts';
import type { Resource } from './wait-graph.ts';

/** A stop closes a stream whose reader has not asked for an item for this long, because it may have abandoned it. */
const ABANDONED_MS = 1_000;

/** What the supervisor does for the module's pool. */
export interface SupervisedPool {
  readonly outbox: Outbox;
  resize(size: number): Promise<void>;
  /** See `Pool.shareAmong`. */
  shareAmong(count: number): void;
  failWaiting(): void;
  remove(): Promise<void>;
}

interface ModuleParts {
  readonly id: number;
  readonly name: string;
  readonly size: number;
  /** Undefined for keyed objects. */
  readonly concurrency: number | undefined;
  readonly timeoutMs: number;
  readonly file: FileClaim | undefined;
}

export class SpawnedModule implements PoolOwner, Target, Callee {
  readonly name: string;
  readonly declaration = Promise.withResolvers<Declaration>();
  readonly #parts: ModuleParts;
  readonly #streams: Streams;
  readonly #forwarded = new ForwardedCalls(this);
  readonly #commands = new SerialQueue();
  readonly #watchers = new Watchers(clock);
  #size: number;
  #pool!: SupervisedPool;
  #calls: Calls | undefined;
  #stopping: Promise<void> | undefined;

  constructor(parts: ModuleParts) {
    const { name } = parts;
    this.name = name;
    this.#parts = parts;
    this.#size = parts.size;
    const send = (request: CallRequest, isContinuation: boolean) => this.send(request, isContinuation);
    this.#streams = new Streams({ name, clock, send, changed: () => this.#watchers.notify() });
  }

  get pending(): number {
    return this.#calls!.pending;
  }

  /** Call this once the pool runs. */
  open(pool: SupervisedPool, { requests }: Declaration): void {
    this.#pool = pool;
    this.#calls = new Calls({
      outbox: pool.outbox,
      types: new Map(requests.map((name, type) => [name, type])),
      hasFile: this.#parts.file !== undefined,
      describeEnd: () => this.#describeEnd(),
      changed: () => this.#watchers.notify(),
    });
  }

  call({ key }: Address, method: string, args: unknown[]): Promise<unknown> {
    const { promise, resolve } = Promise.withResolvers();
    const reject = (error: CodedError): void => resolve(rejectForCaller(error));
    try {
      this.#accept({ method, key, args: describeArguments(args) }, { resolve, reject }, false);
    } catch (error) {
      this.#refuse(error, reject);
    }
    return promise;
  }

  async *stream(_: Address, method: string, args: unknown[]): AsyncGenerator {
    return yield* this.read({ method, args: describeArguments(args) });
  }

  /** @param isContinuation true for a request that belongs to accepted work */
  send(request: CallRequest, isContinuation = false): Promise<unknown> {
    return new Promise((resolve, reject) => {
      try {
        this.#accept(request, { resolve, reject }, isContinuation);
      } catch (error) {
        this.#refuse(error, reject);
      }
    });
  }

  read(request: CallRequest): AsyncGenerator {
    return this.#streams.read(request);
  }

  admitAwaited(): void {
    this.#calls?.admit(this.#isAwaited);
  }

  resourceOf(key: string | undefined): Resource {
    const { id, concurrency } = this.#parts;
    return concurrency === undefined
      ? { id: `${id} ${key}`, capacity: 1 }
      : { id: `${id}`, capacity: concurrency * this.#size };
  }

  resize(size: number): Promise<void> {
    if (this.#stopping !== undefined) return Promise.reject(this.#describeEnd());
    return this.#command(async () => {
      if (this.#pool.outbox.closure !== undefined) throw this.#describeEnd();
      if (size === this.#size) return;
      try {
        await (this.#parts.concurrency === undefined ? this.#releaseKeys() : this.#releaseThreads(size));
        // Until the threads are there, a call that could run on a new one is no deadlock.
        const before = this.#size;
        this.#size = Math.max(before, size);
        await this.#pool.resize(size).then(
          () => (this.#size = size),
          (error: unknown) => {
            this.#size = before;
            throw error;
          },
        );
      } finally {
        this.#pool.shareAmong(Infinity);
        this.#calls!.resume();
      }
    });
  }

  stop(): Promise<void> {
    this.#stopping ??= this.#command(async () => {
      await this.#endStreams(() => true, ABANDONED_MS);
      await this.#watchers.until(() => this.#calls!.pending === 0);
      await this.#pool.remove();
    }).finally(() => this.close());
    return this.#stopping;
  }

  /** Releases what the module holds, once its threads have ended. */
  close(): void {
    this.#parts.file?.close();
  }

  serve(endpoint: Endpoint): Pick<Behaviour<Protocol>, 'ask' | 'stop'> {
    const forward = async (body: unknown, { from }: Envelope, _: unknown, sentUs: number): Promise<unknown> => {
      const connection = endpoint.connectionTo(from);
      // Its thread has ended since.
      if (connection === undefined) return [];
      const reply = await this.#forwarded.serve(unpackValue(body) as Forwarded, connection, sentUs);
      return packBody(reply, 'the reply to a handle', MAX_BODY);
    };
    // After too many crashes, the other threads finish their methods, which may be waiting for a key of the dead one.
    endpoint.watchers.add(() => {
      if (this.#calls && this.#pool.outbox.closure !== undefined) this.#pool.failWaiting();
    });
    return { ask: { forward: forward as never }, stop: () => this.#awaitCommits() };
  }

  noted(thread: string, id: number, body: unknown): void {
    if (id === NOTE.started) this.declaration.resolve(body as Declaration);
    else if (id === NOTE.changed) this.#calls!.gate.changed(thread, body as number);
    else if (id === NOTE.committed) this.#calls!.gate.settle(thread);
    else this.#streams.open.get(id)?.reader.receive(body);
  }

  disconnected(thread: string, crash: Error | undefined): void {
    this.#streams.lose(thread, crash);
    this.#forwarded.lose(thread);
    this.#calls?.gate.settle(thread, (commit) => {
      try {
        if (this.#parts.file!.lastCommitOf(thread) >= commit) return undefined;
        return () => withUnsaved(interrupted('ACTOR_RESTARTED', this.name, true, crash));
      } catch (cause) {
        return () => this.#describeUnknown(cause);
      }
    });
    this.#watchers.notify();
  }

  #accept(request: CallRequest, settler: Settler, isContinuation: boolean): void {
    const isAwaited = isContinuation || this.#isAwaited(request.origin);
    if (this.#stopping && !isAwaited) throw this.#describeEnd();
    this.#calls!.accept(request, settler, !isAwaited || this.#calls!.hasSettledKeys);
  }

  /** True if one of the module's own methods may be waiting for a call from there. */
  readonly #isAwaited = (origin: object | undefined): boolean =>
    origin !== undefined && modules.isWaitingFor(this, origin);

  /** A loop that repeats the call must not keep the event loop from removing the cause. */
  #refuse(error: unknown, reject: Settler['reject']): void {
    afterIo(() => reject(error instanceof CodedError ? this.#calls!.explain(error) : (error as CodedError)));
  }

  /** Keys move only while no thread has an object, or a change that is not saved. */
  async #releaseKeys(): Promise<void> {
    this.#calls!.defer();
    await this.#watchers.until(() => this.#calls!.hasSettledKeys);
    const evict = (at: number) =>
      this.send(
        { method: REQUEST.evict, args: describeArguments([]), thread: `${this.name}#${at + 1}`, sentUs: UNTIMED },
        true,
      );
    // A thread that crashes has no objects either.
    await Promise.allSettled(Array.from({ length: this.#size }, (_, at) => evict(at)));
  }

  async #releaseThreads(size: number): Promise<void> {
    if (size > this.#size) return;
    this.#pool.shareAmong(size);
    const earlier = new Set(this.#streams.open.values());
    const isLeaving = (stream: OpenStream): boolean =>
      stream.thread === undefined ? earlier.has(stream) : Number(stream.thread.split('#')[1]) > size;
    await this.#endStreams(isLeaving, Infinity);
  }

  /** Gives these streams `timeoutMs` to finish, and closes sooner those whose readers have paused for `patienceMs`. */
  async #endStreams(isAffected: (stream: OpenStream) => boolean, patienceMs: number): Promise<void> {
    const endMs = clock.monotonicMs() + this.#parts.timeoutMs;
    const isDone = (): boolean => !this.#streams.open.values().some(isAffected);
    while (!(await this.#watchers.until(isDone, Math.min(patienceMs / 4, endMs - clock.monotonicMs())))) {
      const nowMs = clock.monotonicMs();
      this.#streams.interrupt(
        (stream) => isAffected(stream) && (nowMs >= endMs || nowMs - stream.reader.readMs >= patienceMs),
        () => interrupted('ACTOR_DOWN', this.name, true, undefined),
      );
    }
  }

  /** For a pool that stops after too many crashes. Its other threads may still be committing. */
  async #awaitCommits(): Promise<void> {
    const gate = this.#calls?.gate;
    if (gate === undefined || (await this.#watchers.until(() => gate.threads.length === 0, this.#parts.timeoutMs)))
      return;
    for (const thread of gate.threads) gate.settle(thread, () => () => this.#describeUnknown(undefined));
  }

  #command(work: () => Promise<void>): Promise<void> {
    return keepingAlive(this.#commands.run(work));
  }

  #describeEnd(): CodedError {
    const { cause } = this.#pool.outbox;
    const hasFailed = !this.#stopping && cause !== undefined;
    const problem = hasFailed
      ? `has ended (${cause.message}). Dispose of its handle, and spawn it again.`
      : 'has been stopped.';
    return new CodedError(
      'ACTOR_DOWN',
      `${this.name} ${problem}`,
      { peer: this.name, has_begun: false },
      hasFailed ? { cause } : {},
    );
  }

  #describeUnknown(cause: unknown): CodedError {
    const message = `A thread of ${this.name} ended during a commit, so this call may have been saved. Read the object.`;
    return new CodedError('STORE_FAILED', message, { peer: this.name, has_begun: true }, { cause });
  }
}
