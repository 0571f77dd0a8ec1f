import type { ByteList } from '#chain/encoding/byte-list.ts';
import { BatchStore } from './batch-store.ts';
import type { CompactHost } from './host.ts';
import type { Packet } from './packets.ts';
import { PreviewReceiver } from './preview-receiver.ts';
import { CompactReceiver } from './receiver.ts';
import { CompactSender } from './sender.ts';

/** One node's part in sending proposals by reference to gossip batches. */
export class CompactProposals {
  readonly store: BatchStore;
  readonly sender: CompactSender;
  readonly receiver: CompactReceiver;
  readonly previews: PreviewReceiver;

  constructor(host: CompactHost) {
    this.store = new BatchStore(host);
    this.sender = new CompactSender(host, this.store);
    this.receiver = new CompactReceiver(host, this.store);
    this.previews = new PreviewReceiver(host, this.store);
  }

  /** Takes a batch that all validators get. @param source the peer that delivered it, or this node */
  onBatch(source: string, batch: ByteList): void {
    const id = this.store.add(source, batch);
    this.receiver.onBatch(id);
    this.previews.onBatch(id);
  }

  onPacket(peer: string, packet: Packet): void {
    if (packet.kind === 'compact') this.receiver.onCompact(peer, packet);
    else if (packet.kind === 'fill') this.receiver.onFill(peer, packet.id, packet.payload);
    else this.sender.onMissing(peer, packet.id, packet.payload);
  }

  stop(): void {
    this.store.stop();
    this.sender.stop();
    this.receiver.stop();
  }
}
