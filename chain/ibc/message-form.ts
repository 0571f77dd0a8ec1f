import { CodedError } from '#runtime/errors.ts';
import type { Channel, Packet } from '../gen/ibc/channel_pb.ts';
import type { Counterparty, Version } from '../gen/ibc/connection_pb.ts';
import type { IbcMessage } from './messages.ts';
import { IDENTIFIER, PORT_ID } from './paths.ts';
import { isZeroHeight } from './tendermint/height.ts';

/** The name of a store, such as `ibc`. The limit bounds the size of a connection in the state. */
const MAX_PREFIX_BYTES = 64;
/** Versions, features or hops. Decoding takes fifty times the bytes, so longer lists could exhaust memory. */
const MAX_LIST_ENTRIES = 8;

/**
 * The checks of a message that need no state: its IDs are well formed, so they are safe in keys and error messages,
 * and it has the nested messages that the ledger reads.
 * @throws TX_IBC_INVALID
 */
export function checkIbcMessageForm(message: IbcMessage): void {
  ensureForm(message.signer === '', 'signer must be empty: the signer of the transaction counts');
  switch (message.$typeName) {
    case 'ibc.core.client.v1.MsgCreateClient':
      return;
    case 'ibc.core.client.v1.MsgUpdateClient':
      checkId('client_id', message.clientId);
      return;
    case 'ibc.core.client.v1.MsgRecoverClient':
      checkId('subject_client_id', message.subjectClientId);
      checkId('substitute_client_id', message.substituteClientId);
      return;
    case 'ibc.core.connection.v1.MsgConnectionOpenInit':
      checkId('client_id', message.clientId);
      if (message.version) checkVersions([message.version]);
      checkCounterparty(message.counterparty);
      ensureForm(message.counterparty.connectionId === '', 'counterparty.connection_id must be empty');
      return;
    case 'ibc.core.connection.v1.MsgConnectionOpenTry':
      ensureForm(isZeroHeight(message.consensusHeight), 'consensus_height must be empty');
      checkId('client_id', message.clientId);
      checkVersions(message.counterpartyVersions);
      checkCounterparty(message.counterparty);
      checkId('counterparty.connection_id', message.counterparty.connectionId);
      return;
    case 'ibc.core.connection.v1.MsgConnectionOpenAck':
      ensureForm(isZeroHeight(message.consensusHeight), 'consensus_height must be empty');
      checkId('connection_id', message.connectionId);
      if (message.version) checkVersions([message.version]);
      checkId('counterparty_connection_id', message.counterpartyConnectionId);
      return;
    case 'ibc.core.connection.v1.MsgConnectionOpenConfirm':
      checkId('connection_id', message.connectionId);
      return;
    case 'ibc.core.channel.v1.MsgChannelOpenInit':
      checkPort('port_id', message.portId);
      checkChannel(message.channel);
      ensureForm(message.channel.counterparty!.channelId === '', 'channel.counterparty.channel_id must be empty');
      return;
    case 'ibc.core.channel.v1.MsgChannelOpenTry':
      checkPort('port_id', message.portId);
      checkChannel(message.channel);
      checkId('channel.counterparty.channel_id', message.channel.counterparty!.channelId);
      return;
    case 'ibc.core.channel.v1.MsgChannelOpenAck':
      checkId('channel_id', message.channelId);
      checkPort('port_id', message.portId);
      checkId('counterparty_channel_id', message.counterpartyChannelId);
      return;
    case 'ibc.core.channel.v1.MsgChannelOpenConfirm':
      checkId('channel_id', message.channelId);
      checkPort('port_id', message.portId);
      return;
    default:
      checkPacket(message.packet);
  }
}

function checkVersions(versions: readonly Version[]): void {
  const fits = [versions, ...versions.map(({ features }) => features)].every(
    ({ length }) => length <= MAX_LIST_ENTRIES,
  );
  ensureForm(fits, `a message can list at most ${MAX_LIST_ENTRIES} versions, and as many features in each`);
}

function checkCounterparty(counterparty: Counterparty | undefined): asserts counterparty {
  checkId('counterparty.client_id', counterparty?.clientId ?? '');
  const bytes = counterparty?.prefix?.keyPrefix.length ?? 0;
  ensureForm(bytes > 0 && bytes <= MAX_PREFIX_BYTES, `counterparty.prefix must have 1 to ${MAX_PREFIX_BYTES} bytes`);
}

function checkChannel(channel: Channel | undefined): asserts channel {
  const hops = channel?.connectionHops.length ?? 0;
  ensureForm(
    channel !== undefined && hops > 0 && hops <= MAX_LIST_ENTRIES,
    `a channel must list 1 to ${MAX_LIST_ENTRIES} hops`,
  );
  for (const hop of channel.connectionHops) checkId('channel.connection_hops', hop);
  checkPort('channel.counterparty.port_id', channel.counterparty?.portId ?? '');
}

function checkPacket(packet: Packet | undefined): void {
  ensureForm(packet !== undefined && packet.sequence > 0n, 'packet.sequence must be at least 1');
  checkPort('packet.source_port', packet.sourcePort);
  checkId('packet.source_channel', packet.sourceChannel);
  checkPort('packet.destination_port', packet.destinationPort);
  checkId('packet.destination_channel', packet.destinationChannel);
}

/** @throws TX_IBC_INVALID */
export function checkId(field: string, id: string): void {
  ensureForm(IDENTIFIER.test(id), `${field} must be 1 to 64 letters, digits or ._+-#[]<>`);
}

function checkPort(field: string, port: string): void {
  ensureForm(PORT_ID.test(port), `${field} must be 1 to 128 letters, digits or ._+-#[]<>`);
}

/** @throws TX_IBC_INVALID */
export function ensureForm(ok: boolean, rule: string): asserts ok {
  if (!ok) throw new CodedError('TX_IBC_INVALID', rule);
}
