// @built: it reads a bundle's map
import assert from 'node:assert/strict';
import { SourceMap, type SourceMapping } from 'node:module';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { ROOT, readPage } from '#test/support/pages.ts';

const { reduceToLines } = await import(pathToFileURL(join(ROOT, 'scripts/release/source-map.mjs')).href);

function locate(map: SourceMap, line: number, column: number): string {
  const { originalSource, originalLine } = map.findEntry(line, column) as SourceMapping;
  return `${originalSource}:${originalLine}`;
}

test('a shipped source map is smaller, and gives every position the same file and line', () => {
  const full = JSON.parse(readPage('dist/threads/actors.js.map'));
  const reduced = reduceToLines(full);
  assert.ok(reduced.mappings.length < full.mappings.length / 3);
  const [before, after] = [new SourceMap(full), new SourceMap(reduced)];
  for (const [line, text] of readPage('dist/threads/actors.js').split('\n').entries()) {
    for (let column = 0; column < text.length; column++)
      assert.equal(locate(after, line, column), locate(before, line, column));
  }
});
