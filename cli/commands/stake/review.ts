import { formatTokens } from '#api/text/amounts.ts';
import { min } from '#chain/encoding/bigint.ts';
import { hasRule } from '#chain/governance/versions.ts';
import { MAX_ENTRIES } from '#chain/state/delegation/delegator.ts';
import { unlessUnavailable } from '#runtime/errors.ts';
import { waitForPending } from '#sdk/client/transactions/forecast.ts';
import { isNearlyAll, minimumDelegationOf } from '#sdk/client/transactions/leaving.ts';
import type { NodeClient } from '#sdk/node/node-client.ts';
import { readPosition } from '../../client/position.ts';
import { requireRule } from '../../client/require-rule.ts';
import { runsAtOnce, type SubmitFlags } from '../../client/submit.ts';
import { noteWithDates } from '../../client/text/dates.ts';
import { confirm, note } from '../../terminal/terminal.ts';
import type { Parties } from './effects.ts';

export interface LeavingFlags extends SubmitFlags {
  force: boolean;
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
  const params = await client.params();
  if (isNearlyAll(amount, value, params) && (await offerAll(value - amount, minimumDelegationOf(params), flags)))
    return 'all';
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

/** Without --yes, it asks only where the command would otherwise refuse. A script gets the amount that it gave. */
async function offerAll(rest: bigint, minimum: bigint, flags: LeavingFlags): Promise<boolean> {
  if (rest === 0n || flags.force) return flags.yes === true;
  note(`${formatTokens(rest)} would remain, below the minimum of ${formatTokens(minimum)}`);
  const isInteractive = process.stdin.isTTY && process.stdout.isTTY && !flags.json && !flags.allowFailure;
  if (flags.yes) note('all of it is taken');
  else if (isInteractive && runsAtOnce(flags) && !flags.dryRun) return confirm('Take all of it instead?');
  else note('To take all of it instead, give `all` as the amount, or add --yes');
  return flags.yes === true;
}

/** `all` would also take a delegation that is still pending, and which may cover the amount. */
async function allowForRounding(client: NodeClient, parties: Parties, amount: bigint): Promise<bigint | 'all'> {
  const isSettled = await unlessUnavailable(waitForPending(client));
  const value = (await readPosition(client, parties))?.value;
  if (value !== amount - 1n) return amount;
  note(`rounding has made the delegation worth ${formatTokens(value)}, so all of it is taken`);
  return isSettled ? 'all' : value;
}
