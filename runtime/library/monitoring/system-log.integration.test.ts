import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { test } from 'node:test';
import { promisify } from 'node:util';

test('the line of a logger that throws or rejects goes to standard error', async () => {
  const program = `import { createSystemLog } from ${JSON.stringify(import.meta.resolve('./system-log.ts'))};
    const { log } = createSystemLog('warn', { warn() { throw null; }, error: () => Promise.reject(new Error('full')) });
    log.warn('first');
    log.error('second');`;
  const { stderr } = await promisify(execFile)(process.execPath, ['--input-type=module', '-e', program]);
  assert.match(stderr, /^.*first.*the logger failed.*\n.*full.*second.*the logger failed.*\n$/);
});
