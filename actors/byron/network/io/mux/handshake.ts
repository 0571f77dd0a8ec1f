import { CodedError } from '#runtime/errors.ts';
import {
  formatRefusal,
  handshake,
  type NegotiatedVersion,
  negotiateVersion,
  type ProtocolSuite,
  proposeVersions,
  readAcceptedVersion,
  type VersionData,
} from '../../core/protocols/handshake.ts';
import type { Connection } from './connection.ts';

/** Runs the handshake on an outbound connection. @throws PEER_REFUSED */
export async function initiateHandshake(
  connection: Connection,
  network: ProtocolSuite,
  offer: VersionData,
): Promise<NegotiatedVersion> {
  const channel = connection.open(handshake, 'client');
  await channel.send(proposeVersions(network, offer));
  const reply = await channel.receive();
  if (reply.type === 'refuse') throw refused(`the peer refused the handshake: ${formatRefusal(reply)}`);
  const agreement = reply.type === 'accept' && readAcceptedVersion(network, offer, reply.version, reply.data);
  if (!agreement) throw refused(`the peer did not accept a proposed version with network magic ${offer.magic}`);
  return agreement;
}

/** Runs the handshake on an inbound connection. `undefined` after a refusal or a query, which end the connection. */
export async function respondToHandshake(
  connection: Connection,
  network: ProtocolSuite,
  offer: VersionData,
): Promise<NegotiatedVersion | undefined> {
  const channel = connection.open(handshake, 'server');
  const message = await channel.receive();
  if (message.type !== 'propose') return undefined;
  const { reply, agreement } = negotiateVersion(network, offer, message.table);
  await channel.send(reply);
  if (!agreement) {
    const why = reply.type === 'refuse' ? formatRefusal(reply) : 'the peer only queried the supported versions';
    connection.finish(refused(`closed after the handshake: ${why}`));
  }
  return agreement;
}

function refused(why: string): CodedError {
  return new CodedError('PEER_REFUSED', why);
}
