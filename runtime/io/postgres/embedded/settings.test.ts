import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LARGE_MACHINE } from '../../../testing/machines.ts';
import { serverSettings } from './settings.ts';

test('the settings depend on the version and the platform', () => {
  const settings = (changes = {}, version = 18) =>
    serverSettings(version, { ...LARGE_MACHINE, platform: 'linux', ...changes });
  assert.equal(settings().io_method, 'sync');
  assert.equal(settings({}, 17).io_method, undefined);
  assert.equal(settings().wal_sync_method, undefined);
  assert.equal(settings({ platform: 'darwin' }).wal_sync_method, 'fsync_writethrough');
  assert.equal(settings().dynamic_shared_memory_type, 'posix');
  assert.equal(settings({ shared_memory_mb: 64 }).dynamic_shared_memory_type, 'mmap');
});
