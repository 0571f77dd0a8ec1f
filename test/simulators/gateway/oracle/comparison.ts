/** Compares what one client saw through the gateway with what it saw at each backend. It knows nothing about nodes. */
import type { Check } from './history.ts';

/**
 * What the gateway owes for a step:
 * - `works`: if it worked at every backend, it has the outcome of one of them;
 * - `same`: it has the outcome of one backend, also if that is an error;
 * - `somewhere`: if it worked at any backend, it has the outcome of one of those;
 * - `fullest`: if it worked at any backend, it has the longest of their outcomes.
 */
export type Expectation = 'works' | 'same' | 'somewhere' | 'fullest';

/** The end of one step of a client. It must not depend on the moment at which the step ran. */
export interface Observation {
  readonly name: string;
  readonly expectation: Expectation;
  readonly isFailure: boolean;
  /** The result, or the code of the error. */
  readonly text: string;
  /** For the report only. */
  readonly detail: string;
  readonly atMs: number;
}

/** Returns the check that the gateway's observation violates. */
export function compare(relayed: Observation, direct: readonly Observation[]): Check | undefined {
  const { expectation, text } = relayed;
  const working = direct.filter(({ isFailure }) => !isFailure);
  const isAmong = (some: readonly Observation[]): boolean => some.some((one) => one.text === text);
  if ((expectation === 'same' || working.length === direct.length) && !isAmong(direct)) return 'direct';
  if (expectation === 'works' || expectation === 'same' || working.length === 0) return undefined;
  const length = expectation === 'fullest' ? Math.max(...working.map((one) => one.text.length)) : 0;
  return isAmong(working) && text.length >= length ? undefined : 'history';
}
