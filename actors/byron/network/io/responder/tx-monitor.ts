import type { StorageClient } from '#actors/byron/peering/storage-client.ts';
import type { MempoolEntry } from '#actors/byron/storage/protocol.ts';
import { equalBytes } from '#wasm/bytes.ts';
import { decodeId, encodeItem, type PeerEncoding } from '../../core/protocols/transaction-encoding.ts';
import type { MempoolSizes, TxMonitorMessage } from '../../core/protocols/tx-monitor.ts';
import type { Channel } from '../mux/channel.ts';

const ENTRIES_AT_ONCE = 1_000;

/** A snapshot of the mempool. */
interface Snapshot {
  readonly slot: bigint;
  readonly sizes: MempoolSizes;
  readonly entries: readonly MempoolEntry[];
  /** Number of transactions sent. */
  given: number;
}

/** The local tx-monitor responder. */
export async function serveMempool(
  channel: Channel<TxMonitorMessage>,
  storage: StorageClient,
  encoding: PeerEncoding,
): Promise<void> {
  let snapshot: Snapshot | undefined;
  let seen = storage.mempool.count;
  for (;;) {
    const message = await channel.receive();
    if (message.type === 'done') return;
    if (message.type === 'acquire') {
      // A client that already has a snapshot gets the next one only after a change.
      if (snapshot) await storage.mempool.after(seen);
      seen = storage.mempool.count;
      snapshot = await take(storage);
      await channel.send({ type: 'acquired', slot: snapshot.slot });
    } else if (message.type === 'release') {
      snapshot = undefined;
    } else if (snapshot) {
      await channel.send(await answer(message, snapshot, storage, encoding));
    }
  }
}

async function take(storage: StorageClient): Promise<Snapshot> {
  const { slot, ...sizes } = await storage.ask('mempool', {});
  const entries: MempoolEntry[] = [];
  for (let ticket = 0n; ;) {
    const answer = await storage.ask('pendingAfter', { ticket, limit: ENTRIES_AT_ONCE });
    const last = answer.entries.at(-1);
    if (!last) return { slot, sizes, entries, given: 0 };
    entries.push(...answer.entries);
    ticket = last.ticket;
  }
}

async function answer(
  message: TxMonitorMessage,
  snapshot: Snapshot,
  storage: StorageClient,
  encoding: PeerEncoding,
): Promise<TxMonitorMessage> {
  if (message.type === 'sizes') return { type: 'sizesAre', sizes: snapshot.sizes };
  if (message.type === 'has') {
    const { id, form } = decodeId(message.id);
    encoding.form = form;
    return { type: 'hasIt', has: snapshot.entries.some((entry) => equalBytes(entry.id, id)) };
  }
  // Skip transactions that have left the mempool since.
  while (snapshot.given < snapshot.entries.length) {
    const { id } = snapshot.entries[snapshot.given++] as MempoolEntry;
    const { items } = await storage.ask('pendingItems', { ids: [id] });
    if (items[0]) return { type: 'transaction', content: encodeItem(items[0], encoding.form) };
  }
  return { type: 'transaction', content: undefined };
}
