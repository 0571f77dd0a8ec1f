import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { it } from 'node:test';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { filesByKind } from './files.ts';

it('chooses the finished, non-empty file with the highest number of each kind', () => {
  const directory = temporaryDirectory();
  for (const name of ['9000.state', '59000.state', '61000.state.new', 'blocks-9.dat', 'blocks-10.dat'])
    writeFileSync(join(directory, name), 'data');
  writeFileSync(join(directory, 'blocks-11.dat'), '');
  assert.deepEqual([...filesByKind(directory).values()], ['59000.state', 'blocks-10.dat']);
});
