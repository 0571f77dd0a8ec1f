/** Tables that name tests by their paths must follow a move of those files. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readPage } from '#test/support/pages.ts';

const load = (name: string) => import(`../../scripts/test/${name}.mjs`);
const { listTestFiles, isSelected, SUITES } = await load('select');
const { GROUPS, SLOW } = await load('shared-processes');
const files: string[] = listTestFiles();

test("every directory in the runner's groups has tests", () => {
  const groups: string[] = [...Object.values<string[]>(GROUPS).flat(), ...SLOW];
  const directories = [...groups.map((name) => `${name}/`), ...Object.keys(SUITES)];
  assert.deepEqual(
    directories.filter((directory) => !files.some((file) => file.startsWith(directory))),
    [],
  );
});

test('every check of a reliance on internals selects a test', () => {
  const [section] = /^## Reliance on internals.*?^## /ms.exec(readPage('CONTRIBUTING.md'))!;
  const [, , ...cells] = [...section.matchAll(/([^|]+)\|$/gm)].map(([, cell]) => cell!.trim());
  assert.ok(cells.length > 0);
  const selectsTest = (cell: string): boolean => {
    const [, part] = /^(?:The build; )?`([^`]+)`$/.exec(cell) ?? [];
    return part !== undefined && files.some((file) => isSelected(file, [part]));
  };
  assert.deepEqual(
    cells.filter((cell) => cell !== 'The build' && !selectsTest(cell)),
    [],
  );
});
