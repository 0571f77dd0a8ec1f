/** The histories that the rules of delivery allow. It knows nothing of the library. */
import { holds, type Rule } from '../rules.ts';
import { type Entry, type Kind, REJECTIONS } from './journal.ts';
import { ACTORS, PARTIES, type Party, parallelOf, type Schedule } from './schedule.ts';

type Noted = Required<Entry>;

export interface History {
  readonly schedule: Schedule;
  readonly entries: readonly Noted[];
  readonly losses: { from: string; to: string; count: number }[];
  /** The actors whose messages a stop says it gave up. */
  readonly abandoned: string[];
  readonly crashes: { name: string; reason: string }[];
}

/** A message or a command, with the position of each entry about it. */
interface Story extends Noted {
  readonly at: Map<Kind, number>;
}

function label({ via, id, by, incarnation, to, lane, at }: Story): string {
  return `${via} ${id} from ${by}#${incarnation} to ${to} in ${lane} (${[...at.keys()].join(', ')})`;
}

function expectOf(message: Story, rule: Rule, condition: boolean, otherwise: string): void {
  if (!condition) holds(rule, false, `${label(message)} ${otherwise}`);
}

class Model {
  readonly #history: History;
  readonly #stories = new Map<number, Story>();
  readonly #messages: Story[] = [];
  readonly #routes = new Map<string, Story[]>();
  /** Starts, faults, stops and commands. */
  readonly #changes: Story[] = [];

  constructor(history: History) {
    this.#history = history;
    history.entries.forEach((entry, position) => {
      if (entry.id === position) {
        const story = { ...entry, at: new Map() };
        this.#stories.set(position, story);
        (entry.kind === 'sending' ? this.#messages : this.#changes).push(story);
      }
      const story = this.#stories.get(entry.id)!;
      expectOf(story, 'Order', !story.at.has(entry.kind), `was ${entry.kind} twice`);
      expectOf(story, 'Losses', entry.kind !== 'wrong reply', 'got a wrong reply or an undocumented error');
      story.at.set(entry.kind, position);
    });
  }

  #all(party: Party, ...kinds: Kind[]): Story[] {
    return this.#changes.filter(({ kind, by, to }) => (to ?? by) === party && kinds.includes(kind));
  }

  #hasFailed(party: Party): boolean {
    return this.#all(party, 'fault').length > 0;
  }

  /** Everything that may stop or start an actor, before the system stops. */
  #disturbances(party: Party): Story[] {
    const causes: Party[] = this.#history.schedule.dependents.some((name) => name === party) ? [party, 'a'] : [party];
    return causes.flatMap((cause) => this.#all(cause, 'fault', 'restartActor', 'stopActor', 'startActor'));
  }

  /** Whether `stopActor` may have been in effect for the receiver, at some time during the call. */
  #mayBeStopped({ to, id, at }: Story): boolean {
    const stop = this.#all(to, 'stopActor').findLast((command) => command.id < (at.get('accepted') ?? id));
    return (
      stop !== undefined &&
      !this.#all(to, 'startActor').some((start) => start.id > stop.id && (start.at.get('done') ?? Infinity) < id)
    );
  }

  /** How often a receiver may have gone down. Every other actor listens to a sender's events. */
  #outages({ by, to, via }: Story): number {
    const receivers: Party[] = via === 'tell' || via === 'ask' ? [to] : ACTORS.filter((name) => name !== by);
    return receivers.flatMap((name) => this.#disturbances(name)).length;
  }

  /** Whether another listener may be the reason why `emit` returned false. */
  #mayBePartial(message: Story): boolean {
    const { at, via } = message;
    return at.has('dropped') && (via === 'broadcast' || (via === 'emit' && this.#outages(message) > 0));
  }

  checkHandlers(): void {
    const running = new Map<string, number>();
    const latest = new Map<string, number>();
    const live = new Map<Party, number>([['main', 1]]);
    for (const { kind, by, incarnation, id } of this.#history.entries) {
      if (kind === 'ready') {
        holds(
          'Stops',
          !live.has(by),
          `${by}#${incarnation} started, but its predecessor had neither failed nor stopped`,
        );
        live.set(by, incarnation);
      }
      if (kind === 'stop' || kind === 'fault') live.delete(by);
      if (kind !== 'started' && kind !== 'finished') continue;
      const message = this.#stories.get(id)!;
      expectOf(message, 'Stops', live.get(by) === incarnation, `was ${kind} after stop()`);
      const lane = `${by} ${incarnation} ${message.lane}`;
      running.set(lane, (running.get(lane) ?? 0) + (kind === 'started' ? 1 : -1));
      if (kind === 'finished') continue;
      expectOf(
        message,
        'Handlers',
        running.get(lane)! <= parallelOf(this.#history.schedule, by, message.lane),
        'ran in a busy lane',
      );
      const route = `${message.by} ${this.#hasFailed(message.by) && message.incarnation} ${by} ${message.lane}`;
      expectOf(message, 'Order', id > (latest.get(route) ?? -1), 'was overtaken');
      latest.set(route, id);
    }
    for (const name of ACTORS) holds('Stops', !live.has(name), `stop() of ${name} was not called`);
  }

  checkCalls(from: Party, to: Party): void {
    const isCrashFree = !this.#hasFailed(from) && !this.#hasFailed(to);
    // A message waits in its sender's thread, for a receiver that is meant to run.
    const mustBegin = this.#disturbances(from).length + this.#all(to, 'stopActor').length === 0;
    const misses = new Map<string, number>();
    for (const message of this.#between(from, to)) {
      const { at, via } = message;
      const hasBegun = at.has('started') || at.has('swallowed');
      const isRefused = at.has('refused') || at.has('dropped') || at.has('had not begun');
      if (isRefused && via !== 'ask' && at.has('had room')) {
        // A receiver can go down between room() and the message, but the next room() then waits.
        misses.set(via, (misses.get(via) ?? 0) + 1);
        expectOf(message, 'Room', misses.get(via)! <= this.#outages(message), 'did not fit');
      }
      if (this.#mayBePartial(message)) continue;
      expectOf(message, 'Room', !at.has('MAILBOX_FULL'), 'did not fit');
      expectOf(message, 'Crashes', !(isRefused && hasBegun), 'was refused, and handled');
      expectOf(message, 'Crashes', hasBegun || !mustBegin, 'never began');
      expectOf(message, 'Crashes', hasBegun || !at.has('had begun'), 'failed as if it had begun');
      expectOf(message, 'Crashes', !(at.has('had begun') && at.has('had no cause')), 'failed without the crash');
      if (!this.#hasFailed(to)) expectOf(message, 'Stops', at.has('finished') || !hasBegun, 'was not finished');
      if (at.has('replied') && from === 'main') this.#checkReplyOrder(message);
      if (via !== 'ask') continue;
      expectOf(message, 'Handlers', at.has('finished') || !at.has('replied'), 'has a reply without a result');
      // An actor may stop before a reply that it does not wait for.
      if (from !== 'main' && !at.has('had room')) continue;
      if (isCrashFree) expectOf(message, 'Stops', at.has('replied') || !at.has('started'), 'has no reply');
      const isSettled = at.has('replied') || REJECTIONS.some((code) => at.has(code));
      if (!this.#hasFailed(from)) expectOf(message, 'Losses', isSettled, 'never settled');
    }
  }

  /** The main thread makes its requests outside of handlers, so its replies wait for all that was sent before them. */
  #checkReplyOrder(request: Story): void {
    const [sentAt, arrivedAt] = [request.at.get('finished')!, request.at.get('replied')!];
    const isOvertaken = ({ at }: Story): boolean => at.get('accepted')! < sentAt && at.get('finished')! > arrivedAt;
    const event = this.#between(request.to, 'main').find(isOvertaken);
    expectOf(request, 'Order', event === undefined, `has a reply that overtook ${event && label(event)}`);
  }

  /** With these timeouts, a stop gives up only what a crash has left for an actor that then stays down. */
  checkAbandoned(): void {
    for (const name of this.#history.abandoned)
      holds(
        'Stops',
        this.#hasFailed(name as Party) || this.#all(name as Party, 'stopActor').length > 0,
        `a stop gave up messages of ${name}`,
      );
  }

  checkLosses(from: Party, to: Party): void {
    const lost: Story[] = [];
    // Until a new incarnation has said which events it handles, an emitter keeps all for it.
    const isUnasked = ({ by, via, to: listener }: Story): boolean =>
      by === from && via === 'emit' && listener !== to && this.#disturbances(to).length > 0;
    let doubtful = this.#messages.filter(isUnasked).length;
    for (const message of this.#between(from, to)) {
      const { at, via } = message;
      if (via === 'ask') continue;
      if (at.has('finished')) doubtful += Number(at.has('unsettled'));
      else if (at.has('started') || at.has('swallowed')) lost.push(message);
      else if (at.has('refused')) continue;
      else if (this.#mayBePartial(message) || (via !== 'tell' && this.#mayBeStopped(message))) doubtful += 1;
      else lost.push(message);
    }
    const reports = this.#history.losses.filter((loss) => loss.from === from && loss.to === to);
    const reported = reports.reduce((sum, { count }) => sum + count, 0);
    const summary = `${from} lost ${lost.length} messages to ${to}, and ${reported} were reported. ${lost.slice(0, 1).map(label)}`;
    holds('Losses', reported >= lost.length && reported <= lost.length + doubtful, summary);
    // An actor that stops cannot wait for one that restarts with it.
    if (this.#disturbances(from).length + this.#all(to, 'stopActor').length > 0) return;
    holds('Stops', reported === 0 || this.#hasFailed(from) || this.#hasFailed(to), `without a crash, ${summary}`);
  }

  checkRestarts(name: Party): void {
    const reasons = this.#history.crashes.filter((crash) => crash.name === name).map(({ reason }) => reason);
    const faults = this.#all(name, 'fault').length;
    holds('Faults', reasons.length === faults, `${name} had ${faults} faults, and these crashes: [${reasons}]`);
    const restarts = this.#all(name, 'ready').length - 1;
    holds(
      'Faults',
      restarts <= this.#disturbances(name).length,
      `${name} has too few reasons for ${restarts} restarts`,
    );
  }

  #between(from: Party, to: Party): Story[] {
    const select = (): Story[] => this.#messages.filter((message) => message.by === from && message.to === to);
    return this.#routes.getOrInsertComputed(`${from} ${to}`, select);
  }
}

export function checkHistory(history: History): void {
  const model = new Model(history);
  for (const name of ACTORS) model.checkRestarts(name);
  for (const from of PARTIES) {
    for (const to of PARTIES) {
      model.checkLosses(from, to);
      model.checkCalls(from, to);
    }
  }
  model.checkHandlers();
  model.checkAbandoned();
}
