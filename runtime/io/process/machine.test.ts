import assert from 'node:assert/strict';
import { test } from 'node:test';
import { cgroupLimits } from './cgroup.ts';
import { describeMachine } from './machine.ts';

const limitsWith = (groups: string, files: Record<string, string>) =>
  cgroupLimits((path) => (path === '/proc/self/cgroup' ? groups : (files[path.replace('/sys/fs/cgroup', '')] ?? '')));

const UNLIMITED = { cores: Infinity, memoryBytes: Infinity };

test('a process has the lowest limits of its control group and those above it', () => {
  const service = {
    '/system.slice/cpu.max': '250000 100000\n',
    '/system.slice/memory.max': '8000\n',
    '/system.slice/potoroo.service/cpu.max': 'max 100000\n',
    '/system.slice/potoroo.service/memory.max': '4000\n',
    '/user.slice/cpu.max': '1000 100000\n',
  };
  assert.deepEqual(limitsWith('0::/system.slice/potoroo.service\n', service), { cores: 2.5, memoryBytes: 4_000 });
  assert.deepEqual(limitsWith('0::/\n', { '/cpu.max': '50000 100000\n' }), { ...UNLIMITED, cores: 0.5 });
  assert.deepEqual(limitsWith('0::/\n', { '/cpu.max': 'max 100000\n', '/memory.max': 'max\n' }), UNLIMITED);
  assert.deepEqual(limitsWith('', {}), UNLIMITED, 'other systems have no control groups');
});

test("in version 1, a container sees its own group at the root, under the host's name", () => {
  const groups = '5:cpuset:/other\n4:cpu,cpuacct:/docker/1f\n3:memory:/docker/1f\n';
  const files = { '/cpu/cpu.cfs_period_us': '100000\n', '/memory/memory.limit_in_bytes': '4000\n' };
  assert.deepEqual(limitsWith(groups, { ...files, '/cpu/cpu.cfs_quota_us': '200000\n' }), {
    cores: 2,
    memoryBytes: 4_000,
  });
  assert.equal(limitsWith(groups, { ...files, '/cpu/cpu.cfs_quota_us': '-1\n' }).cores, Infinity);
});

test('single fields of the machine can be replaced, and anything else is refused', () => {
  const { cores, platform, memory_mb } = describeMachine('{"cores": 16}');
  assert.deepEqual([cores, platform, memory_mb], [16, process.platform, describeMachine().memory_mb]);
  for (const text of ['16', 'null', 'cores=16', '{"cores": 0}', '{"cpus": 16}', '{"wasm": "fast"}'])
    assert.throws(() => describeMachine(text), { code: 'MACHINE_INVALID', message: /^[^\n]*"memory_mb"[^\n]*$/ }, text);
});
