import { getParticipation, type Participation } from '../../data/blocks.ts';
import { blocks } from '../../data/live.ts';
import { Legend } from './legend.tsx';

const MEANINGS: Readonly<Record<Participation, string>> = {
  proposed: 'proposed',
  signed: 'signed',
  missed: 'missed',
  none: 'pending or not in the set',
};

export function ParticipationLegend() {
  return <Legend entries={Object.entries(MEANINGS).map(([part, meaning]) => [`cell ${part}`, meaning])} />;
}

/** A validator's part in each recent block, oldest first. The text beside it must give the figures. */
export function ParticipationStrip({ address }: { address: string }) {
  const parts = blocks.value.map((block) => getParticipation(address, block)).reverse();
  return (
    <svg
      class="strip"
      viewBox={`0 0 ${Math.max(parts.length, 1) * 10 - 2} 20`}
      preserveAspectRatio="none"
      aria-hidden="true"
    >
      {Object.keys(MEANINGS).map((wanted) => (
        <path
          key={wanted}
          class={wanted}
          d={parts.map((part, i) => (part === wanted ? `M${i * 10} 0h8v20h-8z` : '')).join('')}
        />
      ))}
    </svg>
  );
}
