import { execFileSync } from 'node:child_process';
import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { step } from '../support/step.ts';
import { type Cluster, startCluster } from './harness/cluster.ts';
import { chartScenario } from './scenarios/chart.ts';
import { operatorScenario } from './scenarios/operator.ts';
import { releasedScenario } from './scenarios/released.ts';
import { sentriesScenario } from './scenarios/sentries.ts';

/** The scenarios `kubernetes` and `operator`. See README.md. */

const SCENARIOS: Readonly<Record<string, (cluster: Cluster) => Promise<void>>> = {
  chart: chartScenario,
  sentries: sentriesScenario,
  released: releasedScenario,
  operator: operatorScenario,
};

async function main(names: readonly string[], released: string | undefined): Promise<number> {
  const unknown = names.find((name) => !Object.hasOwn(SCENARIOS, name));
  if (unknown !== undefined) {
    console.error(`"${unknown}" is not one of ${Object.keys(SCENARIOS).join(', ')}.`);
    return 2;
  }
  // `npm test` skips this file on a machine without Helm.
  const rendering = fileURLToPath(new URL('./chart.test.js', import.meta.url));
  await step(
    'what the chart renders',
    async () => void execFileSync(process.execPath, ['--test', rendering], { encoding: 'utf8' }),
  );
  const directory = mkdtempSync(join(tmpdir(), 'potoroo-k8s-'));
  // Under root, pods run as another user.
  chmodSync(directory, 0o755);
  console.log(`Logs are in ${directory}, which is removed if the test passes.`);
  const cluster = await step('start the control plane', () => startCluster(directory, released));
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

const { positionals, values } = parseArgs({ allowPositionals: true, options: { released: { type: 'string' } } });
process.exit(await main(positionals, values.released));
