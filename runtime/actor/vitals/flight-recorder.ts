import { getHeapStatistics } from 'node:v8';
import type { Op } from '../../messaging/wire.ts';
import { externalBytes } from './external-memory.ts';

/**
 * The data that a thread keeps in shared memory: its heartbeat, its statistics and the last messages that it started to
 * handle. The supervisor can read it while the thread is blocked and after it has died.
 */

/** The number of messages kept. It is enough to show what led to a crash, and fits on one page of a report. */
const SLOTS = 32;

/** Offsets in the header, in 8-byte numbers. */
const HEAD = {
  beats: 0,
  beatMs: 1,
  heap: 2,
  heapLimit: 3,
  external: 4,
  cpuSeconds: 5,
  begun: 6,
  blamed: 7,
  delayMs: 8,
  waiting: 9,
  reserved: 10,
  liveHeap: 11,
  ended: 12,
  taskId: 13,
  flushing: 14,
  probing: 15,
  pausedMs: 16,
};
const HEAD_FIELDS = 17;

/** Offsets within a slot. */
const SLOT = { sequence: 0, atMs: 1, from: 2, op: 3, type: 4, fingerprint: 5, state: 6 };
const SLOT_FIELDS = 7;

/** `running` means that the synchronous part of the handler is executing. At most one message is in this state. */
const STATE = { done: 0, running: 1, waiting: 2 } as const;

/** Stored in place of the blamed message if no message may be blamed. */
const NOBODY = -1;

/** Allocates the shared memory for one incarnation of a thread. */
export function createRecorderMemory(): SharedArrayBuffer {
  return new SharedArrayBuffer(8 * (HEAD_FIELDS + SLOTS * SLOT_FIELDS));
}

/** The supervisor calls this when it finds that a debugger has paused the thread. */
export function recordPause(memory: SharedArrayBuffer, nowMs: number): void {
  new Float64Array(memory)[HEAD.pausedMs] = nowMs;
}

/** A message about to be handled. */
export interface BoxedMessage {
  readonly from: string;
  readonly op: Op;
  readonly type: number;
  readonly fingerprint: number;
}

/** The load of a thread at the time of a heartbeat. */
interface Pressure {
  /** How late the heartbeat is, which is how long the event loop was busy with other work. */
  readonly lateMs: number;
  /** The number of messages waiting for their handlers. */
  readonly waiting: number;
}

const NO_PRESSURE: Pressure = { lateMs: 0, waiting: 0 };

/** The writing side, which the thread itself uses. */
export class FlightRecorder {
  readonly #box: Float64Array;
  readonly #names: ReadonlyMap<string, number>;
  #begun = 0;
  #running = 0;

  /** @param names the names of all possible senders. The reader needs the same list. */
  constructor(memory: SharedArrayBuffer, names: readonly string[], maxHeapMb = Number.POSITIVE_INFINITY) {
    this.#box = new Float64Array(memory);
    this.#box[HEAD.heapLimit] = maxHeapMb * 2 ** 20;
    this.#names = new Map(names.map((name, index) => [name, index]));
  }

  /** Records a heartbeat. @param cpuSeconds the thread's CPU time so far */
  beat(nowMs: number, cpuSeconds: number, { lateMs, waiting } = NO_PRESSURE): void {
    const heap = getHeapStatistics();
    const box = this.#box;
    box[HEAD.beatMs] = nowMs;
    box[HEAD.heap] = heap.used_heap_size;
    box[HEAD.external] = externalBytes(heap);
    box[HEAD.cpuSeconds] = cpuSeconds;
    // The delay decays by half with each heartbeat, so a reader that polls less often still sees a long one.
    box[HEAD.delayMs] = Math.max(lateMs, box[HEAD.delayMs]! / 2);
    box[HEAD.waiting] = waiting;
    box[HEAD.beats]!++;
  }

  get heapLimitBytes(): number {
    return heapLimitOf(this.#box);
  }

  get reservedBytes(): number {
    return this.#box[HEAD.reserved]!;
  }

  /** When this thread was last found paused by a debugger, if ever. */
  get pausedMs(): number | undefined {
    return this.#box[HEAD.pausedMs] || undefined;
  }

  /** Records the size of the heap after a full garbage collection. */
  recordLiveHeap(bytes: number): void {
    this.#box[HEAD.liveHeap] = bytes;
  }

  recordCpuTime(seconds: number): void {
    this.#box[HEAD.cpuSeconds] = seconds;
  }

  recordTaskId(id: number): void {
    this.#box[HEAD.taskId] = id;
  }

  setFlushing(isFlushing: boolean): void {
    this.#box[HEAD.flushing] = Number(isFlushing);
  }

  setProbing(isProbing: boolean): void {
    this.#box[HEAD.probing] = Number(isProbing);
  }

  /** See `Context.reserveMemory`. */
  reserve(bytes: number): void {
    this.#box[HEAD.reserved] = bytes;
  }

  /** Call before the handler runs. Returns the message's entry number. */
  begin(message: BoxedMessage, nowMs: number): number {
    const sequence = ++this.#begun;
    const at = slotAt(sequence);
    const box = this.#box;
    box[at + SLOT.sequence] = sequence;
    box[at + SLOT.atMs] = nowMs;
    box[at + SLOT.from] = this.#names.get(message.from) ?? -1;
    box[at + SLOT.op] = message.op;
    box[at + SLOT.type] = message.type;
    box[at + SLOT.fingerprint] = message.fingerprint;
    box[at + SLOT.state] = STATE.running;
    this.#running = sequence;
    box[HEAD.begun] = sequence;
    return sequence;
  }

  /** Records that the handler has returned a pending promise. */
  waits(sequence: number): void {
    this.#running = 0;
    this.#set(sequence, STATE.waiting);
  }

  /** Records that the handler has finished. */
  ends(sequence: number): void {
    if (this.#running === sequence) this.#running = 0;
    this.#set(sequence, STATE.done);
    this.#box[HEAD.ended]!++;
  }

  /** Blames this message for the crash. It is recorded again if later messages have taken its slot. */
  blame(sequence: number, message: BoxedMessage, nowMs: number): void {
    const isRecorded = this.#box[slotAt(sequence) + SLOT.sequence] === sequence;
    this.#box[HEAD.blamed] = isRecorded ? sequence : this.begin(message, nowMs);
  }

  /** Marks the coming crash as requested, so that no message is blamed for it. */
  absolve(): void {
    this.#box[HEAD.blamed] = NOBODY;
  }

  /** Blames the crash on the message whose handler is running, if there is one. */
  blameRunning(): void {
    if (this.#running !== 0) this.#box[HEAD.blamed] = this.#running;
  }

  /** The slot may have been reused for a later message. */
  #set(sequence: number, state: number): void {
    const at = slotAt(sequence);
    if (this.#box[at + SLOT.sequence] === sequence) this.#box[at + SLOT.state] = state;
  }
}

/** A recorded message, as the reader sees it. */
export interface RecordedMessage extends BoxedMessage {
  readonly atMs: number;
  readonly inHand: boolean;
}

/** The statistics in a flight recorder. */
export interface RecorderReading {
  /** The number of heartbeats so far. */
  readonly beats: number;
  /** The time of the last heartbeat, or 0 before the first. */
  readonly beatMs: number;
  /** How often a handler has begun or ended. A thread that works through its mailbox is not stalled. */
  readonly steps: number;
  /** The thread's ID in Linux, or 0. */
  readonly taskId: number;
  /** True during a synchronous flush of a file. */
  readonly isFlushing: boolean;
  /** True while the hang detector collects garbage, which is not the actor's own time. */
  readonly isProbing: boolean;
  readonly heapBytes: number;
  /** The heap after the last full garbage collection, or 0 before the first. */
  readonly liveHeapBytes: number;
  /** The limit of the live heap, including what the actor has reserved. */
  readonly heapLimitBytes: number;
  readonly externalBytes: number;
  /** What the actor may hold in addition to each of its configured limits. */
  readonly reservedBytes: number;
  readonly cpuSeconds: number;
  /** The longest recent event loop delay. It decays over time. */
  readonly delayMs: number;
  readonly waiting: number;
}

/** Reads a thread's statistics from its shared memory. */
export function readThreadStats(memory: SharedArrayBuffer): RecorderReading {
  const box = new Float64Array(memory);
  return {
    beats: box[HEAD.beats]!,
    beatMs: box[HEAD.beatMs]!,
    steps: box[HEAD.begun]! + box[HEAD.ended]!,
    taskId: box[HEAD.taskId]!,
    isFlushing: box[HEAD.flushing] === 1,
    isProbing: box[HEAD.probing] === 1,
    heapBytes: box[HEAD.heap]!,
    liveHeapBytes: box[HEAD.liveHeap]!,
    heapLimitBytes: heapLimitOf(box),
    externalBytes: box[HEAD.external]!,
    reservedBytes: box[HEAD.reserved]!,
    cpuSeconds: box[HEAD.cpuSeconds]!,
    delayMs: box[HEAD.delayMs]!,
    waiting: box[HEAD.waiting]!,
  };
}

/** The last messages, oldest first. @param names the list that the thread was given */
export function readMessages(memory: SharedArrayBuffer, names: readonly string[]): RecordedMessage[] {
  const box = new Float64Array(memory);
  const begun = box[HEAD.begun]!;
  const messages: RecordedMessage[] = [];
  for (let sequence = Math.max(1, begun - SLOTS + 1); sequence <= begun; sequence++) {
    messages.push(messageAt(box, sequence, names));
  }
  return messages;
}

/**
 * The message to blame for a crash. Normally the thread has named it. If it could not (`unforeseen`: it stalled, ran
 * out of memory or exited), it is the message whose handler was running. A message that was only waiting is never
 * blamed, because it may be unrelated and refusing it after the restart would do harm.
 */
export function readBlamed(
  memory: SharedArrayBuffer,
  names: readonly string[],
  unforeseen: boolean,
): RecordedMessage | null {
  const box = new Float64Array(memory);
  const named = box[HEAD.blamed]!;
  if (named === NOBODY) return null;
  if (named > 0) return box[slotAt(named) + SLOT.sequence] === named ? messageAt(box, named, names) : null;
  if (!unforeseen) return null;
  const begun = box[HEAD.begun]!;
  const states = Array.from({ length: Math.min(begun, SLOTS) }, (_, back) => begun - back);
  const blamed = states.find((one) => box[slotAt(one) + SLOT.state] === STATE.running);
  return blamed === undefined ? null : messageAt(box, blamed, names);
}

function heapLimitOf(box: Float64Array): number {
  return box[HEAD.heapLimit]! + box[HEAD.reserved]!;
}

function slotAt(sequence: number): number {
  return HEAD_FIELDS + (sequence % SLOTS) * SLOT_FIELDS;
}

function messageAt(box: Float64Array, sequence: number, names: readonly string[]): RecordedMessage {
  const at = slotAt(sequence);
  return {
    atMs: box[at + SLOT.atMs]!,
    from: names[box[at + SLOT.from]!] ?? '?',
    op: box[at + SLOT.op]! as Op,
    type: box[at + SLOT.type]!,
    fingerprint: box[at + SLOT.fingerprint]!,
    inHand: box[at + SLOT.state] !== STATE.done,
  };
}
