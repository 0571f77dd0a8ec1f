import { Packr } from 'msgpackr/pack';
import { encodeBlock } from '../../chain/blocks/block.ts';
import { indexEntry } from '../core/index-entry.ts';
import type { StagedBlock } from '../core/staging.ts';
import type { ChangeSet, ReceiptRow } from '../protocol.ts';
import { byteaArray } from './bytea.ts';
import type { Sql } from './pool.ts';

/** What executing a block gave. */
export interface ExecutionResult {
  readonly changes: ChangeSet;
  readonly receipts: ReceiptRow[];
}

/** A transaction that failed in its block. */
interface Failure extends Pick<ReceiptRow, 'code' | 'error'> {
  readonly index: number;
}

/** As it is stored, beside the block; only this actor reads it, and never hashes it. */
interface StoredOutcome {
  readonly changes: ChangeSet;
  readonly failures: readonly Failure[];
}

/**
 * First byte of a stored outcome. Versions 1 and 2 hold the receipts whole, and are still read. One of another version is dropped:
 * the block is executed again.
 */
const OUTCOME_VERSION = 3;
// Amounts go up to 2^128 - 1. Fields are named once for all rows of a kind.
const packr = new Packr({ useRecords: true, mapsAsObjects: true, useBigIntExtension: true });

export function encodeExecutionResult({ changes, receipts }: ExecutionResult): Uint8Array {
  const failures: Failure[] = [];
  for (const [index, { code, error }] of receipts.entries()) if (code !== 0) failures.push({ index, code, error });
  const stored: StoredOutcome = { changes, failures };
  return Buffer.concat([Uint8Array.of(OUTCOME_VERSION), packr.pack(stored)]);
}

/**
 * Null for one that a newer version wrote.
 * @param transactions of the block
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

/** Makes a staged block durable; one that is there already stays. */
export async function insertProposal(sql: Sql, block: StagedBlock): Promise<void> {
  const { header, hash, changes, receipts } = block;
  const bytes = encodeBlock({ header, transactions: [...block.transactions] });
  const outcome = encodeExecutionResult({ changes, receipts: [...receipts] });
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

/** All of them, parents before children. */
export async function readProposals(sql: Sql): Promise<ProposalRow[]> {
  return sql<ProposalRow[]>`select hash, block, outcome from proposal order by height, staged_at`;
}
