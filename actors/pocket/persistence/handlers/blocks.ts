import type { Envelope } from '#runtime/actor/actor.ts';
import { readBlocks } from '../io/serving/blocks.ts';
import type { Reply, Request, Store } from '../store.ts';

/** A block of this age is still in the server's memory. */
const FRESH_MS = 5_000;

export function getBlocks(
  { chain, context, damage, database }: Store,
  range: Request<'blocks'>,
  { deadlineMs }: Envelope,
): Promise<Reply<'blocks'>> {
  const { height, timestamp_ms } = chain.state.tip.header;
  const freshHeight = Math.abs(context.clock.now() - Number(timestamp_ms)) < FRESH_MS ? height : undefined;
  return database.run(deadlineMs, async (sql) => ({ blocks: await readBlocks(sql, range, damage, freshHeight) }));
}
