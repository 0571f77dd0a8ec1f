import type { Logger } from 'pino';
import type { Clock } from '../../clock.ts';
import { CodedError } from '../../errors.ts';
import type { Mailbox } from '../../messaging/mailbox.ts';
import type { Lane } from '../../messaging/protocol.ts';

/** How long a handler may wait. */
export interface HandlerLimit {
  readonly limitMs: number;
  /** With `deadline`, the time counts only while the handler's own request is overdue. */
  readonly from: 'start' | 'deadline';
}

/** A handler whose promise is pending. */
export interface WaitingHandler {
  readonly name: string;
  /** Infinity for a one-way message. */
  readonly deadlineMs: number;
  readonly lane: Lane;
  /** Crashes the actor. */
  end(error: CodedError): void;
}

/** How the detector learns whether a promise can still settle. */
export interface HangProbes {
  /** True while the thread waits for a peer, a file or a debugger, whose slowness is not the actor's fault. */
  isExcused(): boolean;
  collectGarbage(): Promise<void>;
  /** True if the thread has nothing to wait for but messages. The detector has no timer during this call. */
  isIdle(): Promise<boolean>;
}

interface HangOptions extends HandlerLimit {
  readonly actor: string;
  readonly clock: Clock;
  readonly log: Pick<Logger, 'warn'>;
  readonly mailbox: Pick<Mailbox, 'depth'>;
  readonly probes: HangProbes;
  /** Shows a handler in the actor's status, until the returned function is called. */
  markSlow(name: string, sinceMs: number): () => void;
}

/** The checks within one limit. Checks are counted instead of time, so a thread that had no core loses only one. */
const CHECKS = 10;

/** A handler that waits for ever cannot always be told from a slow one, so an excuse has an end. */
const MAX_EXCUSED_MS = 600_000;

/** A probe collects garbage, so a slow handler gets its first after this time, and the next after twice as long. */
const FIRST_PROBE_MS = 30_000;

interface Pending {
  readonly handler: WaitingHandler;
  /** Most handlers finish before their first check, and need no WeakRef. */
  promise: Promise<unknown> | WeakRef<Promise<unknown>>;
  sinceMs: number;
  /** The checks at which it was late, those of them that were excused, and the latest with messages behind it. */
  late: number;
  excused: number;
  blocking: number;
  probeMs: number;
  unmark: (() => void) | undefined;
}

/**
 * Ends an actor whose handler never finishes. Its event loop is free then, so the watchdog sees nothing. A handler
 * that may be a slow job is marked, and kept for as long as its excuse lasts. One that provably hangs is not.
 */
export class HangDetector {
  readonly #options: HangOptions;
  readonly #intervalMs: number;
  readonly #pending = new Set<Pending>();
  #cancel: (() => void) | undefined;

  constructor(options: HangOptions) {
    this.#options = options;
    this.#intervalMs = Math.ceil(options.limitMs / CHECKS);
  }

  /** Watches a handler until the returned function is called. The caller must keep no reference to the promise. */
  watch(handler: WaitingHandler, promise: Promise<unknown>): () => void {
    const pending: Pending = {
      handler,
      promise,
      sinceMs: this.#options.clock.monotonicMs(),
      late: 0,
      excused: 0,
      blocking: 0,
      probeMs: FIRST_PROBE_MS,
      unmark: undefined,
    };
    this.#pending.add(pending);
    this.#cancel ??= this.#checkLater();
    return () => this.#forget(pending);
  }

  stop(): void {
    for (const pending of this.#pending) this.#forget(pending);
    this.#cancel?.();
  }

  #forget(pending: Pending): void {
    if (this.#pending.delete(pending)) pending.unmark?.();
  }

  #checkLater(): () => void {
    return this.#options.clock.after(this.#intervalMs, () => void this.#checkAll());
  }

  async #checkAll(): Promise<void> {
    const { from, probes } = this.#options;
    // Without a limit from the program, any wait may be a slow job.
    const isExcused = from === 'deadline' || probes.isExcused();
    for (const pending of this.#pending) this.#check(pending, isExcused);
    const due = [...this.#pending].filter((one) => this.#slowMs(one) > one.probeMs);
    if (due.length > 0) await this.#probe(due);
    this.#cancel = this.#pending.size > 0 ? this.#checkLater() : undefined;
  }

  #check(pending: Pending, isExcused: boolean): void {
    const { clock, log, mailbox, limitMs, from, markSlow } = this.#options;
    const { name, lane, deadlineMs } = pending.handler;
    if (!(pending.promise instanceof WeakRef)) pending.promise = new WeakRef(pending.promise);
    const waiting = from === 'deadline' ? mailbox.depth(lane) : 0;
    pending.blocking = waiting > 0 ? pending.blocking + 1 : 0;
    if (from === 'start' || clock.monotonicMs() > deadlineMs) {
      pending.late++;
      if (isExcused && pending.excused * this.#intervalMs < MAX_EXCUSED_MS) pending.excused++;
    }
    if (pending.late - pending.excused > CHECKS) {
      this.#end(pending, this.#describeDelay());
    } else if (this.#slowMs(pending) > 0) {
      pending.unmark ??= markSlow(name, pending.sinceMs);
      if (pending.blocking === CHECKS + 1)
        log.warn({ handler: name, waiting, waited_ms: limitMs }, 'a handler holds up its lane');
    }
  }

  /** For how long it has been late or has held up its lane, or 0 while that is within the limit. */
  #slowMs({ late, blocking }: Pending): number {
    const checks = Math.max(late, blocking);
    return checks > CHECKS ? checks * this.#intervalMs : 0;
  }

  /** Looks for proof that one of these slow handlers will never finish. */
  async #probe(due: readonly Pending[]): Promise<void> {
    const { probes } = this.#options;
    for (const pending of due) pending.probeMs = 2 * this.#slowMs(pending);
    await probes.collectGarbage();
    const abandoned = due.find((one) => this.#pending.has(one) && this.#isLost(one));
    if (abandoned) return this.#end(abandoned, 'awaits a promise that nothing can settle');
    const late = due.filter((one) => one.late > CHECKS);
    if (late.length === 0 || !(await probes.isIdle())) return;
    const stuck = late.find((one) => this.#pending.has(one));
    if (stuck) this.#end(stuck, this.#describeDelay());
  }

  /** A handler that is not late does harm only if no other one will make room in its lane. */
  #isLost(pending: Pending): boolean {
    if (pending.late > CHECKS) return isCollected(pending);
    return [...this.#pending].every((other) => other.handler.lane !== pending.handler.lane || isCollected(other));
  }

  #describeDelay(): string {
    const { from, limitMs } = this.#options;
    return `had not finished ${limitMs} ms after ${from === 'start' ? 'it began' : 'its request timed out'}`;
  }

  #end({ handler }: Pending, problem: string): void {
    const { actor, limitMs } = this.#options;
    const data = { actor, handler: handler.name, limit_ms: limitMs };
    this.stop();
    handler.end(new CodedError('HANDLER_STUCK', `the handler ${handler.name} of ${actor} ${problem}`, data));
  }
}

/** Whoever could settle a promise keeps it alive, through the chain of promises that depend on theirs. */
function isCollected({ promise }: Pending): boolean {
  return promise instanceof WeakRef && promise.deref() === undefined;
}
