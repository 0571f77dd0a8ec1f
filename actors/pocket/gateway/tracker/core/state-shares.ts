import { type BackendView, NEVER } from './backend-view.ts';
import { reaches } from './height.ts';

/** A round has this many calls for each backend, and one backend gets at most twice as many. */
const EQUAL_SHARE = 32;
const MAX_SHARE = 2 * EQUAL_SHARE;
/** A round also ends after this time. Light traffic is not worth the probes that would spread it. */
const ROUND_MS = 15_000;

/**
 * Spreads the calls for state. A backend that has reported their block needs no probe, and so comes first. But on a fast
 * chain, or just after a new block, only one has reported it. Its share is therefore limited.
 */
export class StateShares {
  readonly #counts = new Map<BackendView, number>();
  #total = 0;
  #untilMs = NEVER;
  /** The backend that was last chosen without a report. It is chosen again, so that the calls share its probe. */
  #probed: BackendView | undefined;

  /** @param backends equally suited, and not empty. @param chance a random number in [0, 1) */
  choose<T extends { readonly view: BackendView }>(
    backends: readonly T[],
    block: bigint,
    chance: number,
    nowMs: number,
  ): T {
    if (this.#total >= EQUAL_SHARE * backends.length || nowMs >= this.#untilMs) this.#beginRound(nowMs);
    const hasRoom = ({ view }: T): boolean => (this.#counts.get(view) ?? 0) < MAX_SHARE;
    const isReady = (one: T): boolean => reaches(one.view.heightAt('latest', nowMs), block) && hasRoom(one);
    const drawn = draw(backends, chance)!;
    // The rest of the random number is independent of the first draw.
    let chosen = isReady(drawn) ? drawn : draw(backends.filter(isReady), (chance * backends.length) % 1);
    if (chosen === undefined) {
      // A round ends before more than half of the backends are full.
      const open = backends.filter(hasRoom);
      chosen = open.find(({ view }) => view === this.#probed) ?? draw(open, chance)!;
      this.#probed = chosen.view;
    }
    this.#counts.set(chosen.view, (this.#counts.get(chosen.view) ?? 0) + 1);
    this.#total++;
    return chosen;
  }

  #beginRound(nowMs: number): void {
    this.#counts.clear();
    this.#total = 0;
    this.#untilMs = nowMs + ROUND_MS;
    this.#probed = undefined;
  }
}

function draw<T>(items: readonly T[], chance: number): T | undefined {
  return items[Math.floor(chance * items.length)];
}
