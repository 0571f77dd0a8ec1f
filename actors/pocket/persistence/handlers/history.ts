import type { Envelope } from '../../../../runtime/actor/actor.ts';
import { encodeHeader } from '../../chain/blocks/block.ts';
import { joinBlock } from '../../chain/blocks/body.ts';
import { readBlock, readBlocks, readHeaders } from '../io/read-chain.ts';
import type { Reply, Request, Store } from '../store.ts';

export async function getBlock(
  { chain, database }: Store,
  { blockHash }: Request<'block'>,
  { deadlineMs }: Envelope,
): Promise<Reply<'block'>> {
  const staged = chain.state.staged(blockHash);
  if (staged === undefined) return { block: await database.run(deadlineMs, (sql) => readBlock(sql, blockHash)) };
  return { block: joinBlock(encodeHeader(staged.header), staged.body) };
}

export async function getBlocks(
  { database }: Store,
  range: Request<'blocks'>,
  { deadlineMs }: Envelope,
): Promise<Reply<'blocks'>> {
  return { blocks: await database.run(deadlineMs, (sql) => readBlocks(sql, range)) };
}

export async function getHeaders(
  { database }: Store,
  range: Request<'headers'>,
  { deadlineMs }: Envelope,
): Promise<Reply<'headers'>> {
  return { headers: await database.run(deadlineMs, (sql) => readHeaders(sql, range)) };
}
