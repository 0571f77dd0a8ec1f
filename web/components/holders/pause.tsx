import type { StakedActor } from '#api/routes/actors.ts';
import { Height } from '../values.tsx';
import { findPerformance, type PerformanceQuery } from './performance.tsx';

/** A validator's present pause, or its last one in the period of its uptime, with the cause. */
export function PauseNotice({ actor, performance }: { actor: StakedActor; performance: PerformanceQuery }) {
  const pause = findPerformance(performance, actor.address)?.last_pause;
  const isPaused = actor.paused_height >= 0;
  const height = isPaused ? actor.paused_height : pause?.height;
  if (height === undefined) return null;
  return (
    <div class={isPaused ? 'notice warn' : 'notice'}>
      <p>
        This validator was paused in block <Height value={height} />
        {pause?.height === height && describeCause(pause.offence)}.{' '}
        {isPaused && 'Delegations to it earn nothing until it is unpaused.'}
        {!isPaused && pause?.end_height && (
          <>
            It was unpaused in block <Height value={pause.end_height} />.
          </>
        )}
      </p>
    </div>
  );
}

function describeCause(offence: string | null): string {
  if (offence === null) return ', by its operator or by a change of the allow list';
  return `, when it was slashed for ${offence.replaceAll('_', ' ')}`;
}
