/** How a broken rule of docs/reference/actors.md is reported. */
import { inspect, isDeepStrictEqual } from 'node:util';
import * as fc from '#runtime/testing/fast-check.ts';
import { TIMEOUT_MS } from './library.ts';

export type Rule =
  | 'Values'
  | 'Refusal'
  | 'Handlers'
  | 'Errors'
  | 'Order'
  | 'Promptness'
  | 'Crashes'
  | 'Losses'
  | 'Room'
  | 'Stops'
  | 'Faults'
  | 'Poison';

export function holds(rule: Rule, condition: unknown, otherwise: string): asserts condition {
  if (!condition) throw new Error(`Rule ${rule}: ${otherwise}`);
}

export function same(rule: Rule, subject: string, actual: unknown, expected: unknown): void {
  if (isDeepStrictEqual(actual, expected)) return;
  const [is, should] = [actual, expected].map((value) => inspect(value, { maxStringLength: 600 }));
  holds(rule, false, `${subject} is ${is}, and should be ${should}`);
}

export async function eventually<T>(rule: Rule, subject: string, promise: Promise<T>): Promise<T> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new Error(`Rule ${rule}: ${subject} never happened`)), TIMEOUT_MS);
  });
  return Promise.race([promise, late]).finally(() => clearTimeout(timer));
}

/** The result of a call, or the code with which it throws or rejects. */
export async function outcomeOf<T>(call: () => T | Promise<T>): Promise<T | string> {
  try {
    return await call();
  } catch (error) {
    return (error as { code?: string }).code ?? String(error);
  }
}

/** Checks the examples and `runs` arbitrary cases, times RUNS. A failure prints its seed and its smallest case. */
export function forAll<T>(
  arbitrary: fc.Arbitrary<T>,
  { runs, examples = [], shrinks = true }: { runs: number; examples?: readonly T[]; shrinks?: boolean },
  check: (value: T) => Promise<void>,
): Promise<void> {
  return fc.assert(fc.property(arbitrary, check), {
    numRuns: examples.length + runs * Number(process.env.RUNS ?? 1),
    examples: examples.map((example): [T] => [example]),
    endOnFailure: !shrinks,
  });
}
