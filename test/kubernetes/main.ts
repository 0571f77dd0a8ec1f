import { parseArgs } from 'node:util';
import { chooseParts, runScenario } from '../support/scenario.ts';
import { step } from '../support/step.ts';
import { type Cluster, startCluster } from './harness/cluster.ts';
import { chartScenario } from './scenarios/chart.ts';
import { operatorScenario } from './scenarios/operator.ts';
import { releasedScenario } from './scenarios/released.ts';
import { sentriesScenario } from './scenarios/sentries.ts';

/** The scenario `kubernetes`. See README.md. */

const SCENARIOS: Readonly<Record<string, (cluster: Cluster) => Promise<void>>> = {
  chart: chartScenario,
  sentries: sentriesScenario,
  released: releasedScenario,
  operator: operatorScenario,
};

const { positionals, values } = parseArgs({ allowPositionals: true, options: { released: { type: 'string' } } });
const names = chooseParts(Object.keys(SCENARIOS), positionals);

await runScenario('k8s', async ({ directory, defer, onFailure }) => {
  const cluster = await step('start the control plane', () => startCluster(directory, values.released));
  defer(() => cluster.stop());
  onFailure(() => cluster.kubectl(['get', 'pods', '--all-namespaces']));
  const runInTurn = async (some: readonly string[]): Promise<void> => {
    for (const name of some) await step(`scenario ${name}`, () => SCENARIOS[name]!(cluster));
  };
  // The operator mostly waits for blocks, and takes as long as the other parts together.
  const lanes = [names.filter((name) => name === 'operator'), names.filter((name) => name !== 'operator')];
  await Promise.all(lanes.map(runInTurn));
});
