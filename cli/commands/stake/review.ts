import type { DryRunResult } from '../../../actors/pocket/api/routes/transactions/dry-run.ts';
import { formatTokens } from '../../../actors/pocket/api/text/amounts.ts';
import { min } from '../../../actors/pocket/chain/encoding/bigint.ts';
import { hasRule } from '../../../actors/pocket/chain/governance/versions.ts';
import { MAX_ENTRIES } from '../../../actors/pocket/chain/state/delegation/delegator.ts';
import type { NodeClient } from '../../../sdk/node/node-client.ts';
import { readPosition } from '../../client/position.ts';
import { requireRule } from '../../client/require-rule.ts';
import { waitForPending } from '../../client/sending/failure.ts';
import { runsAtOnce, type SubmitFlags } from '../../client/submit.ts';
import { noteWithDates } from '../../client/text/dates.ts';
import { unlessUnavailable } from '../../client/text/optional.ts';
import { note } from '../../terminal/terminal.ts';
import type { Parties } from './effects.ts';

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
  parties: Parties,
  amount: bigint | 'all',
  flags: LeavingFlags,
): Promise<bigint | 'all'> {
  if (amount === 'all') return amount;
  await requireRule(client, 'delegation');
  const position = await readPosition(client, parties);
  if (position === null) return amount;
  const { value, entries } = position;
  if (amount === value + 1n && runsAtOnce(flags) && !flags.force) return allowForRounding(client, parties, amount);
  const left = MAX_ENTRIES - entries.length - 1;
  if (amount < value && (left === 0 || left === 1)) {
    const release = entries.map(({ releaseHeight }) => releaseHeight).reduce(min);
    const { protocolVersion } = await client.governance();
    const limit = hasRule(protocolVersion, 'fullExit')
      ? 'can leave or move only as a whole'
      : 'can neither leave nor move';
    await noteWithDates(
      client,
      `warning: this leaves ${left} of ${MAX_ENTRIES} unbonding entries. With none, the rest ${limit} until you withdraw one, after height ${release}`,
    );
  }
  return amount;
}

/** `all` would also take a delegation that is still pending, and which may cover the amount. */
async function allowForRounding(client: NodeClient, parties: Parties, amount: bigint): Promise<bigint | 'all'> {
  const isSettled = await unlessUnavailable(waitForPending(client));
  const value = (await readPosition(client, parties))?.value;
  if (value !== amount - 1n) return amount;
  note(`rounding has made the delegation worth ${formatTokens(value)}, so all of it is taken`);
  return isSettled ? 'all' : value;
}
