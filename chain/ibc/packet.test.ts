import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';
import { create } from '@bufbuild/protobuf';
import * as fc from '#runtime/testing/fast-check.ts';
import { nullIfInvalid } from '../encoding/invalid-data.ts';
import { PacketSchema } from '../gen/ibc/channel_pb.ts';
import {
  ackErrorOf,
  denomOf,
  encodeAck,
  encodeTransferData,
  packetCommitment,
  parseTransferData,
  voucherDenom,
} from './packet.ts';
import { mutations } from './testing/mutations.ts';

const DATA = { amount: 5n, denom: 'uatom', memo: 'é', receiver: 'r', sender: 's' };
const jsonOf = (changed: object) => Buffer.from(JSON.stringify({ ...DATA, amount: '5', ...changed }));

test('a voucher has the name that Cosmos chains give it', () => {
  // ATOM on Osmosis.
  assert.equal(
    voucherDenom('transfer/channel-0/uatom'),
    'ibc/27394FB092D2ECCD56123C74F36E4C1F926001CEADA9CA97EA622B25F41E5EB2',
  );
  assert.equal(denomOf('upokt', 'POKT'), 'upokt');
  assert.equal(denomOf('uacme', 'ACME'), 'upokt');
  assert.equal(denomOf('upokt', 'ACME'), voucherDenom('upokt'));
});

test('a commitment covers the timeouts and the hash of the data', () => {
  const timeoutHeight = { revisionNumber: 2n, revisionHeight: 3n };
  const packet = create(PacketSchema, { timeoutTimestamp: 1n, timeoutHeight, data: Buffer.from('x') });
  const numbers = Buffer.from('000000000000000100000000000000020000000000000003', 'hex');
  const expected = createHash('sha256').update(numbers).update(createHash('sha256').update('x').digest()).digest();
  assert.deepEqual(Buffer.from(packetCommitment(packet)), expected);
});

test('packet data is read in any key order, and only where Go reads it the same way', () => {
  assert.deepEqual(parseTransferData(Buffer.from('{"sender":"s", "receiver":"r","denom":"uatom","amount":"5"}')), {
    ...DATA,
    memo: '',
  });
  const amounts = ['0', '05', '+5', '0x5', '5.0', '5\n', '', 5, '1'.repeat(79)].map((amount) => ({ amount }));
  const denoms = ['', 'a\0', '\ud800', 'é'.repeat(513), null].map((denom) => ({ denom }));
  const others = [{ Amount: '9' }, { memo: null }, { sender: undefined }, { receiver: [] }];
  const texts = ['null', '[]', '"a"', `\ufeff${jsonOf({})}`].map((text) => Buffer.from(text));
  const latin1 = Buffer.from(jsonOf({}).toString(), 'latin1');
  for (const bytes of [...[...amounts, ...denoms, ...others].map(jsonOf), ...texts, latin1]) {
    assert.equal(parseTransferData(bytes), null, bytes.toString());
  }
});

test('an acknowledgement has exactly one of result and error', () => {
  assert.equal(Buffer.from(encodeAck(null)).toString(), '{"result":"AQ=="}');
  assert.deepEqual([encodeAck(null), Buffer.from('{"error": "ABCI code: 5"}')].map(ackErrorOf), [null, 'ABCI code: 5']);
  for (const text of ['', '{}', 'null', '\x01', '{"Error":"a"}', '{"error":null}', '{"result":"AQ==","error":"a"}']) {
    assert.throws(() => ackErrorOf(Buffer.from(text)), { code: 'IBC_ACK_INVALID' }, text);
  }
});

test('mutated data and acknowledgements are refused or read consistently', async () => {
  const property = fc.property(mutations(encodeTransferData(DATA)), mutations(encodeAck(null)), (bytes, ack) => {
    const data = parseTransferData(bytes);
    if (data !== null) assert.deepEqual(parseTransferData(encodeTransferData(data)), data);
    assert.notEqual(
      nullIfInvalid(() => ackErrorOf(ack)),
      false,
    );
  });
  await fc.assert(property, { numRuns: 500 });
});
