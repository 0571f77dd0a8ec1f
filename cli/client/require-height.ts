import { setTimeout } from 'node:timers/promises';
import { CodedError } from '#runtime/errors.ts';
import type { NodeClient } from '#sdk/node/node-client.ts';
import { noteWithDates } from './text/dates.ts';

/** About one block. */
const POLL_MS = 500;
/** `--wait` gives up on a node that commits nothing for this long. */
const STANDSTILL_MS = 120_000;
/** A node that reports no problem gets this much longer: the largest `empty_block_interval_ms`. */
const LONGEST_INTERVAL_MS = 3_600_000;

/** Keeps a message from being sent before the first block that accepts it. @throws the code, unless it may wait */
export async function requireHeight(
  client: NodeClient,
  first: bigint,
  { wait, dryRun }: { wait: boolean; dryRun?: boolean },
  { code, problem }: { code: string; problem: string },
): Promise<void> {
  if (dryRun || (await client.height()) + 1n >= first) return;
  if (!wait) throw new CodedError(code, `${problem} before height ${first}. Pass --wait to wait for it`);
  await noteWithDates(client, `${problem} before height ${first}. Waiting …`);
  await waitForHeight(client, first - 1n);
}

/** @throws CHAIN_STALLED */
async function waitForHeight(client: NodeClient, wanted: bigint): Promise<void> {
  let last = { height: -1n, sinceMs: 0 };
  for (let height = await client.height(); height < wanted; height = await client.height()) {
    if (height > last.height) last = { height, sinceMs: performance.now() };
    const idleMs = performance.now() - last.sinceMs;
    if (idleMs > STANDSTILL_MS && (idleMs > STANDSTILL_MS + LONGEST_INTERVAL_MS || !(await client.health()).ready)) {
      throw new CodedError('CHAIN_STALLED', `the node has stopped at height ${height}. Nothing was sent`);
    }
    await setTimeout(POLL_MS);
  }
}
