import { encodeUint64 } from '../../encoding/bigint.ts';
import { decodeCanonical, defineFormat, encodeCanonical, ensure, isUint64 } from '../../encoding/canonical.ts';
import { HASH_BYTES } from '../../encoding/sizes.ts';
import { SessionStartSchema } from '../../gen/state_pb.ts';

export interface SessionParam {
  readonly name: string;
  readonly value: string;
}

/** A session. It stays in the state until its last claim can be settled. */
export interface SessionStart {
  /** Its first block. */
  height: bigint;
  number: bigint;
  /** Its length in blocks. */
  blocks: bigint;
  /** Hash of the block before it. */
  seed: Uint8Array;
  /** The hash of the block before its proof window, which seeds the draw. Empty until then. */
  proofSeed: Uint8Array;
  /** The parameters that it began with, by ascending name. Empty in protocol version 1. */
  params: SessionParam[];
}

const SESSION_START = defineFormat(SessionStartSchema, 'start of a session', 'STATE', 8_192);

/** The value of a session in its trie. @throws STATE_MALFORMED */
export function encodeSessionStart(session: SessionStart): Uint8Array {
  check(session);
  return encodeCanonical(SessionStartSchema, session);
}

/** Reads what encodeSessionStart wrote. @throws STATE_* */
export function decodeSessionStart(bytes: Uint8Array): SessionStart {
  const { height, number, blocks, seed, proofSeed, params } = decodeCanonical(SESSION_START, bytes);
  const session = {
    height,
    number,
    blocks,
    seed,
    proofSeed,
    params: params.map(({ name, value }) => ({ name, value })),
  };
  check(session);
  return session;
}

/** The session's trie key: its height in 8 big-endian bytes, so that keys sort by height. */
export function sessionKey(height: bigint): Uint8Array {
  return encodeUint64(height);
}

function check({ height, number, blocks, seed, proofSeed }: SessionStart): void {
  ensure(isUint64(height) && isUint64(number), 'STATE', 'height', 'must be from 0 to 2^64 - 1');
  ensure(isUint64(blocks) && blocks > 0n, 'STATE', 'blocks', 'must be above 0');
  ensure(seed.length === HASH_BYTES, 'STATE', 'seed', 'must be 32 bytes');
  ensure(proofSeed.length === 0 || proofSeed.length === HASH_BYTES, 'STATE', 'proof_seed', 'must be 32 bytes or none');
}
