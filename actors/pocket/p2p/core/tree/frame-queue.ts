import { fromHex } from '#chain/encoding/hex.ts';
import { encodeFragment } from '../fragmentation.ts';
import { type Body, type ControlFrame, encodeControl } from './frames.ts';
import type { OnProgress } from './host.ts';

/** The small frames of many views. */
const MAX_CONTROL_FRAMES = 256;
/** The messages of one view. Every peer's queue shares the same buffers. */
const MAX_BODIES = 4;

interface QueuedBody {
  readonly body: Body;
  readonly onProgress: OnProgress;
  /** Bytes already taken as fragments. */
  offset: number;
}

/** The tree frames that wait for one stream. Small frames overtake bodies. When it is full, the oldest are dropped. */
export class TreeFrameQueue {
  #control: Uint8Array[] = [];
  readonly #bodies: QueuedBody[] = [];

  get size(): number {
    return this.#control.length + this.#bodies.length;
  }

  /** @returns the number of frames dropped for it */
  pushControl(frame: ControlFrame): number {
    if (this.#control.push(encodeControl(frame)) <= MAX_CONTROL_FRAMES) return 0;
    this.#control.shift();
    return 1;
  }

  /** @returns the number of bodies dropped for it. The first in line is never dropped: it may be partly sent */
  pushBody(body: Body, onProgress: OnProgress): number {
    if (this.#bodies.push({ body, onProgress, offset: 0 }) <= MAX_BODIES) return 0;
    this.#bodies.splice(1, 1)[0]!.onProgress(true);
    return 1;
  }

  /** The bytes of the next write: all small frames, or else one fragment. Undefined if the queue is empty. */
  next(): Uint8Array | undefined {
    if (this.#control.length > 0) return Buffer.concat(this.#control.splice(0));
    const first = this.#bodies[0];
    if (first === undefined) return undefined;
    const { id, body } = first.body;
    const { frame, next } = encodeFragment(body, first.offset, fromHex(id));
    first.offset = next;
    if (next === body.length) this.#bodies.shift();
    first.onProgress(next === body.length);
    return frame;
  }

  /** Empties the queue when its stream ends. Repair replaces what is lost. @returns the number of dropped frames */
  clear(): number {
    const { size } = this;
    this.#control = [];
    for (const { onProgress } of this.#bodies.splice(0)) onProgress(true);
    return size;
  }
}
