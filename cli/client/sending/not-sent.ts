import type { DryRunResult } from '../../../actors/pocket/api/routes/transactions/dry-run.ts';
import { CodedError } from '../../../runtime/errors.ts';

const FIXES: readonly (readonly [RegExp, string])[] = [
  [/^DELEGATION_EXCEEDED:|must remain delegated/, 'To take everything, give `all` as the amount'],
];

/** Gives the cause, then its fix, and only then the option that overrides the refusal. */
export function notSentError({ result_code: code, error }: DryRunResult): CodedError {
  const cause = error.replace(/\.$/, '');
  const sentences = [
    `nothing was sent (code ${code}: ${cause})`,
    ...FIXES.filter(([pattern]) => pattern.test(error)).map(([, fix]) => fix),
    '--allow-failure sends it anyway, and pays its fee',
  ];
  return new CodedError('TX_REFUSED', sentences.join('. '), { code });
}
