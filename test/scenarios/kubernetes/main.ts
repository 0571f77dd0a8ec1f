import { parseArgs } from 'node:util';
import { chooseParts, runScenario } from '#test/support/scenario.ts';
import { step } from '#test/support/step.ts';
import { type Cluster, startCluster } from './harness/cluster.ts';
import { chartScenario } from './scenarios/chart.ts';
import { valuesScenario } from './scenarios/chart-values.ts';
import { operatorScenario } from './scenarios/operator.ts';
import { releasedScenario } from './scenarios/released.ts';
import { sentriesScenario } from './scenarios/sentries.ts';

/** The scenario `kubernetes`. See README.md. */

const { positionals, values } = parseArgs({
  allowPositionals: true,
  options: { long: { type: 'boolean' }, released: { type: 'string' } },
});

const SCENARIOS: Readonly<Record<string, (cluster: Cluster, isLong: boolean) => Promise<void>>> = {
  chart: chartScenario,
  values: valuesScenario,
  sentries: sentriesScenario,
  ...(values.long && { released: releasedScenario }),
  operator: operatorScenario,
};

const names = chooseParts(Object.keys(SCENARIOS), positionals);
if (names.includes('released') && values.released === undefined) {
  console.error('The part "released" needs --released with a built checkout of release 0.5.0.');
  process.exit(2);
}

await runScenario('k8s', async ({ directory, defer, onFailure }) => {
  const cluster = await step('start the control plane', () => startCluster(directory, values.released));
  defer(() => step('stop the cluster', () => cluster.stop()));
  onFailure(() => cluster.kubectl(['get', 'pods', '--all-namespaces']));
  const runInTurn = async (some: readonly string[]): Promise<void> => {
    for (const name of some) await step(`scenario ${name}`, () => SCENARIOS[name]!(cluster, values.long === true));
  };
  // The operator mostly waits for blocks, and takes as long as the other parts together.
  const lanes = [names.filter((name) => name === 'operator'), names.filter((name) => name !== 'operator')];
  await Promise.all(lanes.map(runInTurn));
});
