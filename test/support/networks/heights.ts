import { setTimeout as sleep } from 'node:timers/promises';
import { latestHeight } from '#sdk/node/block-hashes.ts';
import type { NodeClient } from '#sdk/node/node-client.ts';

/** A node that commits no block for this long has stalled. It allows for a start and a few failed rounds. */
export const STALL_MS = 90_000;
/** A subscription is renewed this often, because a node that restores a snapshot has no event for the next height. */
const RENEW_MS = 2_000;
const RETRY_MS = 100;

/**
 * Resolves with the node's height once it is at least `goal`. It waits through restarts, and for as long as the height
 * keeps growing.
 * @param check may throw to give up
 */
export async function waitForHeight(client: NodeClient, goal: number, check?: () => void, stallMs = STALL_MS) {
  let height = -1;
  let grewAtMs = performance.now();
  let cause: unknown;
  const isReached = (seen: number): boolean => {
    if (seen > height) grewAtMs = performance.now();
    height = seen;
    return height >= goal;
  };
  while (performance.now() - grewAtMs < stallMs) {
    check?.();
    const signal = AbortSignal.timeout(RENEW_MS);
    try {
      if (isReached(await latestHeight(client))) return height;
      cause = undefined;
      for await (const block of client.subscribe({ events: ['block'], from: height + 1, signal })) {
        if (isReached(Number(block.height))) return height;
      }
    } catch (error) {
      if (signal.aborted) continue;
      cause = error;
      await sleep(RETRY_MS);
    }
  }
  throw new Error(`${client.url} stayed at height ${height} for ${stallMs} ms, short of ${goal}`, { cause });
}
