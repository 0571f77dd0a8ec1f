import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { test } from 'node:test';

test('a failure whose data holds a bigint reaches the parent', async () => {
  const script = `
    import { tellParent } from ${JSON.stringify(new URL('parent.ts', import.meta.url).href)};
    await tellParent({ kind: 'failed', error: { code: 'UPGRADE_NEEDED', message: '', data: { height: 7n } } });`;
  const child = spawn(process.execPath, ['--input-type=module', '-e', script], {
    stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
  });
  const [notice] = await Promise.race([once(child, 'message'), once(child, 'disconnect')]);
  assert.deepEqual(notice?.error, { code: 'UPGRADE_NEEDED', message: '', data: { height: 7 } });
});
