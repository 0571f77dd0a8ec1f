/** Lets many tasks wait for the next change without missing one that happens while they read. */
export class ChangeNotifier {
  #count = 0;
  #waiting: (() => void)[] = [];

  /** Read this before reading the state, and pass it to `after`. */
  get count(): number {
    return this.#count;
  }

  /** Resolves once there was a change since `count`. */
  async after(count: number): Promise<void> {
    if (count === this.#count) await new Promise<void>((resolve) => this.#waiting.push(resolve));
  }

  notify(): void {
    this.#count++;
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const resolve of waiting) resolve();
  }
}
