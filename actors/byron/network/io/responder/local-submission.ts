import { protocolViolation } from '#actors/byron/peering/peer-errors.ts';
import { toHex } from '#wasm/bytes.ts';
import type { LocalSubmissionMessage } from '../../core/protocols/local-submission.ts';
import { decodeItem, eraMismatch, type PeerEncoding } from '../../core/protocols/transaction-encoding.ts';
import type { NetworkContext } from '../context.ts';
import type { Channel } from '../mux/channel.ts';

/** The local tx-submission responder. The client waits while the mempool is full. */
export async function serveSubmission(
  channel: Channel<LocalSubmissionMessage>,
  { storage, traces }: NetworkContext,
  encoding: PeerEncoding,
): Promise<void> {
  for (;;) {
    const message = await channel.receive();
    if (message.type !== 'submit') return;
    const sent = decodeItem(message.item);
    if ('era' in sent) {
      await channel.send({ type: 'rejected', reason: eraMismatch(sent) });
      continue;
    }
    encoding.form = sent.form;
    const [verdict] = await storage.submit([sent.item], () => channel.isOpen);
    const { id = new Uint8Array(), code = '', message: why = '', reason = new Uint8Array() } = verdict ?? {};
    traces['TxSubmission.LocalServer']?.info(
      { id: toHex(id), result: code || 'accepted' },
      'a local client submitted a transaction',
    );
    // The protocol has no rejection reason for undecodable items.
    if (code !== '' && reason.length === 0) throw protocolViolation(`a malformed transaction. ${why}`);
    await channel.send(code === '' ? { type: 'accepted' } : { type: 'rejected', reason });
  }
}
