import { ALLOWANCES, type Allowance, NOISE } from './allowances.ts';
import { KINDS, type Kind, type Settings, WORK, type Work } from './sample.ts';

/** How a run is judged. */
export interface Rules {
  /** The parts of the load, which must all work until the end. */
  readonly work: readonly Work[];
  /** The values that must not grow. */
  readonly kinds: readonly Kind[];
  /** The second half is cut into this many stretches, and the floors of the first and the last are compared. */
  readonly stretches: number;
  readonly noise: typeof NOISE;
  readonly allowances: readonly Allowance[];
}

const HOUR: Rules = {
  work: (Object.keys(WORK) as Work[]).filter((part) => part !== 'transfers' && part !== 'crashes'),
  kinds: Object.keys(KINDS) as Kind[],
  stretches: 3,
  noise: NOISE,
  allowances: ALLOWANCES,
};

/** A restart resets an actor's heap, and leaves a report on the disk. What it leaks shows in the process. */
const CRASHES: Rules = { ...HOUR, work: [...HOUR.work, 'crashes'], kinds: ['memory', 'descriptors', 'threads'] };

const BLOCKS: Rules = {
  kinds: HOUR.kinds,
  work: ['blocks', 'transfers', 'expired', 'subscriptions', 'queries', 'pruned', 'snapshot_height'],
  stretches: 2,
  noise: { ...NOISE, memory: { amount: 0, share: 0.02 } },
  // The others are for new accounts and relays.
  allowances: ALLOWANCES.filter(
    ({ name, rate }) => ['database', 'write-ahead log', 'logs'].includes(name) && rate?.per !== 'accounts',
  ),
};

export function rulesOf({ blocks, crashes }: Settings): Rules {
  if (crashes) return CRASHES;
  return blocks ? BLOCKS : HOUR;
}
