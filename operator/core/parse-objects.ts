import * as z from 'zod';
import { MAINTENANCE_ANNOTATION, REVISION_ANNOTATION, VALIDATOR_LABEL } from './names.ts';
import type { DisruptionBudget, Pod, Workload } from './observation.ts';

/** Reads the fields that the planner needs from Kubernetes objects. */

const annotated = z.object({ annotations: z.record(z.string(), z.string()).default({}) });

export const objectSchema = z.looseObject({
  metadata: annotated.extend({
    name: z.string(),
    uid: z.string(),
    resourceVersion: z.string(),
    generation: z.int().default(0),
    labels: z.record(z.string(), z.string()).default({}),
    creationTimestamp: z.coerce.date(),
    deletionTimestamp: z.unknown().optional(),
  }),
  data: z.record(z.string(), z.string()).default({}),
});

export type KubernetesObject = z.output<typeof objectSchema>;

/** The validator that an object is labelled with. */
export function validatorId({ metadata }: KubernetesObject): number | undefined {
  const label = metadata.labels[VALIDATOR_LABEL] ?? '';
  return /^[1-9]\d{0,8}$/.test(label) ? Number(label) : undefined;
}

const workloadSchema = z.object({
  spec: z.object({ replicas: z.int(), template: z.object({ metadata: annotated }) }),
  status: z.object({ observedGeneration: z.int().default(0) }),
});

export function parseWorkload(object: KubernetesObject): Workload {
  const { spec, status } = workloadSchema.parse(object);
  return {
    resourceVersion: object.metadata.resourceVersion,
    revision: spec.template.metadata.annotations[REVISION_ANNOTATION] ?? '',
    replicas: spec.replicas,
    isObserved: status.observedGeneration >= object.metadata.generation,
  };
}

const budgetSchema = z.object({ spec: z.object({ maxUnavailable: z.unknown().optional() }) });

export function parseBudget(object: KubernetesObject): DisruptionBudget {
  const { spec } = budgetSchema.parse(object);
  return { resourceVersion: object.metadata.resourceVersion, allowsEviction: spec.maxUnavailable !== 0 };
}

const cause = z.object({ reason: z.string().optional(), message: z.string().optional() });

const containerStatuses = z.array(z.object({ state: z.object({ waiting: cause.optional() }).optional() })).default([]);

const podSchema = z.object({
  spec: z.object({ containers: z.array(z.object({ name: z.string(), image: z.string() })) }),
  status: z.object({
    podIP: z.string().optional(),
    conditions: z.array(cause.extend({ type: z.string(), status: z.string() })).default([]),
    initContainerStatuses: containerStatuses,
    containerStatuses,
  }),
});

export function parsePod(object: KubernetesObject): Pod {
  const { uid, annotations, deletionTimestamp } = object.metadata;
  const { spec, status } = podSchema.parse(object);
  const unscheduled = status.conditions.find(({ type, status }) => type === 'PodScheduled' && status === 'False');
  const waiting = [...status.initContainerStatuses, ...status.containerStatuses].find(({ state }) => state?.waiting);
  const { reason, message } = unscheduled ?? waiting?.state?.waiting ?? {};
  return {
    uid,
    revision: annotations[REVISION_ANNOTATION] ?? '',
    image: spec.containers.find(({ name }) => name === 'node')?.image ?? '',
    ip: status.podIP,
    isReady: status.conditions.some(({ type, status }) => type === 'Ready' && status === 'True'),
    isTerminating: deletionTimestamp !== undefined,
    isInMaintenance: annotations[MAINTENANCE_ANNOTATION]?.trim().toLowerCase() === 'true',
    problem: reason && message ? `${reason} (${message})` : reason,
  };
}
