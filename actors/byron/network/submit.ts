import { connect } from 'node:net';
import { systemClock } from '#runtime/clock.ts';
import { CodedError } from '#runtime/errors.ts';
import { withShortSocketPath } from '#runtime/io/files/socket-directory.ts';
import { toHex } from '#wasm/bytes.ts';
import { localSubmission } from './core/protocols/local-submission.ts';
import { encodeItem } from './core/protocols/transaction-encoding.ts';
import { Connection } from './io/mux/connection.ts';
import { initiateHandshake } from './io/mux/handshake.ts';

/**
 * Submits a signed transaction over a node's Unix socket, and resolves once it is in the mempool.
 * @throws TX_REFUSED with the CBOR reason, PEER_REFUSED, PEER_CLOSED, or a connection error
 */
export async function submitTransaction(socket: string, magic: number, bytes: Uint8Array): Promise<void> {
  const connection = new Connection(withShortSocketPath(socket, connect), systemClock, { moved: () => undefined });
  try {
    await initiateHandshake(connection, 'client', { magic, initiatorOnly: true, peerSharing: false, query: false });
    const channel = connection.open(localSubmission, 'client');
    await channel.send({ type: 'submit', item: encodeItem({ kind: 0, bytes }, 'kind') });
    const answer = await channel.receive();
    if (answer.type !== 'rejected') return;
    const reason = toHex(answer.reason);
    throw new CodedError('TX_REFUSED', `the node rejected the transaction; reason (CBOR): ${reason}`, { reason });
  } finally {
    connection.close(new CodedError('PEER_CLOSED', 'the client closed the connection'));
  }
}
