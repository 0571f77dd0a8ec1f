export interface FailedTest {
  readonly test: string;
  readonly error: string;
}

export interface Failure extends FailedTest {
  /** A test file of the release, or another name in suites.ts. */
  readonly suite: string;
}

interface ExpectedFailure extends Omit<Failure, 'error'> {
  /** A pattern or the whole text. Another failure of the same test is not excused. */
  readonly error: RegExp | string;
}

/** A test of the release that must fail, because it asserts a behaviour that was changed on purpose. */
export interface Exception extends ExpectedFailure {
  /** Words of the step in CHANGELOG.md. */
  readonly step: string;
}

function excuses({ suite, test, error }: ExpectedFailure, failure: Failure): boolean {
  const isSameError = typeof error === 'string' ? error === failure.error : error.test(failure.error);
  return suite === failure.suite && test === failure.test && isSameError;
}

/**
 * Describes each failure that has no exception, and each exception that has no failure.
 * @param leftOut the suites that exist but did not run
 */
export function findProblems(
  failures: readonly Failure[],
  exceptions: readonly ExpectedFailure[],
  leftOut: readonly string[],
): string[] {
  const breaks = failures.filter((failure) => !exceptions.some((exception) => excuses(exception, failure)));
  const stale = exceptions.filter(
    (exception) => !leftOut.includes(exception.suite) && !failures.some((failure) => excuses(exception, failure)),
  );
  return [
    ...breaks.map(({ suite, test, error }) => `BROKEN ${suite}: ${test}\n${error}`),
    ...stale.map(({ suite, test }) => `STALE ${suite}: ${test}\nNo failure matches this row. Remove it.`),
  ];
}
