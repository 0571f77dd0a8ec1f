import { getTransfer, type Transfer } from '#api/routes/ibc-transfers.ts';
import { type CommittedTx, getTx } from '#api/routes/transactions/transactions.ts';
import { explainReason, formatPacketId, nameState, parsePacketId } from '#api/text/transfers.ts';
import { unlessUnavailable } from '#runtime/errors.ts';
import type { NodeClient } from '#sdk/node/node-client.ts';
import { quoted } from '../../terminal/columns.ts';

/** What commands print about IBC transfers. */

/** One line, such as `channel-0/5 (outgoing) timed out, refunded`. */
export function summarizeTransfer(transfer: Transfer): string {
  const reason = transfer.reason && `: ${formatReason(transfer.reason)}`;
  return `${formatPacketId(transfer)} (${nameDirection(transfer)}) ${nameState(transfer)}${reason}`;
}

export function nameDirection({ direction }: Transfer): string {
  return direction === 'in' ? 'incoming' : 'outgoing';
}

export function formatReason(reason: string): string {
  const meaning = explainReason(reason);
  return meaning === null ? quoted(reason) : `${meaning} (${reason})`;
}

/** The transfer that a receipt names. Null if there is none, or if the node cannot answer. */
export function readSentTransfer(client: NodeClient, created: readonly string[]): Promise<Transfer | null> | null {
  const [packet] = created.flatMap((id) => parsePacketId(id) ?? []);
  return packet === undefined ? null : unlessUnavailable(client.call(getTransfer, packet));
}

/** The transfers that a transaction sent or settled. None if the node cannot answer. */
export async function readTransfersOf(
  client: NodeClient,
  { message_type, created = [], tx }: CommittedTx,
): Promise<Transfer[]> {
  if (message_type !== 'utility.MessageIbc' && !created.some(parsePacketId)) return [];
  const detailed = await unlessUnavailable(client.call(getTx, { hash: tx.hash, with_effects: true }));
  return detailed?.effects?.transfers ?? [];
}
