import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Machine } from '#runtime/io/process/machine.ts';
import { LARGE_MACHINE, SMALL_MACHINE } from '#runtime/testing/machines.ts';
import { heapGrowthPercent, memoryLimits, verifyThreads } from './machine-defaults.ts';

test('signatures get the cores beyond four, as far as memory and address space allow', () => {
  const threads = (changes: Partial<Machine>) => verifyThreads({ ...LARGE_MACHINE, ...changes });
  assert.deepEqual(
    [1, 4, 5, 12, 192].map((cores) => threads({ cores })),
    [0, 0, 1, 8, 8],
  );
  assert.deepEqual(
    [threads({ memory_mb: 512 }), threads({ address_space_gb: 128 }), threads({ address_space_gb: 200 })],
    [4, 0, 3],
  );
  assert.equal(verifyThreads(SMALL_MACHINE), 0);
});

test('heaps grow further only where memory is ample', () => {
  const growth = [512, 4_096, 6_144, 65_536].map((memory_mb) => heapGrowthPercent({ ...LARGE_MACHINE, memory_mb }));
  assert.deepEqual(growth, [150, 150, 400, 400]);
});

test('one actor may take three quarters of a small machine', () => {
  assert.deepEqual(memoryLimits(1_024), { max_external_mb: 512, max_heap_mb: 256 });
  assert.deepEqual(memoryLimits(100), { max_external_mb: 64, max_heap_mb: 64 });
  assert.deepEqual(memoryLimits(LARGE_MACHINE.memory_mb), { max_external_mb: 1_024, max_heap_mb: 1_024 });
});
