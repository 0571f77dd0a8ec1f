/** The table of `npm run test:e2e`. See docs/develop/testing.md. */
import { type FileScenario, hasPrefix, type Scenario } from './scenario.ts';
import { BYRON_SCENARIOS } from './scenarios/byron.ts';
import { FAULT_SCENARIOS } from './scenarios/faults.ts';
import { FILE_SCENARIOS } from './scenarios/files.ts';
import { IBC_SCENARIOS } from './scenarios/ibc.ts';
import { KUBERNETES_SCENARIOS } from './scenarios/kubernetes.ts';
import { NETWORK_SCENARIOS } from './scenarios/networks.ts';
import { RELAY_SCENARIOS } from './scenarios/relays.ts';
import { RELEASE_SCENARIOS } from './scenarios/releases.ts';

export const SCENARIOS: readonly Scenario[] = [
  ...FILE_SCENARIOS,
  ...NETWORK_SCENARIOS,
  ...RELAY_SCENARIOS,
  ...FAULT_SCENARIOS,
  ...IBC_SCENARIOS,
  ...BYRON_SCENARIOS,
  ...KUBERNETES_SCENARIOS,
  ...RELEASE_SCENARIOS,
];

/**
 * The scenario that runs a test file. `npm test` runs the files that have none.
 * @param path of the source file, from the root
 */
export function scenarioOfFile(path: string): FileScenario | undefined {
  return SCENARIOS.filter((scenario) => 'files' in scenario).find(
    ({ files, except = [] }) => hasPrefix(path, files) && !hasPrefix(path, except),
  );
}
