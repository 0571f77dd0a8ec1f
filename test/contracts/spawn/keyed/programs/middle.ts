/** A class whose objects spend most of their time waiting for a handle. */
import type { Remote } from '../library.ts';

const LAST_WAIT_MS = 500;

export default class Middle {
  forwarded = 0;
  #endWait = (): void => undefined;

  async forward(back: Remote<Middle>): Promise<void> {
    await back.waitForNext();
    this.forwarded++;
  }

  /** So one call is always waiting, for as long as further ones arrive. */
  waitForNext(): Promise<void> {
    this.#endWait();
    return new Promise((resolve) => {
      this.#endWait = resolve;
      setTimeout(resolve, LAST_WAIT_MS);
    });
  }

  count(): number {
    return this.forwarded;
  }
}
