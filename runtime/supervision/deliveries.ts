import { type Clock, sleep } from '../clock.ts';
import { KIND, Tally, type TallyMemory } from '../messaging/tally.ts';

/** The interval at which a stop reads the tallies. */
const POLL_MS = 2;
/** A longer pause between two readings means that this thread could not run, which is not the actors' time. */
const MAX_PAUSE_MS = 50;

/** One incarnation of an actor. */
interface End {
  readonly name: string;
  readonly incarnation: number;
}

/** One direction of a link. */
interface Flow {
  readonly from: End;
  readonly to: End;
  readonly tally: Tally;
  hasSenderEnded: boolean;
}

/** A flow can outlive its sender, and must not keep that one's thread in memory. */
function endOf({ name, incarnation }: End): End {
  return { name, incarnation };
}

interface DeliveryOptions {
  readonly clock: Clock;
  /** How long this actor has to finish its messages at a stop. */
  shutdownMsOf(name: string): number;
  /** Reports accepted one-way messages and events whose handlers will never finish. */
  onLoss(loss: { from: string; to: string; count: number; code: string }): void;
}

/**
 * Accounts for every accepted message, so that a stop can wait for them and a crash can report them. A node does without
 * it, because its actors recover from their journals.
 */
export class Deliveries {
  readonly #options: DeliveryOptions;
  #flows: Flow[] = [];
  /** The last incarnation of each actor that has ended. */
  readonly #ended = new Map<string, number>();
  /** The last incarnation of each actor that has used up its time. */
  readonly #late = new Map<string, number>();

  constructor(options: DeliveryOptions) {
    this.#options = options;
  }

  /** Returns the tallies of a new link, for each of its ends. */
  open(a: End, b: End): [TallyMemory, TallyMemory] {
    const [forth, back] = [this.#addFlow(a, b), this.#addFlow(b, a)];
    return [
      { sent: forth, received: back },
      { sent: back, received: forth },
    ];
  }

  /**
   * Waits for the messages that are unfinished now, then for what their receivers have sent meanwhile, and so on. It does
   * not wait for silence, which never comes if an actor sends from a timer.
   * @param names the receivers to wait for. Defaults to all.
   */
  async settle(names?: readonly string[]): Promise<void> {
    const marks = new Map(this.#flows.map((flow) => [flow, flow.tally.finishedMark]));
    const withNews = (flows: Flow[]): Flow[] => {
      const news = flows
        .filter(({ to }) => names?.includes(to.name) ?? true)
        .filter((flow) => flow.tally.mark !== (marks.get(flow) ?? 0));
      for (const flow of news) marks.set(flow, flow.tally.mark);
      return news;
    };
    const isBusy = (flow: Flow): boolean =>
      this.#flows.includes(flow) && !flow.tally.hasFinished(marks.get(flow)) && !flow.tally.hasFinished();
    const first = withNews(this.#flows);
    let wave = first;
    // An actor's time runs only while it has messages.
    const spentMs = new Map<string, number>();
    const hasTime = ({ to }: Flow): boolean => (spentMs.get(to.name) ?? 0) < this.#options.shutdownMsOf(to.name);
    await this.#until((pauseMs) => {
      const busy = wave.filter(isBusy);
      for (const name of new Set((busy.length > 0 ? busy : wave).map(({ to }) => to.name)))
        spentMs.set(name, (spentMs.get(name) ?? 0) + pauseMs);
      if (busy.some(hasTime)) return false;
      if (wave === first) for (const { to } of busy) this.#late.set(to.name, to.incarnation);
      const receivers = wave.map(({ to }) => to.name);
      wave = withNews(this.#flows.filter((flow) => receivers.includes(flow.from.name) && hasTime(flow)));
      return wave.length === 0;
    });
  }

  /** Makes an actor's peers refuse further messages for it, and waits until it has finished the others. */
  async drain({ name, incarnation }: End): Promise<void> {
    let leftMs = this.#late.get(name) === incarnation ? 0 : this.#options.shutdownMsOf(name);
    await this.#until((pauseMs) => {
      leftMs -= pauseMs;
      const flows = this.#flows.filter(({ to }) => to.name === name && to.incarnation === incarnation);
      for (const { tally } of flows) tally.seal();
      if (leftMs <= 0) this.#late.set(name, incarnation);
      return leftMs <= 0 || flows.every(({ tally }) => tally.hasFinished());
    });
  }

  /** Reports what an incarnation had not handled, or not sent, when it ended. @param code why it ended */
  close({ name, incarnation }: End, code: string): void {
    this.#ended.set(name, incarnation);
    const isIt = (end: End): boolean => end.name === name && end.incarnation === incarnation;
    const flows = this.#flows.filter(({ from, to }) => isIt(from) || isIt(to));
    for (const flow of flows) {
      flow.tally.seal();
      flow.hasSenderEnded ||= isIt(flow.from);
    }
    for (const { from, to, tally } of flows) {
      tally.dropUnposted(KIND.request);
      const count = isIt(to) ? tally.unfinished(KIND.oneWay) : tally.dropUnposted(KIND.oneWay);
      if (count > 0) this.#options.onLoss({ from: from.name, to: to.name, count, code });
    }
    this.#flows = this.#flows.filter(
      ({ to, tally, hasSenderEnded }) => !isIt(to) && !(hasSenderEnded && tally.hasFinished()),
    );
  }

  /** Call this once an actor has ended permanently. Another may then take its name. */
  forget(name: string): void {
    this.#ended.delete(name);
    this.#late.delete(name);
  }

  /** Reports a message that its receiver's quarantine dropped. */
  refused(from: string, to: string): void {
    this.#options.onLoss({ from, to, count: 1, code: 'DEAD_LETTER' });
  }

  #addFlow(from: End, to: End): SharedArrayBuffer {
    const tally = new Tally();
    if (this.#hasEnded(to)) tally.seal();
    else this.#flows.push({ from: endOf(from), to: endOf(to), tally, hasSenderEnded: this.#hasEnded(from) });
    return tally.memory;
  }

  #hasEnded({ name, incarnation }: End): boolean {
    return incarnation <= (this.#ended.get(name) ?? 0);
  }

  async #until(isDone: (pauseMs: number) => boolean): Promise<void> {
    const { clock } = this.#options;
    let pauseMs = 0;
    while (!isDone(pauseMs)) {
      const startMs = clock.monotonicMs();
      await sleep(clock, POLL_MS);
      pauseMs = Math.min(MAX_PAUSE_MS, clock.monotonicMs() - startMs);
    }
  }
}
