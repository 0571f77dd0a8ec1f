import { hasCode } from '../../runtime/errors.ts';
import { podName, validatorName } from '../core/names.ts';
import { nextPod } from '../core/objects.ts';
import type { KubernetesObject } from '../core/parse-objects.ts';
import { podTemplate } from '../core/pod-template.ts';
import { findFailure, findStuckCause, fitsQuotaWithout, isPending } from '../core/refusals.ts';
import type { Network } from '../core/resource.ts';
import { type Cluster, isRefusal } from './cluster.ts';

type Listed = Readonly<Record<'workloads' | 'pods' | 'volumes', readonly KubernetesObject[]>>;

/** What keeps validators from running, by their ID. Events are read only while a pod or a volume is missing. */
export async function readRefusals(cluster: Cluster, network: Network, listed: Listed): Promise<Map<number, string>> {
  const members = network.status.journal.members.map(({ id }) => {
    const { workload, pod, volume } = objectsOf(network, id, listed);
    return { id, pod, podless: pod ? undefined : workload, unbound: volume && isPending(volume) ? volume : undefined };
  });
  const events = [
    ...(members.some(({ podless }) => podless) ? await cluster.listEvents('StatefulSet') : []),
    ...(members.some(({ unbound }) => unbound) ? await cluster.listEvents('PersistentVolumeClaim') : []),
  ];
  const refusals = new Map<number, string>();
  for (const { id, pod, podless, unbound } of members) {
    const refusal =
      (podless && findFailure(podless, events)) ??
      (unbound && findFailure(unbound, events)) ??
      (pod && findStuckCause(pod, Date.now()));
    if (refusal !== undefined) refusals.set(id, refusal);
  }
  return refusals;
}

/**
 * Tries a validator's new template and pod without storing either. Returns the refusal, if there is one. A dry run
 * does not schedule the pod or pull its image, and it reports only the first quota that is exceeded.
 */
export async function dryRunPod(
  cluster: Cluster,
  network: Network,
  id: number,
  listed: Listed,
): Promise<string | undefined> {
  const { workload, pod } = objectsOf(network, id, listed);
  if (workload === undefined) return undefined;
  const { name, uid } = workload.metadata;
  try {
    await cluster.replaceFields('StatefulSet', name, { '/spec/template': podTemplate(network, id) }, 'All');
    await cluster.create(nextPod(network, id, uid), 'All');
    return undefined;
  } catch (error) {
    if (isRefusal(error)) {
      return pod && fitsQuotaWithout(pod.spec, error.message, network.spec.priorityClassName)
        ? undefined
        : error.message;
    }
    // The name is found to be taken only after the pod has been admitted.
    if (hasCode(error, 'OPERATOR_CONFLICT')) return undefined;
    throw error;
  }
}

function objectsOf(
  { metadata }: Network,
  id: number,
  { workloads, pods, volumes }: Listed,
): Record<'workload' | 'pod' | 'volume', KubernetesObject | undefined> {
  const find = (list: readonly KubernetesObject[], nameOf = validatorName) =>
    list.find((object) => object.metadata.name === nameOf(metadata.name, id));
  return { workload: find(workloads), pod: find(pods, podName), volume: find(volumes) };
}
