import { keccak_256 } from '@noble/hashes/sha3.js';
import { isObject, type JsonObject } from '#actors/pocket/relay/wire/json-text.ts';
import { fromHex, normalizeHex } from '#chain/encoding/hex.ts';

const BLOOM = /^0x[0-9a-f]{512}$/i;
const ADDRESS_OR_TOPIC = /^0x(?:[0-9a-f]{40}|[0-9a-f]{64})$/i;
const BLOOM_BITS = 2_048;
/** A filter with more values is not hashed. */
const MAX_VALUES = 256;

/** False if the header's `logsBloom` shows that no log of its block matches the filter. */
export function mayHaveLogs(header: unknown, { address, topics }: JsonObject): boolean {
  const text = isObject(header) ? header.logsBloom : undefined;
  if (typeof text !== 'string' || !BLOOM.test(text)) return true;
  const bloom = BigInt(text);
  if (bloom === 0n) return false;
  const criteria = [address, ...[topics].flat()].map((alternatives) => [alternatives].flat());
  if (criteria.flat().length > MAX_VALUES) return true;
  return criteria.every((values) => values.length === 0 || values.some((value) => mayContain(bloom, value)));
}

/** Each of the first three pairs of bytes of a value's hash selects one bit. */
function mayContain(bloom: bigint, value: unknown): boolean {
  if (typeof value !== 'string' || !ADDRESS_OR_TOPIC.test(value)) return true;
  const hash = keccak_256(fromHex(normalizeHex(value)));
  return [0, 2, 4].every((i) => (bloom >> BigInt((256 * hash[i]! + hash[i + 1]!) % BLOOM_BITS)) % 2n === 1n);
}
