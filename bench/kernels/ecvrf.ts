import { randomBytes } from 'node:crypto';
import { publicKeyOf } from '#wasm/ed25519/ed25519.ts';
import { Ed25519Kernel } from '#wasm/ed25519/kernel.ts';
import type { VrfKernel } from '#wasm/ed25519/vrf-kernel.ts';
import * as noble from '#wasm/testing/plain-ecvrf.ts';
import { assertValid, compare, forEachOf } from './compare.ts';
import { builds } from './ed25519.ts';
import { type Row, type RowPlan, rowOf } from './row.ts';

/** Proofs per call. noble takes several milliseconds for each. */
const PROOFS = 4;
/** About the length of a beacon or election input. */
const INPUT_BYTES = 100;
const BASELINE = '@noble/curves';

const VERIFY = { id: 'ecvrf-verify', work: 'ECVRF verification of one proof of an unknown key', at_least: 10 };
const PROVE = { id: 'ecvrf-prove', work: 'one ECVRF proof, in constant time', at_least: 10 };

type Vrf = Pick<VrfKernel, 'prove' | 'verify'>;

export async function ecvrfRows(wanted: (id: string) => boolean): Promise<Row[]> {
  if (![VERIFY, PROVE].some(({ id }) => wanted(id))) return [];
  const items = Array.from({ length: PROOFS }, () => {
    const seed = new Uint8Array(randomBytes(32));
    const alpha = new Uint8Array(randomBytes(INPUT_BYTES));
    return { seed, alpha, publicKey: publicKeyOf(seed), proof: noble.vrfProve(seed, alpha) };
  });
  const implementations: [string, Vrf][] = [
    ...builds().map(([name, build]): [string, Vrf] => [name, new Ed25519Kernel(build).vrf]),
    [BASELINE, { prove: (seed, _publicKey, alpha) => noble.vrfProve(seed, alpha), verify: noble.vrfVerify }],
  ];
  const rows: Row[] = [];
  const row = async (plan: RowPlan, isCorrect: (vrf: Vrf, item: (typeof items)[number]) => boolean): Promise<void> => {
    if (!wanted(plan.id)) return;
    const candidates = implementations.map(([name, vrf]) =>
      forEachOf(name, items, (item) => assertValid(isCorrect(vrf, item))),
    );
    rows.push(rowOf(plan, await compare(candidates), BASELINE));
  };
  await row(VERIFY, (vrf, { publicKey, alpha, proof }) => vrf.verify(publicKey, alpha, proof) !== null);
  // The public key is derived each time, as `vrfProve` does.
  await row(
    PROVE,
    (vrf, { seed, alpha, proof }) => Buffer.compare(vrf.prove(seed, publicKeyOf(seed), alpha), proof) === 0,
  );
  return rows;
}
