import type { DescMessage, MessageInitShape, MessageShape } from '@bufbuild/protobuf';
import { CodedError, hasCode } from '../../../../runtime/errors.ts';
import { ADDRESS_BYTES } from '../encoding/address.ts';
import { formatAmount, MAX_AMOUNT, parseAmount } from '../encoding/amounts.ts';
import { decodeCanonical, encodeCanonical } from '../encoding/canonical.ts';
import { MAX_TRANSACTION_BYTES, PUBLIC_KEY_BYTES } from '../encoding/sizes.ts';
import type { ChainErrorCode } from '../errors.ts';
import {
  MessageClaimSchema,
  MessageDelegateSchema,
  MessageDoubleSignSchema,
  MessageEditStakeSchema,
  MessagePauseSchema,
  MessageProofSchema,
  MessageSendSchema,
  MessageStakeSchema,
  MessageUndelegateSchema,
  MessageUnpauseSchema,
  MessageUnstakeSchema,
  type Statement as WireStatement,
} from '../gen/message_pb.ts';
import { ACTOR_APP, ACTOR_VALIDATOR } from '../state/actor.ts';
import { CLAIM_ROOT_BYTES, type ClaimPlace } from '../state/claim.ts';
import { type Evidence, evidenceProblem, type Statement } from './evidence.ts';
import { isServiceUrl, MAX_URL_CHARACTERS, SERVICE_URL_FIX } from './service-url.ts';

/** Moves uPOKT. */
export interface MessageSend {
  type: 'utility.MessageSend';
  /** 20 bytes. */
  from: Uint8Array;
  /** 20 bytes. */
  to: Uint8Array;
  /** uPOKT, at least 1. */
  amount: bigint;
}

/** Stakes a new actor. Its address, the operator address, is derived from the public key. */
export interface MessageStake {
  type: 'utility.MessageStake';
  /** ACTOR_APP … ACTOR_VALIDATOR, as in all messages below. */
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
}

/** Raises a stake, and replaces chains and service URL. */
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

interface MessageOnGateway<T extends string> {
  type: T;
  /** 20 bytes. */
  application: Uint8Array;
  /** Any address. */
  gateway: Uint8Array;
  /** Operator or output of the application. */
  signer: Uint8Array;
}
/** Lets a gateway sign relays for an application, from the next session on. */
export type MessageDelegate = MessageOnGateway<'utility.MessageDelegate'>;
export type MessageUndelegate = MessageOnGateway<'utility.MessageUndelegate'>;

/** Claims the relays that a servicer has served in a session. */
export interface MessageClaim extends ClaimPlace {
  type: 'utility.MessageClaim';
  /** As in Claim. */
  root: Uint8Array;
  /** Operator or output of the servicer. */
  signer: Uint8Array;
}

/** Proves the selected relay of a claim. */
export interface MessageProof extends ClaimPlace {
  type: 'utility.MessageProof';
  /** Canonical CountedRelay. */
  record: Uint8Array;
  /** From the relay to the root of the claim. */
  path: TriePath;
  /** Operator or output of the servicer. */
  signer: Uint8Array;
}

/** A compact Merkle path. Set bits in the mask stand for empty subtrees, whose side nodes are left out. */
interface TriePath {
  sideNodes: Uint8Array[];
  bitMask: Uint8Array;
  numSideNodes: number;
}

/** Proves that a validator signed two conflicting messages. It has no signature and no fee. */
interface MessageDoubleSign extends Evidence {
  type: 'utility.MessageDoubleSign';
}

/** The payload of a transaction. `type` is the full protobuf name. */
export type Message =
  | MessageSend
  | MessageStake
  | MessageEditStake
  | MessageUnstake
  | MessagePause
  | MessageUnpause
  | MessageDelegate
  | MessageUndelegate
  | MessageClaim
  | MessageProof
  | MessageDoubleSign;

/** Encodes, decodes and checks one message type. */
interface Codec<M> {
  encode(message: M): Uint8Array;
  decode(bytes: Uint8Array): M;
  check(message: M): void;
}

function codec<M extends Message, D extends DescMessage>(
  type: M['type'],
  schema: D,
  rest: {
    wire(message: M): MessageInitShape<D>;
    read(wire: MessageShape<D>): Omit<M, 'type'>;
    check(message: M): void;
  },
): Codec<M> {
  const format = { schema, name: type, prefix: 'TX' as const, maxBytes: MAX_TRANSACTION_BYTES };
  return {
    encode: (message) => encodeCanonical(schema, rest.wire(message)),
    decode(bytes) {
      const message = rest.read(decodeCanonical(format, bytes, true)) as M;
      // Copying it into a new object with the type would double the time to decode a transfer.
      message.type = type;
      return message;
    },
    check: rest.check,
  };
}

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
    read: ({ actorType, publicKey, chains, amount, serviceUrl, outputAddress, signer }) => ({
      ...{ actorType, publicKey, chains, serviceUrl, signer },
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
      read: ({ actorType, address, chains, amount, serviceUrl, signer }) => ({
        ...{ actorType, address, chains, serviceUrl, signer },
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
      check(vrfProof.length === 0, 'TX_CLAIM_INVALID', 'vrf_proof must be empty');
      check(path?.nonMembershipLeaf.length === 0, 'TX_CLAIM_INVALID', 'the path must be a membership proof');
      const { sideNodes, bitMask, numSideNodes } = path;
      return {
        ...{ servicer, application, service, sessionHeight, record, signer },
        path: { sideNodes, bitMask, numSideNodes },
      };
    },
    check: checkOnClaim,
  }),
  'utility.MessageDoubleSign': codec<MessageDoubleSign, typeof MessageDoubleSignSchema>(
    'utility.MessageDoubleSign',
    MessageDoubleSignSchema,
    {
      wire: ({ first, second, address }) => ({ first, second, address }),
      read: ({ first, second, address }) => ({ first: readStatement(first), second: readStatement(second), address }),
      check(message) {
        const problem = evidenceProblem(message);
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

/** The 20-byte address that signs and pays. Null for evidence. */
export function signerOf(message: Message): Uint8Array | null {
  if (message.type === 'utility.MessageSend') return message.from;
  return message.type === 'utility.MessageDoubleSign' ? null : message.signer;
}

/** A claim, or the proof of one. */
export function isOnClaim(message: Message): message is MessageClaim | MessageProof {
  return message.type === 'utility.MessageClaim' || message.type === 'utility.MessageProof';
}

/** The second address that a transaction is indexed by: the recipient, or the offender. */
export function recipientOf(message: Message): Uint8Array {
  if (message.type === 'utility.MessageSend') return message.to;
  return message.type === 'utility.MessageDoubleSign' ? message.address : new Uint8Array();
}

/** Names of the actor types in parameters, by type. */
const ACTOR_PARAM_NAMES = ['', 'app', 'servicer', 'fisherman', 'validator'] as const;

/** The name of the parameter that holds the message's fee. Null if it is free. */
export function feeParam(message: Message): string | null {
  if (message.type === 'utility.MessageSend') return 'message_send_fee';
  if (message.type === 'utility.MessageDoubleSign') return null;
  const verbs = {
    'utility.MessageStake': 'stake',
    'utility.MessageEditStake': 'edit_stake',
    'utility.MessageUnstake': 'unstake',
    'utility.MessagePause': 'pause',
    'utility.MessageUnpause': 'unpause',
  } as const;
  if (!('actorType' in message)) return `message_${message.type.slice('utility.Message'.length).toLowerCase()}_fee`;
  return `message_${verbs[message.type]}_${ACTOR_PARAM_NAMES[message.actorType]}_fee`;
}

function codecOf(message: Message): Codec<Message> {
  return CODECS[message.type] as Codec<Message>;
}

function checkOnActor(message: { actorType: number; address: Uint8Array; signer: Uint8Array }): void {
  checkActorType(message.actorType);
  checkAddress('actor', message.address);
  checkAddress('signer', message.signer);
}

function checkOnClaim({ servicer, application, service, signer }: ClaimPlace & { signer: Uint8Array }): void {
  checkAddress('servicer', servicer);
  checkAddress('application', application);
  checkAddress('signer', signer);
  checkChain(service);
}

function checkChain(id: string): void {
  check(/^[0-9A-Za-z]{4}$/.test(id), 'TX_CHAINS_INVALID', 'a relay chain ID must be four letters or digits');
}

function checkStake(message: { actorType: number; chains: string[]; amount: bigint; serviceUrl: string }): void {
  const { actorType, chains, amount, serviceUrl } = message;
  checkActorType(actorType);
  checkAmount(amount);
  for (const id of chains) checkChain(id);
  check(new Set(chains).size === chains.length, 'TX_CHAINS_INVALID', 'a relay chain is listed twice');
  // An application is never called, so its URL has no required format.
  const isReached = actorType === ACTOR_APP ? serviceUrl.length <= MAX_URL_CHARACTERS : isServiceUrl(serviceUrl);
  check(isReached, 'TX_SERVICE_URL_INVALID', `invalid service URL: ${SERVICE_URL_FIX}`, {
    service_url: serviceUrl.slice(0, 80),
  });
}

function checkActorType(type: number): void {
  const known = type >= ACTOR_APP && type <= ACTOR_VALIDATOR;
  check(known, 'TX_ACTOR_TYPE', 'the actor type must be from 1 to 4', { actor_type: type });
}

function checkAddress(field: string, address: Uint8Array): void {
  check(address.length > 0, 'TX_ADDRESS_EMPTY', `the ${field} address is missing`, { field });
  check(address.length === ADDRESS_BYTES, 'TX_ADDRESS_LENGTH', `the ${field} address must be ${ADDRESS_BYTES} bytes`, {
    field,
    bytes: address.length,
  });
}

function checkAmount(amount: bigint): void {
  if (amount <= 0n || amount > MAX_AMOUNT) throw invalidAmount(String(amount));
}

function readAmount(text: string): bigint {
  try {
    return parseAmount(text);
  } catch (error) {
    if (!hasCode(error, 'AMOUNT_INVALID')) throw error;
    throw invalidAmount(text.slice(0, 80));
  }
}

function invalidAmount(value: string): CodedError {
  const problem =
    value === '0'
      ? 'zero'
      : /^-[0-9]+$/.test(value)
        ? 'negative'
        : /^[1-9][0-9]*$/.test(value)
          ? 'too large'
          : 'not a plain base-10 number';
  return new CodedError('TX_AMOUNT_INVALID', `the amount is ${problem}: it must be from 1 to ${MAX_AMOUNT} uPOKT`, {
    value,
    problem,
  });
}

/** A missing statement becomes one that fails validation. */
function readStatement(wire: WireStatement | undefined): Statement {
  const { type, height, round, step, blockHash, justifyHash, signature } = wire ?? {
    ...{ type: 0, height: 0n, round: 0, step: 0 },
    ...{ blockHash: new Uint8Array(), justifyHash: new Uint8Array(), signature: new Uint8Array() },
  };
  return { type, height, round, step, blockHash, justifyHash, signature };
}

function check(ok: boolean, code: ChainErrorCode, message: string, data: Record<string, unknown> = {}): asserts ok {
  if (!ok) throw new CodedError(code, message, data);
}
