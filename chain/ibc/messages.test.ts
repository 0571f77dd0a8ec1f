import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as channel from 'cosmjs-types/ibc/core/channel/v1/tx';
import * as client from 'cosmjs-types/ibc/core/client/v1/tx';
import * as connection from 'cosmjs-types/ibc/core/connection/v1/tx';
import { encodeBody, splitBody } from '../blocks/body.ts';
import { MAX_IBC_TRANSACTION_BYTES } from '../encoding/sizes.ts';
import { decodeMessage, encodeMessage } from '../transactions/message-codecs.ts';
import type { Message } from '../transactions/messages.ts';
import { decodeTransaction, signTransaction } from '../transactions/transaction.ts';
import { checkIbcMessageForm } from './message-form.ts';
import { type IbcMessage, packIbcMessage, unpackIbcMessage } from './messages.ts';

const COSMJS = { ...client, ...connection, ...channel };
type Name = keyof typeof FIELDS;

const [proof, address] = [Uint8Array.of(1, 2), new Uint8Array(20).fill(1)];
const proofHeight = { revisionNumber: 1n, revisionHeight: 2n ** 64n - 1n };
const any = { typeUrl: '/t', value: proof };
const version = { identifier: '1', features: ['ORDER_UNORDERED'] };
const counterparty = { clientId: 'client-a', connectionId: 'connection-a', prefix: { keyPrefix: proof } };
const end = {
  state: 2,
  ordering: 1,
  counterparty: { portId: 'p', channelId: 'c' },
  connectionHops: ['h'],
  version: 'v',
};
const ends = { sourcePort: 'a', sourceChannel: 'b', destinationPort: 'c', destinationChannel: 'd' };
const packet = { sequence: 1n, ...ends, data: proof, timeoutHeight: proofHeight, timeoutTimestamp: 3n };
const own = { portId: 'transfer', channelId: 'channel-0' };

const FIELDS = {
  MsgCreateClient: { clientState: any, consensusState: { ...any, typeUrl: '/u' } },
  MsgUpdateClient: { clientId: 'c', clientMessage: any },
  MsgRecoverClient: { subjectClientId: 'a', substituteClientId: 'b' },
  MsgConnectionOpenInit: {
    clientId: 'c',
    counterparty: { ...counterparty, connectionId: '' },
    version,
    delayPeriod: 1n,
  },
  MsgConnectionOpenTry: { clientId: 'c', counterparty, counterpartyVersions: [version], proofHeight, proofInit: proof },
  MsgConnectionOpenAck: { connectionId: 'a', counterpartyConnectionId: 'b', version, proofHeight, proofTry: proof },
  MsgConnectionOpenConfirm: { connectionId: 'a', proofHeight, proofAck: proof },
  MsgChannelOpenInit: { portId: 'transfer', channel: { ...end, counterparty: { portId: 'p', channelId: '' } } },
  MsgChannelOpenTry: { portId: 'transfer', channel: end, counterpartyVersion: 'w', proofHeight, proofInit: proof },
  MsgChannelOpenAck: { ...own, counterpartyChannelId: 'c', counterpartyVersion: 'w', proofHeight, proofTry: proof },
  MsgChannelOpenConfirm: { ...own, proofHeight, proofAck: proof },
  MsgRecvPacket: { packet, proofHeight, proofCommitment: proof },
  MsgAcknowledgement: { packet, proofHeight, proofAcked: proof, acknowledgement: Uint8Array.of(3) },
  MsgTimeout: { packet, proofHeight, proofUnreceived: proof, nextSequenceRecv: 4n },
};

/** Encodes with cosmjs-types. */
function packOf(name: Name, changed: object = {}) {
  const type = COSMJS[name] as unknown as {
    typeUrl: string;
    fromPartial(fields: object): object;
    encode(fields: object): { finish(): Uint8Array };
  };
  return {
    typeUrl: type.typeUrl,
    value: Uint8Array.from(type.encode(type.fromPartial({ ...FIELDS[name], ...changed })).finish()),
  };
}

const sign = (message: Message) =>
  signTransaction({ message, nonce: 'n', networkId: 'a', validUntilHeight: 1n }, new Uint8Array(32)).bytes;
const ibcOf = (messages: IbcMessage[]): Message => ({ type: 'utility.MessageIbc', messages, signer: address });

test('every message has the type URL and the bytes that cosmjs-types gives it', () => {
  const messages = (Object.keys(FIELDS) as Name[]).map((name) => {
    const message = unpackIbcMessage(packOf(name));
    const plain = (value: unknown) =>
      JSON.parse(
        JSON.stringify(value, (key, one) =>
          key === '$typeName' ? undefined : typeof one === 'bigint' ? String(one) : one,
        ),
      );
    assert.deepEqual(plain({ ...message, ...FIELDS[name] }), plain(message), name);
    assert.deepEqual(packIbcMessage(message), packOf(name), name);
    return message;
  });
  assert.deepEqual(decodeTransaction(sign(ibcOf(messages))).message, ibcOf(messages));
});

test('a malformed message is refused by its form', () => {
  const cases: [Name, object][] = [
    ['MsgCreateClient', { signer: 'cosmos1x' }],
    ['MsgUpdateClient', { clientId: '07-tendermint-0/consensusStates' }],
    ['MsgRecoverClient', { substituteClientId: '' }],
    ['MsgConnectionOpenInit', { counterparty }],
    ['MsgConnectionOpenTry', { proofClient: proof }],
    ['MsgConnectionOpenAck', { consensusHeight: proofHeight }],
    ['MsgConnectionOpenTry', { counterparty: { ...counterparty, prefix: { keyPrefix: new Uint8Array(65) } } }],
    ['MsgConnectionOpenAck', { counterpartyConnectionId: 'a'.repeat(65) }],
    ['MsgConnectionOpenTry', { counterpartyVersions: new Array(9).fill(version) }],
    ['MsgConnectionOpenAck', { version: { features: new Array(9).fill('') } }],
    ['MsgChannelOpenInit', { channel: end }],
    ['MsgChannelOpenTry', { channel: { ...end, connectionHops: [] } }],
    ['MsgChannelOpenAck', { portId: 'a b' }],
    ['MsgRecvPacket', { packet: undefined }],
    ['MsgTimeout', { packet: { ...packet, sourceChannel: 'channel-0\n' } }],
  ];
  for (const [name, changed] of cases) {
    assert.throws(() => checkIbcMessageForm(unpackIbcMessage(packOf(name, changed))), { code: 'TX_IBC_INVALID' }, name);
  }
  assert.throws(() => unpackIbcMessage({ typeUrl: channel.MsgChannelCloseInit.typeUrl, value: proof }), {
    code: 'TX_IBC_INVALID',
  });
});

test('transactions keep the limits on messages, denoms, receivers, memos and timeouts', () => {
  const terms = {
    channel: 'channel-0',
    denom: 'upokt',
    amount: 1n,
    receiver: 'é'.repeat(1_024),
    timeoutNs: 1n,
    memo: 'm'.repeat(8_192),
  };
  const transfer = { type: 'utility.MessageTransfer', from: address, ...terms } as const;
  const send = {
    type: 'utility.MessageVoucherSend',
    from: address,
    to: address,
    amount: 1n,
    denom: `ibc/${'A'.repeat(64)}`,
  } as const;
  for (const message of [transfer, send]) assert.deepEqual(decodeTransaction(sign(message)).message, message);
  // A decoder that ignores the type URL must not read it as a transfer of uPOKT.
  assert.throws(() => decodeMessage('utility.MessageSend', encodeMessage(send)));
  const changes = [
    { channel: '' },
    { denom: 'uatom' },
    { receiver: '' },
    { receiver: `${terms.receiver}e` },
    { memo: `${terms.memo}m` },
    { timeoutNs: 0n },
  ];
  const invalid = [
    ...changes.map((changed) => ({ ...transfer, ...changed })),
    ...['upokt', send.denom.toLowerCase()].map((denom) => ({ ...send, denom })),
    ...[0, 65].map((count) => ibcOf(new Array(count).fill(unpackIbcMessage(packOf('MsgTimeout'))))),
  ];
  for (const message of invalid) assert.throws(() => sign(message), { code: 'TX_IBC_INVALID' });
});

test('only a MessageIbc can exceed 16,384 bytes, in a transaction and in a block', () => {
  const withProof = (bytes: number) =>
    sign(ibcOf([unpackIbcMessage(packOf('MsgRecvPacket', { proofCommitment: new Uint8Array(bytes) }))]));
  const room = MAX_IBC_TRANSACTION_BYTES - (withProof(20_000).length - 20_000);
  const largest = withProof(room);
  // The length of the message has two bytes in the first, and three in the second.
  for (const bytes of [withProof(16_150), largest]) {
    assert.ok(bytes.length > 16_384 && decodeTransaction(bytes) && splitBody(encodeBody([bytes])));
  }
  const otherType = Buffer.from(Buffer.from(largest).toString('latin1').replace('MessageIbc', 'MessageIbd'), 'latin1');
  for (const bytes of [withProof(room + 1), otherType]) {
    assert.throws(() => decodeTransaction(bytes), { code: 'TX_TOO_LARGE' });
    assert.throws(() => splitBody(encodeBody([bytes])), { code: 'BLOCK_MALFORMED' });
  }
});
