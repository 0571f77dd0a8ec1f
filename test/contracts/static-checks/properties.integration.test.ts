import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { ROOT } from '#test/support/pages.ts';

const IMPORT = "import * as fc from '#runtime/testing/fast-check.ts';";

/** A directory with these files, and with the project's settings for Biome and fast-check. */
function createProject(files: Readonly<Record<string, readonly string[]>>): string {
  const directory = temporaryDirectory();
  for (const file of ['.gitignore', 'biome.json', 'package.json', 'runtime/testing/fast-check.ts'])
    cpSync(join(ROOT, file), join(directory, file));
  // Biome reads no types through a symbolic link.
  for (const path of ['node_modules/fast-check', 'node_modules/pure-rand'])
    cpSync(join(ROOT, path), join(directory, path), { recursive: true });
  for (const [file, lines] of Object.entries(files)) writeFileSync(join(directory, file), lines.join('\n'));
  return directory;
}

/** Runs Node.js with no variable of this test run. */
function runNode(cwd: string, parameters: readonly string[], variables = {}) {
  return spawnSync(process.execPath, parameters, {
    cwd,
    encoding: 'utf8',
    env: { PATH: process.env.PATH, ...variables },
  });
}

test('the linter refuses a property that is not awaited, also through a helper', () => {
  const accepted = [
    IMPORT,
    "import { awaits, property, returns } from './helpers.ts';",
    'await fc.assert(property);',
    'await awaits();',
  ];
  const refused = [
    'fc.assert(property);',
    'fc.sample(fc.nat());',
    'awaits();',
    'returns();',
    '[1].forEach(async () => { await fc.assert(property); });',
  ];
  const lines = [...accepted, ...refused];
  const cwd = createProject({
    'helpers.ts': [
      IMPORT,
      'export const property = fc.property(fc.nat(), () => true);',
      'export async function awaits() { await fc.assert(property); }',
      'export const returns = () => fc.assert(property);',
    ],
    'planted.test.ts': lines,
  });
  const biome = join(ROOT, 'node_modules/@biomejs/biome/bin/biome');
  const { status, stdout, stderr } = runNode(cwd, [biome, 'lint', '--reporter=github', 'planted.test.ts']);
  const errors = stdout.matchAll(/^::error title=\S*Promises,.*?,line=(\d+),/gm);
  assert.deepEqual(new Set(errors.map(([, line]) => lines[Number(line) - 1])), new Set(refused), stdout + stderr);
  assert.equal(status, 1);
});

test('a false property fails its own test, and prints the seed, the smallest case and the error', () => {
  const cwd = createProject({
    'planted.test.ts': [
      IMPORT,
      "import assert from 'node:assert/strict';",
      "import { test } from 'node:test';",
      "const isSmall = (n: number) => assert.ok(n < 10, ['too', 'large'].join(' '));",
      "test('false', async () => { await fc.assert(fc.property(fc.nat(), isSmall)); });",
      "test('true', async () => { await fc.assert(fc.property(fc.nat(9), isSmall)); });",
    ],
  });
  const { status, stdout } = runNode(cwd, ['--test', '--test-reporter=spec', 'planted.test.ts']);
  assert.match(stdout, /^✖ false .*^✔ true /ms);
  assert.match(stdout, /seed: 1,.*Counterexample: \[10\].*too large/s);
  assert.equal(status, 1);
});

test('properties draw the same values in every run, unless SEED is set', () => {
  const cwd = createProject({ 'draw.ts': [IMPORT, 'console.log(JSON.stringify(await fc.sample(fc.nat())));'] });
  const draw = (variables = {}): number[] => JSON.parse(runNode(cwd, ['draw.ts'], variables).stdout);
  const [usual, other] = [draw(), draw({ SEED: '7' })];
  assert.deepEqual(draw(), usual);
  assert.deepEqual(draw({ SEED: '7' }), other);
  assert.notDeepEqual(other, usual);
});
