import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';

test('a stop signal waits for the clean-up, and then ends the process', () => {
  const script = `
    import { setTimeout } from 'node:timers/promises';
    import { withCleanUp } from ${JSON.stringify(import.meta.resolve('./signals.ts'))};
    await withCleanUp(
      () => process.kill(process.pid, 'SIGHUP') && setTimeout(60_000),
      () => setTimeout(1).then(() => console.log('clean')),
    );`;
  const { signal, stdout } = spawnSync(process.execPath, ['--input-type=module', '-e', script], { encoding: 'utf8' });
  assert.deepEqual([signal, stdout], ['SIGHUP', 'clean\n']);
});
