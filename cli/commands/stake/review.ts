import type { DryRunResult } from '../../../actors/pocket/api/routes/transactions/dry-run.ts';
import { formatTokens } from '../../../actors/pocket/api/text/amounts.ts';
import { min } from '../../../actors/pocket/chain/encoding/bigint.ts';
import { MAX_ENTRIES } from '../../../actors/pocket/chain/state/delegation/delegator.ts';
import type { NodeClient } from '../../../sdk/node/node-client.ts';
import { readPosition } from '../../client/position.ts';
import { requireRule } from '../../client/require-rule.ts';
import { notSentError } from '../../client/sending/not-sent.ts';
import { runsAtOnce, type SubmitFlags } from '../../client/submit.ts';
import { noteWithDates } from '../../client/text/dates.ts';
import { note } from '../../terminal/terminal.ts';

export interface LeavingFlags extends SubmitFlags {
  force: boolean;
}

/** Undelegating and withdrawing each cost the fee of a delegation. */
export function warnOfEmptyBalance(forecast: DryRunResult | null): void {
  if (forecast?.result_code !== 0) return;
  const needed = 2n * BigInt(forecast.cost.fee);
  if (BigInt(forecast.balance_after) >= needed) return;
  note(
    `warning: this leaves ${formatTokens(forecast.balance_after)}, and the fees to undelegate and withdraw are ${formatTokens(needed)}. The account must be funded before it can leave`,
  );
}

/** The amount to sign for. It warns as the position runs out of unbonding entries. */
export async function reviewAmount(
  client: NodeClient,
  parties: { delegator: string; validator: string },
  amount: bigint | 'all',
  flags: LeavingFlags,
): Promise<bigint | 'all'> {
  if (amount === 'all') return amount;
  await requireRule(client, 'delegation');
  const position = await readPosition(client, parties);
  if (position === null) return amount;
  const { value, entries } = position;
  if (amount === value + 1n && runsAtOnce(flags) && !flags.force) {
    note(`rounding has made the delegation worth ${formatTokens(value)}, so all of it is taken`);
    return 'all';
  }
  const left = MAX_ENTRIES - entries.length - 1;
  if (amount < value && (left === 0 || left === 1)) {
    const release = entries.map(({ releaseHeight }) => releaseHeight).reduce(min);
    await noteWithDates(
      client,
      `warning: this leaves ${left} of ${MAX_ENTRIES} unbonding entries. With none, the rest can neither leave nor move until you withdraw one, after height ${release}`,
    );
  }
  return amount;
}

/** Other failures, such as an unknown delegation, usually wait for a pending transaction. @throws TX_REFUSED */
export function refuseFailingExit(forecast: DryRunResult | null, flags: LeavingFlags): void {
  if (forecast === null || flags.allowFailure || !runsAtOnce(flags)) return;
  if (/^(?:DELEGATION_EXCEEDED|DELEGATION_TOO_SMALL|UNBONDINGS_TOO_MANY):/.test(forecast.error))
    throw notSentError(forecast, '--force');
}
