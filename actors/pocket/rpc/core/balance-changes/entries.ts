import type { BalanceEntry } from '#api/routes/holders/balance-changes.ts';
import { LAST_ORDINAL, positionAt, splitPosition, toCursor } from '#api/routes/holders/change-position.ts';
import type { PacketNote } from '#chain/state/ibc-history.ts';
import type { Serializable } from '../json.ts';

/** Users store cursors, so these numbers never change. The block's own changes follow its transactions. */
export const BLOCK_INDEX = LAST_ORDINAL - 1;
/** Then comes what a block of an earlier release left unexplained. */
export const UNRECORDED_INDEX = LAST_ORDINAL;
/** The first ordinals of a transaction belong to the fee, the debit and the credit of a MessageSend. */
export const TRANSFER_PARTS = 3;

export interface Change {
  readonly position: bigint;
  readonly timestamp_ms: bigint;
  readonly address: string;
  readonly amount: string;
  readonly reason: string;
  readonly counterparty?: string;
  readonly detail?: string;
  readonly burned?: string;
  /** A `PacketNote` in JSON. */
  readonly packet?: string | null;
}

export interface ChangeTransaction {
  readonly height: bigint;
  readonly index: number;
  readonly timestamp_ms: bigint;
  readonly hash: string;
  readonly code: number;
  readonly signer: string;
  readonly recipient: string;
  readonly message_type: string;
  readonly memo: string;
  /** Both are null unless it is a MessageSend. */
  readonly amount: string | null;
  readonly fee: string | null;
}

export interface ChangeFilter {
  readonly address?: string | undefined;
  readonly reason?: string | undefined;
  /** The message type of the transaction, with or without its package. */
  readonly type?: string | undefined;
  readonly direction?: 'in' | 'out' | undefined;
  readonly counterparty?: string | undefined;
  readonly foreign_address?: string | undefined;
  readonly memo?: string | undefined;
  readonly with_opening_balances?: boolean | undefined;
}

/** Whether a filter selects payments by their other party or their memo. Few rows match, so the scans skip more. */
export function isSearch({ counterparty, foreign_address, memo }: ChangeFilter): boolean {
  return (counterparty ?? foreign_address ?? memo) !== undefined;
}

/** The parts of a filter that need the transaction or the packet of a change. */
export function matchesEntry(filter: ChangeFilter, entry: Serializable<BalanceEntry>): boolean {
  if (filter.type !== undefined && !`.${entry.message_type}`.endsWith(`.${filter.type}`)) return false;
  return (['counterparty', 'foreign_address', 'memo'] as const).every(
    (field) => filter[field] === undefined || filter[field] === entry[field],
  );
}

export function matchesChange({ address, reason, direction }: ChangeFilter, change: Change): boolean {
  if (address !== undefined && address !== change.address) return false;
  if (reason !== undefined && reason !== change.reason) return false;
  return direction === undefined || (direction === 'in' ? BigInt(change.amount) > 0n : BigInt(change.amount) < 0n);
}

/** The changes that the ledger does not record, because the bytes of a MessageSend give them. */
export function transferChanges(transaction: Omit<ChangeTransaction, 'hash' | 'message_type' | 'memo'>): Change[] {
  const { height, index, timestamp_ms, code, signer, recipient, amount, fee } = transaction;
  if (amount === null || fee === null) return [];
  const moved = code === 0 ? BigInt(amount) : 0n;
  return [
    { address: signer, reason: 'fee', amount: String(-BigInt(fee)) },
    { address: signer, reason: 'transfer', amount: String(-moved), counterparty: recipient },
    { address: recipient, reason: 'transfer', amount: String(moved), counterparty: signer },
  ]
    .map((part, ordinal) => ({ ...part, position: positionAt(height, index, ordinal), timestamp_ms }))
    .filter((change) => change.amount !== '0');
}

/** The fields that say what changed, and why. */
export function renderCause(change: Omit<Change, 'position' | 'timestamp_ms'>) {
  const { address, amount, reason, counterparty = '', detail = '', burned = '0' } = change;
  const packet = packetOf(change);
  return { address, amount, reason, counterparty, ...(packet && { foreign_address: packet.account }), detail, burned };
}

function packetOf({ packet }: Pick<Change, 'packet'>): PacketNote | null {
  return JSON.parse(packet ?? 'null');
}

export function renderChange(change: Change, transaction?: ChangeTransaction): Serializable<BalanceEntry> {
  const { position, timestamp_ms, reason } = change;
  return {
    cursor: toCursor(position),
    height: splitPosition(position).height,
    timestamp_ms,
    ...renderCause(change),
    // A relayer writes the memo of its transaction, and must not be able to choose who is credited for a deposit.
    memo: reason.startsWith('ibc_') ? (packetOf(change)?.memo ?? null) : (transaction?.memo ?? ''),
    hash: transaction?.hash ?? null,
    index: transaction?.index ?? null,
    message_type: transaction?.message_type ?? null,
  };
}
