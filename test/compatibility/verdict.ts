export interface FailedTest {
  readonly test: string;
  readonly error: string;
}

export interface Failure extends FailedTest {
  /** A test file of the release, or another name in suites.ts. */
  readonly suite: string;
}

/** A test of the release that must fail, because it expects a wrong result. */
export interface Exception extends Omit<Failure, 'error'> {
  /** Another failure of the same test is not excused. */
  readonly error: RegExp;
  /** What the release did wrong. */
  readonly wrongResult: string;
}

function excuses({ suite, test, error }: Exception, failure: Failure): boolean {
  return suite === failure.suite && test === failure.test && error.test(failure.error);
}

/**
 * Describes each failure that has no exception, and each exception that has no failure.
 * @param leftOut the suites that exist but did not run
 */
export function findProblems(
  failures: readonly Failure[],
  exceptions: readonly Exception[],
  leftOut: readonly string[],
): string[] {
  const breaks = failures.filter((failure) => !exceptions.some((exception) => excuses(exception, failure)));
  const stale = exceptions.filter(
    (exception) => !leftOut.includes(exception.suite) && !failures.some((failure) => excuses(exception, failure)),
  );
  return [
    ...breaks.map(({ suite, test, error }) => `BROKEN ${suite}: ${test}\n${error}`),
    ...stale.map(({ suite, test }) => `STALE ${suite}: ${test}\nNo failure matches this exception. Remove it.`),
  ];
}
