import assert from 'node:assert/strict';
import { test } from 'node:test';
import { objectSchema } from './parse-objects.ts';
import { findFailure, findStuckCause, fitsQuotaWithout } from './refusals.ts';

const metadata = { name: 'one', uid: 'own', resourceVersion: '1', creationTimestamp: 0 };

test('a quota must have room for the new pod only once the old one is gone', () => {
  const node = { resources: { requests: { cpu: '100m' }, limits: { memory: '1Gi' } } };
  const sidecar = { restartPolicy: 'Always', resources: { requests: { cpu: '200m' } } };
  const old = { containers: [node], initContainers: [node, sidecar] };
  const cases = [
    ['pods=1', 'pods=4', 'pods=4', true],
    ['pods=1', 'pods=4', 'pods=3', false],
    ['cpu=300m', 'cpu=1200m', 'cpu=1200m', true],
    ['requests.cpu=301m', 'requests.cpu=1200m', 'requests.cpu=1200m', false],
    ['limits.memory=1536Mi,pods=1', 'limits.memory=4Gi,pods=4', 'limits.memory=5Gi,pods=4', true],
    ['limits.memory=3Gi,pods=1', 'limits.memory=4Gi,pods=4', 'limits.memory=5Gi,pods=4', false],
  ] as const;
  for (const [requested, used, limited, fits] of cases) {
    const refusal = `forbidden: exceeded quota: team, requested: ${requested}, used: ${used}, limited: ${limited}`;
    assert.equal(fitsQuotaWithout(old, refusal, undefined), fits, refusal);
    assert.equal(fitsQuotaWithout(old, refusal, 'another-class'), false);
  }
  assert.equal(fitsQuotaWithout(old, 'failed quota: team: must specify limits.cpu', undefined), false);
});

test('only the latest failure of the same object counts, until a success follows', () => {
  const event = (reason: string, atMs: number, uid = 'own') => ({
    involvedObject: { uid },
    reason,
    message: `at ${atMs}`,
    lastTimestamp: new Date(atMs),
  });
  const object = objectSchema.parse({ metadata });
  const events = [event('FailedCreate', 1), event('SuccessfulCreate', 2), event('FailedCreate', 9, 'other')];
  assert.equal(findFailure(object, events), undefined);
  assert.equal(findFailure(object, [...events, event('FailedCreate', 3)]), 'at 3');
  assert.equal(findFailure(object, [event('ProvisioningFailed', 1), event('Provisioning', 2)]), 'at 1');
});

test('a pod that no machine takes is stuck after five minutes', () => {
  const conditions = [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message: 'Insufficient cpu' }];
  const pod = objectSchema.parse({ metadata, spec: { containers: [] }, status: { phase: 'Pending', conditions } });
  assert.equal(findStuckCause(pod, 299_000), undefined);
  assert.equal(findStuckCause(pod, 301_000), 'Unschedulable (Insufficient cpu)');
});
