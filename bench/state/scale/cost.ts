import { setTimeout as sleep } from 'node:timers/promises';
import { until } from '#test/support/command.ts';
import type { TestNetwork } from '#test/support/networks/test-network.ts';
import { ownCpuUs, ProcessTable } from '../../support/processes.ts';
import { sum } from '../../support/sums.ts';

export const STEP_LIMIT_MS = 1_800_000;
/** Background work has ended when the nodes and databases use less than this for so long. */
const IDLE_CORES = 0.08;
const IDLE_MS = 1_000;

export interface Cost {
  readonly wall_s: number;
  /** Of all nodes, databases and commands, until they are idle again. */
  readonly cpu_s: number;
}

/** By the name of the step. */
export type Costs = Readonly<Record<string, Cost>>;

/** @param bystander a network that waits meanwhile. Its CPU time does not count */
export async function costOf(work: () => Promise<unknown>, bystander?: TestNetwork): Promise<Cost> {
  const [before, beganMs] = [childrenCpuSeconds(bystander), performance.now()];
  await work();
  const wall_s = (performance.now() - beganMs) / 1_000;
  await untilIdle(bystander);
  return { wall_s, cpu_s: childrenCpuSeconds(bystander) - before };
}

/** Waits for the end of background work. */
export async function untilIdle(bystander?: TestNetwork): Promise<void> {
  const isIdle = async (): Promise<boolean> => {
    const before = childrenCpuSeconds(bystander);
    await sleep(IDLE_MS);
    return childrenCpuSeconds(bystander) - before < (IDLE_CORES * IDLE_MS) / 1_000;
  };
  await until('the end of background work', isIdle, STEP_LIMIT_MS);
}

function childrenCpuSeconds(bystander: TestNetwork | undefined): number {
  const processes = new ProcessTable();
  const excluded = bystander?.running.map((number) => processes.cpuOfTree(bystander.node(number).pid!)) ?? [];
  return processes.cpuOfTree(process.pid) - ownCpuUs() / 1e6 - sum(excluded);
}
