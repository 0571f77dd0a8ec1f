import { Load } from '#load/generator/load.ts';
import type { TransferSupply } from '#load/generator/plan.ts';
import { type Network, urlsOf } from '../cluster/network.ts';
import { Tally } from '../cluster/tally.ts';

const LIMIT_MS = 180_000;
/** All transfers are due within this time. A power of two, so that the rate times the time is exact. */
const BURST_SECONDS = 2 ** -10;

export interface Backlog {
  /** From the first submission until every transfer is in a durable block of the validator that accepted it. */
  readonly seconds: number;
  readonly blocks: number;
  readonly latency_ms: { readonly p50: number; readonly p99: number };
}

/** Submits an equal share of the transfers to each validator at once, and waits until all are committed. */
export async function commitBacklog(network: Network, source: TransferSupply, transfers: number): Promise<Backlog> {
  const tally = new Tally();
  const load = await Load.open(
    { ...network.signer, urls: urlsOf(network) },
    { source, onCommit: (ms) => tally.succeed(ms) },
  );
  try {
    const [firstHeight, startMs] = [load.height, performance.now()];
    await load.run({ rate: transfers / BURST_SECONDS, seconds: BURST_SECONDS });
    await load.settle(LIMIT_MS);
    const { count, latency_ms } = tally.figures();
    if (count < transfers) throw new Error(`the backlog was not committed: ${JSON.stringify(load.progress)}`);
    return { seconds: (performance.now() - startMs) / 1_000, blocks: load.height - firstHeight, latency_ms };
  } finally {
    await load.close();
  }
}
