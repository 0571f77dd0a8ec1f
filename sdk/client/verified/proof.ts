import type { Connection, RequestOptions } from '#api/client/connection.ts';
import { checkArgument } from '#api/client/errors.ts';
import { equalBytes } from '#chain/encoding/hex.ts';
import { parseProofResponse } from '#chain/proofs/parse-state-proof.ts';
import type { Proven, StateProof, Trust } from '#chain/proofs/state-proof.ts';
import { CodedError } from '#runtime/errors.ts';
import { followAndVerify } from '../follow-validators.ts';
import { atHeight, toJsonHeight } from '../queries/options.ts';
import type { Verified, VerifyOptions } from './types.ts';

/** parseProofResponse validates a proof, with codes that name the fault. */
const ANY_JSON = { safeParse: (data: unknown) => ({ success: true, data }) as const };

/** A value of the state, and the request for its proof. */
export interface Subject extends Pick<StateProof, 'tree' | 'key'> {
  readonly route: { readonly path: string };
  readonly request: object;
}

/** Verifies that a proof is valid and about this subject. @throws PROOF_*, LIGHT_*, QC_* */
export async function verifyProofOf(
  node: Connection,
  proof: StateProof,
  { tree, key }: Subject,
  trust: Trust,
  options?: RequestOptions,
): Promise<Proven> {
  const proven = await followAndVerify(node, proof, trust, options);
  if (proven.tree === tree && equalBytes(proven.key, key)) return proven;
  throw new CodedError('PROOF_WRONG', `The node returned a proof for a different ${tree}.`);
}

/** @throws PROOF_*, LIGHT_*, QC_* */
export async function fetchProven(
  node: Connection,
  subject: Subject,
  trust: Trust,
  options: VerifyOptions,
): Promise<Proven> {
  checkArgument(['validators', 'block', 'header'].includes(trust?.kind), 'trust', 'a Trust, as trustGenesis returns');
  const wanted = atHeight(options).height;
  const minHeight = toJsonHeight('minHeight', options.minHeight ?? 0);
  const lowest = Math.max(minHeight, trust.kind === 'header' ? Number(trust.trusted.header.height) : 0);
  const isInsufficient = (result: unknown): boolean => wanted === undefined && Object(result).height < lowest;
  const json = await node.requestJson(subject.route.path, { ...subject.request, height: wanted }, ANY_JSON, {
    ...options,
    isInsufficient,
  });
  const proven = await verifyProofOf(node, parseProofResponse(json), subject, trust, options);
  const { height } = proven.header.header;
  if (height >= minHeight && (wanted === undefined || height === BigInt(wanted))) return proven;
  const expected = height < minHeight ? `${minHeight} or later` : wanted;
  const message = `${node.url} proved the state at height ${height}, not ${expected}. Retry, or use another node.`;
  throw new CodedError('PROOF_STALE', message, { height });
}

export function toVerified({ header }: Proven): Verified {
  return {
    height: header.header.height,
    timestampMs: Number(header.header.timestamp_ms),
    trust: { kind: 'header', trusted: header },
  };
}
