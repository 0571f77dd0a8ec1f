import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryDirectory } from '../testing/temporary-directory.ts';
import { createLazyLog } from './lazy-log.ts';

test('a lazy log is opened for its first line, and is then an ordinary logger', () => {
  const file = join(temporaryDirectory(), 'lazy.log');
  const log = createLazyLog('lazy', { level: 'warn', file });
  log.debug('not shown');
  log.info('not shown');
  assert.ok(!existsSync(file));
  log.warn({ id: 1 }, 'first');
  log.child({ id: 2 }).error('second');
  log.level = 'info';
  log.info('third');
  const lines = readFileSync(file, 'utf8')
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line));
  assert.deepEqual(
    lines.map(({ actor, level, id, msg }) => [actor, level, id, msg]),
    [
      ['lazy', 'warn', 1, 'first'],
      ['lazy', 'error', 2, 'second'],
      ['lazy', 'info', undefined, 'third'],
    ],
  );
});
