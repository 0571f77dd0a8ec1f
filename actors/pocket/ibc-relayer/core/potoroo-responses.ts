/** Converts a Potoroo node's responses. Each function throws if a value is malformed. */
import type { Checkpoint } from '#api/routes/checkpoints.ts';
import type { CommittedTx } from '#api/routes/transactions/transactions.ts';
import { fromHex } from '#chain/encoding/hex.ts';
import { MAX_IBC_TRANSACTION_BYTES } from '#chain/encoding/sizes.ts';
import { SignedHeaderSchema } from '#chain/gen/ibc/cometbft_pb.ts';
import { IBC_KEY } from '#chain/ibc/entries.ts';
import { ID_FORMATS } from '../config.ts';
import type { CommittedHeader, CreatedIds } from './chain.ts';
import { decodeResponse, invalidResponse, uint64 } from './untrusted.ts';

export interface Entry {
  readonly key: string;
  readonly value: Uint8Array;
  /** The block that wrote it. */
  readonly height: number;
}

export function toEntry({ key, value, height }: { key: string; value: string; height: number }): Entry {
  if (IBC_KEY.test(key) && value.length <= 2 * MAX_IBC_TRANSACTION_BYTES) return { key, value: fromHex(value), height };
  throw invalidResponse('an entry of the state is malformed');
}

export function toCommittedHeader(checkpoint: Checkpoint | undefined): CommittedHeader {
  const signed = decodeResponse(SignedHeaderSchema, fromHex(checkpoint?.signed_header ?? ''));
  if (signed.header === undefined) throw invalidResponse('it has no header');
  return signed as CommittedHeader;
}

export function toCreatedIds({ created = [] }: CommittedTx): CreatedIds {
  const find = (kind: keyof CreatedIds) => created.find((id) => ID_FORMATS[kind].test(id));
  return { client: find('client'), connection: find('connection'), channel: find('channel') };
}

/** The sequence or height at the end of a key. @throws IBC_ENDPOINT_INVALID */
export function lastNumber(key: string): bigint {
  const number = uint64.safeParse(key.split(/[/-]/).at(-1));
  if (number.success) return number.data;
  throw invalidResponse(`the key ${key} does not end in a number`);
}
