/** Names of the steps as V1 prints them, by number. */
const STEPS = ['UNKNOWN', 'NEWROUND', 'PREPARE', 'PRECOMMIT', 'COMMIT', 'DECIDE'] as const;

export function stepName(step: number): string {
  return `HOTSTUFF_STEP_${STEPS[step] ?? STEPS[0]}`;
}
