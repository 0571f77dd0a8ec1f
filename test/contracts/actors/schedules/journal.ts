/** What happened on all threads, in one order. It is in shared memory, so it survives crashes. */
import { LANES, type Lane, PARTIES, type Party, VIAS, type Via } from './schedule.ts';

export const REJECTIONS = ['ACTOR_RESTARTED', 'MAILBOX_FULL', 'ACTOR_DOWN', 'SUPERVISOR_STOPPED'] as const;
const KINDS = [
  // A sender, about a message.
  'sending',
  'had room',
  'accepted',
  'refused',
  // `tell` or `emit` returned false, so the loss must be reported.
  'dropped',
  'replied',
  'wrong reply',
  ...REJECTIONS,
  // What the error of a request says.
  'had begun',
  'had not begun',
  'had no cause',
  // A receiver, about a message. One is `unsettled` if its promise resolved in the turn of a fault.
  // One is `swallowed` if it began after a fault, before the thread ended.
  'started',
  'swallowed',
  'finished',
  'unsettled',
  // An actor, about itself.
  'ready',
  'fault',
  'stop',
  // The main thread, about the actor `to`.
  'restartActor',
  'stopActor',
  'startActor',
  'done',
  'system.stop',
] as const;
const WORDS = [undefined, ...KINDS, ...PARTIES, ...LANES, ...VIAS];
const WORD_FIELDS = ['by', 'to', 'lane', 'via', 'kind'] as const;
const WIDTH = 2 + WORD_FIELDS.length;
const MAX_ENTRIES = 1_000_000;
const BYTES = 4 * (1 + MAX_ENTRIES * WIDTH);

export type Kind = (typeof KINDS)[number];

export interface Entry {
  readonly kind: Kind;
  readonly by: Party;
  readonly incarnation: number;
  /** The position of the entry that began a message or a command. */
  readonly id?: number;
  readonly to?: Party;
  readonly lane?: Lane;
  readonly via?: Via;
}

/** The kind of entry for the code of a failed call. */
export function rejectionKind(code: unknown): Kind {
  return REJECTIONS.find((known) => known === code) ?? 'wrong reply';
}

export class Journal {
  readonly buffer: SharedArrayBuffer;
  readonly #cells: Int32Array;

  /** Only the written pages of a growable buffer are resident. Shrinking a failure makes hundreds before a collection. */
  constructor(buffer = new SharedArrayBuffer(BYTES, { maxByteLength: BYTES })) {
    this.buffer = buffer;
    this.#cells = new Int32Array(buffer);
  }

  /** Returns the position of the entry. */
  append(entry: Entry): number {
    const position = Atomics.add(this.#cells, 0, 1);
    const words = WORD_FIELDS.map((field) => WORDS.indexOf(entry[field]));
    this.#cells.set([entry.id ?? position, entry.incarnation, ...words], 1 + position * WIDTH);
    return position;
  }

  read(): Required<Entry>[] {
    return Array.from({ length: Atomics.load(this.#cells, 0) }, (_, position) => {
      const start = 1 + position * WIDTH;
      const entry: Record<string, unknown> = { id: this.#cells[start], incarnation: this.#cells[start + 1] };
      WORD_FIELDS.forEach((field, index) => {
        entry[field] = WORDS[this.#cells[start + 2 + index]!];
      });
      return entry as Required<Entry>;
    });
  }
}
