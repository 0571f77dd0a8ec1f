import { create } from '@bufbuild/protobuf';
import {
  type ConnectionEnd,
  ConnectionEndSchema,
  type MsgConnectionOpenAck,
  type MsgConnectionOpenConfirm,
  type MsgConnectionOpenInit,
  type MsgConnectionOpenTry,
  State,
  type Version,
} from '#chain/gen/ibc/connection_pb.ts';
import { ibcTrieKey } from '#chain/ibc/entries.ts';
import { COMMITMENT_PREFIX, connectionKey } from '#chain/ibc/paths.ts';
import type { IbcHeight } from '#chain/ibc/tendermint/height.ts';
import { CONNECTION_VERSION, decodeConnection, encodeConnection } from '#chain/ibc/values.ts';
import { activeClient } from './clients.ts';
import {
  createId,
  type IbcContext,
  requireCommitted,
  requireState,
  requireStored,
  requireSupported,
} from './context.ts';
import { counterpartyAt } from './counterparty.ts';

/** The connection handshake (ICS-03). */

type Offer = Pick<Version, 'identifier' | 'features'>;

export function connectionOpenInit(context: IbcContext, message: MsgConnectionOpenInit): void {
  const { clientId, counterparty, version = CONNECTION_VERSION } = message;
  requireSupported(message.delayPeriod === 0n, 'connections without a delay');
  requireSubset(version, CONNECTION_VERSION);
  activeClient(context, clientId);
  const end = encodeConnection({ clientId, counterparty, versions: [version], state: State.INIT });
  context.store.ibc.create(connectionKey(createId(context, 'connection')), end);
}

export function connectionOpenTry(context: IbcContext, message: MsgConnectionOpenTry): void {
  const { clientId, counterparty, counterpartyVersions: versions } = message;
  requireSupported(message.delayPeriod === 0n, 'connections without a delay');
  const { identifier, features } = CONNECTION_VERSION;
  const offered = versions.find((version) => version.identifier === identifier)?.features ?? [];
  const version = { identifier, features: features.filter((feature) => offered.includes(feature)) };
  requireSubset(version, CONNECTION_VERSION);
  const end = create(ConnectionEndSchema, { clientId, counterparty, versions: [version], state: State.TRYOPEN });
  verifyMirror(context, { ...end, versions }, '', State.INIT, message.proofHeight, message.proofInit);
  context.store.ibc.create(connectionKey(createId(context, 'connection')), encodeConnection(end));
}

export function connectionOpenAck(context: IbcContext, message: MsgConnectionOpenAck): void {
  const { connectionId, version } = message;
  const before = connectionIn(context, connectionId, State.INIT);
  requireSubset(version, before.versions[0]!);
  const counterparty = { ...before.counterparty!, connectionId: message.counterpartyConnectionId };
  const end = { ...before, counterparty, versions: [version], state: State.OPEN };
  verifyMirror(context, end, connectionId, State.TRYOPEN, message.proofHeight, message.proofTry);
  context.store.ibc.set(connectionKey(connectionId), encodeConnection(end));
}

export function connectionOpenConfirm(context: IbcContext, message: MsgConnectionOpenConfirm): void {
  const { connectionId } = message;
  const end = { ...connectionIn(context, connectionId, State.TRYOPEN), state: State.OPEN };
  verifyMirror(context, end, connectionId, State.OPEN, message.proofHeight, message.proofAck);
  context.store.ibc.set(connectionKey(connectionId), encodeConnection(end));
}

/** @throws IBC_UNKNOWN, IBC_STATE */
export function openConnection(context: IbcContext, connectionId: string): ConnectionEnd {
  return connectionIn(context, connectionId, State.OPEN);
}

function connectionIn(context: IbcContext, connectionId: string, state: State): ConnectionEnd {
  const key = connectionKey(connectionId);
  const end = decodeConnection(requireStored(context, key, `connection ${connectionId}`));
  requireState(connectionId, end.state, state);
  requireCommitted(context, key, connectionId);
  return end;
}

/** @throws IBC_UNSUPPORTED */
function requireSubset<V extends Offer>(version: V | undefined, offer: Offer): asserts version is V {
  const features = version?.features ?? [];
  const isSubset = offer.features.filter((feature) => features.includes(feature)).length === features.length;
  const isUsable = version?.identifier === offer.identifier && isSubset && features.includes('ORDER_UNORDERED');
  requireSupported(isUsable, 'connection version 1, with ORDER_UNORDERED and no feature that was not offered');
}

/** Verifies that the other chain has the mirror image of our end. @param connectionId our ID, as far as it knows it */
function verifyMirror(
  context: IbcContext,
  end: ConnectionEnd,
  connectionId: string,
  state: State,
  height: IbcHeight | undefined,
  proof: Uint8Array,
): void {
  const theirs = end.counterparty!;
  const counterparty = { clientId: end.clientId, connectionId, prefix: { keyPrefix: ibcTrieKey(COMMITMENT_PREFIX) } };
  const mirror = encodeConnection({ clientId: theirs.clientId, versions: end.versions, state, counterparty });
  counterpartyAt(context, end, height).verify(connectionKey(theirs.connectionId), mirror, proof);
}
