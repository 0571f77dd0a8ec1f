import { equalBytes } from '../../../../../wasm/bytes.ts';
import type { MempoolEntry, MempoolItem } from '../../../storage/protocol.ts';
import { peerFault } from '../../core/fault.ts';
import { type Dialect, decodeId, encodeId, encodeItem } from '../../core/protocols/transaction-form.ts';
import { type TxSubmissionMessage, UNACKNOWLEDGED_MAX } from '../../core/protocols/tx-submission.ts';
import type { Channel } from '../link/channel.ts';
import type { Shared } from '../shared.ts';
import type { StorageLink } from '../storage-link.ts';

/** An id that is sent has two wrappers around the transaction. */
const WRAPPER_BYTES = 4;

/** Offers what comes to the mempool of this node to a peer, each transaction once. */
export async function offerTransactions(
  channel: Channel<TxSubmissionMessage>,
  { storage, transactions, metrics }: Shared,
  dialect: Dialect,
): Promise<void> {
  await channel.send({ type: 'init' });
  const place = { ticket: 0n, life: storage.lives };
  let offered: readonly MempoolEntry[] = [];
  for (;;) {
    const message = await channel.receive();
    if (message.type === 'request') {
      const ids = message.ids.map((id) => decodeId(id).id);
      const isOffered = (id: Uint8Array): boolean => offered.some((one) => equalBytes(one.id, id));
      if (!ids.every(isOffered)) throw peerFault('a request for a transaction that was not offered');
      const { items } = await storage.ask('pendingItems', { ids });
      const present = items.filter((item): item is MempoolItem => item !== null);
      metrics.transactions.inc({ direction: 'out' }, present.length);
      await channel.send({ type: 'items', items: present.map((item) => encodeItem(item, dialect.form)) });
    } else if (message.type === 'waitForIds' || message.type === 'askForIds') {
      offered = acknowledge(offered, message);
      const fresh = await pending(storage, place, message.wanted, message.type === 'waitForIds');
      offered = [...offered, ...fresh];
      for (const { id } of fresh) transactions.add(id);
      const ids = fresh.map((one) => ({ id: encodeId(one, dialect.form), size: one.size + WRAPPER_BYTES }));
      await channel.send({ type: 'ids', ids });
    }
  }
}

/** What is still offered. @throws PEER_PROTOCOL if the peer asks for more than may be on the way, or waits while something is */
function acknowledge(
  offered: readonly MempoolEntry[],
  { type, acknowledged, wanted }: Extract<TxSubmissionMessage, { acknowledged: number }>,
): readonly MempoolEntry[] {
  const rest = offered.slice(acknowledged);
  const isRight =
    type === 'waitForIds' ? rest.length === 0 && wanted > 0 : rest.length > 0 && acknowledged + wanted > 0;
  if (acknowledged > offered.length || rest.length + wanted > UNACKNOWLEDGED_MAX || !isRight) {
    throw peerFault(
      `a request for ${wanted} ids that acknowledges ${acknowledged}, with ${offered.length} outstanding`,
    );
  }
  return rest;
}

/** What comes next in the mempool. @param place how far it was offered; a new mempool begins anew */
async function pending(
  storage: StorageLink,
  place: { ticket: bigint; life: number },
  limit: number,
  isPatient: boolean,
): Promise<readonly MempoolEntry[]> {
  for (;;) {
    const { count } = storage.mempool;
    if (place.life !== storage.lives) Object.assign(place, { ticket: 0n, life: storage.lives });
    const { entries } = await storage.ask('pendingAfter', { ticket: place.ticket, limit });
    place.ticket = entries.at(-1)?.ticket ?? place.ticket;
    if (entries.length > 0 || !isPatient) return entries;
    await storage.mempool.after(count);
  }
}
