import { decodeHeader } from '#chain/blocks/block.ts';
import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import { isInvalidData } from '#chain/encoding/invalid-data.ts';
import {
  checkpointOf,
  decodeCheckpointSet,
  decodeSignedHeader,
  encodeSignedHeader,
  isCheckpointQuorum,
} from '#chain/ibc/checkpoint.ts';
import { votesOfCommit } from '#chain/ibc/checkpoint-vote.ts';
import { CodedError } from '#runtime/errors.ts';
import { verifyAll } from '#wasm/ed25519/ed25519.ts';
import type { Transaction } from '../database.ts';
import { HeightRows } from '../height-rows.ts';

interface CheckpointRow {
  readonly height: bigint;
  readonly signed_header: Uint8Array;
  /** Null if a row is missing. */
  readonly header: Uint8Array | null;
  readonly validators: Uint8Array | null;
  readonly next_validators: Uint8Array | null;
}

/** The heights above `from` whose stored checkpoint is not that of their block, or lacks a valid quorum. */
export async function* findIbcCheckpointFaults(tx: Transaction, from: bigint): AsyncGenerator<bigint> {
  const rows = await HeightRows.open<CheckpointRow>(
    tx,
    'ibc_checkpoint',
    `select height, signed_header, b.header, v.validators, n.validators as next_validators
      from ibc_checkpoint c left join v_blocks b using (height)
      left join ibc_validator_set v on v.hash = c.validators_hash left join ibc_validator_set n on n.hash = c.next_validators_hash
      where height > ${from} order by height`,
  );
  for (let height = await rows.next(); height !== null; height = await rows.next()) {
    const [row] = await rows.upTo(height);
    if (!isIntact(row!)) yield height;
  }
}

function isIntact({ signed_header: stored, header, validators, next_validators }: CheckpointRow): boolean {
  if (header === null || validators === null || next_validators === null) return false;
  try {
    const set = decodeCheckpointSet(validators);
    const checkpoint = checkpointOf(decodeHeader(header), set, decodeCheckpointSet(next_validators));
    const votes = votesOfCommit(decodeSignedHeader(stored).commit);
    const signatures = new Map(votes.map(({ address, signature }) => [toHex(address), signature]));
    if (!equalBytes(encodeSignedHeader(checkpoint, signatures), stored)) return false;
    const items = [...signatures].map(([address, signature]) => {
      return { publicKey: set.byAddress.get(address)!.pubKey!.ed25519, message: checkpoint.signBytes, signature };
    });
    return isCheckpointQuorum(set, signatures.keys()) && verifyAll(items);
  } catch (error) {
    // The protobuf library refuses damaged bytes with plain errors.
    if (error instanceof CodedError && !isInvalidData(error)) throw error;
    return false;
  }
}
