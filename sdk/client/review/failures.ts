/** The hazards that a dry run shows. */

import type { Message } from '#chain/transactions/messages.ts';
import type { Hazard, ReviewState } from './types.ts';

/** A transaction that a node rejects costs nothing, and so is no hazard. */
export function findFailures(messages: readonly Message[], { forecast }: ReviewState): Hazard[] {
  if (forecast === undefined) return [];
  if (forecast?.accepted && forecast.resultCode !== 0) {
    const problem = `it would fail, and pay its fee (code ${forecast.resultCode}: ${forecast.error.replace(/\.$/, '')})`;
    const takesTooMuch = /^DELEGATION_EXCEEDED:|must remain delegated/.test(forecast.error);
    return [
      {
        code: 'TX_REFUSED',
        problem,
        remedy: takesTooMuch ? 'To take everything, give `all` as the amount' : 'Remove the cause first',
      },
    ];
  }
  if (!messages.some((one) => one.type === 'utility.MessageReferendumSubmit' && one.messages.length > 0)) return [];
  const code = 'REFERENDUM_NOT_EXECUTABLE';
  if (forecast === null) {
    const problem = 'the node cannot tell whether the referendum would execute, and its deposit is at stake';
    return [{ code, problem, remedy: 'Try again, or use another node' }];
  }
  if (!forecast.accepted || !forecast.execution?.error) return [];
  const problem = `the referendum would not execute today (${forecast.execution.error.replace(/\.$/, '')}), and its deposit is at stake`;
  return [{ code, problem, remedy: 'Correct its messages' }];
}
