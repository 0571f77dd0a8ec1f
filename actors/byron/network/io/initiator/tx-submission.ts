import { protocolViolation } from '#actors/byron/peering/peer-errors.ts';
import type { StorageClient } from '#actors/byron/peering/storage-client.ts';
import type { MempoolEntry, MempoolItem } from '#actors/byron/storage/protocol.ts';
import { equalBytes, toHex } from '#wasm/bytes.ts';
import { decodeId, encodeId, encodeItem, type PeerEncoding } from '../../core/protocols/transaction-encoding.ts';
import { type TxSubmissionMessage, UNACKNOWLEDGED_MAX } from '../../core/protocols/tx-submission.ts';
import type { NetworkContext } from '../context.ts';
import type { Channel } from '../mux/channel.ts';

/** Size of the two wrappers around a transaction on the wire. */
const WRAPPER_BYTES = 4;

/** Offers each new mempool transaction to a peer once. */
export async function offerTransactions(
  channel: Channel<TxSubmissionMessage>,
  { storage, transactions, metrics, traces }: NetworkContext,
  encoding: PeerEncoding,
): Promise<void> {
  await channel.send({ type: 'init' });
  const cursor = { ticket: 0n, incarnation: storage.incarnations };
  let offered: readonly MempoolEntry[] = [];
  for (;;) {
    const message = await channel.receive();
    if (encoding.offer === 'sent') encoding.offer = 'understood';
    if (message.type === 'request') {
      const ids = message.ids.map((id) => decodeId(id).id);
      const isOffered = (id: Uint8Array): boolean => offered.some((one) => equalBytes(one.id, id));
      if (!ids.every(isOffered)) throw protocolViolation('a request for a transaction that was not offered');
      const { items } = await storage.ask('pendingItems', { ids });
      const present = items.filter((item): item is MempoolItem => item !== null);
      metrics.transactions.inc({ direction: 'out' }, present.length);
      traces['TxSubmission.TxOutbound']?.info({ ids: ids.map(toHex), found: present.length }, 'sent transactions');
      await channel.send({ type: 'items', items: present.map((item) => encodeItem(item, encoding.form)) });
    } else if (message.type === 'waitForIds' || message.type === 'askForIds') {
      offered = acknowledge(offered, message);
      const fresh = await pending(storage, cursor, message.wanted, message.type === 'waitForIds', encoding);
      if (fresh.length > 0) encoding.offer ??= 'sent';
      offered = [...offered, ...fresh];
      for (const { id } of fresh) transactions.add(id);
      const ids = fresh.map((one) => ({ id: encodeId(one, encoding.form), size: one.size + WRAPPER_BYTES }));
      await channel.send({ type: 'ids', ids });
    }
  }
}

/**
 * Returns the ids that remain outstanding.
 * @throws PEER_PROTOCOL if the peer exceeds the window, or blocks while ids are outstanding
 */
function acknowledge(
  offered: readonly MempoolEntry[],
  { type, acknowledged, wanted }: Extract<TxSubmissionMessage, { acknowledged: number }>,
): readonly MempoolEntry[] {
  const rest = offered.slice(acknowledged);
  const isRight =
    type === 'waitForIds' ? rest.length === 0 && wanted > 0 : rest.length > 0 && acknowledged + wanted > 0;
  if (acknowledged > offered.length || rest.length + wanted > UNACKNOWLEDGED_MAX || !isRight) {
    throw protocolViolation(
      `a request for ${wanted} ids that acknowledges ${acknowledged}, with ${offered.length} outstanding`,
    );
  }
  return rest;
}

/** The next mempool items. @param cursor the last offered position; it resets when storage restarts */
async function pending(
  storage: StorageClient,
  cursor: { ticket: bigint; incarnation: number },
  limit: number,
  isBlocking: boolean,
  encoding: PeerEncoding,
): Promise<readonly MempoolEntry[]> {
  for (;;) {
    const { count } = storage.mempool;
    if (cursor.incarnation !== storage.incarnations)
      Object.assign(cursor, { ticket: 0n, incarnation: storage.incarnations });
    const { entries } = await storage.ask('pendingAfter', { ticket: cursor.ticket, limit });
    cursor.ticket = entries.at(-1)?.ticket ?? cursor.ticket;
    // The embedded encoding has no form for certificates, proposals and votes.
    const sendable = entries.filter(({ kind }) => kind === 0 || encoding.form === 'kind');
    if (sendable.length > 0 || !isBlocking) return sendable;
    if (entries.length === 0) await storage.mempool.after(count);
  }
}
