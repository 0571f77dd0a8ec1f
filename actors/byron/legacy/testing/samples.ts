import { headerOf } from '#actors/byron/chain/block.ts';
import { record, uint } from '#actors/byron/chain/cbor-writer.ts';
import { MAGIC, mainBlock } from '#actors/byron/chain/testing/fixtures.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import {
  blockMessage,
  type Codec,
  getBlocksMessage,
  getHeadersMessage,
  headersMessage,
  offerMessage,
  requestMessage,
  streamMessage,
  subscribeMessage,
} from '../core/messages.ts';
import { Multiplexer } from '../core/multiplexer.ts';
import { type ConversationKind, encodePeerData } from '../core/peer-data.ts';

export const HASH = new Uint8Array(32).fill(7);
const BLOCK = mainBlock({ previous: HASH, slot: 1n, number: 1n }).bytes;

interface Sample {
  readonly codec: Omit<Codec<unknown>, 'encode'>;
  readonly message: unknown;
  readonly bytes: Uint8Array;
}

function sample<T>(codec: Codec<T>, message: NoInfer<T>): Sample {
  return { codec, message, bytes: codec.encode(message) };
}

/** What the opener of each conversation sends. */
export const OPENERS: Readonly<Partial<Record<ConversationKind, readonly Sample[]>>> = {
  getHeaders: [sample(getHeadersMessage, { checkpoints: [HASH, HASH], to: HASH })],
  announce: [sample(headersMessage, [headerOf(BLOCK)])],
  getBlocks: [sample(getBlocksMessage, { from: HASH, to: HASH })],
  subscribe: [sample(subscribeMessage, 'subscribe'), sample(subscribeMessage, 'keepAlive')],
  stream: [
    sample(streamMessage, { type: 'start', checkpoints: [HASH], to: HASH, window: 2_048 }),
    sample(streamMessage, { type: 'update', window: 1_024 }),
  ],
  offerTransaction: [
    sample(offerMessage, { type: 'offer', id: HASH }),
    sample(offerMessage, { type: 'transaction', bytes: record(uint(1), uint(2)) }),
  ],
  requestTransaction: [
    sample(requestMessage, { type: 'request', id: HASH }),
    sample(requestMessage, { type: 'result', id: HASH, isAccepted: true }),
  ],
};
export const SAMPLES = [
  ...Object.values(OPENERS).flat(),
  sample(blockMessage, { type: 'block', bytes: BLOCK }),
  sample(blockMessage, { type: 'none' }),
  sample(blockMessage, { type: 'end' }),
];

export function multiplexer(): Multiplexer {
  return new Multiplexer({ magic: MAGIC, peerData: encodePeerData(MAGIC), firstNonce: 2n ** 64n - 2n });
}

/** The bytes of a peer that runs every conversation, one after the other. */
function recordOpener(): Uint8Array {
  const peer = multiplexer();
  for (const [kind, samples] of Object.entries(OPENERS) as [ConversationKind, Sample[]][]) {
    const conversation = peer.open(kind);
    peer.begin(conversation, kind);
    for (const { bytes } of samples) peer.send(conversation, bytes);
    peer.close(conversation);
  }
  return peer.takeOutput();
}
export const RECORDING = recordOpener();

/** Overwrites, inserts and deletes bytes, and truncates. The odd values start CBOR items of huge or unknown length. */
export function mutated(bytes: Uint8Array): fc.Arbitrary<Uint8Array> {
  const byte = fc.oneof(fc.nat(255), fc.constantFrom(0, 0x1b, 0x5a, 0x5b, 0x9b, 0x9f, 0xbf, 0xff));
  const edit = fc.tuple(fc.nat(bytes.length), fc.nat(3), fc.array(byte, { maxLength: 4 }));
  return fc
    .tuple(fc.array(edit, { minLength: 1, maxLength: 3 }), fc.option(fc.nat(bytes.length), { freq: 2 }))
    .map(([edits, end]) => {
      const result = [...bytes];
      for (const [at, removed, added] of edits) result.splice(at, removed, ...added);
      return Uint8Array.from(result.slice(0, end ?? undefined));
    });
}
