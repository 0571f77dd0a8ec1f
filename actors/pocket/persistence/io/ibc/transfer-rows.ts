import { toHex } from '#chain/encoding/hex.ts';
import { HASH_BYTES } from '#chain/encoding/sizes.ts';
import { storableText } from '../../core/ibc/facts.ts';
import type { ExecutedBlock } from '../../core/staging.ts';
import type { ColumnValue, CopyTarget } from '../sql/copy.ts';
import type { TableRows } from '../sql/insert.ts';

const PLACE = { height: 'int8', timestamp_ms: 'int8', index: 'int4', ordinal: 'int4', hash: 'text' } as const;

const PACKET_EVENTS: CopyTarget = {
  table: 'packet_event',
  columns: {
    ...PLACE,
    direction: 'text',
    channel_id: 'text',
    sequence: 'numeric',
    state: 'text',
    reason: 'text',
    timeout_ns: 'numeric',
    address: 'text',
    sender: 'text',
    receiver: 'text',
    memo: 'text',
    denom: 'text',
    path: 'text',
    amount: 'numeric',
  },
};
const VOUCHER_CHANGES: CopyTarget = {
  table: 'voucher_change',
  columns: {
    ...PLACE,
    address: 'text',
    denom: 'text',
    amount: 'numeric',
    reason: 'text',
    counterparty: 'text',
    detail: 'text',
    foreign_address: 'text',
    memo: 'text',
  },
};

/** The rows that blocks add to the histories of packets and vouchers. */
export function transferRows(blocks: readonly ExecutedBlock[]): TableRows[] {
  return [
    { target: PACKET_EVENTS, rows: blocks.flatMap(packetEventRows) },
    { target: VOUCHER_CHANGES, rows: blocks.flatMap(voucherChangeRows) },
  ];
}

function packetEventRows(block: ExecutedBlock): ColumnValue[][] {
  return (block.changes.history?.ibc?.packetEvents ?? []).map((event, ordinal) => {
    const { index, direction, channelId, sequence, state, reason, timeoutNs, tokens } = event;
    const texts = [tokens?.account, tokens?.sender, tokens?.receiver, tokens?.memo, tokens?.denom, tokens?.path];
    const packet = [direction, channelId, sequence, state, storableText(reason), timeoutNs];
    return [...placeOf(block, index, ordinal), ...packet, ...texts.map(optionalText), tokens?.amount ?? null];
  });
}

function voucherChangeRows(block: ExecutedBlock): ColumnValue[][] {
  return (block.changes.history?.ibc?.voucherChanges ?? []).map((change, ordinal) => {
    const { index, address, denom, amount, reason, counterparty = '', detail = '', packet } = change;
    const note = [packet?.account, packet?.memo].map(optionalText);
    return [...placeOf(block, index, ordinal), address, denom, amount, reason, counterparty, detail, ...note];
  });
}

function placeOf({ header, receipts }: ExecutedBlock, index: number, ordinal: number): ColumnValue[] {
  const hash = toHex(receipts.hashes.subarray(index * HASH_BYTES, (index + 1) * HASH_BYTES));
  return [header.height, header.timestamp_ms, index, ordinal, hash];
}

function optionalText(text: string | null | undefined): string | null {
  return typeof text === 'string' ? storableText(text) : null;
}
