import type { PlacedHazard } from '#cli/client/review/refuse-hazards.ts';

/** A test, the problem and the remedy. The texts have no final full stop. */
export type Risk = readonly [applies: boolean, problem: string, remedy: string];

export function toHazards(risks: readonly Risk[]): PlacedHazard[] {
  return risks.filter(([applies]) => applies).map(([, problem, remedy]) => ({ code: 'LAUNCH_RISK', problem, remedy }));
}
