import type { StakedActor } from '../../../actors/pocket/api/routes/actors.ts';
import { formatBasisPoints, formatNumber } from '../../text/format.ts';
import { Deadline } from '../deadline.tsx';
import type { Entry } from '../properties.tsx';
import { Amount, ChainText } from '../values.tsx';

/** The properties of a validator that accepts delegations. Nobody has checked its website, so that is no link. */
export function profileEntries(actor: StakedActor): Entry[] {
  if (actor.commission === undefined) return [];
  return [
    ['Name', <ChainText key="name" value={actor.name || 'none'} />],
    ['Website', <ChainText key="website" value={actor.website || 'none'} />],
    ['Commission', <Commission key="commission" {...actor} />],
    ['Delegated', <Amount key="delegated" value={actor.delegated_tokens ?? '0'} />],
    ['Delegators', formatNumber(actor.delegators ?? 0)],
  ];
}

export function Commission({ commission, pending_commission, pending_commission_height }: StakedActor) {
  if (commission === undefined) return 'no profile';
  const now = formatBasisPoints(commission);
  if (pending_commission === undefined) return now;
  return (
    <>
      {now}, {formatBasisPoints(pending_commission)} from block <Deadline height={pending_commission_height!} />
    </>
  );
}
