/** Chooses the test files of a run. A file is named by the path of its source, from the root. */

/**
 * The directories whose integration tests start whole nodes, and how many of their files run at once. A cluster takes
 * all cores, and a second one would only add timed-out rounds. The tests of one node are idle half of the time.
 */
export const NETWORKS = { 'test/cluster/': 1, 'test/node/': 2 };

export const isIntegration = (file) => file.endsWith('.integration.test.ts');

/** The key in `NETWORKS`, if the file belongs to one. */
export function networkOf(file) {
  return isIntegration(file) ? Object.keys(NETWORKS).find((directory) => file.startsWith(directory)) : undefined;
}

/** The path of the compiled file, from the root. */
export const compiledOf = (file) => `dist/${file.replace(/\.ts$/, '.js')}`;

export function isSelected(file, parts, integration) {
  if (integration && !isIntegration(file)) return false;
  if (parts.length > 0) return parts.some((part) => file.includes(part) || compiledOf(file).includes(part));
  return integration ? networkOf(file) === undefined : !isIntegration(file);
}
