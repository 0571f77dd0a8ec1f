import { BlockFollower } from '#local-network/load/block-follower.ts';
import { type TransactionStats, TransactionTracker } from '#local-network/load/transaction-tracker.ts';
import type { SignedTransaction } from '#local-network/load/transactions.ts';
import { NodeClient } from '#sdk/node/node-client.ts';
import { until } from '#test/support/command.ts';
import { submit } from '../cluster/submit.ts';

const LIMIT_MS = 180_000;

export interface Backlog extends Pick<TransactionStats, 'latency_ms'> {
  /** From the first submission until every transfer is in a durable block of the validator that accepted it. */
  readonly seconds: number;
  readonly blocks: number;
}

/** Submits an equal share of the transfers to each validator at once, and waits until all are committed. */
export async function commitBacklog(
  urls: readonly string[],
  transfers: readonly SignedTransaction[],
): Promise<Backlog> {
  const tracker = new TransactionTracker({ remember: false });
  const clients = urls.map((url) => new NodeClient(url));
  let height = 0;
  const followers = clients.map(
    (client, index) =>
      new BlockFollower(client, (seen, hashes) => {
        if (tracker.open > 0 || tracker.figures().submitted === 0) height = Math.max(height, seen);
        for (const hash of hashes) tracker.seen(hash, index, performance.now());
      }),
  );
  try {
    await Promise.all(followers.map((follower) => follower.start()));
    const [firstHeight, startMs] = [height, performance.now()];
    const submitShare = async (client: NodeClient, index: number): Promise<void> => {
      const share = transfers.filter((_, at) => at % clients.length === index);
      for (const { hash } of share) tracker.sending(hash, startMs);
      await submit(client, share);
      for (const { hash } of share) tracker.accepted(hash, index);
    };
    await Promise.all(clients.map(submitShare));
    await until('the backlog is committed', () => tracker.open === 0, LIMIT_MS);
    const { lastCommitMs, latency_ms } = tracker.figures();
    return { seconds: (lastCommitMs - startMs) / 1_000, blocks: height - firstHeight, latency_ms };
  } finally {
    for (const follower of followers) follower.stop();
    for (const client of clients) client.close();
  }
}
