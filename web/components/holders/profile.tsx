import type { StakedActor } from '../../../actors/pocket/api/routes/actors.ts';
import { formatBasisPoints, formatNumber } from '../../text/format.ts';
import type { Entry } from '../properties.tsx';
import { Amount, ChainText } from '../values.tsx';

/** The properties of a validator that accepts delegations. Nobody has checked its website, so that is no link. */
export function profileEntries(actor: StakedActor): Entry[] {
  if (actor.commission === undefined) return [];
  return [
    ['Name', <ChainText key="name" value={actor.name || 'none'} />],
    ['Website', <ChainText key="website" value={actor.website || 'none'} />],
    ['Commission', formatCommission(actor)],
    ['Delegated', <Amount key="delegated" value={actor.delegated_tokens ?? '0'} />],
    ['Delegators', formatNumber(actor.delegators ?? 0)],
  ];
}

export function formatCommission({ commission, pending_commission, pending_commission_height }: StakedActor): string {
  if (commission === undefined) return 'no profile';
  const now = formatBasisPoints(commission);
  if (pending_commission === undefined) return now;
  return `${now}, ${formatBasisPoints(pending_commission)} from block ${formatNumber(pending_commission_height!)}`;
}
