import { setTimeout as sleep } from 'node:timers/promises';
import type { Logger } from 'pino';
import { isOutage } from '#api/client/errors.ts';
import type { Cursor } from '#nodes/extensions/cursor-files.ts';
import { CodedError, hasCode, orNull, toErrorRecord } from '#runtime/errors.ts';
import { backoffMs } from '#runtime/util/backoff.ts';
import type { Client } from '../client/client.ts';
import type { BlockEvent } from '../client/queries/types.ts';
import type { FollowFilter, StoredEvent } from './types.ts';

export interface BlockSource {
  readonly client: Client;
  readonly log: Logger;
  readonly signal: AbortSignal;
  readonly filter: FollowFilter;
}

/** Where a `follow` resumes. */
export interface Resumption {
  readonly cursor: Cursor;
  /** Where the cursor is stored, for messages. */
  readonly file: string;
  /** True if the user chose the height, which may then lie in the future. */
  readonly isChosen: boolean;
}

/**
 * Yields every block that the cursor has not completed, with its matching events. It waits out any outage of the API.
 * @throws EXTENSION_BLOCKS_MISSING, EXTENSION_CHAIN_CHANGED, the errors of an invalid filter, and an error once aborted
 */
export async function* readBlocks(
  { client, log, signal, filter }: BlockSource,
  resumption: Resumption,
): AsyncGenerator<{ block: BlockEvent; events: StoredEvent[] }> {
  const { cursor, file, isChosen } = resumption;
  const names = [...new Set([...filter.events, 'block' as const])];
  let from = cursor.position === undefined ? cursor.height + 1 : cursor.height;
  for (let failures = 0; ; failures++) {
    const events: StoredEvent[] = [];
    try {
      if (!isChosen) await requireSameChain(client, resumption, signal);
      for await (const event of client.subscribe({ ...filter, events: names, from, signal })) {
        if (filter.events.includes(event.event)) events.push(event);
        if (event.event !== 'block') continue;
        yield { block: event, events: events.splice(0) };
        from = Number(event.height) + 1;
        failures = 0;
      }
    } catch (error) {
      if (hasCode(error, 'HEIGHT_PRUNED')) throw blocksMissing(from, file, error);
      // After a failover, the database may lack blocks that the node has announced. It fetches them again.
      if (!isOutage(error) && !hasCode(error, 'BLOCK_NOT_FOUND')) throw error;
      log.warn({ from, error: toErrorRecord(error) }, 'waiting for the node to serve blocks');
      await sleep(backoffMs(failures, Math.random()), undefined, { signal });
    }
  }
}

/** @throws EXTENSION_CHAIN_CHANGED; NODE_BEHIND while the node may still get the cursor's block, as after a restore */
async function requireSameChain(client: Client, { cursor, file }: Resumption, signal: AbortSignal): Promise<void> {
  const { height, block_hash } = cursor;
  const changed = (problem: string): CodedError =>
    new CodedError(
      'EXTENSION_CHAIN_CHANGED',
      `${file} is at block ${height}, but ${problem}. If the chain was reset or rolled back, set \`from\` and then move the file aside.`,
      { file, height },
    );
  const health = await client.health({ signal });
  if (health.height < height) {
    if (health.ready) throw changed(`the chain ends at block ${health.height}`);
    throw new CodedError('NODE_BEHIND', `The node has not reached block ${height} yet.`);
  }
  if (block_hash === undefined) return;
  // If blocks after a pruned one are missing too, the subscription says so.
  const block = await orNull(client.block({ height, signal }), 'HEIGHT_PRUNED', 'BLOCK_NOT_FOUND');
  if (block !== null && block.blockHash !== block_hash) throw changed('this chain has another block there');
}

function blocksMissing(height: number, file: string, cause: unknown): CodedError {
  return new CodedError(
    'EXTENSION_BLOCKS_MISSING',
    `The node lacks block ${height}, which the extension has not handled. Run it on an archive node, or skip the gap: set \`from\`, and then move ${file} aside. The node said: ${toErrorRecord(cause).message}`,
    { file, height },
  );
}
