import type { Envelope } from '../../../../runtime/actor/actor.ts';
import { blockHash, decodeHeader, encodeHeader } from '../../chain/blocks/block.ts';
import { joinBlock } from '../../chain/blocks/body.ts';
import { equalBytes } from '../../chain/encoding/hex.ts';
import type { StagedBlock } from '../core/staging.ts';
import { deleteProposals, insertProposal } from '../io/proposals.ts';
import { readBlock, readHashAt } from '../io/read-chain.ts';
import type { Reply, Request, Store } from '../store.ts';

/** Computes the state of an executed block and keeps it until it is committed or dropped. */
export async function stageBlock(
  store: Store,
  request: Request<'stage'>,
  { deadlineMs }: Envelope,
): Promise<Reply<'stage'>> {
  const { chain, metrics } = store;
  const done = metrics.stageSeconds.startTimer();
  const header = decodeHeader(request.header);
  const isComplete = header.stateHash.length > 0;
  if (isComplete) {
    const hash = blockHash(header);
    // A decided block above the tip is staged before the first await: in a run, the reads for its child follow at once.
    const isOld = header.height <= chain.state.tip.header.height;
    const isKnown = isOld ? await isCommitted(store, hash, header.height, deadlineMs) : chain.state.staged(hash);
    if (isKnown) return { header: request.header, blockHash: hash };
  }
  chain.requireNotRestoring();
  const { state } = chain;
  const hashed = metrics.hashSeconds.startTimer();
  const block = state.execute({ ...request, header });
  hashed();
  const isStaged = (): boolean => state.staged(block.hash) !== undefined;
  // Only a vote needs the block on disk. A decided block can be fetched again.
  if (!request.isDecided && !isStaged()) await saveProposal(store, block, deadlineMs);
  // Its height may have been committed while it was being saved.
  if (isStaged() || header.height <= state.tip.header.height) block.tries.release();
  else await deleteEvicted(store, state.stage(block), deadlineMs);
  metrics.staged.set(chain.state.stagedBlocks);
  done();
  return { header: encodeHeader(block.header), blockHash: block.hash };
}

/** A staged or committed block. */
export async function getBlock(
  { chain, database }: Store,
  { blockHash }: Request<'block'>,
  { deadlineMs }: Envelope,
): Promise<Reply<'block'>> {
  const staged = chain.state.staged(blockHash);
  if (staged === undefined) return { block: await database.run(deadlineMs, (sql) => readBlock(sql, blockHash)) };
  return { block: joinBlock(encodeHeader(staged.header), staged.body) };
}

async function isCommitted(
  { database }: Store,
  hash: Uint8Array,
  height: bigint,
  deadlineMs: number,
): Promise<boolean> {
  const stored = await database.run(deadlineMs, (sql) => readHashAt(sql, height));
  return stored !== null && equalBytes(stored, hash);
}

async function saveProposal(
  { database, diskGuard, saved }: Store,
  block: StagedBlock,
  deadlineMs: number,
): Promise<void> {
  try {
    diskGuard.requireSpace();
    await insertProposal(database, block, deadlineMs);
    saved.add(block);
  } catch (error) {
    block.tries.release();
    throw error;
  }
}

async function deleteEvicted(
  { context, database, metrics }: Store,
  evicted: readonly StagedBlock[],
  deadlineMs: number,
): Promise<void> {
  if (evicted.length === 0) return;
  metrics.evicted.inc(evicted.length);
  context.log.warn({ blocks: evicted.length }, 'too many undecided blocks: evicted the least recently used');
  const hashes = evicted.map(({ hash }) => hash);
  await database.run(deadlineMs, (sql) => deleteProposals(sql, hashes));
}
