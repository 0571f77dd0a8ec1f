import type { Socket } from 'node:net';
import { protocolViolation } from '#actors/byron/peering/peer-errors.ts';
import type { Clock } from '#runtime/clock.ts';
import { CodedError, hasCode } from '#runtime/errors.ts';
import { EgressQueue } from '../../core/egress-queue.ts';
import { encodeFrame, type Frame, FrameReader, type Side } from '../../core/frame.ts';
import type { Message, MiniProtocol, Role } from '../../core/mini-protocol.ts';
import { Channel } from './channel.ts';

/** Timeouts for completing a partial frame, and for the peer to read. */
const FRAME_TIMEOUT_MS = 30_000;
const WRITE_TIMEOUT_MS = 60_000;
/** Egress queue limit per mini-protocol. Beyond it the sender waits. */
const UNSENT_BYTES = 262_144;
/** Limit on data buffered for mini-protocols that this side has not opened yet. */
const EARLY_BYTES = 65_535;
/** A buffered frame costs far more memory than a payload of one byte. */
const EARLY_FRAMES = 256;
/** Time to flush the final messages to a peer that does not read. */
const FLUSH_MS = 2_000;

/** Traffic counters shared by all connections. */
export interface Traffic {
  moved(direction: 'in' | 'out', bytes: number): void;
}

/** The receiving side of a channel. */
interface Receiver {
  push(payload: Uint8Array): void;
  end(error: Error): void;
}

/** Multiplexes mini-protocols over one socket. An error in any of them closes this connection and no other. */
export class Connection {
  readonly #socket: Socket;
  readonly #clock: Clock;
  readonly #traffic: Traffic;
  readonly #frames = new FrameReader();
  readonly #outbox = new EgressQueue();
  readonly #channels = new Map<string, Receiver>();
  /** Frames for mini-protocols that are not open yet; `undefined` once all are open. */
  #early: Frame[] | undefined = [];
  #earlyBytes = 0;
  #isPumping = false;
  #finishReason: Error | undefined;
  #room: (() => void)[] = [];
  #cancelFrame: (() => void) | undefined;
  #cancelWrite: (() => void) | undefined;
  #cancelUnused: (() => void) | undefined;
  #reason: Error | undefined;
  readonly #closure = Promise.withResolvers<Error>();
  /** Resolves with the reason when the connection closes. */
  readonly closed = this.#closure.promise;

  constructor(socket: Socket, clock: Clock, traffic: Traffic) {
    this.#socket = socket;
    this.#clock = clock;
    this.#traffic = traffic;
    socket.setNoDelay(true);
    socket.on('data', (piece: Uint8Array) => this.#read(piece));
    socket.on('drain', () => this.#drained());
    socket.on('error', (error) => this.close(lost(error.message)));
    socket.on('close', () => this.close(lost('closed by the peer')));
  }

  get isOpen(): boolean {
    return this.#reason === undefined;
  }

  /** Opens a mini-protocol as the client (initiator) or the server (responder). */
  open<M extends Message>(protocol: MiniProtocol<M>, role: Role): Channel<M> {
    const own: Side = role === 'client' ? 'initiator' : 'responder';
    const theirs: Side = role === 'client' ? 'responder' : 'initiator';
    const write = (bytes: Uint8Array): Promise<void> => this.#write(protocol.number, own, bytes);
    const channel = new Channel(protocol, role, this.#clock, write);
    if (this.#reason) channel.end(this.#reason);
    this.#channels.set(keyOf(protocol.number, theirs), channel);
    return channel;
  }

  /** Declares that all mini-protocols are open. Data for any other is now a violation. */
  settled(): void {
    const early = this.#early ?? [];
    this.#early = undefined;
    this.#guarded(() => {
      for (const frame of early) this.#deliver(frame);
    });
  }

  /** Closes the connection unless the peer sends data on an open mini-protocol within the timeout. */
  closeUnlessUsed(timeoutMs: number): void {
    if (this.isOpen) this.#cancelUnused = this.#closeAfter(timeoutMs, 'the peer started no mini-protocol');
  }

  /** Runs a task whose failure closes the connection. */
  run(task: Promise<void>): void {
    task.catch((error: Error) => this.close(error));
  }

  /** Closes the connection immediately. */
  close(reason: Error): void {
    if (this.#reason) return;
    // Everything decoded here came from the peer.
    const fault = hasCode(reason, 'BYRON_MALFORMED')
      ? protocolViolation(`an undecodable message. ${reason.message}`)
      : reason;
    this.#reason = this.#finishReason ?? fault;
    this.#cancelFrame?.();
    this.#cancelWrite?.();
    this.#cancelUnused?.();
    this.#socket.destroy();
    for (const channel of this.#channels.values()) channel.end(this.#reason);
    this.#freeRoom();
    this.#closure.resolve(this.#reason);
  }

  /** Closes the connection after flushing. */
  finish(reason: Error): void {
    this.#finishReason = reason;
    this.#clock.after(FLUSH_MS, () => this.close(reason));
    this.#schedule();
  }

  #read(piece: Uint8Array): void {
    this.#traffic.moved('in', piece.length);
    let ended = 0;
    this.#guarded(() => {
      for (const frame of this.#frames.push(piece)) {
        ended++;
        this.#deliver(frame);
      }
    });
    if (ended === 0 && this.#cancelFrame) return;
    this.#cancelFrame?.();
    const isCut = this.isOpen && this.#frames.partial;
    this.#cancelFrame = isCut
      ? this.#closeAfter(FRAME_TIMEOUT_MS, 'timed out waiting for the rest of a frame')
      : undefined;
  }

  /** Handles peer input. An error closes the connection. */
  #guarded(work: () => void): void {
    try {
      work();
    } catch (error) {
      this.close(error as Error);
    }
  }

  #deliver(frame: Frame): void {
    const channel = this.#channels.get(keyOf(frame.protocol, frame.from));
    if (channel) {
      this.#cancelUnused?.();
      this.#cancelUnused = undefined;
      channel.push(frame.payload);
      return;
    }
    this.#earlyBytes += frame.payload.length;
    if (!this.#early || this.#earlyBytes > EARLY_BYTES || this.#early.length === EARLY_FRAMES) {
      throw protocolViolation(`data for mini-protocol ${frame.protocol}, which is not running`);
    }
    this.#early.push({ ...frame, payload: Uint8Array.from(frame.payload) });
  }

  async #write(protocol: number, from: Side, bytes: Uint8Array): Promise<void> {
    this.#outbox.push(protocol, from, bytes);
    this.#schedule();
    while (this.#outbox.waitingBytes(protocol, from) > UNSENT_BYTES) {
      if (this.#reason) throw this.#reason;
      await new Promise<void>((resolve) => this.#room.push(resolve));
    }
  }

  /** Frames are built at the end of the event loop turn, so that short messages share them. */
  #schedule(): void {
    if (this.#isPumping) return;
    this.#isPumping = true;
    setImmediate(() => this.#pump());
  }

  #pump(): void {
    if (this.#reason) return;
    for (let frame = this.#outbox.next(); frame; frame = this.#outbox.next()) {
      const bytes = encodeFrame(frame, Math.floor(this.#clock.monotonicMs() * 1_000));
      this.#traffic.moved('out', bytes.length);
      if (!this.#socket.write(bytes)) {
        this.#cancelWrite = this.#closeAfter(WRITE_TIMEOUT_MS, 'the peer stopped reading');
        this.#freeRoom();
        return;
      }
    }
    this.#isPumping = false;
    this.#freeRoom();
    // Half-close and let the peer close: destroying the socket now could lose the final message.
    if (this.#finishReason) this.#socket.end();
  }

  #drained(): void {
    this.#cancelWrite?.();
    this.#cancelWrite = undefined;
    this.#pump();
  }

  #freeRoom(): void {
    const waiting = this.#room;
    this.#room = [];
    for (const resolve of waiting) resolve();
  }

  #closeAfter(delayMs: number, what: string): () => void {
    return this.#clock.after(delayMs, () => this.close(new CodedError('PEER_TIMEOUT', what)));
  }
}

const keyOf = (protocol: number, from: Side): string => `${from} ${protocol}`;

function lost(what: string): CodedError {
  return new CodedError('PEER_CLOSED', `connection lost: ${what}`);
}
