import assert from 'node:assert/strict';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryDirectory } from '../../testing/temporary-directory.ts';
import { fileTime, RetainedFiles } from './retained-files.ts';

test('the newest files are kept, and only their owner can read them', () => {
  const directory = temporaryDirectory();
  const dir = join(directory, 'crashes');
  const files = new RetainedFiles(dir, 3);
  for (let n = 0; n < 5; n++) files.write(`${fileTime(1_000_000 * n)}-echo.json`, { n, height: 5n });
  assert.deepEqual(
    readdirSync(dir)
      .sort()
      .map((name) => JSON.parse(readFileSync(join(dir, name), 'utf8')).n),
    [2, 3, 4],
  );
  assert.equal(statSync(dir).mode & 0o777, 0o700);
  assert.equal(statSync(join(dir, readdirSync(dir)[0]!)).mode & 0o777, 0o600);
});

test("a crash loop does not displace another actor's report", () => {
  const directory = temporaryDirectory();
  const files = new RetainedFiles(directory, 3, (name) => name.slice(1));
  for (const name of ['1a', '2b', '3b', '4b', '5b']) files.write(`${name}.json`, {});
  assert.deepEqual(readdirSync(directory).sort(), ['1a.json', '4b.json', '5b.json']);
});

test('files from a clock that was ahead do not displace a new one', () => {
  const directory = temporaryDirectory();
  const files = new RetainedFiles(directory, 2);
  for (const name of ['8', '9', '1']) files.write(`${name}.json`, {});
  assert.deepEqual(readdirSync(directory).sort(), ['1.json', '9.json']);
});
