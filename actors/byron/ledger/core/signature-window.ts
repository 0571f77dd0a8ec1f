/**
 * The PBFT signature threshold: the fraction of the last k blocks that one genesis key may sign. Networks with few keys
 * need more.
 */
export const SIGNATURE_THRESHOLD = 0.22;

/** A ring buffer of the signers of the last k blocks. The threshold is a fraction of k, even on a shorter chain. */
export class SignatureWindow {
  readonly #k: number;
  readonly #last: string[];
  /** Index of the oldest entry once the ring is full. */
  #oldest = 0;
  readonly #counts = new Map<string, number>();

  constructor(k: number, last: readonly string[] = []) {
    this.#k = k;
    this.#last = last.slice(-k);
    for (const signer of this.#last) this.#change(signer, 1);
  }

  /** How many of the last k blocks a key would have signed if it signed the next one. */
  countWith(signer: string): number {
    const leaving = this.#last.length === this.#k ? this.#last[this.#oldest] : undefined;
    return (this.#counts.get(signer) ?? 0) + (leaving === signer ? 0 : 1);
  }

  /** Returns the signer that left the window, if it was full. */
  add(signer: string): string | undefined {
    this.#change(signer, 1);
    if (this.#last.length < this.#k) {
      this.#last.push(signer);
      return undefined;
    }
    const left = this.#last[this.#oldest] as string;
    this.#change(left, -1);
    this.#last[this.#oldest] = signer;
    this.#oldest = (this.#oldest + 1) % this.#k;
    return left;
  }

  /** Rolls back the last entry. @param left the result of its `add` */
  remove(left: string | undefined): void {
    const newest = left === undefined ? this.#last.length - 1 : (this.#oldest + this.#k - 1) % this.#k;
    this.#change(this.#last[newest] as string, -1);
    if (left === undefined) {
      this.#last.pop();
      return;
    }
    this.#change(left, 1);
    this.#last[newest] = left;
    this.#oldest = newest;
  }

  /** Oldest first. */
  list(): string[] {
    return [...this.#last.slice(this.#oldest), ...this.#last.slice(0, this.#oldest)];
  }

  #change(signer: string, by: number): void {
    this.#counts.set(signer, (this.#counts.get(signer) ?? 0) + by);
  }
}
