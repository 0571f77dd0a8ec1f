import { isDeepStrictEqual } from 'node:util';
import { hasCode, toErrorRecord } from '../runtime/errors.ts';
import { plan } from './core/plan.ts';
import type { Network } from './core/resource.ts';
import { describeConditions, describeStatus } from './core/status.ts';
import { type Step, stall, wait } from './core/step.ts';
import { type Cluster, isRefusal } from './io/cluster.ts';
import { observe } from './io/observe.ts';
import { perform } from './io/perform.ts';

/** An error that lasts for fewer passes is probably a race or a restart of the API server. */
const STALLED_FAILURES = 6;

/** The result of a pass that had no effect. */
export const OVERTAKEN = wait('Overtaken', 'A user or another operator process changed the resource during this pass');

/**
 * One pass: observes, plans, takes one step and writes the status. It returns the step, or undefined if the network
 * matches its spec.
 * @param failures the consecutive passes that have thrown before this one
 */
export async function reconcile(cluster: Cluster, name: string, failures: number): Promise<Step | undefined> {
  const { network, storedStatus } = await cluster.readNetwork(name);
  const now = new Date().toISOString().replace(/\.\d+/, '');
  let status: object;
  let step: Step | undefined;
  try {
    const snapshot = await observe(cluster, network);
    const planned = plan(snapshot.observation);
    step = planned.step;
    if (step?.action !== undefined) await perform(cluster, network, snapshot, step.action);
    status = describeStatus(network, snapshot.observation, planned, now);
  } catch (error) {
    // Another process has probably taken the same step.
    const isRace = hasCode(error, 'OPERATOR_CONFLICT') && failures < STALLED_FAILURES;
    if (!isRace) {
      const conditions = describeConditions(network, wasAvailable(network), describeError(error, failures), now);
      const failed = { ...storedStatus, observedGeneration: network.metadata.generation, conditions };
      // The first error is the one to log.
      await cluster.writeStatus(network, failed).catch(() => undefined);
    }
    throw error;
  }
  const isStored = isDeepStrictEqual(status, storedStatus) || (await cluster.writeStatus(network, status));
  return isStored || step?.action !== undefined ? step : OVERTAKEN;
}

function describeError(error: unknown, failures: number): Step {
  const { code, message } = toErrorRecord(error);
  if (code === 'OPERATOR_SPEC_INVALID') return stall('InvalidSpec', message);
  if (isRefusal(error)) return stall('Refused', message);
  return (failures < STALLED_FAILURES ? wait : stall)('Error', `${code}: ${message}`);
}

function wasAvailable({ status }: Network): boolean {
  return status.conditions.some(({ type, status }) => type === 'Available' && status === 'True');
}
