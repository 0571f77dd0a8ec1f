import { CborReader } from '#actors/byron/chain/cbor-reader.ts';
import { blob, embedded, record, text, uint } from '#actors/byron/chain/cbor-writer.ts';
import { eraName } from '#actors/byron/chain/eras.ts';
import { HASH_BYTES } from '#actors/byron/chain/hashes.ts';
import type { MempoolItem } from '#actors/byron/storage/protocol.ts';

const BYRON = 0;
const TRANSACTION = 0;
const KIND_MAX = 3;

/**
 * How a peer encodes transactions and their ids. Haskell nodes include the kind, `[0, [0, transaction]]`. Some
 * third-party clients encode Byron like the later eras, `[0, 24(transaction)]`. Neither reads the other encoding.
 */
export type TxEncoding = 'kind' | 'embedded';

/** The encoding that the peer of a connection used last. */
export interface PeerEncoding {
  form: TxEncoding;
  /** Whether ids were offered on this connection, and whether the peer has shown that it can read them. */
  offer?: 'sent' | 'understood';
}

/** The id of an item of a mempool. */
export interface ItemId {
  readonly kind: number;
  readonly id: Uint8Array;
}

/** An item of a later era. */
export interface LaterEraItem {
  readonly era: number;
}

export function encodeId({ kind, id }: ItemId, form: TxEncoding): Uint8Array {
  return record(uint(BYRON), form === 'kind' ? record(uint(kind), blob(id)) : blob(id));
}

export function isByronId(content: Uint8Array): boolean {
  const reader = new CborReader(content);
  reader.record(2);
  return reader.small() === BYRON;
}

export function decodeId(content: Uint8Array): ItemId & { readonly form: TxEncoding } {
  return decoded(content, (reader) => {
    reader.small(BYRON);
    if (major(reader) === 2) return { kind: TRANSACTION, id: reader.blob(HASH_BYTES), form: 'embedded' };
    reader.record(2);
    return { kind: reader.small(KIND_MAX), id: reader.blob(HASH_BYTES), form: 'kind' };
  });
}

export function encodeItem({ kind, bytes }: MempoolItem, form: TxEncoding): Uint8Array {
  return record(uint(BYRON), form === 'kind' ? record(uint(kind), bytes) : embedded(bytes));
}

/** Decodes a transaction with its witnesses, a certificate, a proposal or a vote, keeping its original bytes. */
export function decodeItem(
  content: Uint8Array,
): { readonly item: MempoolItem; readonly form: TxEncoding } | LaterEraItem {
  return decoded(content, (reader) => {
    const era = reader.small();
    if (era !== BYRON) {
      reader.skip();
      return { era };
    }
    if (major(reader) === 6) {
      reader.tag(24n);
      return { item: { kind: TRANSACTION, bytes: reader.blob() }, form: 'embedded' };
    }
    reader.record(2);
    return { item: { kind: reader.small(KIND_MAX), bytes: reader.value() }, form: 'kind' };
  });
}

/** Encodes the published rejection for an item of a later era. */
export function eraMismatch({ era }: LaterEraItem): Uint8Array {
  const named = (index: number): Uint8Array => record(uint(index), text(eraName(index)));
  return record(named(era), named(BYRON));
}

function decoded<T>(content: Uint8Array, read: (reader: CborReader) => T): T {
  const reader = new CborReader(content);
  reader.record(2);
  const value = read(reader);
  reader.end();
  return value;
}

function major(reader: CborReader): number {
  return (reader.bytes[reader.at] ?? 0) >> 5;
}
