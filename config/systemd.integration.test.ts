import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { gatewayConfigSchema } from '#actors/pocket/gateway/config.ts';
import { servicerConfigSchema } from '#actors/pocket/servicer/config.ts';
import { NODE_STOP_MS } from '#nodes/parent.ts';
import { listDirectory } from '#runtime/util/list-directory.ts';
import { ROOT } from '#test/support/pages.ts';

const UNITS = join(ROOT, 'deploy', 'systemd');
/** The time that a process needs to stop after it has drained. */
const MARGIN_MS = 10_000;

const readUnit = (name: string): string => readFileSync(join(UNITS, name), 'utf8');

test('systemd waits longer than a servicer and a gateway drain', () => {
  const servicerMs = servicerConfigSchema.parse({}).drain_timeout_ms;
  const gatewayMs = gatewayConfigSchema.parse({}).drain_timeout_ms;
  const drains = {
    'potoroo-servicer': servicerMs,
    'potoroo-gateway': gatewayMs,
    potoroo: NODE_STOP_MS + servicerMs + gatewayMs,
  };
  for (const [unit, drainMs] of Object.entries(drains)) {
    const stopMs = 1_000 * Number(/^TimeoutStopSec=(\d+)$/m.exec(readUnit(`${unit}.service`))?.[1]);
    assert.ok(stopMs >= drainMs + MARGIN_MS, unit);
  }
});

test('Compose and Kubernetes wait longer than a node stops', () => {
  for (const file of [
    'deploy/docker/compose.yaml',
    'deploy/helm/potoroo/templates/_pod.tpl',
    'operator/core/pod-template.ts',
  ]) {
    const seconds = /grace_?period\D+(\d+)/i.exec(readFileSync(join(ROOT, file), 'utf8'))?.[1];
    assert.ok(1_000 * Number(seconds) >= NODE_STOP_MS + MARGIN_MS, file);
  }
});

test("every unit has the sandbox of the node's unit", () => {
  const sandboxOf = (name: string): string | undefined => /^NoNewPrivileges.*/ms.exec(readUnit(name))?.[0];
  for (const name of listDirectory(UNITS)) assert.equal(sandboxOf(name), sandboxOf('potoroo.service') ?? '', name);
});

test('each unit has its own user, home and tag in the journal', () => {
  const names = listDirectory(UNITS);
  const valuesOf = (key: string) => names.map((name) => new RegExp(`^${key}=(.+)$`, 'm').exec(readUnit(name))![1]);
  assert.deepEqual(
    valuesOf('SyslogIdentifier').map((tag) => `${tag}.service`),
    names,
  );
  for (const key of ['User', 'StateDirectory']) assert.equal(new Set(valuesOf(key)).size, names.length, key);
  assert.deepEqual(new Set(valuesOf('StateDirectoryMode')), new Set(['0700']));
});

test('systemd accepts the units', (context) => {
  const files = listDirectory(UNITS).map((name) => join(UNITS, name));
  const { error, status, stderr } = spawnSync('systemd-analyze', ['verify', ...files], { encoding: 'utf8' });
  if (error !== undefined) return context.skip('needs systemd-analyze, from the package systemd');
  // An unknown setting is only a warning.
  assert.deepEqual([status, stderr.split('\n').filter((line) => line.includes('potoroo'))], [0, []]);
});
