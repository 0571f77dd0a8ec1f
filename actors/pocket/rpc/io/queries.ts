import { CodedError } from '../../../../runtime/errors.ts';
import { decodeHeader, type Header } from '../../chain/blocks/block.ts';
import { decodeQc } from '../../chain/consensus/consensus.ts';
import { fromHex } from '../../chain/encoding/hex.ts';
import type { LatestBlock } from '../core/health.ts';
import type { BlockEvent, ValidatorStake } from '../core/live/events.ts';
import type { PaceBlock } from '../core/live/pace.ts';
import type { Fees, IndexedTransaction } from '../core/render.ts';
import type { ActorResponse, HashesResponse } from '../core/responses.ts';
import { claimQueries } from './claim-queries.ts';
import type { Database, Sql } from './database.ts';

/**
 * The SQL statements of this actor, but for those of history-queries.ts and claim-queries.ts. They name only the views and functions that persistence
 * declares stable in its README; the search path is its schema.
 */

/** Transactions after which a tx_hashes answer ends: about 3.5 MB of JSON. */
const MAX_HASHES = 50_000n;
/** Timeout for reading the latest block. It is one index lookup, and health probes wait only a few seconds. */
const TIP_PATIENCE_MS = 2_000;

export interface BlockRecord {
  readonly header: Header;
  readonly transactions: Uint8Array[];
  readonly commitQc: Uint8Array | null;
}

export interface PoolRecord {
  readonly address: string;
  readonly name: string;
  readonly amount: string;
}

/** A staked actor as the database gives it; lists as JSON. */
interface ActorRow extends Omit<ActorResponse, 'chains' | 'output_addr' | 'gateways'> {
  chains: string;
  output_address: string;
  gateways: string;
}

/** A block as sent to subscribers. */
interface CommittedBlock extends Omit<BlockEvent, 'event'> {
  readonly header: Header;
}

interface CommittedRow extends Omit<BlockEvent, 'event' | 'round' | 'signers' | 'transactions' | 'size_bytes'> {
  transactions: number | null;
  size_bytes: number | null;
  header: Uint8Array;
  commit_qc: Uint8Array | null;
}

/** Lowest heights of which the state and the whole block are in the database, and the last one. */
interface Extent {
  readonly state_from: bigint;
  readonly blocks_from: bigint;
  readonly latest: bigint;
}

export interface TransactionRow {
  height: bigint;
  index: number;
  hash: string;
  code: number;
  error: string;
  signer: string;
  recipient: string;
  message_type: string;
  bytes: Uint8Array;
}

/** Every result comes from the database. Consensus reports a block slightly later, so a height cached from it would lag. */
export function createQueries(database: Database) {
  const tip = async (): Promise<bigint> => {
    const [row] = await database.query(
      'tip',
      (sql) => sql<{ tip: bigint | null }[]>`
      select max(height) as tip from v_blocks`,
      TIP_PATIENCE_MS,
    );
    return present(row?.tip);
  };

  const extent = async (): Promise<Extent> => {
    const [row] = await database.query('extent', (sql) => sql<Extent[]>`select * from v_extent`);
    if (row !== undefined) return { ...row, latest: present(row.latest) };
    return { state_from: 0n, blocks_from: 0n, latest: present(null) };
  };

  const resolveFrom =
    (lowest: 'state_from' | 'blocks_from') =>
    async (height: bigint): Promise<bigint> => {
      const { latest, [lowest]: earliest } = await extent();
      if (height > latest) throw unknownHeight(height, latest);
      const at = height === 0n ? latest : height;
      if (at < earliest) throw beforeBeginning(at, earliest);
      return at;
    };
  /** The height whose state a request means; 0 is the tip. @throws BLOCK_NOT_FOUND */
  const resolve = resolveFrom('state_from');
  /** The height of the block that a request means; 0 is the tip. @throws BLOCK_NOT_FOUND */
  const resolveBlock = resolveFrom('blocks_from');

  /** Message fees at a height, by parameter name. */
  const fees = async (height: bigint): Promise<Fees> => {
    const rows = await database.query(
      'fees',
      (sql) => sql<{ name: string; value: string }[]>`
      select name, value from params_at(${height}) where name like 'message%fee'`,
    );
    return new Map(rows.map(({ name, value }) => [name, BigInt(value)]));
  };

  const blockAt = async (at: bigint): Promise<BlockRecord> => {
    const [row] = await database.query(
      'block',
      (sql) => sql<{ header: Uint8Array; commit_qc: Uint8Array | null }[]>`
      select header, commit_qc from v_blocks where height = ${at}`,
    );
    if (row === undefined) throw unknownHeight(at);
    const body = await database.query(
      'block_body',
      (sql) => sql<{ bytes: Uint8Array }[]>`
      select bytes from v_transactions where height = ${at} order by index`,
    );
    return {
      header: decodeHeader(row.header),
      transactions: body.map((one) => one.bytes),
      commitQc: row.commit_qc,
    };
  };

  return {
    tip,
    resolve,
    fees,
    resolveBlock,
    extent,
    ...claimQueries(database),

    block: async (height: bigint): Promise<BlockRecord> => blockAt(await resolveBlock(height)),

    async blockByHash(hash: string): Promise<BlockRecord> {
      const [row] = await database.query(
        'block_by_hash',
        (sql) => sql<{ height: bigint }[]>`select height from block_by_hash(${hash})`,
      );
      if (row !== undefined) return blockAt(row.height);
      throw new CodedError('BLOCK_NOT_FOUND', 'no committed block has this hash', { hash });
    },

    async transactionCount(height: bigint): Promise<number> {
      const [row] = await database.query(
        'block_size',
        (sql) => sql<{ transactions: number }[]>`
        select transactions from v_blocks where height = ${height}`,
      );
      if (row === undefined) throw unknownHeight(height);
      return row.transactions;
    },

    async blockTransactions(
      height: bigint,
      page: { offset: number; limit: number; sort: 'asc' | 'desc' },
    ): Promise<IndexedTransaction[]> {
      const rows = await database.query(
        'block_txs',
        (sql) => sql<TransactionRow[]>`
        select ${transactionColumns(sql)} from v_transactions where height = ${height}
        order by index ${page.sort === 'asc' ? sql`asc` : sql`desc`} limit ${page.limit} offset ${page.offset}`,
      );
      return rows.map(toIndexedTransaction);
    },

    async transaction(hash: string): Promise<IndexedTransaction> {
      const [row] = await database.query(
        'tx',
        (sql) => sql<TransactionRow[]>`
        select ${transactionColumns(sql)} from transaction_by_hash(${hash})`,
      );
      if (row === undefined) {
        throw new CodedError('TX_NOT_FOUND', 'no committed transaction has this hash', { hash });
      }
      return toIndexedTransaction(row);
    },

    /** Balance at a height; 0 for an address that never received anything. */
    async balance(address: string, height: bigint): Promise<bigint> {
      const at = await resolve(height);
      const [row] = await database.query(
        'balance',
        (sql) => sql<{ amount: string }[]>`
        select amount from account_at(${address}, ${at})`,
      );
      return BigInt(row?.amount ?? 0);
    },

    async supply(height: bigint): Promise<{ pools: PoolRecord[]; accounts: bigint }> {
      const at = await resolve(height);
      const pools = await database.query(
        'pools',
        (sql) => sql<PoolRecord[]>`
        select address, name, amount from pools_at(${at}) order by name`,
      );
      const [sum] = await database.query(
        'supply',
        (sql) => sql<{ amount: string }[]>`
        select coalesce(sum(amount), 0) as amount from accounts_at(${at})`,
      );
      return { pools: [...pools], accounts: BigInt(sum?.amount ?? 0) };
    },

    /** A page of the actors of a type at a height, by address. */
    async actors(
      type: string,
      height: bigint,
      page: { offset: number; limit: number; sort: 'asc' | 'desc' },
    ): Promise<ActorResponse[]> {
      const rows = await database.query(
        'actors',
        (sql) => sql<ActorRow[]>`
        select ${actorColumns(sql)} from actors_of(${type}, ${height}, ${page.sort === 'desc'})
        limit ${page.limit} offset ${page.offset}`,
      );
      return rows.map(actorAnswer);
    },

    async actorCount(type: string, height: bigint): Promise<number> {
      const [row] = await database.query(
        'actor_count',
        (sql) => sql<{ count: number }[]>`
        select actor_count(${type}, ${height})::int as count`,
      );
      return row?.count ?? 0;
    },

    async actor(type: string, address: string, height: bigint): Promise<ActorResponse> {
      const at = await resolve(height);
      const [row] = await database.query(
        'actor',
        (sql) => sql<ActorRow[]>`
        select ${actorColumns(sql)} from actor_at(${type}, ${address}, ${at})`,
      );
      if (row !== undefined) return actorAnswer(row);
      throw new CodedError('ACTOR_NOT_FOUND', `no ${type} with this address is staked at height ${at}`, { address });
    },

    /** The summary of a committed block, for subscribers. @throws BLOCK_NOT_FOUND */
    async committed(height: bigint): Promise<CommittedBlock> {
      const [row] = await database.query(
        'committed',
        (sql) => sql<CommittedRow[]>`
        select height, hash as block_hash, state_hash, timestamp_ms, proposer, transactions, size_bytes, header, commit_qc
        from v_blocks where height = ${height}`,
      );
      if (row === undefined) throw unknownHeight(height);
      const { header, commit_qc, transactions, size_bytes, ...block } = row;
      const qc = commit_qc === null ? null : decodeQc(commit_qc);
      return {
        ...block,
        header: decodeHeader(header),
        // A block restored from a snapshot has only its header.
        transactions: transactions ?? 0,
        size_bytes: size_bytes ?? 0,
        round: qc?.round ?? 0,
        signers: qc?.signatures.length ?? 0,
      };
    },

    /** The last blocks, newest first: how quickly the chain moves. */
    async pace(blocks: number): Promise<PaceBlock[]> {
      const rows = await database.query(
        'pace',
        (sql) => sql<PaceBlock[]>`
        select height, timestamp_ms, coalesce(transactions, 0) as transactions from v_blocks
        order by height desc limit ${blocks}`,
        TIP_PATIENCE_MS,
      );
      return [...rows];
    },

    /** Validators that may decide the height after this one, by address. */
    async active(height: bigint): Promise<ValidatorStake[]> {
      const rows = await database.query(
        'active',
        (sql) => sql<ValidatorStake[]>`
        select address, staked_amount::text as staked_amount from actors_of('validator', ${height})
        where paused_height < 0 and unstaking_height < 0 order by address`,
      );
      return [...rows];
    },

    /** The latest block: its height, and its time in ms since the epoch. */
    async latest(): Promise<LatestBlock> {
      const [row] = await database.query(
        'latest',
        (sql) => sql<LatestBlock[]>`
        select height, timestamp_ms from v_blocks order by height desc limit 1`,
        TIP_PATIENCE_MS,
      );
      return row ?? { height: present(null), timestamp_ms: 0n };
    },

    /** @throws PARAM_NOT_FOUND */
    async param(name: string, height: bigint): Promise<{ value: string; height: bigint }> {
      const at = await resolve(height);
      const [row] = await database.query(
        'param',
        (sql) => sql<{ value: string; height: bigint }[]>`
        select value, height from params_at(${at}) where name = ${name}`,
      );
      if (row !== undefined) return row;
      throw new CodedError('PARAM_NOT_FOUND', `the network has no parameter ${name} at height ${at}`, { name });
    },

    /** The relay chains that a servicer serves at a height. */
    async supportedChains(height: bigint): Promise<string[]> {
      const at = await resolve(height);
      const rows = await database.query(
        'supported_chains',
        (sql) => sql<{ chain: string }[]>`
        select distinct unnest(chains) as chain from actors_of('servicer', ${at})
        where paused_height < 0 and unstaking_height < 0 order by chain`,
      );
      return rows.map(({ chain }) => chain);
    },

    async params(): Promise<{ name: string; value: string }[]> {
      const at = await tip();
      const rows = await database.query(
        'params',
        (sql) => sql<{ name: string; value: string }[]>`
        select name, value from params_at(${at}) order by name`,
      );
      return [...rows];
    },

    /** Hashes of a range of heights, cut before the answer grows beyond MAX_HASHES; the first height always fits. */
    async hashes(from: bigint, to: bigint): Promise<HashesResponse> {
      const rows = await database.query(
        'tx_hashes',
        (sql) => sql<{ height: bigint; hash: string; state_hash: string; timestamp_ms: bigint; hashes: string }[]>`
        select b.height, b.hash, b.state_hash, b.timestamp_ms, coalesce((
            select string_agg(t.hash, ',' order by t.index) from v_transactions t where t.height = b.height
          ), '') as hashes
        from (
          select height, hash, state_hash, timestamp_ms, transactions,
            sum(transactions) over (order by height) as running
          from v_blocks where height between ${from} and ${to} and transactions is not null
        ) b
        where b.running <= ${MAX_HASHES} or b.height = ${from} order by b.height`,
      );
      return rows.map((row) => ({
        height: row.height,
        block_hash: row.hash,
        state_hash: row.state_hash,
        timestamp_ms: row.timestamp_ms,
        hashes: row.hashes === '' ? [] : row.hashes.split(','),
      }));
    },
  };
}
export type Queries = ReturnType<typeof createQueries>;

export function transactionColumns(sql: Sql) {
  return sql`height, index, hash, code, error, signer, recipient, message_type, bytes`;
}

function actorColumns(sql: Sql) {
  return sql`address, actor_type, public_key, to_json(chains)::text as chains, service_url,
    staked_amount::text as staked_amount, paused_height, unstaking_height, output_address, missed_blocks,
    punished_height, to_json(gateways)::text as gateways`;
}

function actorAnswer({ chains, output_address, gateways, ...row }: ActorRow): ActorResponse {
  const answer = { ...row, chains: JSON.parse(chains) as string[], output_addr: output_address };
  return row.actor_type === 'application' ? { ...answer, gateways: JSON.parse(gateways) as string[] } : answer;
}

export function toIndexedTransaction(row: TransactionRow): IndexedTransaction {
  return {
    height: row.height,
    index: row.index,
    hash: fromHex(row.hash),
    bytes: row.bytes,
    code: row.code,
    error: row.error,
    signer: fromHex(row.signer),
    recipient: fromHex(row.recipient),
    messageType: row.message_type,
  };
}

function present(tip: bigint | null | undefined): bigint {
  if (tip !== null && tip !== undefined) return tip;
  throw new CodedError('DATABASE_UNAVAILABLE', 'the database has no genesis block yet: retry later');
}

function unknownHeight(height: bigint, latest?: bigint): CodedError {
  const hint = latest === undefined ? '' : `: the latest is ${latest}`;
  return new CodedError('BLOCK_NOT_FOUND', `no block is committed at height ${height}${hint}`, { height, latest });
}

function beforeBeginning(height: bigint, earliest: bigint): CodedError {
  const hint = `it started from a snapshot and has data from height ${earliest} on. Use a node with a longer history`;
  return new CodedError('BLOCK_NOT_FOUND', `this node has no block or state at height ${height}: ${hint}`, {
    height,
    earliest,
  });
}
