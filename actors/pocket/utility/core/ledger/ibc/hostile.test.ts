import assert from 'node:assert/strict';
import { test } from 'node:test';
import { create } from '@bufbuild/protobuf';
import { BinaryWriter, WireType } from '@bufbuild/protobuf/wire';
import { createClientOf, escrowAt, withChannel } from '#actors/pocket/utility/testing/ibc/endpoint.ts';
import { ibcOf, OWNER } from '#actors/pocket/utility/testing/ibc/ibc-chain.ts';
import { isSparse } from '#chain/encoding/density.ts';
import { MsgRecoverClientSchema } from '#chain/gen/ibc/client_pb.ts';
import { BlockIDFlag, ValidatorSetSchema } from '#chain/gen/ibc/cometbft_pb.ts';
import { ClientStateSchema, ConsensusStateSchema, HeaderSchema } from '#chain/gen/ibc/tendermint_pb.ts';
import { PROOF_SPECS } from '#chain/ibc/ics23/specs.ts';
import { verifyNonMembership } from '#chain/ibc/ics23/verify.ts';
import { type Packed, pack, packIbcMessage, unpack } from '#chain/ibc/messages.ts';
import { encodeAck } from '#chain/ibc/packet.ts';
import { ifWellFormed } from '#chain/ibc/testing/mutations.ts';
import { decodeMessage } from '#chain/transactions/message-codecs.ts';
import * as fc from '#runtime/testing/fast-check.ts';

/** Of about 600. */
const VARIANTS = 120;

/** The values that a field could have instead of this one, with one change at any depth. */
function variantsOf(value: unknown): unknown[] {
  if (typeof value === 'bigint') return [0n, value + 1n, -1n, 2n ** 63n - 1n, 2n ** 64n - 1n];
  if (typeof value === 'number') return [0, -1, 2 ** 31 - 1];
  if (typeof value === 'string') return ['', '\0', value.replace(/\d+$/, (number) => `${Number(number) + 1}`)];
  if (value instanceof Uint8Array) return [new Uint8Array(), value.subarray(1), new Uint8Array(20_000)];
  if (Array.isArray(value)) {
    return [[], [...value, ...value], ...variantsOf(value[0]).flatMap((one) => (one ? [value.with(0, one)] : []))];
  }
  if (typeof value !== 'object' || value === null) return [];
  for (const schema of [HeaderSchema, ClientStateSchema, ConsensusStateSchema]) {
    const inner = unpack(schema, value as Packed);
    if (inner !== null) return [undefined, ...changesOf(inner).flatMap(encodable((one) => pack(schema, one)))];
  }
  return [undefined, ...changesOf(value)];
}

function changesOf<T extends object>(message: T): T[] {
  const fields = Object.entries(message).filter(([name]) => name !== '$typeName');
  return fields.flatMap(([name, field]) => variantsOf(field).map((other) => ({ ...message, [name]: other })));
}

/** Leaves out what does not fit its field, such as a negative uint64. */
function encodable<T>(encode: (value: T) => Packed): (value: T) => Packed[] {
  return (value) => {
    try {
      return [encode(value)];
    } catch {
      return [];
    }
  };
}

test('a message that the mempool admits has a result, whatever its fields and its position in the block', async () => {
  const [a, b] = withChannel();
  const [sent, late, incoming] = [
    a.send(),
    a.send({ timeoutNs: a.transferOf().timeoutNs - 995n * 10n ** 9n }),
    b.send(),
  ];
  b.must(b.update(), b.receive(sent));
  for (let i = 0; i < 5; i++) b.chain.do();
  a.sync();
  const valid = [
    ...[a.receive(incoming), a.acknowledge(sent, encodeAck(null)), a.timeOut(late)],
    ...[a.connectionInit(), a.connectionTry(), a.connectionAck(), a.connectionConfirm()],
    ...[a.channelInit(), a.channelTry(), a.channelAck(), a.channelConfirm()],
    ...[createClientOf(a.seen), a.update()],
    create(MsgRecoverClientSchema, { subjectClientId: a.clientId, substituteClientId: '07-tendermint-1' }),
  ];
  const { supply } = a.chain;
  const variants = valid.flatMap(changesOf).flatMap(encodable(packIbcMessage)).flatMap(ifWellFormed);
  const [sample] = await fc.sample(fc.shuffledSubarray(variants, { minLength: VARIANTS, maxLength: VARIANTS }), {
    numRuns: 1,
  });
  const transactions = [...sample!, ...valid].map((one) => ibcOf([one], OWNER));
  // Small blocks, because another message may read a key that this one lacks.
  while (transactions.length > 0) a.chain.do(...transactions.splice(0, 4));
  // One packet was delivered and one was refunded, each once.
  assert.deepEqual([a.chain.supply, escrowAt(a)], [supply, 100n]);
});

test('a header, proof or transaction of many empty entries is refused before it is decoded', () => {
  const field = (number: number, content: Uint8Array) =>
    new BinaryWriter().tag(number, WireType.LengthDelimited).bytes(content).finish();
  const empties = (number: number) => Buffer.alloc(250_000, field(number, new Uint8Array()));
  const header = { ...pack(HeaderSchema, {}), value: field(2, empties(1)) };
  assert.equal(unpack(HeaderSchema, header), null);
  const path = [new Uint8Array(1), new Uint8Array(1)] as const;
  const proof = Buffer.concat([field(1, field(1, empties(4))), field(1, new Uint8Array())]);
  assert.throws(() => verifyNonMembership(PROOF_SPECS.potoroo, new Uint8Array(32), path, proof), /not a canonical/);
  assert.throws(() => decodeMessage('utility.MessageIbc', empties(1)), /too many entries/);
  // The decoder would read the length as a number, and what follows as fields.
  assert.equal(isSparse(ValidatorSetSchema, field(3, empties(1))), false);
});

test('the densest honest header is decoded', () => {
  const validator = { address: new Uint8Array(20), pubKey: { ed25519: new Uint8Array(32) }, votingPower: 1n };
  const absent = { blockIdFlag: BlockIDFlag.BLOCK_ID_FLAG_ABSENT, timestamp: { seconds: -62_135_596_800n } };
  const signedHeader = { commit: { signatures: new Array(1_000).fill(absent) } };
  const header = pack(HeaderSchema, { signedHeader, validatorSet: { validators: new Array(1_000).fill(validator) } });
  assert.notEqual(unpack(HeaderSchema, header), null);
});
