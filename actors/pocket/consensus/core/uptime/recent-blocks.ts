import type { Uptime } from '../../protocol.ts';
import type { MissCause } from './timeline.ts';

export const RECENT_BLOCKS = 1_000;

/** The latest blocks that a validator had to sign. */
export class RecentBlocks {
  /** Oldest first. Null stands for a signed block. */
  readonly #causes: (MissCause | null)[] = [];

  add(cause: MissCause | null): void {
    this.#causes.push(cause);
    if (this.#causes.length > RECENT_BLOCKS) this.#causes.shift();
  }

  /** Null before the first block. */
  summarize(): Uptime | null {
    if (this.#causes.length === 0) return null;
    const counts = new Map<MissCause, number>();
    let [missed, outage, longestOutage] = [0, 0, 0];
    for (const cause of this.#causes) {
      outage = cause === null ? 0 : outage + 1;
      longestOutage = Math.max(longestOutage, outage);
      if (cause === null) continue;
      missed++;
      counts.set(cause, (counts.get(cause) ?? 0) + 1);
    }
    const causes = [...counts].map(([cause, blocks]) => ({ cause, blocks })).sort((a, b) => b.blocks - a.blocks);
    return { blocks: this.#causes.length, missed, longestOutage, causes };
  }
}
