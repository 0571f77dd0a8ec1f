import type { Clock } from '#runtime/clock.ts';
import type { Random } from '#runtime/random.ts';
import type { BodySource } from '../../protocol.ts';
import type { Body, TreeControl } from './frames.ts';

/** Called whenever a stream takes a fragment of a body. `isDone` after the last one, or when the body is dropped. */
export type OnProgress = (isDone: boolean) => void;

/** What a tree counts. `unannounced` and `evicted` are drops of a body and of an unfinished broadcast. */
export type TreeEvent = 'authored' | 'copy_sent' | 'duplicate' | 'request' | 'unannounced' | 'evicted';

/** All that a tree needs from outside. A node provides libp2p streams, and the simulator provides a model of links. */
export interface TreeHost {
  readonly clock: Pick<Clock, 'now' | 'monotonicMs' | 'after'>;
  readonly random: Pick<Random, 'fraction'>;
  /** Sends a small frame to the validator with this hex address, if it is connected. */
  send(to: string, frame: TreeControl): void;
  /** @returns false if the validator is not connected. `onProgress` is never called before this returns */
  sendBody(to: string, body: Body, onProgress: OnProgress): boolean;
  /** Passes a message to consensus, which verifies it. */
  deliver(author: string, message: Uint8Array): void;
  /** The first copy of a message arrived, this long after its announcement. */
  arrived(source: BodySource, elapsedMs: number): void;
  count(event: TreeEvent): void;
}
