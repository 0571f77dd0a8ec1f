import assert from 'node:assert/strict';
import { test } from 'node:test';
import { serverSettings } from './settings.ts';

test('the settings depend on the version and the platform', () => {
  const usual = { version: 18, system: 'linux', sharedMemoryBytes: 2 ** 30 } as const;
  assert.equal(serverSettings(usual).io_method, 'sync');
  assert.equal(serverSettings({ ...usual, version: 17 }).io_method, undefined);
  assert.equal(serverSettings(usual).wal_sync_method, undefined);
  assert.equal(serverSettings({ ...usual, system: 'darwin' }).wal_sync_method, 'fsync_writethrough');
  assert.equal(serverSettings(usual).dynamic_shared_memory_type, 'posix');
  assert.equal(serverSettings({ ...usual, sharedMemoryBytes: 2 ** 26 }).dynamic_shared_memory_type, 'mmap');
});
