import type { Connection } from '#api/client/connection.ts';
import { proveBond, proveDelegator, proveReferendum } from '#api/routes/proofs.ts';
import { fromHex, toHex } from '#chain/encoding/hex.ts';
import type { Proven, Trust } from '#chain/proofs/state-proof.ts';
import type { Bond } from '#chain/state/bond.ts';
import { entryLoss, shareValue } from '#chain/state/delegation/shares.ts';
import { referendumKey } from '#chain/state/referenda/referendum.ts';
import { referendumJson } from '#chain/state/referenda/referendum-json.ts';
import { invariant } from '#runtime/errors.ts';
import { toJsonHeight } from '../queries/options.ts';
import { toReferendumTerms } from '../queries/results.ts';
import type { Position } from '../queries/types.ts';
import { fetchProven, type Subject, toVerified } from './proof.ts';
import type { VerifiedDelegations, VerifiedReferendum, VerifyOptions } from './types.ts';

/** @param address 40 lower-case hex digits. @throws PROOF_*, LIGHT_*, QC_* */
export async function fetchVerifiedDelegations(
  node: Connection,
  address: string,
  trust: Trust,
  options: VerifyOptions,
): Promise<VerifiedDelegations> {
  const subject: Subject = { route: proveDelegator, request: { address }, tree: 'delegator', key: fromHex(address) };
  const proven = await fetchProven(node, subject, trust, options);
  const positions = proven.value?.tree === 'delegator' ? proven.value.delegator.positions : [];
  const delegations: Position[] = [];
  // One at a time, because a node serves few proofs at once.
  for (const { validator, shares, entries } of positions) {
    const bond = await fetchBond(node, validator, proven, options);
    delegations.push({
      validator: toHex(validator),
      shares,
      value: shareValue(bond, shares),
      entries: entries.map((entry) => ({
        amount: entry.amount,
        atRisk: entry.atRisk,
        releaseHeight: entry.release,
        slashed: entryLoss(bond, entry) > 0n,
      })),
    });
  }
  return { delegations, ...toVerified(proven) };
}

/** The bond must be from the delegator's block. An earlier one could hide a slash. */
async function fetchBond(
  node: Connection,
  validator: Uint8Array,
  { header }: Proven,
  options: VerifyOptions,
): Promise<Bond> {
  const subject: Subject = { route: proveBond, request: { address: toHex(validator) }, tree: 'bond', key: validator };
  const sameBlock: Trust = { kind: 'block', hash: header.hash };
  const { value } = await fetchProven(node, subject, sameBlock, { ...options, height: header.header.height });
  invariant(value?.tree === 'bond', 'every position has a bond');
  return value.bond;
}

/** @throws PROOF_*, LIGHT_*, QC_* */
export async function fetchVerifiedReferendum(
  node: Connection,
  id: bigint | number,
  trust: Trust,
  options: VerifyOptions,
): Promise<VerifiedReferendum> {
  const request = { id: toJsonHeight('id', id) };
  const subject: Subject = { route: proveReferendum, request, tree: 'referendum', key: referendumKey(BigInt(id)) };
  const proven = await fetchProven(node, subject, trust, options);
  const record = proven.value?.tree === 'referendum' ? proven.value.referendum : null;
  if (record?.kind !== 'referendum') return { referendum: null, ...toVerified(proven) };
  const json = referendumJson(record);
  const terms = toReferendumTerms({ ...json, submit_height: json.height, last_height: json.expiry_height });
  return { referendum: { ...terms, status: record.result === null ? 'voting' : 'passed' }, ...toVerified(proven) };
}
