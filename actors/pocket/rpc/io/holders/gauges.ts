import type { Registry } from 'prom-client';
import type { Clock } from '#runtime/clock.ts';
import { holderMetrics } from '../../metrics.ts';
import type { Queries } from '../queries/queries.ts';
import { onScrape } from '../scrape.ts';

/**
 * Registers the metrics of delegation and referenda, which are read when they are scraped.
 * @param readAddress gives the address of this node's validator key, or empty while it is not known
 */
export function exportHolderMetrics(
  clock: Clock,
  registry: Registry,
  queries: Queries,
  readAddress: () => Promise<string>,
): void {
  const collect = onScrape(clock, async () => {
    const height = await queries.tip();
    const { open } = await queries.referendumIndex(height);
    const bond = await queries.bond(await readAddress(), height);
    gauges.delegated.set(Number(bond?.tokens ?? 0));
    gauges.delegators.set(bond?.delegators ?? 0);
    gauges.open.set(open.length);
    gauges.voteBlocks.reset();
    gauges.executionBlocks.reset();
    const tip = Number(height);
    for (const { id, validator_end_height, executable_height, expiry_height } of open) {
      const labels = { referendum: id };
      if (bond !== null && !bond.voted.includes(id) && tip < validator_end_height)
        gauges.voteBlocks.set(labels, validator_end_height - tip);
      // Only one that has passed stays open after its tally.
      if (tip + 1 >= executable_height) gauges.executionBlocks.set(labels, expiry_height - tip);
    }
  });
  const gauges = holderMetrics(registry, collect);
}
