import { create } from '@bufbuild/protobuf';
import { equalBytes } from '#chain/encoding/hex.ts';
import {
  HeightSchema,
  type MsgCreateClient,
  type MsgRecoverClient,
  type MsgUpdateClient,
} from '#chain/gen/ibc/client_pb.ts';
import {
  type ClientState,
  ClientStateSchema,
  type ConsensusState,
  ConsensusStateSchema,
  HeaderSchema,
} from '#chain/gen/ibc/tendermint_pb.ts';
import type { Params } from '#chain/governance/protocol-state.ts';
import { unpack } from '#chain/ibc/messages.ts';
import { clientStateKey, consensusStateKey, substituteKey } from '#chain/ibc/paths.ts';
import { checkNewClient, isExpired } from '#chain/ibc/tendermint/client-state.ts';
import { heightOf, type IbcHeight, isZeroHeight } from '#chain/ibc/tendermint/height.ts';
import { toNs } from '#chain/ibc/tendermint/time.ts';
import { verifyUpdate } from '#chain/ibc/tendermint/verify-header.ts';
import { decodeClientState, decodeConsensusState, encodeClientState, encodeConsensusState } from '#chain/ibc/values.ts';
import { listsAddress } from '#chain/state/param-value.ts';
import { CodedError } from '#runtime/errors.ts';
import { createId, type IbcContext, requireStored, requireSupported } from './context.ts';

/** An update adds one consensus state, so deleting two drains the expired ones. */
export const PRUNED_PER_UPDATE = 2;
/** A client state has about 200 bytes. Only its unused upgrade path could make it larger, and every use reads it. */
const MAX_CLIENT_STATE_BYTES = 1_024;
/** ibc-go's marker. */
const FROZEN_HEIGHT = create(HeightSchema, { revisionHeight: 1n });

export interface Client {
  /** The substitute's ID, if the client that was asked for has been recovered. */
  readonly id: string;
  readonly state: ClientState;
  readonly newest: ConsensusState;
}

/** @throws IBC_UNSUPPORTED, IBC_CLIENT_INVALID, IBC_CLIENT_EXPIRED */
export function createClient(context: IbcContext, message: MsgCreateClient): void {
  const isTendermint = message.clientState?.typeUrl === `/${ClientStateSchema.typeName}`;
  requireSupported(isTendermint, 'clients of type 07-tendermint');
  const fits = message.clientState!.value.length <= MAX_CLIENT_STATE_BYTES;
  const state = fits ? unpack(ClientStateSchema, message.clientState) : null;
  const newest = unpack(ConsensusStateSchema, message.consensusState);
  if (state === null || newest === null) {
    const text = `The client and consensus states must be canonical, and the first at most ${MAX_CLIENT_STATE_BYTES} bytes.`;
    throw new CodedError('IBC_CLIENT_INVALID', text);
  }
  checkNewClient(state, newest);
  if (isExpired(state, newest, context.nowNs)) {
    throw new CodedError('IBC_CLIENT_EXPIRED', 'The consensus state is older than the trusting period.');
  }
  const client = { id: createId(context, 'client'), state, newest };
  context.store.ibc.create(clientStateKey(client.id), encodeClientState(state));
  addConsensusState(context, client, state.latestHeight!.revisionHeight, newest);
}

/**
 * Verifies a header and stores its consensus state. A valid header that contradicts the stored ones proves that the
 * other chain's validators misbehaved.
 * @returns `frozen` in that case
 * @throws the errors of activeClient and verifyUpdate, IBC_HEIGHT_UNKNOWN
 */
export function updateClient(context: IbcContext, { clientId, clientMessage }: MsgUpdateClient): 'updated' | 'frozen' {
  const client = activeClient(context, clientId);
  const update = unpack(HeaderSchema, clientMessage);
  if (update === null)
    throw new CodedError('IBC_HEADER_INVALID', 'The update is not a canonical 07-tendermint header.');
  const trusted = consensusStateAt(context, client, update.trustedHeight);
  const next = verifyUpdate(client.state, trusted, update, context.nowNs);
  const { height } = update.signedHeader!.header!;
  const stored = context.store.ibc.get(keyAt(client, height));
  if (stored !== null && equalBytes(stored, encodeConsensusState(next))) return 'updated';
  const heights = context.store.heightsAround(client.id, height);
  if (stored !== null || isOutOfOrder(context, client, heights, height, next)) {
    context.undoLog.exempt(() => saveClient(context, client, { frozenHeight: FROZEN_HEIGHT }));
    return 'frozen';
  }
  const add = (): void => {
    addConsensusState(context, client, height, next);
    if (height <= client.state.latestHeight!.revisionHeight) return;
    saveClient(context, client, { latestHeight: create(HeightSchema, heightOf(client.state.chainId, height)) });
  };
  // One exemption covers both steps. Otherwise the room of the replaced state could be used twice.
  const isReplacement = context.undoLog.exempt(() => {
    const hasRoom = makeRoom(context, client, heights);
    if (hasRoom) add();
    return hasRoom;
  });
  if (!isReplacement) add();
  return 'updated';
}

/**
 * Replaces a frozen or expired client. Nothing of it is used again, so no forged consensus state survives.
 * @throws NOT_OWNER, IBC_STATE, and the errors of activeClient for the substitute
 */
export function recoverClient(context: IbcContext, message: MsgRecoverClient, signer: Uint8Array): void {
  if (!canRecover(context.rules.params, signer)) {
    throw new CodedError('NOT_OWNER', 'Only the address in the parameter ibc_recovery_address can recover a client.');
  }
  const subject = loadClient(context, message.subjectClientId);
  if (findInactivity(context, subject) === null) {
    throw new CodedError('IBC_STATE', `${subject.id} is active. Only a frozen or expired client can be recovered.`);
  }
  const substitute = activeClient(context, message.substituteClientId);
  context.store.ibc.set(substituteKey(subject.id), new TextEncoder().encode(substitute.id));
}

export function canRecover(params: Params, signer: Uint8Array): boolean {
  return listsAddress(params, 'ibc_recovery_address', signer);
}

/** Follows the substitutes of a client. They form no cycle, because a client never becomes active again. */
export function clientInUse(clientId: string, get: (key: string) => Uint8Array | null | undefined): string {
  const substitute = get(substituteKey(clientId));
  return substitute ? clientInUse(new TextDecoder().decode(substitute), get) : clientId;
}

/** @throws IBC_UNKNOWN, IBC_CLIENT_FROZEN, IBC_CLIENT_EXPIRED */
export function activeClient(context: IbcContext, clientId: string): Client {
  const client = loadClient(context, clientId);
  const error = findInactivity(context, client);
  if (error !== null) throw error;
  return client;
}

/** @throws IBC_HEIGHT_UNKNOWN */
export function consensusStateAt({ store }: IbcContext, { id }: Client, height: IbcHeight | undefined): ConsensusState {
  const bytes = height === undefined ? null : store.ibc.get(consensusStateKey(id, height));
  if (bytes !== null) return decodeConsensusState(bytes);
  const shown = `${height?.revisionNumber ?? 0}-${height?.revisionHeight ?? 0}`;
  throw new CodedError('IBC_HEIGHT_UNKNOWN', `${id} has no consensus state at height ${shown}. Update it first.`);
}

function loadClient(context: IbcContext, clientId: string): Client {
  const { ibc } = context.store;
  const id = clientInUse(clientId, (key) => ibc.get(key));
  const state = decodeClientState(requireStored(context, clientStateKey(id), `client ${id}`));
  return { id, state, newest: decodeConsensusState(ibc.get(consensusStateKey(id, state.latestHeight!))!) };
}

function findInactivity({ nowNs }: IbcContext, { id, state, newest }: Client): CodedError | null {
  if (!isZeroHeight(state.frozenHeight)) {
    return new CodedError('IBC_CLIENT_FROZEN', `${id} is frozen, because its chain signed conflicting headers.`);
  }
  if (!isExpired(state, newest, nowNs)) return null;
  return new CodedError('IBC_CLIENT_EXPIRED', `${id} was not updated within its trusting period.`);
}

function saveClient({ store }: IbcContext, { id, state }: Client, changed: Partial<ClientState>): void {
  store.ibc.set(clientStateKey(id), encodeClientState({ ...state, ...changed }));
}

function addConsensusState({ store }: IbcContext, client: Client, height: bigint, state: ConsensusState): void {
  store.ibc.create(keyAt(client, height), encodeConsensusState(state));
  store.addHeight(client.id, height);
}

/** True unless the time of a new state lies between those of its neighbours. */
function isOutOfOrder(
  { store }: IbcContext,
  client: Client,
  heights: readonly bigint[],
  height: bigint,
  { timestamp }: ConsensusState,
): boolean {
  // Only states below the trusted one can have been pruned, so both neighbours exist.
  const timeAt = (at: bigint): bigint => toNs(decodeConsensusState(store.ibc.get(keyAt(client, at))!).timestamp);
  const below = heights.findLast((other) => other < height)!;
  const above = heights.find((other) => other > height);
  return timeAt(below) >= toNs(timestamp) || (above !== undefined && timeAt(above) <= toNs(timestamp));
}

/** Times rise with heights, so the expired states are the lowest. Returns how many it deleted. */
function pruneExpired({ store, nowNs }: IbcContext, client: Client, heights: readonly bigint[]): number {
  let pruned = 0;
  for (const height of heights) {
    const key = keyAt(client, height);
    const bytes = store.ibc.get(key);
    if (bytes === null) continue;
    if (!isExpired(client.state, decodeConsensusState(bytes), nowNs)) break;
    store.ibc.set(key, null);
    if (++pruned === PRUNED_PER_UPDATE) break;
  }
  return pruned;
}

/**
 * Prunes for an update. Once space is scarce, that includes a state that has used half of its trusting period. Younger
 * ones stay, because anyone can update a client, and pending proofs and evidence of misbehaviour need them.
 * @returns true if the update is exempt from growth: it replaces a state, or adds the client's second. A client can
 * therefore always be updated before it expires.
 */
function makeRoom(context: IbcContext, client: Client, heights: readonly bigint[]): boolean {
  const { store, rules, nowNs } = context;
  if (pruneExpired(context, client, heights) > 0) return true;
  if (!rules.space?.isScarce) return false;
  const oldest = heights.find((height) => store.ibc.get(keyAt(client, height)) !== null)!;
  if (oldest === client.state.latestHeight!.revisionHeight) return true;
  const key = keyAt(client, oldest);
  const ageNs = nowNs - toNs(decodeConsensusState(store.ibc.get(key)!).timestamp);
  if (2n * ageNs < toNs(client.state.trustingPeriod)) return false;
  store.ibc.set(key, null);
  return true;
}

function keyAt({ id, state }: Client, height: bigint): string {
  return consensusStateKey(id, { revisionNumber: state.latestHeight!.revisionNumber, revisionHeight: height });
}
