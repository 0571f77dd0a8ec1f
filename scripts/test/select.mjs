/** Chooses the test files of a run. A file is named by the path of its source, from the root. */
import { readFileSync } from 'node:fs';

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

/** The path of the compiled file, from the root. */
export const compiledOf = (file) => `dist/${file.replace(/\.ts$/, '.js')}`;

/** With this line, a file says that what it tests differs between versions of Node.js. */
export const isForEveryNode = (file) => /^\/\/ @every-node\b/m.test(readFileSync(file, 'utf8'));

export function isSelected(file, parts, integration) {
  if (integration && !isIntegration(file)) return false;
  if (parts.length > 0) return parts.some((part) => file.includes(part) || compiledOf(file).includes(part));
  return integration ? suiteOf(file) === undefined : !isIntegration(file);
}
