import { FRAME_PAYLOAD_BYTES, type Frame, type Side } from './frame.ts';

interface Queue {
  readonly protocol: number;
  readonly from: Side;
  parts: Uint8Array[];
  bytes: number;
}

/** Mini-protocols send one frame each in round-robin order, so a long response does not block the others. */
export class EgressQueue {
  /** The non-empty queues, in round-robin order. */
  readonly #queues = new Map<string, Queue>();

  push(protocol: number, from: Side, bytes: Uint8Array): void {
    const key = keyOf(protocol, from);
    const queue = this.#queues.get(key) ?? { protocol, from, parts: [], bytes: 0 };
    queue.parts.push(bytes);
    queue.bytes += bytes.length;
    this.#queues.set(key, queue);
  }

  /** Bytes queued for one side of a mini-protocol. */
  waitingBytes(protocol: number, from: Side): number {
    return this.#queues.get(keyOf(protocol, from))?.bytes ?? 0;
  }

  next(): Frame | undefined {
    const [entry] = this.#queues;
    if (entry === undefined) return undefined;
    const [key, queue] = entry;
    const { protocol, from } = queue;
    const payload = take(queue);
    this.#queues.delete(key);
    if (queue.bytes > 0) this.#queues.set(key, queue);
    return { protocol, from, payload };
  }
}

const keyOf = (protocol: number, from: Side): string => `${from} ${protocol}`;

function take(queue: Queue): Uint8Array {
  const payload = new Uint8Array(Math.min(queue.bytes, FRAME_PAYLOAD_BYTES));
  let filled = 0;
  let used = 0;
  for (const part of queue.parts) {
    const room = payload.length - filled;
    payload.set(part.subarray(0, room), filled);
    filled += Math.min(part.length, room);
    if (part.length > room) {
      queue.parts[used] = part.subarray(room);
      break;
    }
    used++;
  }
  queue.parts = queue.parts.slice(used);
  queue.bytes -= filled;
  return payload;
}
