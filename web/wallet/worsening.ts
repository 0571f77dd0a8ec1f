import type { DryRun } from '#sdk/client/queries/types.ts';
import { allowanceFor, withoutAllowed } from '#sdk/client/review/allowance.ts';
import type { Hazard } from '#sdk/client/review/types.ts';

/** An amount in a review that comes from the chain's state. */
export interface Quote {
  readonly amount: bigint;
  /** What it is computed from, apart from rewards. For example, the shares of a delegation. */
  readonly basis: string;
}

export interface Terms {
  readonly json: { readonly fields: object };
  readonly quote: Quote | null;
  readonly dryRun: Pick<DryRun, 'balanceAfter'> & { readonly cost: Pick<DryRun['cost'], 'total'> };
  readonly hazards: readonly Pick<Hazard, 'code' | 'address' | 'subject'>[];
  readonly duplicates: readonly { readonly hash: string }[];
  readonly caution: string | undefined;
}

/** Rewards raise amounts with every block, so a holder could never sign if each rise had to be read. */
const TOLERATED_RISE_PERCENT = 1n;

/** Why the holder must read a review again, as a sentence, or null. */
export function findWorsening(read: Terms, latest: Terms): string | null {
  if (hasOtherMessage(read, latest) || hasOtherQuote(read.quote, latest.quote)) return 'The amount has changed.';
  if (hasNewWarning(read, latest)) return 'There is a new warning.';
  if (latest.dryRun.cost.total > read.dryRun.cost.total) return 'The fee has risen.';
  return latest.dryRun.balanceAfter < read.dryRun.balanceAfter ? 'Your balance has fallen.' : null;
}

/** The message that was read is the one that is signed, so a tolerated rise of "All" stays in the balance. */
function hasOtherMessage(read: Terms, latest: Terms): boolean {
  const split = ({ json }: Terms): Quote => {
    const { amount, ...rest } = json.fields as { amount?: string };
    const isNumber = /^\d+$/.test(amount ?? '');
    return isNumber
      ? { amount: BigInt(amount!), basis: JSON.stringify(rest) }
      : { amount: 0n, basis: JSON.stringify(json.fields) };
  };
  return hasOtherQuote(split(read), split(latest));
}

function hasOtherQuote(read: Quote | null, latest: Quote | null): boolean {
  if (read === null || latest === null) return read !== latest;
  const rise = latest.amount - read.amount;
  return read.basis !== latest.basis || rise < 0n || 100n * rise > TOLERATED_RISE_PERCENT * read.amount;
}

/** Warnings are not compared by their texts, which have figures that change with each block. */
function hasNewWarning(read: Terms, latest: Terms): boolean {
  return (
    withoutAllowed(latest.hazards, read.hazards.map(allowanceFor)).length > 0 ||
    latest.duplicates.some(({ hash }) => !read.duplicates.some((one) => one.hash === hash)) ||
    (latest.caution !== undefined && read.caution === undefined)
  );
}
