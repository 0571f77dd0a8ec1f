import { MessageChannel, type MessagePort, receiveMessageOnPort } from 'node:worker_threads';
import type { Channel } from './channel.ts';
import { createQueueMemory, QueueReader, QueueWriter } from './frame-queue.ts';
import { PollAccount } from './poll-account.ts';
import { type Pollable, Poller } from './poller.ts';
import { ThreadScheduler } from './scheduler.ts';
import { NOTHING_MOVED, type Packet } from './wire.ts';

/** What a thread needs for its end of a channel. The port must be transferred to it. */
export interface ChannelEnd {
  readonly port: MessagePort;
  readonly sent: SharedArrayBuffer;
  readonly received: SharedArrayBuffer;
}

/** A message on the port that only wakes the receiver. */
const WAKE_UP = 0;
/** Up to this size, copying a frame is faster than transferring it. */
const MAX_COPIED_BYTES = 4_096;

/** A frame that bypasses the queue, with the buffers that it moves, or a wake-up. */
type Message = [Uint8Array, ...ArrayBuffer[]] | typeof WAKE_UP;

export function createChannelEnds(): [ChannelEnd, ChannelEnd] {
  const { port1, port2 } = new MessageChannel();
  const [forth, back] = [createQueueMemory(), createQueueMemory()];
  return [
    { port: port1, sent: forth, received: back },
    { port: port2, sent: back, received: forth },
  ];
}

/** What the channels of an actor share. */
export class ThreadChannels {
  readonly scheduler = new ThreadScheduler();
  readonly poller = new Poller(this.scheduler);

  open(end: ChannelEnd): Channel {
    return new ThreadChannel(end, this);
  }
}

/**
 * A channel between two threads. Small frames go through shared memory. The port carries the others, wakes a receiver
 * that is not polling, and closes when either thread ends.
 *
 * Under a light load, consensus, the signer and utility take 4 to 9 % less CPU time than with a bare port.
 */
class ThreadChannel implements Channel, Pollable {
  readonly account = new PollAccount();
  readonly #port: MessagePort;
  readonly #writer: QueueWriter;
  readonly #reader: QueueReader;
  readonly #thread: ThreadChannels;
  readonly #onQueued = (bytes: Uint8Array, start: number, end: number): void =>
    this.#onPacket({ bytes, range: { start, end }, isBorrowed: true, moved: NOTHING_MOVED });
  #onPacket: (packet: Packet) => void = () => undefined;
  #isClosed = false;

  constructor({ port, sent, received }: ChannelEnd, thread: ThreadChannels) {
    this.#port = port;
    this.#writer = new QueueWriter(sent);
    this.#reader = new QueueReader(received);
    this.#thread = thread;
  }

  get hasFrame(): boolean {
    return this.#reader.hasFrame || this.#reader.bypassing > 0;
  }

  post(packet: Packet): void {
    if (packet.moved.length > 0 || !this.#writer.write(packet.bytes)) this.#bypass(packet);
    else if (this.#writer.claimWakeUp()) this.#port.postMessage(WAKE_UP);
    this.#thread.poller.expect(this);
  }

  watch(): void {
    this.#reader.watch();
  }

  open(onPacket: (packet: Packet) => void, onClose: () => void): void {
    const onMessage = (message: Message): void => this.#onMessage(message);
    this.#onPacket = onPacket;
    this.#port.on('message', (message) => this.#thread.scheduler.receive(onMessage, message));
    this.#port.on('close', () => {
      this.#isClosed = true;
      // The peer may have been killed before it could wake this thread.
      this.drain();
      onClose();
    });
  }

  drain(): void {
    this.#reader.read(this.#onQueued);
    // Reading a port during its `close` event, or in the microtasks after it, is a segmentation fault in Node.js 26.
    if (this.#isClosed) return;
    for (let left = this.#reader.bypassing; left > 0;) {
      const next = receiveMessageOnPort(this.#port);
      if (next === undefined) return;
      if (next.message !== WAKE_UP) left--;
      this.#onMessage(next.message);
    }
  }

  unref(): void {
    this.#port.unref();
  }

  close(): void {
    this.#port.close();
  }

  #bypass({ bytes, isBorrowed, moved }: Packet): void {
    const own = isBorrowed ? new Uint8Array(bytes) : bytes;
    const transferred =
      own.length > MAX_COPIED_BYTES ? [own.buffer as ArrayBuffer, ...moved] : (moved as ArrayBuffer[]);
    this.#port.postMessage([own, ...moved] satisfies Message, transferred);
    this.#writer.bypassed();
  }

  #onMessage(message: Message): void {
    this.#reader.read(this.#onQueued);
    if (message === WAKE_UP) return;
    this.#reader.taken();
    const [bytes, ...moved] = message;
    this.#onPacket({ bytes, isBorrowed: false, moved });
    if (this.#reader.hasFrame) this.#reader.read(this.#onQueued);
  }
}
