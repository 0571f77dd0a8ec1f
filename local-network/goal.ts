import { setTimeout as sleep } from 'node:timers/promises';
import { readGenesis } from '#config/genesis-file.ts';
import { homeLayout } from '#config/home-layout.ts';
import { CodedError } from '#runtime/errors.ts';
import type { Chaos } from './chaos/chaos.ts';
import type { Localnet } from './localnet.ts';

/** The interval between checks of the stop condition. */
const STEP_MS = 500;
/** The chain is considered halted if all nodes run, and an empty block is overdue by this much. */
const OVERDUE_MS = 120_000;

export interface Limits {
  /** Stop after every node has committed this many more blocks. Undefined runs until interrupted. */
  readonly blocks?: number;
  /** Stop after this many seconds. */
  readonly seconds?: number | undefined;
}

export function isEndless({ blocks, seconds }: Limits): boolean {
  return blocks === undefined && seconds === undefined;
}

/** The stop condition. The first limit that is reached ends the run. Without limits it runs forever. */
export interface Goal {
  readonly height: number;
  readonly untilMs: number;
}

export function goalOf({ blocks, seconds }: Limits, from: number): Goal {
  return {
    height: blocks === undefined ? Number.POSITIVE_INFINITY : from + blocks,
    untilMs: seconds === undefined ? Number.POSITIVE_INFINITY : performance.now() + seconds * 1_000,
  };
}

/** Waits for the target height or time, and for the chaos coverage phase to complete. @throws CHAIN_STALLED */
export async function untilGoal(
  network: Pick<Localnet, 'status' | 'heights' | 'allRunning' | 'slowdown'>,
  chaos: Chaos | undefined,
  goal: Goal,
  over: AbortSignal,
): Promise<void> {
  const { genesis } = readGenesis(homeLayout(network.status.nodes[0]!.home).genesis);
  const stallMs = genesis.emptyBlockInterval_ms + OVERDUE_MS;
  let best = 0;
  let since = performance.now();
  while (!over.aborted) {
    const heights = await network.heights();
    const reached =
      performance.now() >= goal.untilMs || heights.every((height) => height !== null && height >= goal.height);
    if (reached && (chaos?.covered ?? true)) return;
    const top = Math.max(0, ...heights.map((height) => height ?? 0));
    if (top > best || !network.allRunning) {
      best = top;
      since = performance.now();
    } else if (performance.now() - since > stallMs) {
      throw new CodedError(
        'CHAIN_STALLED',
        `No block after height ${top} for ${Math.round(stallMs / 1_000)} s. See the node logs.`,
        { height: top },
      );
    }
    await sleep(network.slowdown * STEP_MS);
  }
}
