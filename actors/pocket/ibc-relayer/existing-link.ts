import { ChannelSchema } from '#chain/gen/ibc/channel_pb.ts';
import { ConnectionEndSchema, State } from '#chain/gen/ibc/connection_pb.ts';
import { ClientStateSchema } from '#chain/gen/ibc/tendermint_pb.ts';
import { clientStateKey, TRANSFER_PORT } from '#chain/ibc/paths.ts';
import type { CompleteLink } from './config.ts';
import type { Chain } from './core/chain.ts';
import { endKey } from './core/handshake.ts';
import { decodeResponse, decodeStored } from './core/untrusted.ts';

/** Each takes a request. Anyone can open channels, but those that are in use are the early ones. */
const MAX_CHANNELS = 200;

/**
 * The oldest open transfer channel between two chains, or null. Any client can claim a chain ID, so both ends must agree.
 * @param listed a Potoroo network, whose channels are all on the port `transfer`, and so are numbered without gaps
 */
export async function findExistingLink(listed: Chain, other: Chain): Promise<CompleteLink | null> {
  const [listedId, otherId] = [(await listed.head()).chainId, (await other.head()).chainId];
  for (let number = 0; number < MAX_CHANNELS; number++) {
    const a = await readEnd(listed, `channel-${number}`, otherId);
    if (a === 'absent') break;
    if (a === 'unrelated') continue;
    const b = await readEnd(other, a.counterparty, listedId);
    if (typeof b !== 'string' && b.counterparty === a.end.channel) return { a: a.end, b: b.end };
  }
  return null;
}

/** It is unrelated unless it is open, and its client follows this chain ID. */
async function readEnd(
  host: Chain,
  channel: string,
  chainId: string,
): Promise<{ end: CompleteLink['a']; counterparty: string } | 'absent' | 'unrelated'> {
  const stored = await host.read(endKey('channel', channel));
  if (stored === null) return 'absent';
  const { state, counterparty, connectionHops } = decodeResponse(ChannelSchema, stored);
  const [connection] = connectionHops;
  if (state !== State.OPEN || counterparty?.portId !== TRANSFER_PORT || connection === undefined) return 'unrelated';
  const connectionEnd = await host.read(endKey('connection', connection));
  const { clientId: client } = decodeResponse(ConnectionEndSchema, connectionEnd ?? new Uint8Array());
  const clientState = await host.read(clientStateKey(await host.clientInUse(client)));
  if (clientState === null || decodeStored(ClientStateSchema, clientState).chainId !== chainId) return 'unrelated';
  return { end: { chain: host.name, client, connection, channel }, counterparty: counterparty.channelId };
}
