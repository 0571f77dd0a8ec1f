import { createReadStream } from 'node:fs';
import { parseNodeError } from '#api/client/node-error.ts';
import { decodeHeader } from '#chain/blocks/block.ts';
import { trustHeader } from '#chain/blocks/light-client.ts';
import { fromHex } from '#chain/encoding/hex.ts';
import { parseStateProof } from '#chain/proofs/parse-state-proof.ts';
import { type StateProof, type Trust, trustGenesis } from '#chain/proofs/state-proof.ts';
import { readGenesis } from '#config/genesis-file.ts';
import { CodedError, hasCode, toErrorRecord } from '#runtime/errors.ts';
import { decodeText, parseJson } from '#runtime/formats/text.ts';
import { parseHex32 } from '../terminal/arguments.ts';
import { usageError } from '../terminal/terminal.ts';

/** A proof for a thousand validators is about 1 MB. */
const MAX_PROOF_BYTES = 8_000_000;

/** Options that name the root of trust. */
export interface TrustFlags {
  genesis?: string | undefined;
  trustedHeader?: string | undefined;
  trustedHash?: string | undefined;
  validatorsHash?: string | undefined;
  networkId?: string | undefined;
}

/** Reads the root of trust from the options. @throws USAGE, FILE_UNUSABLE, GENESIS_*, PROOF_* */
export async function resolveTrust(flags: TrustFlags): Promise<Trust> {
  const { genesis, trustedHeader, trustedHash, validatorsHash, networkId } = flags;
  const given = [genesis, trustedHeader, trustedHash, validatorsHash].filter((one) => one !== undefined);
  if (given.length !== 1) {
    throw usageError(
      'specify what to trust: exactly one of --genesis, --trusted-header, --trusted-hash and --validators-hash',
    );
  }
  if (networkId !== undefined && validatorsHash === undefined) {
    throw usageError('--network-id requires --validators-hash: the other options already identify the network');
  }
  if (genesis !== undefined) return trustGenesis(readGenesis(genesis).genesis);
  if (trustedHash !== undefined) return { kind: 'block', hash: hashOf('--trusted-hash', trustedHash) };
  if (trustedHeader !== undefined) {
    const { header } = await readProof(trustedHeader);
    return { kind: 'header', trusted: trustHeader(decodeHeader(header)) };
  }
  const hash = hashOf('--validators-hash', validatorsHash!);
  return networkId === undefined ? { kind: 'validators', hash } : { kind: 'validators', hash, networkId };
}

function hashOf(option: string, text: string): Uint8Array {
  return fromHex(parseHex32(text, `${option} takes 64 hex digits`));
}

/**
 * Runs a verification of a height against the root of trust.
 * @throws what `verify` throws; if the validator set differs, the message says what to trust instead
 */
export function verifyWithAdvice<T>(height: bigint, trust: Trust, { genesis }: TrustFlags, verify: () => T): T {
  try {
    return verify();
  } catch (error) {
    const isOfOthers = hasCode(error, 'LIGHT_VALIDATORS_UNKNOWN') || hasCode(error, 'LIGHT_SET_CHANGED');
    if (!isOfOthers || trust.kind === 'block') throw error;
    const whose =
      genesis !== undefined
        ? 'those of the genesis file: the set has changed, or the proof is forged. Pass an earlier proof that you ' +
          'verified as --trusted-header, or a block hash from a trusted source as --trusted-hash'
        : 'those that you trust: the set has changed, or the proof is forged. First verify a proof of the height at ' +
          'which it changed, or pass a block hash from a trusted source as --trusted-hash';
    throw new CodedError(
      (error as CodedError).code,
      `the validators of height ${height} are not ${whose}`,
      { height },
      { cause: error },
    );
  }
}

/** @throws FILE_UNUSABLE, PROOF_*, and the node's errors */
export async function readProof(file: string): Promise<StateProof> {
  const source = { name: nameOf(file), code: 'PROOF_MALFORMED' };
  const json = parseJson(decodeText(await readBytes(file), source), source);
  const refusal = parseNodeError(json);
  if (refusal === null) return parseStateProof(json);
  const { code, message } = refusal;
  throw new CodedError(code, `${nameOf(file)} contains an error response from a node, not a proof: ${message}`);
}

/** @throws FILE_UNUSABLE, PROOF_TOO_LARGE */
async function readBytes(file: string): Promise<Uint8Array> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  try {
    for await (const chunk of file === '-' ? process.stdin : createReadStream(file)) {
      chunks.push(chunk);
      bytes += chunk.length;
      if (bytes > MAX_PROOF_BYTES) {
        throw new CodedError(
          'PROOF_TOO_LARGE',
          `${nameOf(file)} is too large to be a proof (more than ${MAX_PROOF_BYTES} bytes)`,
        );
      }
    }
  } catch (cause) {
    if (cause instanceof CodedError) throw cause;
    const reason = toErrorRecord(cause).message;
    throw new CodedError('FILE_UNUSABLE', `${nameOf(file)} cannot be read: ${reason}`, { path: file }, { cause });
  }
  return Buffer.concat(chunks);
}

function nameOf(file: string): string {
  return file === '-' ? 'standard input' : file;
}
