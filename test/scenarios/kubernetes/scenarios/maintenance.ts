import { until } from '#test/support/command.ts';
import { readPage } from '#test/support/pages.ts';
import { type Cluster, WAIT_MS } from '../harness/cluster.ts';

/** Begins or ends the maintenance of a pod with the manual's command, and waits until it has taken effect. */
export async function annotateMaintenance(
  cluster: Cluster,
  namespace: string,
  pod: string,
  isOn: boolean,
): Promise<void> {
  const page = readPage('docs/operate/kubernetes.md');
  const [on, off] = [...page.matchAll(/^kubectl annotate pod alice-0 (\S+)/gm)].map(([, annotation]) => annotation!);
  await cluster.kubectl(['annotate', 'pod', '-n', namespace, pod, (isOn ? on : off)!]);
  const hasBegun = () => cluster.kubelet.logs(namespace, pod).includes('in maintenance:');
  if (isOn) await until(`the maintenance of ${pod}`, hasBegun, WAIT_MS);
  const readiness = [`--for=condition=Ready=${!isOn}`, `--timeout=${WAIT_MS}ms`];
  await cluster.kubectl(['wait', '-n', namespace, `pod/${pod}`, ...readiness]);
}
