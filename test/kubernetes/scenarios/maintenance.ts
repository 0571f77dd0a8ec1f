import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '../../support/command.ts';
import { ROOT } from '../../support/pages.ts';
import type { Cluster } from '../harness/cluster.ts';

const WAIT_MS = 240_000;

/** Begins or ends the maintenance of a pod with the manual's command, and waits until it has taken effect. */
export async function annotateMaintenance(
  cluster: Cluster,
  namespace: string,
  pod: string,
  isOn: boolean,
): Promise<void> {
  const page = readFileSync(join(ROOT, 'docs/operate/kubernetes.md'), 'utf8');
  const [on, off] = [...page.matchAll(/^kubectl annotate pod alice-0 (\S+)/gm)].map(([, annotation]) => annotation!);
  await cluster.kubectl(['annotate', 'pod', '-n', namespace, pod, (isOn ? on : off)!]);
  if (isOn)
    await until(
      `the maintenance of ${pod}`,
      () => cluster.kubelet.logs(namespace, pod).includes('in maintenance:'),
      WAIT_MS,
    );
  await cluster.kubectl([
    'wait',
    '-n',
    namespace,
    `pod/${pod}`,
    `--for=condition=Ready=${!isOn}`,
    `--timeout=${WAIT_MS}ms`,
  ]);
}
