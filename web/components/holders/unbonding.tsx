import type { Delegation } from '#api/routes/holders/delegations.ts';
import { Deadline } from '../deadline.tsx';
import { Amount } from '../values.tsx';

export function Unbonding({ amount, at_risk, slashed, release_height }: Delegation['entries'][number]) {
  return (
    <div class="unbonding">
      <Amount value={slashed ? String(BigInt(amount) - BigInt(at_risk)) : amount} />{' '}
      <span class="soft">
        until <Deadline height={release_height} isDateFirst />
      </span>{' '}
      {slashed && <span class="tag down">slashed</span>}
    </div>
  );
}
