import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { listDirectory } from '#runtime/util/list-directory.ts';
import { ROOT } from '#test/support/pages.ts';

const GRAFANA = join(ROOT, 'deploy', 'grafana');
const PROMETHEUS = join(ROOT, 'deploy', 'prometheus');
const RULES = readFileSync(join(PROMETHEUS, 'potoroo.rules.yml'), 'utf8');

/** What Prometheus adds to every sample, or makes itself. */
const ADDED_LABELS = ['instance', 'job', 'namespace', 'actor', 'le', 'quantile'];
const OWN_METRICS = ['up'];

/** Labels of each series that a node exports: the reference is made from the code, and checked with every commit. */
const exported = new Map<string, readonly string[]>();
for (const line of readFileSync(join(ROOT, 'docs', 'reference', 'metrics.md'), 'utf8').split('\n')) {
  const [, name, type, labels] = /^\| `(\w+)` \| (\w+) \| ([\w, ]*) \|/.exec(line) ?? [];
  if (name === undefined) continue;
  const endings = type === 'histogram' ? ['_bucket', '_sum', '_count'] : [''];
  for (const ending of endings) exported.set(name + ending, labels!.split(', ').filter(Boolean));
}

/** What an expression asks for that no node exports. */
function faults(expr: string): string[] {
  const metrics = expr.match(/\b(?:potoroo|process)_\w+/g) ?? [];
  const known = [...ADDED_LABELS, ...metrics.flatMap((name) => exported.get(name) ?? [])];
  const grouped = [...expr.matchAll(/\bby \(([^)]*)\)/g)].flatMap(([, list]) => list!.split(', '));
  const matched = [...expr.matchAll(/(\w+)(?:=~|!~|!=|=)"/g)].map(([, label]) => label!);
  return [
    ...metrics.filter((name) => !exported.has(name)),
    ...[...grouped, ...matched].filter((label) => !known.includes(label)).map((label) => `label ${label}`),
    ...(metrics.length === 0 && !OWN_METRICS.some((name) => expr.includes(name)) ? ['no metric'] : []),
  ].map((fault) => `${fault} in ${expr}`);
}

test('every dashboard panel shows metrics that a node exports', () => {
  // cli/commands/db/reader.integration.test.ts runs the SQL of chain.json.
  const files = listDirectory(GRAFANA).filter((name) => name.endsWith('.json') && name !== 'chain.json');
  assert.deepEqual(files, ['database.json', 'network.json', 'node.json', 'relays.json']);
  const exprs = files.flatMap((name) => {
    const { panels } = JSON.parse(readFileSync(join(GRAFANA, name), 'utf8')) as {
      panels: { targets?: { expr: string }[] }[];
    };
    return panels.flatMap(({ targets = [] }) => targets.map(({ expr }) => expr));
  });
  assert.ok(exprs.length > 40);
  assert.deepEqual(exprs.flatMap(faults), []);
  assert.equal(faults('rate(potoroo_nothing_total[1m])').length, 1);
  assert.equal(faults('sum by (colour) (potoroo_persistence_height)').length, 1);
});

test('every alert uses metrics that a node exports', () => {
  const alerts = RULES.split('- alert: ').slice(1);
  assert.ok(alerts.length > 10);
  for (const alert of alerts) {
    const expr = /expr: (?:>-\n)?([\s\S]*?)\n {8}(?:for|labels):/.exec(alert)![1]!.replaceAll(/\s+/g, ' ');
    assert.deepEqual(faults(expr), []);
  }
});

test('Prometheus accepts the alerts, and they fire when they should', (context) => {
  const promtool = (...parameters: string[]) =>
    spawnSync('promtool', parameters, { cwd: PROMETHEUS, encoding: 'utf8', timeout: 60_000 });
  if (promtool('--version').error !== undefined) {
    context.skip('promtool is not installed: it is in the Debian package prometheus');
    return;
  }
  for (const parameters of [
    ['check', 'config', 'prometheus.yml'],
    ['check', 'rules', 'potoroo.rules.yml'],
    ['test', 'rules', 'potoroo.test.yml'],
  ]) {
    const { status, stdout, stderr } = promtool(...parameters);
    assert.equal(status, 0, stdout + stderr);
  }
});
