import type { Connection, RequestOptions } from '#api/client/connection.ts';
import { listValidatorChanges } from '#api/routes/proofs.ts';
import type { ResponseOf } from '#api/routes/route.ts';
import { decodeHeader } from '#chain/blocks/block.ts';
import { equalBytes, fromHex } from '#chain/encoding/hex.ts';
import { parseVoters } from '#chain/proofs/parse-state-proof.ts';
import {
  type Proven,
  type StateProof,
  type Trust,
  verifyCertifiedHeader,
  verifyStateProof,
} from '#chain/proofs/state-proof.ts';
import { CodedError, hasCode } from '#runtime/errors.ts';

type Page = ResponseOf<typeof listValidatorChanges>;

/** Changes that precede a trusted validator set cannot be verified, so a node could send them without end. */
const MAX_SKIPPED_CHANGES = 100_000;

/**
 * Verifies a proof. If the validator set has changed since the root of trust, it first fetches and verifies each header
 * that changed it. Nothing from the node is trusted.
 * @throws PROOF_*, LIGHT_*, QC_*, and the errors of Connection
 */
export async function followAndVerify(
  node: Connection,
  proof: StateProof,
  root: Trust,
  options?: RequestOptions,
): Promise<Proven> {
  let trust = root;
  try {
    const { height, valSetHash } = decodeHeader(proof.header);
    if (trust.kind === 'block' || equalBytes(valSetHash, trustedSetOf(trust))) return verifyStateProof(proof, trust);
    let skipped = 0;
    for await (const change of changesBelow(node, trustedHeightOf(trust) + 1n, height, options)) {
      const header = decodeHeader(change.header);
      const isEarlier = trust.kind === 'validators' && !equalBytes(header.valSetHash, trust.hash);
      if (header.height <= trustedHeightOf(trust) || (isEarlier && ++skipped > MAX_SKIPPED_CHANGES)) break;
      if (!isEarlier) trust = { kind: 'header', trusted: verifyCertifiedHeader(change, trust) };
    }
    return verifyStateProof(proof, trust);
  } catch (error) {
    if (!hasCode(error, 'LIGHT_VALIDATORS_UNKNOWN') && !hasCode(error, 'LIGHT_SET_CHANGED')) throw error;
    const { code, message, data } = error as CodedError;
    const trustedHeight = trustedHeightOf(trust);
    const fix = `${node.url} did not prove the changes of the validator set after height ${trustedHeight}. Use another node, or a later root of trust.`;
    throw new CodedError(code, `${message} ${fix}`, { ...data, trustedHeight });
  }
}

function trustedSetOf(trust: Trust): Uint8Array {
  return trust.kind === 'header' ? trust.trusted.header.nextValSetHash : trust.hash;
}

function trustedHeightOf(trust: Trust): bigint {
  return trust.kind === 'header' ? trust.trusted.header.height : 0n;
}

/** Yields the changes that a node reports, each with the set that it names as signers. */
async function* changesBelow(node: Connection, first: bigint, end: bigint, options: RequestOptions | undefined) {
  for (let from: bigint | number | null = first; from !== null && from < end;) {
    const page: Page = await fetchPage(node, from, options);
    if (page.changes.length === 0) return;
    let signers = page.validators;
    for (const { height, header, commit_qc, next_validators } of page.changes) {
      if (height >= end) return;
      yield { header: fromHex(header), commitQc: fromHex(commit_qc), validators: parseVoters(signers) };
      signers = next_validators;
    }
    from = page.next;
  }
}

function fetchPage(node: Connection, from: bigint | number, options: RequestOptions | undefined) {
  // The first page cannot be empty on a node that has the proof's block, and a later page was announced.
  const isInsufficient = (result: unknown): boolean => Object(result).changes?.length === 0;
  return node.call(listValidatorChanges, { from }, { ...options, isInsufficient });
}
