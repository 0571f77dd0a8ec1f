import { isObject, type JsonObject } from '#actors/pocket/relay/wire/json-text.ts';
import { parseBlockNumber, parseHash } from '../../core/rpc/block-number.ts';

const FNV = { offset: 0x81_1c_9d_c5, prime: 0x01_00_01_93 };
const LOWER_CASE_BIT = 0x20;

export interface Log {
  /** The number and the hash of its block. */
  readonly number: bigint;
  readonly hash: string;
  /** Orders the logs of a block. Some chains count `logIndex` within each transaction. */
  readonly position: bigint | null;
  /** Of its content. Some chains give several logs the same position. */
  readonly checksum: number;
  readonly isRemoved: boolean;
  readonly text: string;
}

/** Returns null for a value that belongs to no block, such as a pending log. */
export function parseLog(log: unknown, text: string): Log | null {
  if (!isObject(log)) return null;
  const [number, hash] = [parseBlockNumber(log.blockNumber), parseHash(log.blockHash)];
  if (number === null || hash === null) return null;
  const index = parseBlockNumber(log.logIndex);
  const position = index === null ? null : ((parseBlockNumber(log.transactionIndex) ?? 0n) << 64n) + index;
  return { number, hash, position, checksum: checksumOf(log), isRemoved: log.removed === true, text };
}

/** FNV-1a. It ignores what differs between nodes: other members, the case of digits, and the form of empty values. */
function checksumOf({ transactionHash, address, topics, data }: JsonObject): number {
  let sum = FNV.offset;
  for (const hex of [transactionHash, address, topics, data].flat()) {
    if (typeof hex !== 'string' || hex === '0x') continue;
    for (let i = 0; i < hex.length; i++) sum = Math.imul(sum ^ (hex.charCodeAt(i) | LOWER_CASE_BIT), FNV.prime);
  }
  return sum;
}
