// @built: a report includes the script of its page
import assert from 'node:assert/strict';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { syntheticRun } from '#load/record/testing/synthetic-run.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { readRun, writeRun } from './files.ts';

const KEY = 'zk3v9qpl7xt2mw8r';

test("neither a written nor a read record has the key in a node's URL", () => {
  const run = syntheticRun();
  const name = `${KEY}.example.com:8443`;
  run.environment.nodes = [{ name, url: `https://${name}/v2/${KEY}`, version: `moved to https://example.com/${KEY}` }];
  for (const { usage } of run.steps) for (const node of usage?.nodes ?? []) node.name = name;
  const directory = temporaryDirectory();
  writeRun(directory, run);
  for (const file of readdirSync(directory))
    assert.ok(!readFileSync(join(directory, file), 'utf8').includes(KEY), file);
  const written = readRun(directory);
  assert.equal(written.environment.nodes[0]!.url, 'https://….example.com:8443/…');

  writeFileSync(join(directory, 'run.json'), JSON.stringify(run));
  assert.deepEqual(readRun(directory), written);
});
