import { join } from 'node:path';
import { pino } from 'pino';
import { decodeBlock } from '#actors/byron/chain/block.ts';
import type { Genesis } from '#actors/byron/chain/genesis.ts';
import { digest, hashKey } from '#actors/byron/chain/hashes.ts';
import { ChainDb } from '#actors/byron/storage/chain-db.ts';
import type { Point } from '#actors/byron/storage/protocol.ts';
import { ChainReader } from '#actors/byron/storage/reader.ts';
import { systemClock } from '#runtime/clock.ts';
import { toHex } from '#wasm/bytes.ts';

/** A main block, reduced to its producer and transactions. */
export interface BlockSummary {
  readonly slot: number;
  readonly hash: string;
  /** The hash of the genesis key that it was forged for. */
  readonly genesisKey: string;
  /** The IDs of its transactions. */
  readonly transactions: readonly string[];
}

/** The chain in a stopped node's home. @throws if its database is damaged */
export async function readStoredChain(home: string, genesis: Genesis): Promise<BlockSummary[]> {
  const log = pino({ level: 'silent' });
  const directory = join(home, 'db');
  const chain = await ChainDb.open({ directory, genesis, signatureShare: 1, clock: systemClock, log });
  const reader = new ChainReader(chain.blocks);
  const made: BlockSummary[] = [];
  for (let after: Point | undefined = { slot: 0n, hash: new Uint8Array() }; after !== undefined;) {
    const { blocks } = reader.blocksAfter(after, Number.POSITIVE_INFINITY);
    for (const { point, bytes } of blocks) {
      const block = decodeBlock(bytes);
      if (block.kind === 'boundary') continue;
      const transactions = block.transactions.map((one) => toHex(digest(one.bytes)));
      const genesisKey = hashKey(block.genesisKey);
      made.push({ slot: Number(point.slot), hash: toHex(point.hash), genesisKey, transactions });
    }
    after = blocks.at(-1)?.point;
  }
  await chain.close();
  return made;
}
