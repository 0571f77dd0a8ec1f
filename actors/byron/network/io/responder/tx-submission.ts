import { protocolViolation } from '#actors/byron/peering/peer-errors.ts';
import { toHex } from '#wasm/bytes.ts';
import { decodeId, decodeItem, isByronId, type PeerEncoding } from '../../core/protocols/transaction-encoding.ts';
import { type OfferedId, type TxSubmissionMessage, UNACKNOWLEDGED_MAX } from '../../core/protocols/tx-submission.ts';
import type { NetworkContext } from '../context.ts';
import type { Channel } from '../mux/channel.ts';

/**
 * The tx-submission responder: fetches the peer's transactions that this node lacks. It requests nothing while the
 * mempool is full.
 */
export async function receiveTransactions(
  channel: Channel<TxSubmissionMessage>,
  shared: NetworkContext,
  encoding: PeerEncoding,
): Promise<void> {
  await channel.receive();
  for (let acknowledged = 0; ;) {
    await channel.send({ type: 'waitForIds', acknowledged, wanted: UNACKNOWLEDGED_MAX });
    const answer = await channel.receive();
    if (answer.type !== 'ids') return;
    acknowledged = answer.ids.length;
    if (acknowledged === 0 || acknowledged > UNACKNOWLEDGED_MAX) {
      throw protocolViolation(`${acknowledged} transaction ids; expected 1 to ${UNACKNOWLEDGED_MAX}`);
    }
    // A peer in a later era offers that era's transactions while this node fetches its Byron blocks.
    const offered = answer.ids.filter(({ id }) => isByronId(id));
    if (offered.length > 0) await take(offered, channel, shared, encoding);
  }
}

async function take(
  offered: readonly OfferedId[],
  channel: Channel<TxSubmissionMessage>,
  { storage, transactions, metrics, traces }: NetworkContext,
  encoding: PeerEncoding,
): Promise<void> {
  const ids = offered.map(({ id }) => decodeId(id));
  encoding.form = ids[0]?.form ?? encoding.form;
  encoding.offer = 'understood';
  const { items: pending } = await storage.ask('pendingItems', { ids: ids.map(({ id }) => id) });
  // Request the ids in their original bytes, because clients encode them differently.
  const absent = ids.flatMap(({ id }, i) => (pending[i] ? [] : [{ id, sent: (offered[i] as OfferedId).id }]));
  await transactions.fetchNew(absent, async (missing) => {
    await channel.send({ type: 'request', ids: missing.map(({ sent }) => sent) });
    const answer = await channel.receive();
    if (answer.type !== 'items' || answer.items.length > missing.length) {
      throw protocolViolation('transactions that were not requested');
    }
    metrics.transactions.inc({ direction: 'in' }, answer.items.length);
    const items = answer.items.map(decodeItem).flatMap((sent) => ('era' in sent ? [] : [sent.item]));
    const verdicts = await storage.submit(items, () => channel.isOpen);
    for (const { id, code } of verdicts) {
      if (code === '') transactions.add(id);
      traces['TxSubmission.TxInbound']?.info({ id: toHex(id), result: code || 'accepted' }, 'received a transaction');
    }
  });
}
