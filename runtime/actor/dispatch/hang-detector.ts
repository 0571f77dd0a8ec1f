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

/** The checks within one limit. Checks are counted instead of time, so a thread that had no core loses only one. */
const CHECKS = 10;

/** The thread may be waiting on behalf of another handler, so an excuse does not last for ever. */
const MAX_EXCUSED_MS = 600_000;

/** A handler whose promise is pending. */
interface Pending {
  readonly name: string;
  readonly lane: Lane;
  readonly deadlineMs: number;
  blame(): void;
  excusedMs: number;
  /** The checks at which its time counted, and those at which messages waited behind it. */
  late: number;
  blocking: number;
}

interface HangOptions extends HandlerLimit {
  readonly actor: string;
  readonly clock: Clock;
  readonly log: Pick<Logger, 'warn'>;
  readonly mailbox: Pick<Mailbox, 'depth'>;
  isWaitingForPeer(): boolean;
  /** What keeps the thread's event loop alive, as Node.js names it. */
  activeResources(): readonly string[];
  fail(error: CodedError): void;
}

/** Crashes an actor whose handler never finishes. Its event loop is idle then, so the watchdog sees nothing. */
export class HangDetector {
  readonly #options: HangOptions;
  readonly #pending = new Set<Pending>();
  #cancel: (() => void) | undefined;

  constructor(options: HangOptions) {
    this.#options = options;
  }

  /** Watches a handler until the returned function is called. @param deadlineMs Infinity for a one-way message */
  watch(name: string, lane: Lane, deadlineMs: number, blame: () => void): () => void {
    const pending = { name, lane, deadlineMs, blame, excusedMs: 0, late: 0, blocking: 0 };
    this.#pending.add(pending);
    this.#cancel ??= this.#checkLater();
    return () => this.#pending.delete(pending);
  }

  stop(): void {
    this.#pending.clear();
    this.#cancel?.();
  }

  #checkLater(): () => void {
    const { clock, limitMs } = this.#options;
    return clock.after(Math.ceil(limitMs / CHECKS), () => {
      const hasExcuse = this.#pending.size > 0 && this.#hasExcuse();
      this.#cancel = this.#pending.size > 0 ? this.#checkLater() : undefined;
      for (const pending of this.#pending) this.#check(pending, hasExcuse);
    });
  }

  /** True while the thread waits for something whose slowness is not the actor's fault. */
  #hasExcuse(): boolean {
    const { from, isWaitingForPeer, activeResources } = this.#options;
    if (isWaitingForPeer()) return true;
    if (from === 'start') return activeResources().some((resource) => resource.startsWith('FSReq'));
    // The program has set no limit, so any timer, socket or process may be a slow job. One timer is this check's own.
    return activeResources().filter((resource) => resource !== 'MessagePort').length > 1;
  }

  #check(pending: Pending, hasExcuse: boolean): void {
    const { actor, clock, log, mailbox, limitMs, from, fail } = this.#options;
    const { name, lane, deadlineMs } = pending;
    if (from === 'deadline' && mailbox.depth(lane) > 0 && pending.blocking++ === CHECKS)
      log.warn({ handler: name, waiting: mailbox.depth(lane), waited_ms: limitMs }, 'a handler holds up its lane');
    if (from === 'deadline' && clock.monotonicMs() <= deadlineMs) return;
    if (hasExcuse && pending.excusedMs < MAX_EXCUSED_MS) {
      pending.excusedMs += limitMs / CHECKS;
    } else if (++pending.late > CHECKS) {
      this.stop();
      pending.blame();
      const since = from === 'start' ? 'it began' : 'its request timed out';
      const message = `the handler ${name} of ${actor} had not finished ${limitMs} ms after ${since}`;
      fail(new CodedError('HANDLER_STUCK', message, { actor, handler: name, limit_ms: limitMs }));
    }
  }
}
