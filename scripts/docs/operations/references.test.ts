import assert from 'node:assert/strict';
import { posix } from 'node:path';
import { test } from 'node:test';
import { parse } from 'yaml';
import { ADVICE, getAdvice } from '#actors/pocket/rpc/core/health/advice.ts';
import { parseReason } from '#api/health-reason.ts';
import { pages, ROOT, readPage } from '#test/support/pages.ts';
import { FileSet } from '../testing/links.ts';
import { chartReference } from './chart.ts';
import { healthReference } from './health.ts';
import { HEALTH_REASONS } from './health-reasons.ts';

test('the health reference has a reason for every fix', () => {
  const reasons = Object.values(HEALTH_REASONS).flatMap(Object.keys);
  const listed = reasons.map((reason) => getAdvice(parseReason(reason)).todo);
  assert.deepEqual(
    Object.values(ADVICE).filter(({ todo }) => !listed.includes(todo)),
    [],
  );
});

// The code joins these paths from parts, so links.test.ts cannot find them in the sources.
test('every fix that status prints names a section that exists', () => {
  const guides = new FileSet(ROOT, pages());
  const links = [...healthReference().matchAll(/\]\((\.\.\/[^)]+)\)/g)].map(([, link]) => link!);
  assert.ok(links.length > Object.keys(ADVICE).length);
  assert.deepEqual(
    links.filter((link) => !guides.has(posix.join('docs/reference', link))),
    [],
  );
});

test('the chart reference has every value and field, and lists shared values once', () => {
  const page = chartReference(ROOT);
  const { global: _, ...values } = JSON.parse(readPage('deploy/helm/potoroo/values.schema.json')).properties;
  const { spec } = parse(readPage('operator/manifests/crd.yaml')).spec.versions[0].schema.openAPIV3Schema.properties;
  for (const [name, { properties = {} }] of Object.entries<{ properties?: object }>({ ...values, spec })) {
    assert.ok(page.includes(`| \`${name}`), name);
    const prefix = 'affinity' in properties ? `(${name}|ROLE)` : name;
    for (const key of Object.keys(properties)) assert.match(page, new RegExp(`^\\| \`${prefix}\\.${key}\\b`, 'm'));
  }
  assert.equal(page.match(/\.affinity`/g)?.length, 1);
});
