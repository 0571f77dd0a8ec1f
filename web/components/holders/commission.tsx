import type { StakedActor } from '#api/routes/actors.ts';
import { formatBasisPoints } from '../../text/format.ts';
import { Deadline } from '../deadline.tsx';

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
