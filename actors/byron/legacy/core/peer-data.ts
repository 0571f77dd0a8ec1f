import { CborReader } from '#actors/byron/chain/cbor-reader.ts';
import { embedded, head, join, record, uint } from '#actors/byron/chain/cbor-writer.ts';
import { CodedError } from '#runtime/errors.ts';
import { equalBytes } from '#wasm/bytes.ts';
import {
  BLOCK_MESSAGE_BYTES,
  decode,
  HEADER_MESSAGE_BYTES,
  REQUEST_BYTES,
  TRANSACTION_MESSAGE_BYTES,
} from './messages.ts';

/** cardano-sl's peer data lists about 20 conversations in each direction, in 350 bytes. */
export const PEER_DATA_BYTES = 2_048;
/** Old nodes do not compare it. */
const BLOCK_VERSION = [0, 2, 0];

/**
 * The supported conversations, by ascending code. The opener sends messages of type `code`, of at most `sendBytes`, and
 * receives those of type `replyCode`, of at most `replyBytes`. Old nodes send no update, SSC or delegation messages to
 * a peer that does not list them.
 */
export const CONVERSATIONS = {
  getHeaders: { code: 4, replyCode: 5, sendBytes: REQUEST_BYTES, replyBytes: BLOCK_MESSAGE_BYTES },
  announce: { code: 5, replyCode: 4, sendBytes: HEADER_MESSAGE_BYTES, replyBytes: REQUEST_BYTES },
  getBlocks: { code: 6, replyCode: 7, sendBytes: REQUEST_BYTES, replyBytes: BLOCK_MESSAGE_BYTES },
  subscribeWithoutKeepAlive: { code: 13, replyCode: 0, sendBytes: REQUEST_BYTES, replyBytes: 0 },
  subscribe: { code: 14, replyCode: 0, sendBytes: REQUEST_BYTES, replyBytes: 0 },
  stream: { code: 15, replyCode: 16, sendBytes: REQUEST_BYTES, replyBytes: BLOCK_MESSAGE_BYTES },
  offerTransaction: { code: 37, replyCode: 94, sendBytes: TRANSACTION_MESSAGE_BYTES, replyBytes: REQUEST_BYTES },
  requestTransaction: { code: 94, replyCode: 37, sendBytes: REQUEST_BYTES, replyBytes: TRANSACTION_MESSAGE_BYTES },
} as const;

export type ConversationKind = keyof typeof CONVERSATIONS;

const ANSWERED = Object.keys(CONVERSATIONS) as ConversationKind[];
const OPENED = ANSWERED.filter((kind) => kind !== 'subscribeWithoutKeepAlive' && kind !== 'requestTransaction');

export function kindOfCode(code: number): ConversationKind | undefined {
  return ANSWERED.find((kind) => CONVERSATIONS[kind].code === code);
}

/** This node's peer data: its network, and the conversations that it answers and opens. */
export function encodePeerData(magic: number, answered: readonly ConversationKind[] = ANSWERED): Uint8Array {
  return record(encodeMagic(magic), record(...BLOCK_VERSION.map(uint)), encodeSpecs(answered), encodeSpecs(OPENED));
}

/** Returns the conversations that the peer answers. @throws PEER_PROTOCOL, or PEER_REFUSED for another network */
export function decodePeerData(bytes: Uint8Array, magic: number): ReadonlySet<ConversationKind> {
  const { theirs, answered } = decode({ name: 'peer data', read: readPeerData }, bytes);
  if (equalBytes(theirs, encodeMagic(magic))) return answered;
  const shown = (theirs[0] as number) >> 5 === 0 ? ` ${new CborReader(theirs).uint()}` : '';
  const message = `the peer belongs to another network: its protocol magic${shown} differs from ${magic}`;
  throw new CodedError('PEER_REFUSED', message);
}

function readPeerData(reader: CborReader) {
  reader.record(4);
  const theirs = reader.value();
  reader.skip();
  const answered = new Set<ConversationKind>();
  for (let left = reader.map(); left > 0; left--) {
    const kind = kindOfCode(reader.small());
    if (kind !== undefined) answered.add(kind);
    reader.skip();
  }
  reader.skip();
  return { theirs, answered };
}

/** The magic is a signed 32-bit number here. */
function encodeMagic(magic: number): Uint8Array {
  const signed = magic | 0;
  return signed < 0 ? head(1, -1 - signed) : uint(signed);
}

function encodeSpecs(kinds: readonly ConversationKind[]): Uint8Array {
  const specs = kinds.map((kind) => CONVERSATIONS[kind]);
  const entries = specs.flatMap(({ code, replyCode }) => [uint(code), record(uint(0), embedded(uint(replyCode)))]);
  return join(head(5, specs.length), ...entries);
}
