import * as z from 'zod';
import { parseQuantity } from './memory.ts';
import { type KubernetesObject, parsePod } from './parse-objects.ts';

/** Reads what the cluster says when it does not do as it was asked. */

/** Time for an autoscaler to add a machine, and for the image to be pulled. */
const MAX_PENDING_MS = 300_000;

export const eventSchema = z.object({
  involvedObject: z.object({ uid: z.string().optional() }),
  reason: z.string().default(''),
  message: z.string().default(''),
  lastTimestamp: z.coerce.date().catch(new Date(0)),
});

export type ClusterEvent = z.output<typeof eventSchema>;

export function isPending(object: KubernetesObject): boolean {
  return z.object({ phase: z.literal('Pending') }).safeParse(object.status).success;
}

/** Why a StatefulSet has no pod, or a claim no volume. A failure that was followed by a success is history. */
export function findFailure({ metadata }: KubernetesObject, events: readonly ClusterEvent[]): string | undefined {
  const own = events
    .filter(({ involvedObject }) => involvedObject.uid === metadata.uid)
    .sort((a, b) => b.lastTimestamp.getTime() - a.lastTimestamp.getTime());
  const failure = own.find(({ reason }) => reason === 'FailedCreate' || reason === 'ProvisioningFailed');
  const success = own.find(({ reason }) => reason === 'SuccessfulCreate');
  return failure && success && success.lastTimestamp > failure.lastTimestamp ? undefined : failure?.message;
}

/** Why the scheduler or the kubelet has not started a pod for a long time. */
export function findStuckCause(pod: KubernetesObject, nowMs: number): string | undefined {
  const isStuck = isPending(pod) && nowMs - pod.metadata.creationTimestamp.getTime() > MAX_PENDING_MS;
  return isStuck ? parsePod(pod).problem : undefined;
}

const quantities = z.record(z.string(), z.string()).default({});
const containers = z
  .array(
    z.object({
      restartPolicy: z.string().optional(),
      resources: z.object({ requests: quantities, limits: quantities }),
    }),
  )
  .default([]);
const usageSchema = z.object({ containers, initContainers: containers, priorityClassName: z.string().optional() });

/**
 * A dry run is counted against a quota together with the pod that it would replace. True if that is the only cause of
 * this refusal. The API server checks quotas last, so everything else has admitted the pod.
 */
export function fitsQuotaWithout(oldPodSpec: unknown, refusal: string, newPriorityClass: string | undefined): boolean {
  const match = /exceeded quota: \S+, requested: (\S+), used: (\S+), limited: (\S+)/.exec(refusal);
  const old = usageSchema.parse(oldPodSpec);
  // The quota may be one for the new class, which the old pod does not use.
  if (match === null || (newPriorityClass && newPriorityClass !== old.priorityClassName)) return false;
  const [requested, used, limited] = match.slice(1).map(parseAmounts);
  return [...requested!].every(
    ([name, amount]) => used!.get(name)! - usageOf(old, name) + amount <= limited!.get(name)!,
  );
}

/** Parses `pods=1,requests.cpu=250m`. */
function parseAmounts(text: string): Map<string, number> {
  const pairs = text.split(',').map((pair) => pair.split('='));
  return new Map(pairs.map(([name = '', quantity = '']) => [name, toThousandths(quantity)]));
}

function usageOf(pod: z.output<typeof usageSchema>, quotaName: string): number {
  if (quotaName === 'pods' || quotaName === 'count/pods') return toThousandths('1');
  const kind = quotaName.startsWith('limits.') ? 'limits' : 'requests';
  const resource = quotaName.replace(`${kind}.`, '');
  const running = [...pod.containers, ...pod.initContainers.filter(({ restartPolicy }) => restartPolicy === 'Always')];
  return running.reduce((sum, { resources }) => sum + toThousandths(resources[kind][resource] ?? '0'), 0);
}

/** Sums of fractions of a core are exact in this unit. */
function toThousandths(quantity: string): number {
  return Math.round(parseQuantity(quantity) * 1_000);
}
