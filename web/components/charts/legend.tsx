interface LegendProps {
  /** The classes of a swatch, and what it means. */
  readonly entries: readonly (readonly [swatch: string, meaning: string])[];
}

export function Legend({ entries }: LegendProps) {
  return (
    <p class="soft legend">
      {entries.map(([swatch, meaning]) => (
        <span key={swatch}>
          <i class={swatch} /> {meaning}
        </span>
      ))}
    </p>
  );
}
