import assert from 'node:assert/strict';
import type { Cluster } from '../harness/cluster.ts';

const ADDRESS = 'ab'.repeat(20);

/** A change to a valid spec, and what the refusal must say. */
const INVALID: readonly (readonly [spec: object, refusal: RegExp])[] = [
  [{ image: undefined }, /spec\.image: Required value/],
  [{ validators: 0 }, /spec\.validators: .*should be greater than or equal to 1/],
  [{ validators: 'four' }, /spec\.validators: .*must be of type integer/],
  [{ validator: 4 }, /unknown field "spec\.validator"/],
  [{ image: 'potoroo' }, /spec\.image: .*name a version or digest/],
  [{ image: 'potoroo:latest' }, /spec\.image: .*name a version or digest/],
  [{ image: 'registry.example:5000/potoroo' }, /spec\.image: .*name a version or digest/],
  [{ stake: '20 POKT' }, /spec\.stake: .*whole number of uPOKT/],
  [{ genesis: { chainId: 'my chain' } }, /spec\.genesis\.chainId: .*without spaces/],
  [{ genesis: { owner: `0x${ADDRESS}` } }, /spec\.genesis\.owner: .*40 hex digits/],
  [{ genesis: { blockIntervalMs: 5_000 } }, /spec\.genesis\.emptyBlockIntervalMs: .*at least blockIntervalMs/],
  [{ genesis: { accounts: [{ address: ADDRESS, amount: '1.5' }] } }, /accounts\[0\]\.amount: .*whole number of uPOKT/],
  [{ storage: { size: '20GB' } }, /spec\.storage\.size: .*such as 20Gi/],
  [{ storage: { accessMode: 'ReadWriteMany' } }, /spec\.storage\.accessMode: .*"ReadWriteOncePod"/],
  [{ resources: { limits: { memory: '1 GB' } } }, /spec\.resources\.limits\[memory\]: .*1Gi for memory/],
  [{ env: { 'log.level': 'debug' } }, /spec\.env: .*such as POTOROO_LOG__LEVEL/],
  [{ env: { POTOROO_DATABASE__URL: 'postgresql://db' } }, /spec\.env: .*remove POTOROO_HOME and/],
  [{ podAnnotations: { 'potoroo.dev/maintenance': 'true' } }, /spec\.podAnnotations: .*kubectl annotate/],
  [{ podLabels: { team: 'a b' } }, /spec\.podLabels\.team: .*should match/],
];

export async function checkInvalidResources({ api }: Cluster, namespace: string): Promise<void> {
  const path = `/apis/potoroo.dev/v1alpha1/namespaces/${namespace}/potoroonetworks?dryRun=All&fieldValidation=Strict`;
  const create = (spec: object, name = 'example') => {
    const resource = { apiVersion: 'potoroo.dev/v1alpha1', kind: 'PotorooNetwork', metadata: { name } };
    return api.request('POST', path, { ...resource, spec: { image: 'potoroo:1', ...spec } });
  };
  await create({});
  await create({ image: `registry.example:5000/potoroo@sha256:${'0'.repeat(64)}`, resources: { limits: { cpu: 2 } } });
  for (const [spec, refusal] of INVALID) await assert.rejects(create(spec), refusal);
  for (const name of ['1st', 'a.b', 'a'.repeat(37)])
    await assert.rejects(create({}, name), /metadata\.name: use at most 36/);
}
