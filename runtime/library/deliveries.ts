import type { Loss } from '../actor/layer.ts';
import type { Clock } from '../clock.ts';
import type { DrainCause } from '../supervision/core/events.ts';
import type { End } from '../supervision/hooks.ts';
import { arm, type Bell, ring, untilRung } from './calls/bell.ts';
import { KIND, Tally } from './calls/tally.ts';

/** A wait counts in this many parts, each at its planned length. So a pause of this thread uses up only one of them. */
const WAIT_PARTS = 4;

/** One direction of a link. */
interface Flow {
  readonly from: End;
  readonly to: End;
  readonly tally: Tally;
  hasSenderEnded: boolean;
  hasReceiverEnded: boolean;
}

interface DeliveryOptions {
  readonly clock: Clock;
  readonly bell: Bell;
  /** The actors that are meant to run, and for which a sender keeps a backlog. */
  listBacklogged(): string[];
  keepsBacklog(sender: string): boolean;
  /** How long a stop waits for this actor's next message to finish. Infinite while it restarts. */
  patienceMsOf(name: string): number;
  shutdownMsOf(name: string): number;
  /** True if a debugger has paused it. */
  isPaused(name: string): boolean;
  onLoss(loss: Loss): void;
}

/** Accounts for every accepted message, so that a stop can wait for them and a crash can report them. */
export class Deliveries {
  readonly #options: DeliveryOptions;
  /** Until both ends are done with them. */
  #flows: Flow[] = [];
  /** The last incarnation of each actor that has begun to drain, and the last that has ended. */
  readonly #sealed = new Map<string, number>();
  readonly #ended = new Map<string, number>();
  /** The progress of each actor at which a wait for it ran out. */
  readonly #stalled = new Map<string, number>();
  #exits = 0;

  constructor(options: DeliveryOptions) {
    this.#options = options;
  }

  /** Returns the tallies of a new link: from the first end to the second, and back. */
  open(a: End, b: End): [SharedArrayBuffer, SharedArrayBuffer] {
    return [this.#addFlow(a, b), this.#addFlow(b, a)];
  }

  /**
   * Waits for the messages that are unfinished now, then for what their receivers have sent meanwhile, and so on. It does
   * not wait for silence, which never comes if an actor sends from a timer.
   * @param names the receivers to wait for. Defaults to all.
   * @returns false if it has left an exchange that did not end within the shutdown time
   */
  async settle(names?: readonly string[]): Promise<boolean> {
    const isNamed = (name: string): boolean => names?.includes(name) ?? true;
    const listAwaited = (): string[] => [...this.#listUnrecalled(), ...this.#options.listBacklogged()].filter(isNamed);
    for (;;) {
      await this.#wait(listAwaited);
      const exits = this.#exits;
      const isComplete = await this.#followWaves(isNamed, listAwaited);
      // After a crash, the messages that had not begun are in a backlog again.
      if (exits === this.#exits) return isComplete;
    }
  }

  /** Makes an actor's peers keep further messages for its next incarnation, and waits until it has finished the others. */
  async drain(end: End, { restarting, isUrgent, isUnready }: DrainCause): Promise<void> {
    const isRestarting = (name: string): boolean => restarting.includes(name);
    // Actors that restart together take nothing more from others, and first finish what they send each other.
    for (const { from, to, tally, hasSenderEnded } of this.#flows) {
      if (!isRestarting(to.name) || isRestarting(childOf(from))) continue;
      // A queue would fail for lack of the actor that has crashed. A sender that goes on can send it again.
      if (isUrgent && !hasSenderEnded) tally.closeGates();
      else tally.seal();
    }
    if (restarting.length > 1 && !isUrgent && !isUnready) await this.#followWaves(isRestarting, () => []);
    // It may have crashed meanwhile.
    if (this.#hasEnded(end)) return;
    this.#sealed.set(end.name, end.incarnation);
    const flows = this.#flows.filter(({ to }) => isSame(to, end));
    for (const { tally } of flows) {
      if (isUnready) tally.closeGates();
      else tally.seal();
    }
    // What it keeps for a peer that is restarting would end with its thread.
    const isSending = (): boolean =>
      this.#flows.some((flow) => isSame(flow.from, end) && flow.hasReceiverEnded && isUnrecalled(flow)) ||
      this.#options.keepsBacklog(end.name);
    await this.#wait(() => (flows.some((flow) => isBusy(flow)) || isSending() ? [end.name] : []));
  }

  /** True if messages that this actor has not begun are still on their way back to their senders. */
  hasUnrecalled(name: string): boolean {
    return this.#listUnrecalled().includes(name);
  }

  /** True if it would end with a message unfinished. */
  hasUnfinished(end: End): boolean {
    return this.#flows.some(({ to, tally }) => isSame(to, end) && !tally.hasFinished());
  }

  /** Reports what an incarnation had begun, or had not sent, when it ended. @param code why it ended */
  close(end: End, code: string): void {
    this.#ended.set(end.name, end.incarnation);
    this.#stalled.delete(end.name);
    this.#exits++;
    for (const flow of this.#flows.filter(
      ({ from, to, hasSenderEnded }) => (isSame(from, end) && !hasSenderEnded) || isSame(to, end),
    )) {
      const { from, to, tally } = flow;
      const isReceiver = isSame(to, end);
      flow[isReceiver ? 'hasReceiverEnded' : 'hasSenderEnded'] = true;
      tally.seal();
      if (!isReceiver) tally.dropUnposted(KIND.request);
      const own = isReceiver ? tally.interruptedOneWay : tally.dropUnposted(KIND.oneWay);
      const count = own + (flow.hasSenderEnded && flow.hasReceiverEnded ? tally.strandedOneWay : 0);
      if (count > 0) this.#options.onLoss({ from: from.name, to: to.name, count, code });
    }
    this.#flows = this.#flows.filter(({ tally, hasSenderEnded, hasReceiverEnded }) =>
      hasReceiverEnded
        ? !hasSenderEnded && tally.hasWaiting
        : !hasSenderEnded || !tally.hasFinished() || tally.hasWaiting,
    );
    ring(this.#options.bell);
  }

  /** Call this once an actor has been removed. Another may then take its name. */
  forget(name: string): void {
    this.#flows = this.#flows.filter(({ to }) => to.name !== name);
    for (const byName of [this.#sealed, this.#ended]) byName.delete(name);
  }

  /** @param listAwaited the actors for whose next incarnation a message waits */
  async #followWaves(isNamed: (name: string) => boolean, listAwaited: () => string[]): Promise<boolean> {
    const { clock, shutdownMsOf } = this.#options;
    const marks = new Map(this.#flows.map((flow) => [flow, flow.tally.finishedMark]));
    const hasNews = (flow: Flow): boolean => isNamed(flow.to.name) && flow.tally.mark !== (marks.get(flow) ?? 0);
    const reached = new Set<string>();
    let spentMs = 0;
    for (let wave = this.#flows.filter(hasNews), depth = 1; wave.length > 0; depth++) {
      const [startMs, receivers] = [clock.monotonicMs(), new Set(wave.map(({ to }) => to.name))];
      for (const name of receivers) reached.add(name);
      // More waves than actors go round in a circle, which may have no end.
      const isCircular = depth > reached.size;
      if (isCircular && spentMs >= Math.max(...receivers.values().map(shutdownMsOf))) return false;
      for (const flow of wave) marks.set(flow, flow.tally.mark);
      // What its handlers send to an actor that is restarting belongs to the next wave, once it has been posted.
      await this.#wait(() => [
        ...wave.filter((flow) => isBusy(flow, marks.get(flow))).map(({ to }) => to.name),
        ...listAwaited(),
      ]);
      if (isCircular) spentMs += clock.monotonicMs() - startMs;
      wave = this.#flows.filter((flow) => receivers.has(childOf(flow.from)) && hasNews(flow));
    }
    return true;
  }

  #listUnrecalled(): string[] {
    return this.#flows.filter(isUnrecalled).map(({ to }) => to.name);
  }

  /** Resolves when each actor that is still listed has finished no message for as long as its patience. */
  async #wait(listBusy: () => string[]): Promise<void> {
    const { clock, bell, patienceMsOf, isPaused } = this.#options;
    const idle = new Map<string, { progress: number; idleMs: number }>();
    for (let waitedMs = 0; ;) {
      arm(bell);
      const delaysMs = [...new Set(listBusy())].flatMap((name) => {
        const [progress, patienceMs, before] = [this.#progressOf(name), patienceMsOf(name), idle.get(name)];
        const isIdle = before?.progress === progress && patienceMs < Infinity && !isPaused(name);
        const idleMs = isIdle ? before.idleMs + waitedMs : 0;
        idle.set(name, { progress, idleMs });
        if (idleMs >= patienceMs) this.#stalled.set(name, progress);
        return this.#stalled.get(name) === progress ? [] : Math.min(patienceMs / WAIT_PARTS, patienceMs - idleMs);
      });
      if (delaysMs.length === 0) return;
      const [startMs, delayMs] = [clock.monotonicMs(), Math.ceil(Math.min(...delaysMs))];
      await untilRung(bell, clock, delayMs);
      waitedMs = Math.min(delayMs, clock.monotonicMs() - startMs);
    }
  }

  /** A number that changes whenever the actor finishes a message. */
  #progressOf(name: string): number {
    return this.#flows.reduce((sum, { to, tally }) => sum + (to.name === name ? tally.finishedMark : 0), 0);
  }

  #addFlow(from: End, to: End): SharedArrayBuffer {
    const tally = new Tally();
    this.#stalled.delete(to.name);
    if (this.#hasEnded(to) || this.#sealed.get(to.name) === to.incarnation) tally.seal();
    // A flow can outlive its sender, and must not keep that one's thread in memory.
    else
      this.#flows.push({
        from: endOf(from),
        to: endOf(to),
        tally,
        hasSenderEnded: this.#hasEnded(from),
        hasReceiverEnded: false,
      });
    return tally.memory;
  }

  #hasEnded({ name, incarnation }: End): boolean {
    return incarnation <= (this.#ended.get(name) ?? 0);
  }
}

function isBusy({ tally, hasReceiverEnded }: Flow, mark?: number): boolean {
  return !hasReceiverEnded && !tally.hasFinished(mark) && !tally.hasFinished();
}

function isUnrecalled({ tally, hasSenderEnded, hasReceiverEnded }: Flow): boolean {
  return !hasSenderEnded && (hasReceiverEnded || tally.isClosed) && tally.hasWaiting;
}

function endOf({ name, incarnation }: End): End {
  return { name, incarnation };
}

/** An instance acts for its pool. */
function childOf({ name }: End): string {
  return name.split('#')[0]!;
}

function isSame(a: End, b: End): boolean {
  return a.name === b.name && a.incarnation === b.incarnation;
}
