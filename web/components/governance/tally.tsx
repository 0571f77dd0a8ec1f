import type { Referendum } from '#api/routes/governance/referenda.ts';
import { formatBasisPoints } from '../../text/format.ts';
import { Amount } from '../values.tsx';

const OPTIONS = { yes: 'Yes', no: 'No', abstain: 'Abstain' } as const;
const KEYS = Object.keys(OPTIONS) as (keyof typeof OPTIONS)[];

/** In basis points. It rounds down, so that a vote just short of the quorum does not seem to have it. */
export function shareOf(amount: string, { total }: Referendum['tally']): number {
  return total === '0' ? 0 : Number((BigInt(amount) * 10_000n) / BigInt(total));
}

/** All stake as one bar. Only yes counts towards the quorum, so it comes first and must reach the mark. */
export function TallyBar({ tally, quorum }: Referendum) {
  return (
    <div class="tally" aria-hidden="true">
      <div>
        {KEYS.map((option) => (
          <i key={option} class={option} style={{ width: `${shareOf(tally[option], tally) / 100}%` }} />
        ))}
      </div>
      <span style={{ left: `${quorum}%` }}>
        <small>Quorum: {quorum} % yes</small>
      </span>
    </div>
  );
}

export function Tally(referendum: Referendum) {
  const { status, tally, threshold } = referendum;
  const silent = KEYS.reduce((rest, option) => rest - BigInt(tally[option]), BigInt(tally.total));
  const parts = [
    ...KEYS.map((option) => [option, OPTIONS[option], tally[option]] as const),
    ['none', 'Not voted', String(silent)] as const,
  ];
  const forecast = tally.passes ? 'pass' : tally.has_quorum ? 'be rejected' : 'miss the quorum';
  return (
    <section aria-label={status === 'voting' ? 'Running tally' : 'Result'}>
      <TallyBar {...referendum} />
      <ul class="stakes">
        {parts.map(([option, name, amount]) => (
          <li key={option}>
            <i class={`cell ${option}`} /> {name} <strong>{formatBasisPoints(shareOf(amount, tally))}</strong>{' '}
            <Amount value={amount} />
          </li>
        ))}
      </ul>
      <p class="soft">
        {status === 'voting' && `If the vote ended now, it would ${forecast}. `}
        Yes needs {referendum.quorum} % of all stake, and more than {threshold} % of yes and no together.
      </p>
    </section>
  );
}
