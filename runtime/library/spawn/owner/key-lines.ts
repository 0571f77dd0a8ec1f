import { Queue } from '../../../util/queue.ts';

/**
 * A key's calls are sent ahead of their turn, so that one commit can save many. These limits keep the calls that wait
 * behind slow keys from using up the pool's tickets. The first call of a key is always sent.
 */
const MAX_AHEAD = { perKey: 63, inAll: 1_024 };

interface Line<T> {
  sent: number;
  waiting: Queue<T> | undefined;
}

/** Decides when each call of a keyed object is given to the pool. The calls of a key keep their order. */
export class KeyLines<T> {
  readonly #send: (call: T) => void;
  readonly #hasEnded: (call: T) => boolean;
  readonly #lines = new Map<string, Line<T>>();
  #sent = 0;

  /** @param send `answered` must follow @param hasEnded true for a call that was cancelled while it waited */
  constructor(send: (call: T) => void, hasEnded: (call: T) => boolean) {
    this.#send = send;
    this.#hasEnded = hasEnded;
  }

  get isEmpty(): boolean {
    return this.#lines.size === 0;
  }

  add(key: string, call: T): void {
    const line = this.#lines.get(key) ?? this.#lines.getOrInsert(key, { sent: 0, waiting: undefined });
    if (!line.waiting?.size && this.#hasRoom(line)) {
      this.#give(line, call);
    } else {
      line.waiting ??= new Queue();
      line.waiting.push(call);
    }
    if (line.sent === 0) this.#lines.delete(key);
  }

  answered(key: string): void {
    const line = this.#lines.get(key)!;
    line.sent--;
    this.#sent--;
    while (line.waiting?.size && this.#hasRoom(line)) this.#give(line, line.waiting.shift()!);
    if (line.sent === 0) this.#lines.delete(key);
  }

  #hasRoom({ sent }: Line<T>): boolean {
    return sent === 0 || (sent <= MAX_AHEAD.perKey && this.#sent - this.#lines.size < MAX_AHEAD.inAll);
  }

  #give(line: Line<T>, call: T): void {
    if (this.#hasEnded(call)) return;
    line.sent++;
    this.#sent++;
    this.#send(call);
  }
}
