import type { Connection, RequestOptions } from '../../actors/pocket/api/client/connection.ts';
import { checkArgument } from '../../actors/pocket/api/client/errors.ts';
import { getGenesis } from '../../actors/pocket/api/routes/node.ts';
import { proveAccount } from '../../actors/pocket/api/routes/proofs.ts';
import { toHex } from '../../actors/pocket/chain/encoding/hex.ts';
import { parseGenesis } from '../../actors/pocket/chain/genesis/parse-genesis.ts';
import { parseStateProof } from '../../actors/pocket/chain/state/proofs/parse-state-proof.ts';
import { type StateProof, type Trust, trustGenesis } from '../../actors/pocket/chain/state/proofs/state-proof.ts';
import { CodedError } from '../../runtime/errors.ts';
import { sha256 } from '../../wasm/hash/hash.ts';
import { type Hex, toBytes } from './arguments.ts';
import { followAndVerify } from './follow-validators.ts';
import { type QueryOptions, toJsonHeight } from './queries/options.ts';

/** parseStateProof validates a proof, with codes that name the fault. */
const ANY_JSON = { safeParse: (data: unknown) => ({ success: true, data }) as const };

export interface VerifyOptions extends QueryOptions {
  /** Rejects a proof of an earlier state, with which a node could hide a later transfer. */
  readonly minHeight?: bigint | number | undefined;
}

export interface VerifiedBalance {
  readonly amount: bigint;
  /** The height of the state that was proven. */
  readonly height: bigint;
  /** The time of that block, in ms since the epoch. */
  readonly timestampMs: number;
  /** The verified header. Pass it to the next call, which then verifies only later changes of the validator set. */
  readonly trust: Trust;
}

/**
 * Verifies that a proof is valid and about this account.
 * @param address 40 lower-case hex digits
 * @throws PROOF_*, LIGHT_*, QC_*
 */
export async function verifyBalance(
  node: Connection,
  proof: StateProof,
  address: string,
  trust: Trust,
  options?: RequestOptions,
): Promise<VerifiedBalance> {
  const { tree, key, value, header } = await followAndVerify(node, proof, trust, options);
  if (tree !== 'account' || toHex(key) !== address)
    throw new CodedError('PROOF_WRONG', 'The node returned a proof for a different account.');
  return {
    amount: value?.tree === 'account' ? value.account.amount : 0n,
    height: header.header.height,
    timestampMs: Number(header.header.timestamp_ms),
    trust: { kind: 'header', trusted: header },
  };
}

/** @param address 40 lower-case hex digits. @throws PROOF_*, LIGHT_*, QC_* */
export async function fetchVerifiedBalance(
  node: Connection,
  address: string,
  trust: Trust,
  options: VerifyOptions,
): Promise<VerifiedBalance> {
  checkArgument(['validators', 'block', 'header'].includes(trust?.kind), 'trust', 'a Trust, as trustGenesis returns');
  const wanted = toJsonHeight('height', options.height ?? 0);
  const minHeight = toJsonHeight('minHeight', options.minHeight ?? 0);
  const lowest = Math.max(minHeight, trust.kind === 'header' ? Number(trust.trusted.header.height) : 0);
  const isInsufficient = (result: unknown): boolean => wanted === 0 && Object(result).height < lowest;
  const json = await node.requestJson(proveAccount.path, { address, height: wanted }, ANY_JSON, {
    ...options,
    isInsufficient,
  });
  const verified = await verifyBalance(node, parseStateProof(json), address, trust, options);
  const { height } = verified;
  if (height >= minHeight && (wanted === 0 || height === BigInt(wanted))) return verified;
  const expected = height < minHeight ? `${minHeight} or later` : wanted;
  const message = `${node.url} proved the balance at height ${height}, not ${expected}. Retry, or use another node.`;
  throw new CodedError('PROOF_STALE', message, { height });
}

/** @throws GENESIS_HASH, GENESIS_* */
export async function fetchGenesisTrust(node: Connection, genesisHash: Hex, options?: RequestOptions): Promise<Trust> {
  const expected = toHex(toBytes('genesisHash', genesisHash));
  const bytes = await node.requestBytes(getGenesis.path, null, options);
  const found = toHex(sha256(bytes));
  if (found === expected) return trustGenesis(parseGenesis(new TextDecoder().decode(bytes)));
  const message = `The genesis file of ${node.url} has the SHA-256 ${found}, not ${expected}. Use a node of the right network.`;
  throw new CodedError('GENESIS_HASH', message, { expected, found });
}
