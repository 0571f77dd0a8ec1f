import { CodedError } from '../../../../runtime/errors.ts';
import { VRF_PROOF_BYTES } from '../consensus/ecvrf.ts';
import { formatAmount } from '../encoding/amounts.ts';
import { PUBLIC_KEY_BYTES } from '../encoding/sizes.ts';
import {
  MessageClaimSchema,
  MessageDelegateSchema,
  MessageDoubleSignSchema,
  MessageEditStakeSchema,
  MessageFalseCheckpointSchema,
  MessagePauseSchema,
  MessageProofSchema,
  MessageSendSchema,
  MessageStakeSchema,
  MessageUndelegateSchema,
  MessageUnpauseSchema,
  MessageUnstakeSchema,
  type Statement as WireStatement,
} from '../gen/message_pb.ts';
import { findVoteProblem, readCheckpointVote } from '../ibc/checkpoint-vote.ts';
import { ACTOR_APP, ACTOR_GATEWAY, ACTOR_VALIDATOR } from '../state/actor.ts';
import { actorOptions, GEO_ZONE_FIX, isGeoZone } from '../state/actor-options.ts';
import { CLAIM_ROOT_BYTES } from '../state/claim.ts';
import { type Codec, check, checkAddress, checkAmount, checkChain, checkOnClaim, codec, readAmount } from './codec.ts';
import { findEvidenceProblem, type Statement } from './evidence.ts';
import { GOVERNANCE_CODECS } from './governance-codecs.ts';
import { IBC_CODECS } from './ibc-codecs.ts';
import type {
  Message,
  MessageClaim,
  MessageDelegate,
  MessageDoubleSign,
  MessageEditStake,
  MessageFalseCheckpoint,
  MessagePause,
  MessageProof,
  MessageSend,
  MessageStake,
  MessageUndelegate,
  MessageUnpause,
  MessageUnstake,
} from './messages.ts';
import { SERVICE_CODECS } from './service-codecs.ts';
import { isServiceUrl, MAX_URL_CHARACTERS, SERVICE_URL_FIX } from './service-url.ts';

const onActor = {
  wire: ({ actorType, address, signer }: { actorType: number; address: Uint8Array; signer: Uint8Array }) => ({
    actorType,
    address,
    signer,
  }),
  read: ({ actorType, address, signer }: { actorType: number; address: Uint8Array; signer: Uint8Array }) => ({
    actorType,
    address,
    signer,
  }),
  check: checkOnActor,
};

const onGateway = {
  wire: ({ application, gateway, signer }: Omit<MessageDelegate, 'type'>) => ({ application, gateway, signer }),
  read: ({ application, gateway, signer }: Omit<MessageDelegate, 'type'>) => ({ application, gateway, signer }),
  check({ application, gateway, signer }: Omit<MessageDelegate, 'type'>): void {
    checkAddress('application', application);
    checkAddress('gateway', gateway);
    checkAddress('signer', signer);
  },
};

const CODECS: { readonly [T in Message['type']]: Codec<Extract<Message, { type: T }>> } = {
  'utility.MessageSend': codec<MessageSend, typeof MessageSendSchema>('utility.MessageSend', MessageSendSchema, {
    wire: ({ from, to, amount }) => ({ fromAddress: from, toAddress: to, amount: formatAmount(amount) }),
    read: ({ fromAddress, toAddress, amount }) => ({ from: fromAddress, to: toAddress, amount: readAmount(amount) }),
    check(message) {
      checkAddress('from', message.from);
      checkAddress('to', message.to);
      checkAmount(message.amount);
    },
  }),
  'utility.MessageStake': codec<MessageStake, typeof MessageStakeSchema>('utility.MessageStake', MessageStakeSchema, {
    wire: ({ output, amount, ...rest }) => ({ ...rest, amount: formatAmount(amount), outputAddress: output }),
    read: ({ actorType, publicKey, chains, amount, serviceUrl, outputAddress, signer, geoZone }) => ({
      ...{ actorType, publicKey, chains, serviceUrl, signer, ...actorOptions({ geoZone }) },
      amount: readAmount(amount),
      output: outputAddress,
    }),
    check(message) {
      check(
        message.publicKey.length === PUBLIC_KEY_BYTES,
        'TX_PUBLIC_KEY_LENGTH',
        'an ed25519 public key is 32 bytes',
        {
          key_bytes: message.publicKey.length,
        },
      );
      checkAddress('output', message.output);
      checkAddress('signer', message.signer);
      checkStake(message);
    },
  }),
  'utility.MessageEditStake': codec<MessageEditStake, typeof MessageEditStakeSchema>(
    'utility.MessageEditStake',
    MessageEditStakeSchema,
    {
      wire: ({ amount, ...rest }) => ({ ...rest, amount: formatAmount(amount) }),
      read: ({ actorType, address, chains, amount, serviceUrl, signer, geoZone }) => ({
        ...{ actorType, address, chains, serviceUrl, signer, ...actorOptions({ geoZone }) },
        amount: readAmount(amount),
      }),
      check(message) {
        checkOnActor(message);
        checkStake(message);
      },
    },
  ),
  'utility.MessageUnstake': codec<MessageUnstake, typeof MessageUnstakeSchema>(
    'utility.MessageUnstake',
    MessageUnstakeSchema,
    onActor,
  ),
  'utility.MessagePause': codec<MessagePause, typeof MessagePauseSchema>(
    'utility.MessagePause',
    MessagePauseSchema,
    onActor,
  ),
  'utility.MessageUnpause': codec<MessageUnpause, typeof MessageUnpauseSchema>(
    'utility.MessageUnpause',
    MessageUnpauseSchema,
    onActor,
  ),
  'utility.MessageDelegate': codec<MessageDelegate, typeof MessageDelegateSchema>(
    'utility.MessageDelegate',
    MessageDelegateSchema,
    onGateway,
  ),
  'utility.MessageUndelegate': codec<MessageUndelegate, typeof MessageUndelegateSchema>(
    'utility.MessageUndelegate',
    MessageUndelegateSchema,
    onGateway,
  ),
  'utility.MessageClaim': codec<MessageClaim, typeof MessageClaimSchema>('utility.MessageClaim', MessageClaimSchema, {
    wire: ({ type: _, ...fields }) => fields,
    read: ({ servicer, application, service, sessionHeight, root, signer }) => ({
      ...{ servicer, application, service, sessionHeight, root, signer },
    }),
    check(message) {
      checkOnClaim(message);
      const { length } = message.root;
      check(length === CLAIM_ROOT_BYTES, 'TX_CLAIM_INVALID', `the root of a claim has ${CLAIM_ROOT_BYTES} bytes`, {
        bytes: length,
      });
    },
  }),
  'utility.MessageProof': codec<MessageProof, typeof MessageProofSchema>('utility.MessageProof', MessageProofSchema, {
    wire: ({ type: _, ...fields }) => fields,
    read: ({ servicer, application, service, sessionHeight, vrfProof, record, path, signer }) => {
      check(path?.nonMembershipLeaf.length === 0, 'TX_CLAIM_INVALID', 'the path must be a membership proof');
      const { sideNodes, bitMask, numSideNodes } = path;
      return {
        ...{ servicer, application, service, sessionHeight, record, signer },
        ...(vrfProof.length === 0 ? {} : { vrfProof }),
        path: { sideNodes, bitMask, numSideNodes },
      };
    },
    check(message) {
      checkOnClaim(message);
      const bytes = message.vrfProof?.length ?? VRF_PROOF_BYTES;
      check(bytes === VRF_PROOF_BYTES, 'TX_CLAIM_INVALID', `vrf_proof must be empty or ${VRF_PROOF_BYTES} bytes`);
    },
  }),
  ...SERVICE_CODECS,
  ...GOVERNANCE_CODECS,
  ...IBC_CODECS,
  'utility.MessageFalseCheckpoint': codec<MessageFalseCheckpoint, typeof MessageFalseCheckpointSchema>(
    'utility.MessageFalseCheckpoint',
    MessageFalseCheckpointSchema,
    {
      wire: ({ vote }) => ({ vote }),
      read({ vote }) {
        check(vote !== undefined, 'TX_EVIDENCE_INVALID', 'invalid evidence: the vote is missing');
        return { vote: readCheckpointVote(vote) };
      },
      check({ vote }) {
        const problem = findVoteProblem(vote);
        check(problem === null, 'TX_EVIDENCE_INVALID', `invalid evidence: ${problem}`);
      },
    },
  ),
  'utility.MessageDoubleSign': codec<MessageDoubleSign, typeof MessageDoubleSignSchema>(
    'utility.MessageDoubleSign',
    MessageDoubleSignSchema,
    {
      wire: ({ first, second, address }) => ({ first, second, address }),
      read: ({ first, second, address }) => ({ first: readStatement(first), second: readStatement(second), address }),
      check(message) {
        const problem = findEvidenceProblem(message);
        check(problem === null, 'TX_EVIDENCE_INVALID', `invalid evidence: ${problem}`);
      },
    },
  ),
};

/** Canonical bytes of a message, without its type. */
export function encodeMessage(message: Message): Uint8Array {
  return codecOf(message).encode(message);
}

/** Decodes a message into views of `bytes`. Call checkMessage on the result. @throws TX_* */
export function decodeMessage(type: string, bytes: Uint8Array): Message {
  if (Object.hasOwn(CODECS, type)) return CODECS[type as Message['type']].decode(bytes);
  throw new CodedError('TX_UNKNOWN_MESSAGE', 'unknown message type', { type: type.slice(0, 128) });
}

/** The stateless checks of a message. @throws TX_* */
export function checkMessage(message: Message): void {
  codecOf(message).check(message);
}

function codecOf(message: Message): Codec<Message> {
  return CODECS[message.type] as Codec<Message>;
}

function checkOnActor(message: { actorType: number; address: Uint8Array; signer: Uint8Array }): void {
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

function checkActorType(type: number): void {
  const known = type >= ACTOR_APP && type <= ACTOR_GATEWAY;
  check(known, 'TX_ACTOR_TYPE', 'the actor type must be from 1 to 5', { actor_type: type });
}

/** A missing statement becomes one that fails validation. */
function readStatement(wire: WireStatement | undefined): Statement {
  const { type, height, round, step, blockHash, justifyHash, signature } = wire ?? {
    ...{ type: 0, height: 0n, round: 0, step: 0 },
    ...{ blockHash: new Uint8Array(), justifyHash: new Uint8Array(), signature: new Uint8Array() },
  };
  return { type, height, round, step, blockHash, justifyHash, signature };
}
