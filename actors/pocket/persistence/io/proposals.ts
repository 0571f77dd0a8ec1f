import { Packr } from 'msgpackr/pack';
import { encodeHeader } from '../../chain/blocks/block.ts';
import { joinBlock } from '../../chain/blocks/body.ts';
import { unpackBalances } from '../../chain/state/balance-list.ts';
import { unpackReceipts } from '../../chain/transactions/receipts.ts';
import { indexEntry } from '../core/index-entry.ts';
import type { StagedBlock } from '../core/staging.ts';
import type { ChangeSet, ReceiptRow } from '../protocol.ts';
import { byteaArray } from './bytea.ts';
import type { Sql } from './pool.ts';

/** The result of executing a block. */
export interface ExecutionResult {
  readonly changes: ChangeSet;
  readonly receipts: ReceiptRow[];
}

/** A transaction that failed in its block. */
interface Failure extends Pick<ReceiptRow, 'code' | 'error'> {
  readonly index: number;
}

/** The form stored with the block. Only this actor reads it, and it is never hashed. */
interface StoredOutcome {
  readonly changes: ChangeSet;
  readonly failures: readonly Failure[];
}

/**
 * The first byte of a stored outcome. Versions 1 and 2 hold full receipts and are still read. An outcome of any other
 * version is dropped, and the block is executed again.
 */
const OUTCOME_VERSION = 3;
// Amounts go up to 2^128 - 1. Field names are stored once per row type.
const packr = new Packr({ useRecords: true, mapsAsObjects: true, useBigIntExtension: true });

export function encodeExecutionResult({ changes, receipts }: ExecutionResult): Uint8Array {
  const failures: Failure[] = [];
  for (const [index, { code, error }] of receipts.entries()) if (code !== 0) failures.push({ index, code, error });
  const stored: StoredOutcome = { changes, failures };
  return Buffer.concat([Uint8Array.of(OUTCOME_VERSION), packr.pack(stored)]);
}

/**
 * Returns null if a newer version wrote it.
 * @param transactions the block's transactions
 */
export function decodeExecutionResult(bytes: Uint8Array, transactions: readonly Uint8Array[]): ExecutionResult | null {
  const version = bytes[0] ?? 0;
  if (version < 1 || version > OUTCOME_VERSION) return null;
  const stored = packr.unpack(bytes.subarray(1));
  if (version < OUTCOME_VERSION) return stored as ExecutionResult;
  const { changes, failures } = stored as StoredOutcome;
  const receipts = transactions.map((one) => ({ ...indexEntry(one), code: 0, error: '' }));
  for (const { index, ...failure } of failures) Object.assign(receipts[index]!, failure);
  return { changes, receipts };
}

/** Stores a staged block durably. An existing row is left unchanged. */
export async function insertProposal(sql: Sql, block: StagedBlock): Promise<void> {
  const { header, hash, body, receipts, balances } = block;
  const bytes = joinBlock(encodeHeader(header), body);
  const changes = { ...block.changes, accounts: unpackBalances(balances) };
  const outcome = encodeExecutionResult({ changes, receipts: unpackReceipts(receipts) });
  await sql`
    insert into proposal (hash, parent, height, block, outcome)
    values (${hash}, ${header.parentHash}, ${header.height}, ${bytes}, ${outcome}) on conflict (hash) do nothing`;
}

export async function deleteProposals(sql: Sql, hashes: readonly Uint8Array[]): Promise<void> {
  if (hashes.length === 0) return;
  await sql`delete from proposal where hash = any(${byteaArray(hashes)}::text::bytea[])`;
}

export interface ProposalRow {
  readonly hash: Uint8Array;
  readonly block: Uint8Array;
  readonly outcome: Uint8Array;
}

/** All stored proposals, parents before children. */
export async function readProposals(sql: Sql): Promise<ProposalRow[]> {
  return sql<ProposalRow[]>`select hash, block, outcome from proposal order by height, staged_at`;
}
