import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '#test/support/command.ts';
import { step } from '#test/support/step.ts';
import { type Cluster, WAIT_MS } from '../harness/cluster.ts';
import type { List, Metadata } from '../harness/objects.ts';
import { CHART, HELM_WAIT, valuesOption } from './chart-values.ts';

const NAMESPACE = 'released';
const VALIDATOR = 'potoroo-validator-1-0';
const VALUES = { image: { tag: '0.5.0' }, devnet: { validators: 1 }, fullNode: { replicas: 0 } };

/** Upgrades a DevNet of release 0.5.0, with its volumes, Secrets and values. */
export async function releasedScenario(cluster: Cluster): Promise<void> {
  const { kubelet, released } = cluster;
  assert.ok(released);
  const apply = async (chart: string, values: object, ...options: string[]): Promise<void> => {
    const before = kubelet.running(NAMESPACE);
    const release = ['potoroo', chart, '-n', NAMESPACE, valuesOption(cluster, values)];
    await cluster.helm(['upgrade', '--install', ...release, ...HELM_WAIT, ...options]);
    const isReplaced = () => !kubelet.running(NAMESPACE).some(({ uid }) => before.some((old) => old.uid === uid));
    await until('the end of the old pods', isReplaced, WAIT_MS);
  };
  const retentionOf = (pod: string): unknown =>
    JSON.parse(readFileSync(join(kubelet.home(NAMESPACE, pod), 'config.json'), 'utf8')).database?.retention;

  await cluster.createNamespace(NAMESPACE);
  await step('install the released chart and image', () => apply(join(released, 'deploy/helm/potoroo'), VALUES));
  await step('the new image keeps the archive, and protects the keys from Argo CD', async () => {
    await apply(CHART, { image: { tag: '' }, fullNode: { replicas: 1 } }, '--reuse-values');
    assert.deepEqual([retentionOf(VALIDATOR), typeof retentionOf('potoroo-full-node-0')], [undefined, 'number']);
    const selector = 'app.kubernetes.io/instance=potoroo,!app.kubernetes.io/managed-by';
    const text = await cluster.kubectl(['get', 'secrets,configmaps', '-n', NAMESPACE, '-l', selector, '-o', 'json']);
    const { items } = JSON.parse(text) as List<{ metadata: Metadata }>;
    const options = items.map(({ metadata }) => metadata.annotations?.['argocd.argoproj.io/sync-options']);
    assert.deepEqual(options, Array(5).fill('Prune=false,Delete=false'));
  });
  await cluster.deleteNamespace(NAMESPACE);
}
