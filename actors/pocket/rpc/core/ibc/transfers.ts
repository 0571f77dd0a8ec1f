import type { Transfer, TransferStep } from '#api/routes/ibc-transfers.ts';
import type { IbcMessageJson } from '#api/routes/transactions/messages.ts';
import type { CommittedTx } from '#api/routes/transactions/transactions.ts';
import { parsePacketId } from '#api/text/transfers.ts';
import type { Serializable } from '../json.ts';

type Text = string | null;

/** A row of the SQL function `ibc_transfer`, with its numerics as text and its times in ms. */
export interface TransferRow extends Omit<Transfer, 'tokens' | 'sent' | 'settled'> {
  readonly address: Text;
  readonly sender: Text;
  readonly receiver: Text;
  readonly denom: Text;
  readonly path: Text;
  readonly amount: Text;
  readonly memo: Text;
  readonly sent_height: bigint | null;
  readonly sent_ms: bigint | null;
  readonly sent_hash: Text;
  readonly settled_height: bigint | null;
  readonly settled_ms: bigint | null;
  readonly settled_hash: Text;
}

export type PacketKey = Pick<Transfer, 'direction' | 'channel_id' | 'sequence'>;

export function renderTransfer(row: TransferRow): Serializable<Transfer> {
  const { direction, channel_id, sequence, state, reason, refunded, overdue, chain_id, counterparty_channel_id } = row;
  const { address, sender, receiver, denom, path, amount, memo } = row;
  return {
    ...{ direction, channel_id, sequence, state, reason, refunded, overdue, chain_id, counterparty_channel_id },
    timeout_ns: row.timeout_ns,
    tokens:
      amount === null
        ? null
        : { address, sender: sender!, receiver: receiver!, denom: denom!, path: path!, amount, memo: memo! },
    sent: stepOf(row.sent_height, row.sent_ms, row.sent_hash),
    settled: stepOf(row.settled_height, row.settled_ms, row.settled_hash),
  };
}

function stepOf(height: bigint | null, timeMs: bigint | null, hash: Text): Serializable<TransferStep> | null {
  return height === null ? null : { height, timestamp_ms: timeMs!, hash };
}

/** The packets that a transaction has sent. */
export function sentPackets({ created = [] }: Serializable<CommittedTx>): PacketKey[] {
  return created.flatMap((id) => parsePacketId(id) ?? []).map((packet) => ({ ...packet, direction: 'out' }));
}

/** The packets that a relayer's transaction names. Another transaction may have settled them first. */
export function relayedPackets({ message_type, tx }: Serializable<CommittedTx>): PacketKey[] {
  if (message_type !== 'utility.MessageIbc') return [];
  const keys = (tx.txMsg.message as { messages: readonly IbcMessageJson[] }).messages.flatMap(
    ({ type_url, packet }) => {
      if (packet === undefined) return [];
      const { sequence, source_channel, destination_channel } = packet;
      return type_url.endsWith('RecvPacket')
        ? { direction: 'in', channel_id: destination_channel, sequence }
        : { direction: 'out', channel_id: source_channel, sequence };
    },
  );
  return [...new Map(keys.map((key) => [JSON.stringify(key), key])).values()];
}
