import type { Clock } from '#runtime/clock.ts';
import { cached } from '../core/cached.ts';

/** About one block. */
const REFRESH_MS = 500;
/** A scrape waits this long for the database. After that it gets the previous values. */
const SCRAPE_TIMEOUT_MS = 250;

/** The `collect` function of gauges that `update` sets from the database. If that fails, they keep their values. */
export function onScrape(clock: Clock, update: () => Promise<void>): () => Promise<void> {
  // Health reports a failing database or actor.
  const refresh = cached(clock, REFRESH_MS, () => update().catch(() => undefined));
  return () =>
    new Promise((resolve) => {
      const cancel = clock.after(SCRAPE_TIMEOUT_MS, resolve);
      void refresh().then(cancel).then(resolve);
    });
}
