import type { Clock } from '#runtime/clock.ts';
import type { FramedStream } from '#runtime/io/libp2p/framed-stream.ts';
import { LONGEST_ANSWER_MS, MIN_PROGRESS_BYTES } from './client.ts';

/** The time that a peer has to read each MIN_PROGRESS_BYTES. */
const PROGRESS_MS = 15_000;

/**
 * Watches a peer read a frame. Returns a function that ends the watch.
 * @param onStalled called if the peer stops reading, or is still reading when any client would have given up
 */
export function watchSending(stream: FramedStream, clock: Clock, onStalled: () => void): () => void {
  let cancel = (): void => undefined;
  const watch = (sent: number, leftMs: number): void => {
    cancel = clock.after(PROGRESS_MS, () => {
      if (leftMs > 0 && stream.sent - sent >= MIN_PROGRESS_BYTES) watch(stream.sent, leftMs - PROGRESS_MS);
      else onStalled();
    });
  };
  watch(stream.sent, LONGEST_ANSWER_MS);
  return () => cancel();
}
