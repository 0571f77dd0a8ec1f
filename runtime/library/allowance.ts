import type { Context } from '../actor/actor.ts';
import type { Protocol } from '../messaging/protocol.ts';

/** A value is unpacked, serialized, packed into a growing buffer and copied into a frame, all before a collection. */
const COPIES = 6;
/** A frame stays in memory until its last message has been handled. */
const QUEUE_FACTOR = 2;
const RELEASE_MS = 1_000;

/** Raises an actor's memory limits by what the runtime holds for its messages, which is not the actor's fault. */
export function allowForMessages({ clock, links, reserveMemory }: Context<Protocol, unknown>): void {
  let [reservedBytes, largestBytes] = [0, 0];
  const neededBytes = (): number => QUEUE_FACTOR * links!.heldBytes + COPIES * largestBytes;
  const release = (): void => {
    reservedBytes = neededBytes();
    largestBytes = 0;
    reserveMemory!(reservedBytes);
    if (reservedBytes > 0) clock.after(RELEASE_MS, release);
  };
  links!.onLarge = (bytes) => {
    if (reservedBytes === 0) clock.after(RELEASE_MS, release);
    largestBytes = Math.max(largestBytes, bytes);
    reservedBytes = Math.max(reservedBytes, neededBytes());
    reserveMemory!(reservedBytes);
  };
}
