import type { StakedActor } from '#api/routes/actors.ts';
import { isSilent } from '../../data/live.ts';
import { formatNumber } from '../../text/format.ts';
import { Deadline } from '../deadline.tsx';

/** The status of a staked actor. */
export function StakingStatus({ actor }: { actor: StakedActor }) {
  const { address, unstaking_height, paused_height, voting_power } = actor;
  if (unstaking_height >= 0)
    return (
      <span class="tag warn">
        unstaking until block <Deadline height={unstaking_height} />
      </span>
    );
  if (paused_height >= 0) return <span class="tag warn">paused since block {formatNumber(paused_height)}</span>;
  if (voting_power === '0') return <span class="tag">not in the set</span>;
  if (voting_power !== undefined && isSilent(address)) return <span class="tag down">not voting</span>;
  return <span class="tag up">active</span>;
}
