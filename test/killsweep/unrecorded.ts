import type { Signed } from './power-loss.ts';

/** The view of a safety record, and what was signed in it. */
interface RecordedView extends Pick<Signed, 'height' | 'round'> {
  readonly signed: readonly Pick<Signed, 'type' | 'step'>[];
}

/**
 * Rule S4. Finds a released signature that the record does not cover, so that the key could sign that step again. A
 * record covers all views before its own.
 */
export function findUnrecorded(released: readonly Signed[], record: RecordedView | undefined): Signed | undefined {
  return released.find(({ height, round, type, step }) => {
    if (record === undefined) return true;
    if (height !== record.height) return height > record.height;
    if (round !== record.round) return round > record.round;
    return !record.signed.some((one) => one.type === type && one.step === step);
  });
}
