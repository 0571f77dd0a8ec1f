import assert from 'node:assert/strict';
import { test } from 'node:test';
import { toHex } from '#chain/encoding/hex.ts';
import { hasCode } from '#runtime/errors.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { FRAME_FILL_BYTES } from '../send-queue.ts';
import {
  decodeBroadcastDetail,
  type Envelope,
  EnvelopeDecoder,
  EnvelopeEncoder,
  encodeBroadcastDetail,
  envelope,
} from './envelope.ts';
import { FairQueue } from './fair-queue.ts';

const carrying = (bytes: number, fill: number): Envelope =>
  envelope('message', { message: new Uint8Array(bytes).fill(fill) });
const asText = ({ kind, addresses, detail, message }: Envelope): string =>
  [kind, ...[...addresses, detail, message].map(toHex)].join();

test('envelopes survive their encoding, and other bytes are decoded or refused with a code', async () => {
  const fields = fc.record({
    addresses: fc.array(fc.uint8Array({ minLength: 20, maxLength: 20 })),
    detail: fc.uint8Array(),
    message: fc.uint8Array(),
  });
  await fc.assert(
    fc.property(fc.constantFrom('send', 'view', 'refusal'), fields, fc.uint8Array(), (kind, values, noise) => {
      const item = envelope(kind, values);
      assert.equal(asText(new EnvelopeDecoder().decode(new EnvelopeEncoder().encode(item))!), asText(item));
      try {
        new EnvelopeDecoder().decode(noise);
      } catch (error) {
        assert.ok(hasCode(error, 'FRAME_MALFORMED'));
      }
    }),
  );
  assert.equal(decodeBroadcastDetail(envelope('broadcast', {}).detail), undefined);
  for (const certificate of [null, Buffer.from([7])]) {
    assert.deepEqual(decodeBroadcastDetail(encodeBroadcastDetail(certificate)), certificate);
  }
});

test('a block crosses a link once, and a repeat that overtakes it is dropped', () => {
  const [encoder, decoder] = [new EnvelopeEncoder(), new EnvelopeDecoder()];
  const [first, repeat] = [0, 1].map(() => encoder.encode(carrying(100_000, 1)));
  assert.ok(repeat!.length < 20);
  assert.equal(decoder.decode(repeat!), null);
  decoder.decode(first!);
  assert.equal(asText(decoder.decode(repeat!)!), asText(carrying(100_000, 1)));
});

test('a source that floods a link loses only its own envelopes, and delays no other', () => {
  const queue = new FairQueue({ maxMessages: 1_000, maxBytes: 1_000_000 });
  let dropped = 0;
  for (let index = 0; index < 50; index++) dropped += queue.push('blocks', carrying(400_000, 1));
  for (let index = 0; index < 5_000; index++) dropped += queue.push('votes', carrying(500, 2));
  assert.equal(dropped, 48 + 4_000);
  queue.push('honest', carrying(200, 3));
  queue.push('leader', carrying(400_000, 4));
  const fills = (acceptsLarge: boolean) => queue.take(acceptsLarge).map(({ message }) => message[0]);
  const first = fills(true);
  assert.deepEqual(first.slice(0, 3), [1, 2, 3]);
  assert.ok(first.length * 500 < 2 * FRAME_FILL_BYTES);
  assert.deepEqual(new Set(fills(false)), new Set([2]));
  assert.deepEqual(
    fills(true).filter((fill) => fill !== 2),
    [4],
  );
});
