import { type MessagePort, receiveMessageOnPort } from 'node:worker_threads';

/** A transport for frames between two actors. */
export interface Channel {
  /** Transfers a frame. Its buffer must not be used afterwards. Does nothing if the other end is gone. */
  post(frame: Uint8Array<ArrayBuffer>): void;
  /** Sets the receiver. Frames that arrived earlier are delivered first. */
  open(onFrame: (frame: Uint8Array) => void, onClose: () => void): void;
  /** Takes the next frame that has arrived and has not been delivered yet. */
  take?(): Uint8Array | undefined;
  close(): void;
}

/** Up to this size, copying a frame is faster than transferring it. */
const MAX_COPIED_BYTES = 4_096;

/** A channel over a direct MessagePort between two threads. */
export function portChannel(port: MessagePort): Channel {
  return {
    post(frame) {
      port.postMessage(frame, frame.length > MAX_COPIED_BYTES ? [frame.buffer] : undefined);
    },
    open(onFrame, onClose) {
      port.on('message', onFrame);
      port.on('close', onClose);
    },
    take: () => receiveMessageOnPort(port)?.message,
    close() {
      port.close();
    },
  };
}

/** A pair of channels inside one thread; `schedule` decides when a posted frame arrives. */
export function memoryChannels(schedule: (task: () => void) => void): [Channel, Channel] {
  interface End {
    onFrame?: (frame: Uint8Array) => void;
    onClose?: () => void;
    early: Uint8Array[];
  }
  const ends: [End, End] = [{ early: [] }, { early: [] }];
  let closed = false;
  const make = (own: End, other: End): Channel => ({
    post(frame) {
      schedule(() => {
        if (closed) return;
        if (other.onFrame) other.onFrame(frame);
        else other.early.push(frame);
      });
    },
    open(onFrame, onClose) {
      own.onFrame = onFrame;
      own.onClose = onClose;
      for (const frame of own.early.splice(0)) onFrame(frame);
    },
    close() {
      if (closed) return;
      closed = true;
      for (const end of ends) if (end.onClose) schedule(end.onClose);
    },
  });
  return [make(ends[0], ends[1]), make(ends[1], ends[0])];
}
