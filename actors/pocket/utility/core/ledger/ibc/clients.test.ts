import assert from 'node:assert/strict';
import { test } from 'node:test';
import { create } from '@bufbuild/protobuf';
import { testKey } from '#actors/pocket/utility/testing/fixtures.ts';
import {
  createClientOf,
  type Endpoint,
  TRUSTING_MS,
  updateOf,
  withChannel,
  withClients,
} from '#actors/pocket/utility/testing/ibc/endpoint.ts';
import { BOB, ibcOf, OWNER, RELAYER } from '#actors/pocket/utility/testing/ibc/ibc-chain.ts';
import { MsgRecoverClientSchema } from '#chain/gen/ibc/client_pb.ts';
import { clientStateKey, consensusStateKey } from '#chain/ibc/paths.ts';
import { decodeClientState } from '#chain/ibc/values.ts';

const stateOf = ({ chain, clientId }: Endpoint) => decodeClientState(chain.values.ibc.get(clientStateKey(clientId))!);
const heightsOf = ({ chain, clientId }: Endpoint) =>
  [...chain.values.ibc.keys()].filter((key) => key.startsWith(`clients/${clientId}/consensusStates/`));
const recoverOf = (subjectClientId: string, substituteClientId: string) =>
  create(MsgRecoverClientSchema, { subjectClientId, substituteClientId });

test('a client is created only from valid, recent 07-tendermint states', () => {
  const [a] = withClients();
  const valid = createClientOf(a.seen);
  const wasm = { ...valid.clientState!, typeUrl: '/ibc.lightclients.wasm.v1.ClientState' };
  a.chain.expect([
    ['IBC_UNSUPPORTED', { ...valid, clientState: wasm }],
    ['IBC_CLIENT_INVALID', { ...valid, consensusState: valid.clientState }],
    ['IBC_CLIENT_INVALID', createClientOf(a.seen, { proofSpecs: [] })],
    ['IBC_CLIENT_INVALID', createClientOf(a.seen, { upgradePath: ['x'.repeat(1_000)] })],
    ['IBC_CLIENT_EXPIRED', createClientOf(a.seen, { trustingPeriod: { seconds: 1n } })],
    ['ok', valid],
  ]);
  assert.deepEqual(a.chain.created, ['07-tendermint-1']);
});

test('an update needs a known client, a trusted height, a valid header and enough trusted signers', () => {
  const [a, b] = withClients();
  const [trusted, next] = [a.seen, b.chain.snapshot()];
  const valid = updateOf(a.clientId, trusted, next);
  const otherRevision = { ...trusted, height: { ...trusted.height, revisionNumber: 7n } };
  assert.equal(a.chain.relay({ ...valid, clientId: '07-tendermint-1' }), 'IBC_UNKNOWN');
  assert.equal(a.chain.relay(updateOf(a.clientId, next, b.chain.snapshot())), 'IBC_HEIGHT_UNKNOWN');
  assert.equal(a.chain.relay(updateOf(a.clientId, otherRevision, next)), 'IBC_HEIGHT_UNKNOWN');
  assert.equal(a.chain.relay({ ...valid, clientMessage: undefined }), 'IBC_HEADER_INVALID');
  assert.equal(a.chain.relay(updateOf(a.clientId, trusted, a.chain.snapshot())), 'IBC_HEADER_INVALID');
  b.chain.signers = [testKey(9)];
  assert.equal(a.chain.relay(updateOf(a.clientId, trusted, b.chain.snapshot())), 'IBC_NOT_ENOUGH_TRUST');
  assert.equal(heightsOf(a).length, 1);
  assert.equal(a.chain.relay(valid, valid), 'ok');
  assert.deepEqual([stateOf(a).latestHeight!.revisionHeight, heightsOf(a).length], [next.height.revisionHeight, 2]);
});

test('an update for an earlier height fills the gap and keeps the latest height', () => {
  const [a, b] = withClients();
  const [trusted, middle] = [a.seen, b.chain.snapshot()];
  a.sync().must(updateOf(a.clientId, trusted, middle));
  assert.deepEqual([stateOf(a).latestHeight!.revisionHeight, heightsOf(a).length], [a.seen.height.revisionHeight, 3]);
});

test('a conflicting header freezes the client, whether the true one came in an earlier block or transaction', () => {
  const forgeries = [
    (height: bigint, timeMs: bigint) => ({ height, timeMs, values: { forged: Uint8Array.of(1) } }),
    (height: bigint, timeMs: bigint) => ({ height: height - 1n, timeMs }),
    (height: bigint, timeMs: bigint) => ({ height: height + 1n, timeMs }),
  ];
  for (const forge of forgeries) {
    for (const isSameBlock of [false, true]) {
      const [a, b] = withClients();
      const trusted = a.seen;
      b.chain.do();
      const honest = ibcOf([a.update()]);
      const forged = updateOf(a.clientId, trusted, b.chain.snapshot(forge(b.chain.height, b.chain.timestamp_ms)));
      if (!isSameBlock) a.chain.do(honest);
      // The message after the freeze is skipped, so it cannot undo it.
      const codes = a.chain.do(honest, ibcOf([forged, a.connectionInit()]), ibcOf([a.connectionInit()]));
      assert.deepEqual(codes, ['ok', 'ok', 'IBC_CLIENT_FROZEN']);
      assert.deepEqual([stateOf(a).frozenHeight!.revisionHeight, a.chain.created, heightsOf(a).length], [1n, [], 2]);
    }
  }
});

test('each update deletes up to two expired states, also within one block', () => {
  const [a] = withClients();
  const oldest = a.seen;
  for (let i = 0; i < 6; i++) a.sync();
  a.chain.clock.nowMs += TRUSTING_MS / 2n;
  a.sync();
  a.chain.clock.nowMs += TRUSTING_MS / 2n;
  assert.equal(a.chain.relay(updateOf(a.clientId, oldest, a.other.chain.snapshot())), 'IBC_CLIENT_EXPIRED');
  assert.equal(heightsOf(a.sync()).length, 8 - 2 + 1);
  assert.ok(!heightsOf(a).includes(consensusStateKey(a.clientId, oldest.height)));
  assert.deepEqual(a.chain.do(ibcOf([a.update(), a.update()]), ibcOf([a.update()])), ['ok', 'ok']);
  assert.equal(heightsOf(a).length, 5);
});

test('only the recovery address replaces an expired client, and its channel works again at once', () => {
  const [a, b] = withChannel();
  const packet = b.send({ timeoutNs: 2n ** 64n - 1n });
  const recover = (...ids: [string, string]) => a.chain.do(ibcOf([recoverOf(...ids)], OWNER))[0];
  const stale = a.must(createClientOf(a.seen));
  assert.equal(recover(a.clientId, stale), 'IBC_STATE');
  for (const substitute of ['07-tendermint-2', '07-tendermint-3']) {
    const old = a.seen;
    a.chain.clock.nowMs += TRUSTING_MS;
    assert.equal(a.chain.relay(a.update()), 'IBC_CLIENT_EXPIRED');
    assert.deepEqual(a.chain.do(a.transferOf()), ['IBC_CLIENT_EXPIRED']);
    assert.deepEqual(
      [recover(a.clientId, stale), recover(a.clientId, substitute)],
      ['IBC_CLIENT_EXPIRED', 'IBC_UNKNOWN'],
    );
    const recovery = [createClientOf(a.seen), recoverOf(a.clientId, substitute)];
    const codes = a.chain.do(
      ibcOf(recovery, RELAYER),
      ibcOf(recovery, OWNER),
      ibcOf([a.update(), a.receive(packet)]),
      a.transferOf(),
      ibcOf([updateOf(a.clientId, old, a.seen)]),
    );
    assert.deepEqual(codes, ['NOT_OWNER', 'ok', 'ok', 'ok', 'IBC_HEIGHT_UNKNOWN']);
  }
  assert.ok([...a.chain.values.token.keys()].some((key) => key.startsWith(`balance/${BOB.hex}/`)));
  a.sync().send();
});
