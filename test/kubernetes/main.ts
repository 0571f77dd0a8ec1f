import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { step } from '../support/step.ts';
import { type Cluster, findMissingPrograms, startCluster } from './harness/cluster.ts';
import { chartScenario } from './scenarios/chart.ts';
import { operatorScenario } from './scenarios/operator.ts';

/** `npm run test:kubernetes [-- SCENARIO…]`: see README.md. */

const SCENARIOS: Readonly<Record<string, (cluster: Cluster) => Promise<void>>> = {
  chart: chartScenario,
  operator: operatorScenario,
};

const INSTALL = `Install them from conda-forge:
  micromamba create -y -p ~/k8s -c conda-forge kubernetes-server kubernetes-client kubernetes-helm etcd
  export PATH=~/k8s/bin:$PATH`;

/** Returns why the scenarios cannot run, or null if they can. */
function findProblem(names: readonly string[]): string | null {
  const unknown = names.find((name) => !Object.hasOwn(SCENARIOS, name));
  if (unknown !== undefined) return `There is no scenario "${unknown}". Use ${Object.keys(SCENARIOS).join(', ')}.`;
  if (process.platform !== 'linux') return 'This test needs Linux, where every address in 127.0.0.0/8 is local.';
  const missing = findMissingPrograms();
  return missing.length > 0 ? `Not on PATH: ${missing.join(', ')}. ${INSTALL}` : null;
}

async function main(names: readonly string[]): Promise<number> {
  const problem = findProblem(names);
  if (problem !== null) {
    console.error(problem);
    return 2;
  }
  const directory = mkdtempSync(join(tmpdir(), 'potoroo-k8s-'));
  // Under root, pods run as another user.
  chmodSync(directory, 0o755);
  console.log(`Logs are in ${directory}, which is removed if the test passes.`);
  const cluster = await step('start the control plane', () => startCluster(directory));
  for (const signal of ['SIGINT', 'SIGTERM'])
    process.once(signal, () => void cluster.stop().finally(() => process.exit(1)));
  try {
    for (const name of names) await step(`scenario ${name}`, () => SCENARIOS[name]!(cluster));
  } catch (error) {
    console.error(error);
    console.error(await cluster.kubectl(['get', 'pods', '--all-namespaces']).catch(String));
    return 1;
  } finally {
    await cluster.stop();
  }
  rmSync(directory, { recursive: true });
  return 0;
}

const asked = process.argv.slice(2);
process.exit(await main(asked.length > 0 ? asked : Object.keys(SCENARIOS)));
