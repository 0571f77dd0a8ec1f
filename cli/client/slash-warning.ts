import { tokenName } from '#api/text/amounts.ts';

/** A warning if a single slash would take this validator stake below the minimum; null otherwise. */
export function slashWarning(stake: bigint, params: ReadonlyMap<string, string>): string | null {
  const param = (name: string): bigint => BigInt(params.get(name) ?? 0);
  const minimum = param('validator_minimum_stake');
  const [downtime, doubleSign] = [param('missed_blocks_burn_percentage'), param('double_sign_burn_percentage')];
  const percent = downtime > doubleSign ? downtime : doubleSign;
  if (stake - (stake * percent) / 100n >= minimum) return null;
  const advice = percent < 100n ? ` Stake at least ${(minimum * 100n) / (100n - percent) + 1n} u${tokenName()}.` : '';
  return `warning: one slash (${downtime}% for downtime, ${doubleSign}% for double-signing) can leave a stake of ${stake} u${tokenName()} below the minimum of ${minimum}, which unstakes the validator.${advice}`;
}
