import { formatAmount, parseAmount } from '../encoding/amounts.ts';
import { decodeCanonical, defineFormat, encodeCanonical, ensure } from '../encoding/canonical.ts';
import { HASH_BYTES, MAX_VALUE_BYTES } from '../encoding/sizes.ts';
import { EpochSchema } from '../gen/state_pb.ts';
import { isAddressSet } from './groups/group.ts';

export interface Weight {
  /** A validator's 20 bytes. */
  readonly address: Uint8Array;
  readonly weight: bigint;
}

/** The run of blocks that the next block belongs to, and who leads it. Each list is ordered by address, without zeros. */
export interface Epoch {
  readonly number: bigint;
  readonly lastHeight: bigint;
  /** 32 bytes. Empty in epoch 0, whose only block has the leaders of the earlier protocol version. */
  readonly seed: Uint8Array;
  /** Fixed an epoch before the seed was drawn. Empty in epoch 0. */
  readonly leaders: readonly Weight[];
  readonly nextLeaders: readonly Weight[];
  /** The uPOKT that count towards each validator's stake, beside its own. */
  readonly delegated: readonly Weight[];
}

/** The only key of the trie `epoch`. */
export const EPOCH_KEY: Uint8Array = /* @__PURE__ */ new TextEncoder().encode('current');

const EPOCH = defineFormat(EpochSchema, 'epoch', 'STATE', MAX_VALUE_BYTES);

interface WireWeight {
  address: Uint8Array;
  weight: string;
}

export function encodeEpoch({ number, lastHeight, seed, leaders, nextLeaders, delegated }: Epoch): Uint8Array {
  return encodeCanonical(EpochSchema, {
    number,
    lastHeight,
    seed,
    leaders: writeWeights(leaders),
    nextLeaders: writeWeights(nextLeaders),
    delegated: writeWeights(delegated),
  });
}

/** @throws STATE_*, AMOUNT_INVALID */
export function decodeEpoch(bytes: Uint8Array): Epoch {
  const { number, lastHeight, seed, leaders, nextLeaders, delegated } = decodeCanonical(EPOCH, bytes);
  ensure(seed.length === (number === 0n ? 0 : HASH_BYTES), 'STATE', 'seed', 'must be 32 bytes, or empty in epoch 0');
  ensure((leaders.length === 0) === (number === 0n), 'STATE', 'leaders', 'must be empty in epoch 0 only');
  ensure(nextLeaders.length > 0, 'STATE', 'next_leaders', 'is missing');
  return {
    number,
    lastHeight,
    seed,
    leaders: readWeights('leaders', leaders),
    nextLeaders: readWeights('next_leaders', nextLeaders),
    delegated: readWeights('delegated', delegated),
  };
}

function writeWeights(weights: readonly Weight[]): WireWeight[] {
  return weights.map(({ address, weight }) => ({ address, weight: formatAmount(weight) }));
}

function readWeights(field: string, wire: readonly WireWeight[]): Weight[] {
  const weights = wire.map(({ address, weight }) => ({ address, weight: parseAmount(weight) }));
  const isValid = isAddressSet(weights.map(({ address }) => address)) && weights.every(({ weight }) => weight > 0n);
  ensure(isValid, 'STATE', field, 'must be ascending addresses with weights above 0');
  return weights;
}
