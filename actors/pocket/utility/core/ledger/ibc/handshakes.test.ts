import assert from 'node:assert/strict';
import { test } from 'node:test';
import { create } from '@bufbuild/protobuf';
import { Channel } from 'cosmjs-types/ibc/core/channel/v1/channel';
import { ConnectionEnd } from 'cosmjs-types/ibc/core/connection/v1/connection';
import {
  createClientOf,
  type Endpoint,
  withChannel,
  withClients,
  withConnection,
} from '#actors/pocket/utility/testing/ibc/endpoint.ts';
import { ibcOf } from '#actors/pocket/utility/testing/ibc/ibc-chain.ts';
import { Order, State } from '#chain/gen/ibc/channel_pb.ts';
import { VersionSchema } from '#chain/gen/ibc/connection_pb.ts';
import type { IbcMessage } from '#chain/ibc/messages.ts';
import { channelKey, connectionKey } from '#chain/ibc/paths.ts';

const versionOf = (identifier: string, ...features: string[]) => create(VersionSchema, { identifier, features });

/** Each variant of a valid message fails with its code and changes nothing. */
function assertRefused<M extends IbcMessage>({ chain }: Endpoint, valid: M, cases: [string, Partial<M>][]): void {
  const ends = () => [...chain.values.ibc].filter(([key]) => /^(connections|channelEnds|next)/.test(key));
  const before = ends();
  chain.expect(cases.map(([code, changed]) => [code, { ...valid, ...changed }]));
  assert.deepEqual(ends(), before);
}

test('the handshakes leave ends that cosmjs-types encodes the same way', () => {
  const [a, b] = withChannel();
  assert.deepEqual([a.channelId, b.channelId], ['channel-0', 'channel-1']);
  const connection = ConnectionEnd.fromPartial({
    clientId: '07-tendermint-0',
    versions: [{ identifier: '1', features: ['ORDER_ORDERED', 'ORDER_UNORDERED'] }],
    state: 3,
    counterparty: {
      clientId: '07-tendermint-0',
      connectionId: 'connection-0',
      prefix: { keyPrefix: Buffer.from('ibc') },
    },
  });
  const counterparty = { portId: 'transfer', channelId: 'channel-1' };
  const channel = Channel.fromPartial({
    state: 3,
    ordering: 1,
    counterparty,
    connectionHops: ['connection-0'],
    version: 'ics20-1',
  });
  const stored = (key: string) => Buffer.from(a.chain.values.ibc.get(key)!);
  assert.deepEqual(stored('connections/connection-0'), Buffer.from(ConnectionEnd.encode(connection).finish()));
  assert.deepEqual(
    stored('channelEnds/ports/transfer/channels/channel-0'),
    Buffer.from(Channel.encode(channel).finish()),
  );
});

test('each step of the connection handshake checks its state, version and proof', () => {
  const [a, b] = withClients();
  assertRefused(a, a.connectionInit(), [
    ['IBC_UNKNOWN', { clientId: '07-tendermint-9' }],
    ['IBC_UNSUPPORTED', { delayPeriod: 1n }],
    ['IBC_UNSUPPORTED', { version: versionOf('2', 'ORDER_UNORDERED') }],
    ['IBC_UNSUPPORTED', { version: versionOf('1', 'ORDER_ORDERED') }],
    ['IBC_UNSUPPORTED', { version: versionOf('1', 'ORDER_UNORDERED', 'ORDER_UNORDERED') }],
  ]);
  a.connectionId = a.must(a.connectionInit());
  const attempt = b.sync().connectionTry();
  assertRefused(b, attempt, [
    ['IBC_UNSUPPORTED', { delayPeriod: 1n }],
    ['IBC_UNSUPPORTED', { counterpartyVersions: [versionOf('1', 'ORDER_ORDERED')] }],
    ['IBC_HEIGHT_UNKNOWN', { proofHeight: undefined }],
    ['IBC_PROOF_INVALID', { counterpartyVersions: [versionOf('1', 'ORDER_UNORDERED')] }],
    ['IBC_PROOF_INVALID', { counterparty: { ...attempt.counterparty!, clientId: '07-tendermint-1' } }],
  ]);
  b.connectionId = b.must(attempt);
  assertRefused(a, a.sync().connectionAck(), [
    ['IBC_UNKNOWN', { connectionId: 'connection-1' }],
    ['IBC_UNSUPPORTED', { version: undefined }],
    ['IBC_UNSUPPORTED', { version: versionOf('1', 'ORDER_UNORDERED', 'OTHER') }],
    ['IBC_PROOF_INVALID', { counterpartyConnectionId: 'connection-1' }],
  ]);
  assertRefused(a, a.connectionConfirm(), [['IBC_STATE', {}]]);
  assertRefused(a, a.channelInit(), [['IBC_STATE', {}]]);
  assertRefused(b, b.sync().connectionConfirm(), [['IBC_PROOF_INVALID', {}]]);
  a.chain.expect([
    ['ok', a.connectionAck()],
    ['IBC_STATE', a.connectionAck()],
    ['ok', a.channelInit()],
  ]);
  b.must(b.update(), b.connectionConfirm());
});

test('a connection keeps only the features that both chains offer', () => {
  const [a, b] = withClients();
  const version = versionOf('1', 'ORDER_UNORDERED');
  a.connectionId = a.must({ ...a.connectionInit(), version });
  b.connectionId = b.must(b.update(), { ...b.connectionTry(), counterpartyVersions: [version] });
  assertRefused(a, a.sync().connectionAck(), [['IBC_UNSUPPORTED', {}]]);
  a.must({ ...a.connectionAck(), version });
  const { versions } = ConnectionEnd.decode(b.chain.values.ibc.get(connectionKey(b.connectionId))!);
  assert.deepEqual(versions, [{ identifier: '1', features: ['ORDER_UNORDERED'] }]);
});

test('each step of the channel handshake checks its scope, state and proof', () => {
  const [a, b] = withConnection();
  const channel = a.channelInit().channel!;
  assertRefused(a, a.channelInit(), [
    ['IBC_UNSUPPORTED', { portId: 'icahost' }],
    ['IBC_UNSUPPORTED', { channel: { ...channel, ordering: Order.ORDERED } }],
    ['IBC_UNSUPPORTED', { channel: { ...channel, version: 'ics20-2' } }],
    ['IBC_UNSUPPORTED', { channel: { ...channel, connectionHops: ['connection-0', 'connection-0'] } }],
    ['IBC_UNKNOWN', { channel: { ...channel, connectionHops: ['connection-1'] } }],
    ['IBC_STATE', { channel: { ...channel, state: State.OPEN } }],
  ]);
  a.channelId = a.must({ ...a.channelInit(), channel: { ...channel, version: '' } });
  assert.deepEqual(a.chain.do(a.transferOf()), ['IBC_STATE']);
  const attempt = b.sync().channelTry();
  assertRefused(b, attempt, [
    ['IBC_UNSUPPORTED', { counterpartyVersion: '' }],
    ['IBC_PROOF_INVALID', { proofInit: b.seen.prove(connectionKey(a.connectionId)) }],
  ]);
  b.channelId = b.must(attempt);
  assertRefused(a, a.sync().channelAck(), [
    ['IBC_UNKNOWN', { portId: 'other' }],
    ['IBC_UNSUPPORTED', { counterpartyVersion: 'ics20-2' }],
    ['IBC_PROOF_INVALID', { counterpartyChannelId: 'channel-5' }],
  ]);
  assertRefused(a, a.channelConfirm(), [['IBC_STATE', {}]]);
  assertRefused(b, b.sync().channelConfirm(), [['IBC_PROOF_INVALID', {}]]);
  assert.deepEqual(a.chain.do(ibcOf([a.channelAck()]), a.transferOf(), ibcOf([a.channelAck()])), [
    'ok',
    'ok',
    'IBC_STATE',
  ]);
  b.must(b.update(), b.channelConfirm());
  assert.ok(b.chain.values.ibc.has(channelKey(b)));
});

test('a transaction can use the client that it creates, and a failed one uses up no ID', () => {
  const [a, b] = withClients();
  b.clientId = '07-tendermint-1';
  a.connectionId = a.must(a.connectionInit());
  const messages = [createClientOf(b.seen), b.update(), b.connectionTry()];
  const failing = [...messages, { ...b.connectionInit(), delayPeriod: 1n }];
  assert.deepEqual(b.chain.do(ibcOf(failing), ibcOf(messages)), ['IBC_UNSUPPORTED', 'ok']);
  assert.deepEqual(b.chain.created, ['07-tendermint-1', 'connection-0']);
});

test('an end cannot open in the block that creates it', () => {
  const [a, b] = withChannel();
  [a.connectionId, a.channelId, b.channelId] = ['connection-1', 'channel-1', 'channel-0'];
  assert.equal(a.chain.relay(a.connectionInit(), a.connectionAck()), 'IBC_STATE');
  a.connectionId = 'connection-0';
  assert.equal(a.chain.relay(a.channelInit(), a.channelAck()), 'IBC_STATE');
});
