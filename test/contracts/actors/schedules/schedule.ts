/** What three actors and the main thread do in one run. */
import type { Style } from '../styles.ts';

export const ACTORS = ['a', 'b', 'c'] as const;
export const PARTIES = [...ACTORS, 'main'] as const;
export const LANES = ['normal', 'control', 'high', 'bulk'] as const;
/** An event of `emit` has one listener. One of `broadcast` goes to all other parties. */
export const VIAS = ['tell', 'ask', 'emit', 'broadcast'] as const;
export const FAULTS = ['throw', 'fail', 'trap', 'hang'] as const;
export const THREAD_FAULTS = ['exit', 'uncaught'] as const;

export type Name = (typeof ACTORS)[number];
export type Party = (typeof PARTIES)[number];
export type Lane = (typeof LANES)[number];
export type Via = (typeof VIAS)[number];
export type Fault = (typeof FAULTS | typeof THREAD_FAULTS)[number];

export interface Send {
  readonly to: Party;
  readonly via: Via;
  readonly lane: Lane;
  readonly count: number;
  /** Whether the sender waits for room before each message, and for the replies. */
  readonly waits: boolean;
  readonly style: Style;
  /** What the handler of the middle message sends, and the fault that it has afterwards. */
  readonly sends: readonly Send[];
  readonly fault: Fault | null;
}

export type Step =
  | Send
  | { readonly command: 'restartActor' | 'stopActor' | 'startActor'; readonly actor: Name; readonly waits: boolean };

/** `system.stop()` follows the last step at once. */
export interface Schedule {
  readonly steps: readonly Step[];
  /** How many messages `b` handles at once in the normal lane. */
  readonly parallel: number;
  /** The dependents of `a`. */
  readonly dependents: readonly Name[];
}

export function parallelOf(schedule: Schedule, party: Party, lane: Lane): number {
  return party === 'b' && lane === 'normal' ? schedule.parallel : 1;
}

export function canHang(name: Party, steps: readonly Step[]): boolean {
  return steps.some(
    (step) => 'to' in step && ((step.to === name && step.fault === 'hang') || canHang(name, step.sends)),
  );
}
