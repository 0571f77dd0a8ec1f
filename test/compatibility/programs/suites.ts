import assert from 'node:assert/strict';
import { join } from 'node:path';
import { checkDefaults } from './defaults/suite.ts';
import { runExamples } from './examples.ts';
import { runUnderLoad } from './load/suite.ts';
import { runManual, runTestFile } from './run-tests.ts';
import { checkTypes } from './types.ts';
import type { FailedTest } from './verdict.ts';

export interface Suite {
  readonly name: string;
  readonly isFullOnly?: boolean;
  run(): Promise<FailedTest[]>;
}

/** The release's test files, by the start of their paths. */
const LIBRARY_TESTS = [
  'runtime/library/',
  'test/contracts/actors/',
  'sdk/client/',
  'chain/blocks/beacon',
  'chain/blocks/light-client',
  'chain/proofs/state-proof',
];
/** It copies the bundles to edit their code cache, and in a workspace they are only a link. */
const BUNDLES_TEST = 'runtime/library/start.integration.test.ts';
/** It passes public values to internal functions, whose types are narrower. */
const UNTYPED_TEST = 'sdk/client/client.test.ts';
/** These run the guides' programs on a real node. */
const NODE_TESTS = ['test/scenarios/node/proofs', 'test/scenarios/node/extensions'];
const FULL_ONLY_TESTS = ['test/scenarios/node/extensions'];

const SHORT_RECIPES = ['readme', 'keys', 'offline', 'pay', 'governance', 'start'];

/** @param files the release's source files */
export function listSuites(release: string, workspace: string, files: readonly string[]): Suite[] {
  const testsAt = (start: string): string[] => {
    const found = files.filter((file) => file.startsWith(start) && file.endsWith('.test.ts') && file !== BUNDLES_TEST);
    assert.ok(found.length > 0, `The release has no test at ${start}. Update test/compatibility/programs/suites.ts.`);
    return found;
  };
  const fullOnly = FULL_ONLY_TESTS.flatMap(testsAt);
  const typed = LIBRARY_TESTS.flatMap(testsAt).filter((file) => file !== UNTYPED_TEST);
  return [
    { name: 'types', run: () => checkTypes(workspace, typed) },
    ...[...LIBRARY_TESTS, ...NODE_TESTS].flatMap(testsAt).map((name) => ({
      name,
      isFullOnly: fullOnly.includes(name),
      run: () => runTestFile(join(workspace, 'dist', name.replace(/\.ts$/, '.js'))),
    })),
    { name: 'defaults', run: () => checkDefaults(release, workspace) },
    { name: 'load', run: () => runUnderLoad(workspace, 2_000) },
    { name: 'heavy-load', isFullOnly: true, run: () => runUnderLoad(workspace, 5_000) },
    { name: 'examples', run: () => runExamples(workspace) },
    { name: 'recipes', run: () => runManual(workspace, SHORT_RECIPES) },
    { name: 'manual', isFullOnly: true, run: () => runManual(workspace, []) },
  ];
}
