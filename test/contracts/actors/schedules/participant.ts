/** One incarnation of an actor, or the main thread. It follows the schedule and writes the journal. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { type ActorContext, defineProtocol, listen, message, request, TIMEOUT_MS } from '../library.ts';
import { holds } from '../rules.ts';
import { inStyle } from '../styles.ts';
import { type Entry, type Journal, type Kind, rejectionKind } from './journal.ts';
import { ACTORS, type Fault, LANES, type Lane, PARTIES, type Party, type Send } from './schedule.ts';

interface Job extends Pick<Send, 'to' | 'via' | 'style' | 'sends' | 'fault'> {
  readonly ids: Partial<Record<Party, number>>;
}

/** Messages are named by a prefix and their lane. An event's prefix is its listener, or `all`. */
export function perLane<T>(prefixes: readonly string[], make: (lane: Lane) => T): Record<string, T> {
  return Object.fromEntries(prefixes.flatMap((prefix) => LANES.map((lane) => [`${prefix}_${lane}`, make(lane)])));
}

export const PROTOCOLS = ACTORS.map((name) =>
  defineProtocol(name, {
    tell: perLane(['tell'], (lane) => message<Job>(lane)),
    ask: perLane(['ask'], (lane) => request<Job, { id: number }>(lane, TIMEOUT_MS)),
    emit: perLane([...PARTIES, 'all'], (lane) => message<Job>(lane)),
  }),
);

export type JobProtocol = (typeof PROTOCOLS)[number];
type Context = Pick<ActorContext<JobProtocol>, 'peer' | 'incarnation'> & Partial<ActorContext<JobProtocol>>;

export function protocolOf(party: Party): JobProtocol {
  return PROTOCOLS.find(({ name }) => name === party)!;
}

const current = new AsyncLocalStorage<number>();

function forever(): Promise<never> {
  return new Promise(() => {});
}

export class Participant {
  readonly #name: Party;
  readonly #journal: Journal;
  readonly #context: Context;
  readonly #unsettled: number[] = [];
  /** It does nothing after a fault, so the journal is exact whenever its thread ends. */
  #hasFailed = false;

  constructor(name: Party, journal: Journal, context: Context) {
    this.#name = name;
    this.#journal = journal;
    this.#context = context;
  }

  note(kind: Kind, details: Partial<Entry> = {}): number {
    if (this.#hasFailed && kind !== 'swallowed') return -1;
    return this.#journal.append({ kind, by: this.#name, incarnation: this.#context.incarnation, ...details });
  }

  listeners(): ReturnType<typeof listen> {
    const handlers = perLane([this.#name, 'all'], () => this.handle);
    const others = PROTOCOLS.filter(({ name }) => name !== this.#name);
    return Object.assign({}, ...others.map((protocol) => listen(protocol, handlers)));
  }

  /** Sends everything in this turn, unless it `waits`. */
  async send(send: Send): Promise<void> {
    const replies: unknown[] = [];
    const isEvent = send.via === 'emit' || send.via === 'broadcast';
    for (let index = 0; index < send.count; index += 1) {
      try {
        if (send.waits) await (isEvent ? this.#context.room!() : this.#context.peer(protocolOf(send.to)).room());
      } catch (error) {
        this.note(rejectionKind((error as { code?: string }).code));
        break;
      }
      if (this.#hasFailed) return;
      replies.push(this.#sendOne(index === send.count >> 1 ? send : { ...send, sends: [], fault: null }));
    }
    if (send.waits) await Promise.all(replies);
  }

  #sendOne({ to, via, lane, waits, style, sends, fault }: Send): unknown {
    const receivers = via === 'broadcast' ? PARTIES.filter((party) => party !== this.#name) : [to];
    const ids = Object.fromEntries(receivers.map((party) => [party, this.note('sending', { to: party, lane, via })]));
    const noteAll = (kind: Kind) => Object.values(ids).map((id) => this.note(kind, { id }));
    const job = { ids, to, via, style, sends, fault };
    if (waits) noteAll('had room');
    if (via === 'ask') {
      return this.#context
        .peer(protocolOf(to))
        .ask(`ask_${lane}`, job)
        .then(
          ({ id }) => noteAll(id === ids[to] ? 'replied' : 'wrong reply'),
          ({ code, data, cause }) => {
            const isTrap = code === 'KERNEL_TRAP' && fault !== null;
            noteAll(isTrap ? 'ACTOR_RESTARTED' : rejectionKind(code));
            if (isTrap) return;
            noteAll(data.has_begun === false ? 'had not begun' : 'had begun');
            if (!(cause instanceof Error)) noteAll('had no cause');
          },
        );
    }
    try {
      const isAccepted =
        via === 'tell'
          ? this.#context.peer(protocolOf(to)).tell(`tell_${lane}`, job)
          : this.#context.emit!(`${via === 'emit' ? to : 'all'}_${lane}`, job);
      return noteAll(isAccepted ? 'accepted' : 'dropped');
    } catch (error) {
      return noteAll(rejectionKind((error as { code?: string }).code) === 'wrong reply' ? 'wrong reply' : 'refused');
    }
  }

  /** The handler of every message, request and event. */
  readonly handle = (job: Job): Promise<never> => {
    const id = job.ids[this.#name]!;
    const { sends, fault } = job.to === this.#name ? job : { sends: [], fault: null };
    const waits = sends.some((send) => send.waits);
    const finish = (): unknown => {
      if (this.#hasFailed) return forever();
      // An ordinary error would fail only the request.
      if (fault !== null) return this.#fail(fault === 'throw' && job.via === 'ask' ? 'trap' : fault);
      this.note('finished', { id });
      const isPromise = waits || job.style !== 'sync';
      if (isPromise && this.#unsettled.push(id) === 1) setImmediate(() => this.#unsettled.splice(0));
      return { id };
    };
    this.note(this.#hasFailed ? 'swallowed' : 'started', { id });
    holds('Handlers', current.getStore() === undefined, `message ${id} sees the context of ${current.getStore()}`);
    current.enterWith(id);
    return inStyle(job.style, () => {
      const sent = sends.map((send) => this.send(send));
      return waits ? Promise.all(sent).then(finish) : finish();
    }) as Promise<never>;
  };

  #fail(fault: Fault): Promise<never> {
    for (const id of this.#unsettled) this.note('unsettled', { id });
    this.note('fault');
    this.#hasFailed = true;
    const error = fault === 'trap' ? new WebAssembly.RuntimeError(fault) : new Error(fault);
    if (fault === 'throw' || fault === 'trap') throw error;
    if (fault === 'fail') this.#context.fail!(error);
    if (fault === 'exit') process.exit(1);
    if (fault === 'uncaught') void Promise.reject(error);
    return forever();
  }
}
