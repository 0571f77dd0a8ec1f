import { CodedError } from '../../../../../runtime/errors.ts';
import {
  type Agreement,
  accepted,
  answer,
  handshake,
  type Network,
  type Offer,
  proposal,
  refusalText,
} from '../../core/protocols/handshake.ts';
import type { Connection } from './connection.ts';

/** Runs the handshake on an outbound connection. @throws PEER_REFUSED */
export async function introduce(connection: Connection, network: Network, offer: Offer): Promise<Agreement> {
  const channel = connection.open(handshake, 'client');
  await channel.send(proposal(network, offer));
  const reply = await channel.receive();
  if (reply.type === 'refuse') throw refused(`the peer refused the handshake: ${refusalText(reply)}`);
  const agreement = reply.type === 'accept' && accepted(network, offer, reply.version, reply.data);
  if (!agreement) throw refused(`the peer did not accept a proposed version with network magic ${offer.magic}`);
  return agreement;
}

/** Runs the handshake on an inbound connection. Returns `undefined` after a refusal or a query, which end the connection. */
export async function welcome(connection: Connection, network: Network, offer: Offer): Promise<Agreement | undefined> {
  const channel = connection.open(handshake, 'server');
  const message = await channel.receive();
  if (message.type !== 'propose') return undefined;
  const { reply, agreement } = answer(network, offer, message.table);
  await channel.send(reply);
  if (!agreement) {
    const why = reply.type === 'refuse' ? refusalText(reply) : 'the peer only queried the supported versions';
    connection.finish(refused(`closed after the handshake: ${why}`));
  }
  return agreement;
}

function refused(why: string): CodedError {
  return new CodedError('PEER_REFUSED', why);
}
