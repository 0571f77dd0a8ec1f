import { isObject } from '#actors/pocket/relay/wire/json-text.ts';

/** A block's position in the chain. */
export interface BlockId {
  readonly number: bigint;
  readonly hash: string;
  readonly parentHash: string | null;
}

/** A block that a node must have. With a hash, it must also be on that block's branch. */
export interface MinBlock {
  readonly number: bigint;
  readonly hash?: string;
}

/** Reads a hex or decimal string, or a number. Returns null for anything else. */
export function parseBlockNumber(value: unknown): bigint | null {
  if (typeof value === 'number') return Number.isSafeInteger(value) && value >= 0 ? BigInt(value) : null;
  return typeof value === 'string' && /^(?:0x[0-9a-f]{1,16}|[0-9]{1,20})$/i.test(value) ? BigInt(value) : null;
}

/** Returns the hash in lowercase, or null unless the value is a hex string of at most 32 bytes. */
export function parseHash(value: unknown): string | null {
  return typeof value === 'string' && /^0x[0-9a-f]{1,64}$/i.test(value) ? value.toLowerCase() : null;
}

/** Reads a block or a header. Returns null for anything else. */
export function parseBlockId(block: unknown): BlockId | null {
  if (!isObject(block)) return null;
  const [number, hash] = [parseBlockNumber(block.number), parseHash(block.hash)];
  // A parent hash of zero links to nothing.
  const parentHash = Number(block.parentHash) === 0 ? null : parseHash(block.parentHash);
  return number === null || hash === null ? null : { number, hash, parentHash };
}

/** Reads a hex string only, as Ethereum's results are. */
export function parseQuantity(value: unknown): bigint | null {
  return typeof value === 'string' && value.startsWith('0x') ? parseBlockNumber(value) : null;
}

export function formatBlockNumber(number: bigint): string {
  return `0x${number.toString(16)}`;
}

/** Reads the result of a height probe: a block number, or the `status` of CometBFT or NEAR. */
export function parseHeight(result: unknown): bigint | null {
  return parseBlockNumber(
    isObject(result) && isObject(result.sync_info) ? result.sync_info.latest_block_height : result,
  );
}

/** The upper median, so that of two servicers the one that is ahead counts. Null for an empty list. */
export function medianHeight(heights: readonly bigint[]): bigint | null {
  return heights.toSorted((a, b) => Number(a - b))[heights.length >> 1] ?? null;
}
