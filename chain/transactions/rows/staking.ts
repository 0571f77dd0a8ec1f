import { addressOf } from '../../encoding/address.ts';
import { formatAmount } from '../../encoding/amounts.ts';
import { check } from '../../encoding/canonical.ts';
import { toHex } from '../../encoding/hex.ts';
import { PUBLIC_KEY_BYTES, SIGNATURE_BYTES } from '../../encoding/sizes.ts';
import {
  MessageEditStakeSchema,
  MessagePauseSchema,
  MessageStakeSchema,
  MessageUnpauseSchema,
  MessageUnstakeSchema,
} from '../../gen/message_pb.ts';
import { ACTOR_APP, ACTOR_GATEWAY, ACTOR_TYPE_NAMES, ACTOR_VALIDATOR } from '../../state/actor.ts';
import { actorOptions, actorOptionsJson, GEO_ZONE_FIX, isGeoZone } from '../../state/actor-options.ts';
import { isServiceUrl, MAX_URL_CHARACTERS, SERVICE_URL_FIX } from '../service-url.ts';
import {
  bySigner,
  checkAddress,
  checkAmount,
  checkChain,
  MAX_HEIGHT,
  RECORD_GROWTH,
  readAmount,
  rowsOf,
  sameFields,
  upokt,
} from './row.ts';
import type { PowerChange, Reads, RuleRequirement } from './traits.ts';

/** Stakes a new actor. Its address, the operator address, is derived from the public key. */
export interface MessageStake {
  type: 'utility.MessageStake';
  /** ACTOR_APP … ACTOR_GATEWAY, as in all messages below. */
  actorType: number;
  /** The operator's key, 32 bytes. */
  publicKey: Uint8Array;
  /** Ids of relay chains, four characters each. */
  chains: string[];
  /** uPOKT, at least 1. */
  amount: bigint;
  /** As in Actor. */
  serviceUrl: string;
  /** Receives the stake after unstaking. 20 bytes. */
  output: Uint8Array;
  /** The paying account: the operator or the output address. 20 bytes, as in all messages below. */
  signer: Uint8Array;
  /** As in Actor. */
  geoZone?: string;
  /** For validators, from protocol version 5 on. */
  keyProof?: KeyProof;
}

/** The consent of a validator's key to a stake with one output address, on one network. */
export interface KeyProof {
  /** 64 bytes. */
  signature: Uint8Array;
  /** The last height at which it is valid. */
  height: bigint;
}

/** Raises a stake, and replaces chains, service URL and geo zone. */
export interface MessageEditStake {
  type: 'utility.MessageEditStake';
  actorType: number;
  /** The actor's address, 20 bytes. */
  address: Uint8Array;
  chains: string[];
  /** The new total stake, not the increase. */
  amount: bigint;
  serviceUrl: string;
  signer: Uint8Array;
  geoZone?: string;
}

interface MessageOnActor<T extends string> {
  type: T;
  actorType: number;
  /** The actor's address, 20 bytes. */
  address: Uint8Array;
  signer: Uint8Array;
}
export type MessageUnstake = MessageOnActor<'utility.MessageUnstake'>;
export type MessagePause = MessageOnActor<'utility.MessagePause'>;
export type MessageUnpause = MessageOnActor<'utility.MessageUnpause'>;

export type StakingMessage = MessageStake | MessageEditStake | MessageUnstake | MessagePause | MessageUnpause;

const row = rowsOf<StakingMessage>();

/** Names of the actor types in parameters, by type. */
const ACTOR_PARAM_NAMES = ['', 'app', 'servicer', 'fisherman', 'validator', 'gateway'] as const;

const KEY_PROOFS: RuleRequirement = { rule: 'keyProofs', what: 'A key proof' };

type OnActor = Omit<MessageUnstake, 'type'>;

const staking = { kind: 'staking', requires: 'nothing', signer: bySigner, isSelfFunded: false } as const;

const stake = row('utility.MessageStake', MessageStakeSchema, {
  ...staking,
  fieldsRequire: (message) => [...zoneRequires(message), ...(message.keyProof ? [KEY_PROOFS] : [])],
  reads: ({ actorType, publicKey }) => namedActor({ actorType, address: addressOf(publicKey) }),
  amount: ({ amount }) => amount,
  spends: ({ amount }) => amount,
  fee: actorFee('stake'),
  payees: ({ output }) => [output],
  weight: ({ keyProof }) => (keyProof ? 12 : 6),
  powerChanges: ({ actorType, publicKey, amount }) =>
    ifValidator(actorType, { kind: 'stake', validator: addressOf(publicKey), amount }),
  growth: { perByte: 64 },
  canFreeState: false,
  json: (message) => ({
    public_key: toHex(message.publicKey),
    output_address: toHex(message.output),
    ...stakeJson(message),
    ...(message.keyProof && {
      key_proof: toHex(message.keyProof.signature),
      key_proof_height: Number(message.keyProof.height),
    }),
  }),
  wire: ({ output, amount, keyProof, ...rest }) => ({
    ...rest,
    amount: formatAmount(amount),
    outputAddress: output,
    ...(keyProof && { keyProof: keyProof.signature, keyProofHeight: keyProof.height }),
  }),
  read: ({
    actorType,
    publicKey,
    chains,
    amount,
    serviceUrl,
    outputAddress,
    signer,
    geoZone,
    keyProof,
    keyProofHeight,
  }) => ({
    actorType,
    publicKey,
    chains,
    serviceUrl,
    signer,
    ...actorOptions({ geoZone }),
    amount: readAmount(amount),
    output: outputAddress,
    ...((keyProof.length > 0 || keyProofHeight > 0n) && { keyProof: { signature: keyProof, height: keyProofHeight } }),
  }),
  check(message) {
    check(message.publicKey.length === PUBLIC_KEY_BYTES, 'TX_PUBLIC_KEY_LENGTH', 'an ed25519 public key is 32 bytes', {
      key_bytes: message.publicKey.length,
    });
    checkAddress('output', message.output);
    checkAddress('signer', message.signer);
    checkStake(message);
    checkKeyProofForm(message);
  },
});

const editStake = row('utility.MessageEditStake', MessageEditStakeSchema, {
  ...staking,
  fieldsRequire: zoneRequires,
  reads: namedActor,
  amount: ({ amount }) => amount,
  fee: actorFee('edit_stake'),
  weight: () => 3,
  powerChanges: ({ actorType, address, amount }) =>
    ifValidator(actorType, { kind: 'raise', validator: address, amount }),
  growth: { perByte: 64 },
  canFreeState: true,
  json: (message) => ({ address: toHex(message.address), ...stakeJson(message) }),
  wire: ({ amount, ...rest }) => ({ ...rest, amount: formatAmount(amount) }),
  read: ({ actorType, address, chains, amount, serviceUrl, signer, geoZone }) => ({
    actorType,
    address,
    chains,
    serviceUrl,
    signer,
    ...actorOptions({ geoZone }),
    amount: readAmount(amount),
  }),
  check(message) {
    checkOnActor(message);
    checkStake(message);
  },
});

export const STAKING_ROWS = [
  stake,
  editStake,
  row('utility.MessageUnstake', MessageUnstakeSchema, onActor('unstake', 'leave')),
  row('utility.MessagePause', MessagePauseSchema, onActor('pause', 'leave')),
  row('utility.MessageUnpause', MessageUnpauseSchema, onActor('unpause', 'resume')),
];

/** The definition of a message that only names an actor. */
function onActor(verb: string, change: 'leave' | 'resume') {
  return {
    ...staking,
    reads: namedActor,
    fee: actorFee(verb),
    weight: () => 3,
    powerChanges: ({ actorType, address }: OnActor) => ifValidator(actorType, { kind: change, validator: address }),
    growth: RECORD_GROWTH,
    canFreeState: false,
    json: ({ actorType, address, signer }: OnActor) => ({
      actor_type: ACTOR_TYPE_NAMES[actorType] ?? '',
      address: toHex(address),
      signer: toHex(signer),
    }),
    ...sameFields(({ actorType, address, signer }: OnActor) => ({ actorType, address, signer })),
    check: checkOnActor,
  };
}

function ifValidator(actorType: number, change: PowerChange): PowerChange[] {
  return actorType === ACTOR_VALIDATOR ? [change] : [];
}

function actorFee(verb: string): (message: { actorType: number }) => string {
  return ({ actorType }) => `message_${verb}_${ACTOR_PARAM_NAMES[actorType]}_fee`;
}

function namedActor({ actorType, address }: Omit<OnActor, 'signer'>): Partial<Reads> {
  return { actors: [{ type: actorType, address }], bonds: actorType === ACTOR_VALIDATOR ? [address] : [] };
}

function zoneRequires({ geoZone }: MessageStake | MessageEditStake): RuleRequirement[] {
  return geoZone ? [{ rule: 'geoZones', what: 'A geo zone' }] : [];
}

function stakeJson({ actorType, chains, serviceUrl, signer, amount, geoZone }: MessageStake | MessageEditStake) {
  const actor_type = ACTOR_TYPE_NAMES[actorType] ?? '';
  return {
    actor_type,
    chains,
    service_url: serviceUrl,
    signer: toHex(signer),
    ...upokt(amount),
    ...actorOptionsJson({ geoZone }),
  };
}

function checkOnActor(message: OnActor): void {
  checkActorType(message.actorType);
  checkAddress('actor', message.address);
  checkAddress('signer', message.signer);
}

function checkStake(message: MessageStake | MessageEditStake): void {
  const { actorType, chains, amount, serviceUrl, geoZone = '' } = message;
  checkActorType(actorType);
  checkAmount(amount);
  for (const id of chains) checkChain(id);
  check(new Set(chains).size === chains.length, 'TX_CHAINS_INVALID', 'a relay chain is listed twice');
  // An application is never called, so its URL has no required format.
  const isReached = actorType === ACTOR_APP ? serviceUrl.length <= MAX_URL_CHARACTERS : isServiceUrl(serviceUrl);
  check(isReached, 'TX_SERVICE_URL_INVALID', `invalid service URL: ${SERVICE_URL_FIX}`, {
    service_url: serviceUrl.slice(0, 80),
  });
  check(isGeoZone(geoZone), 'TX_GEO_ZONE_INVALID', GEO_ZONE_FIX);
  check(actorType !== ACTOR_VALIDATOR || geoZone === '', 'TX_GEO_ZONE_INVALID', 'a validator has no geo zone');
}

function checkKeyProofForm({ actorType, keyProof }: MessageStake): void {
  if (keyProof === undefined) return;
  const { signature, height } = keyProof;
  check(actorType === ACTOR_VALIDATOR, 'KEY_PROOF_INVALID', 'only the stake of a validator has a key proof');
  check(
    signature.length === SIGNATURE_BYTES && height > 0n && height <= MAX_HEIGHT,
    'KEY_PROOF_INVALID',
    `a key proof has a signature of ${SIGNATURE_BYTES} bytes, and a height from 1 to ${MAX_HEIGHT}`,
  );
}

function checkActorType(type: number): void {
  const known = type >= ACTOR_APP && type <= ACTOR_GATEWAY;
  check(known, 'TX_ACTOR_TYPE', 'the actor type must be from 1 to 5', { actor_type: type });
}
