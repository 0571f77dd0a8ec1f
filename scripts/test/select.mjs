/** Chooses the test files of a run. A file is named by the path of its source, from the root. */
import { globSync, readFileSync } from 'node:fs';
import { DIRECTORIES } from '../sources.mjs';

/**
 * The directories whose integration tests have a scenario of their own, and how many of their files run at once. A cluster
 * takes all cores, and a second one would only add timed-out rounds. The tests of one node are idle half of the time. The
 * simulators only compute, in the time that other scenarios leave.
 */
export const SUITES = {
  'test/scenarios/cluster/': 1,
  'test/scenarios/node/': 2,
  'test/simulators/consensus/': 1,
  'test/simulators/ledger/': 1,
  'test/simulators/gateway/': 1,
};

export const isIntegration = (file) => file.endsWith('.integration.test.ts');

/** The key in `SUITES`, if the file belongs to one. */
export function suiteOf(file) {
  return isIntegration(file) ? Object.keys(SUITES).find((directory) => file.startsWith(directory)) : undefined;
}

/** Unit files run from the sources alone, unless they have the line `// @built: REASON`. */
export const needsProduct = (file) => isIntegration(file) || /^\/\/ @built\b/m.test(readFileSync(file, 'utf8'));

export function listTestFiles() {
  const patterns = DIRECTORIES.map((path) => (path.endsWith('.ts') ? path : `${path}/**/*.test.ts`));
  return globSync(patterns, { exclude: (path) => path.endsWith('node_modules') }).sort();
}

export function isSelected(file, parts, integration) {
  if (integration && !isIntegration(file)) return false;
  if (parts.length > 0) return parts.some((part) => file.includes(part));
  return integration ? suiteOf(file) === undefined : !isIntegration(file);
}
