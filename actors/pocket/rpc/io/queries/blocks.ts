import type { BlockEvent } from '#api/routes/events.ts';
import { decodeHeader, type Header } from '#chain/blocks/block.ts';
import { decodeQc } from '#chain/consensus/consensus.ts';
import { CodedError } from '#runtime/errors.ts';
import type { Serializable } from '../../core/json.ts';
import type { Database } from '../database.ts';
import { type HeightQueries, prunedHint, unknownHeight } from './heights.ts';

export interface BlockRecord {
  readonly header: Header;
  readonly transactions: Uint8Array[];
  readonly commitQc: Uint8Array | null;
}

/** A block as sent to subscribers. */
interface CommittedBlock extends Omit<Serializable<BlockEvent>, 'event'> {
  readonly transactions: number;
  readonly header: Header;
}

interface CommittedRow extends Omit<Serializable<BlockEvent>, 'event' | 'round' | 'signers'> {
  transactions: number;
  header: Uint8Array;
  commit_qc: Uint8Array | null;
}

/** The SQL for single blocks. */
export function blockQueries(database: Database, { resolveBlock, extent }: HeightQueries) {
  return {
    async block(height: bigint): Promise<BlockRecord> {
      return blockAt(database, await resolveBlock(height));
    },

    async blockByHash(hash: string): Promise<BlockRecord> {
      const [row] = await database.query(
        'block_by_hash',
        (sql) => sql<{ height: bigint }[]>`select height from block_by_hash(${hash})`,
      );
      if (row !== undefined) return blockAt(database, row.height);
      throw new CodedError('BLOCK_NOT_FOUND', `no committed block has this hash${prunedHint(await extent())}`, {
        hash,
      });
    },

    /** The summary of a committed block, for subscribers. @throws BLOCK_NOT_FOUND */
    async committed(height: bigint): Promise<CommittedBlock> {
      const [row] = await database.query(
        'committed',
        (sql) => sql<CommittedRow[]>`
        select height, hash as block_hash, state_hash, timestamp_ms, proposer, transactions, size_bytes, header, commit_qc
        from v_blocks where height = ${height} and require_block(${height})`,
      );
      if (row === undefined) throw unknownHeight(height);
      const { header, commit_qc, ...block } = row;
      const qc = commit_qc === null ? null : decodeQc(commit_qc);
      return {
        ...block,
        header: decodeHeader(header),
        round: qc?.round ?? 0,
        signers: qc?.signatures.length ?? 0,
      };
    },
  };
}

/** Genesis is never pruned. */
async function blockAt(database: Database, at: bigint): Promise<BlockRecord> {
  const [row] = await database.query(
    'block',
    (sql) => sql<{ header: Uint8Array; commit_qc: Uint8Array | null }[]>`
      select header, commit_qc from v_blocks where height = ${at} and (${at === 0n} or require_block(${at}))`,
  );
  if (row === undefined) throw unknownHeight(at);
  const body = await database.query(
    'block_body',
    (sql) => sql<{ bytes: Uint8Array }[]>`
      select bytes from block_transactions(${at}) where ${at === 0n} or require_block(${at}) order by index`,
  );
  return {
    header: decodeHeader(row.header),
    transactions: body.map((one) => one.bytes),
    commitQc: row.commit_qc,
  };
}
