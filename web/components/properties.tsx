import type { ComponentChildren } from 'preact';

export type Entry = readonly [name: string, value: ComponentChildren];

/** A list of names and values. An entry that is `false` is left out. */
export function Properties({ entries }: { entries: readonly (Entry | false)[] }) {
  return (
    <dl class="properties">
      {entries
        .filter((entry) => entry !== false)
        .map(([name, value]) => (
          <div key={name}>
            <dt>{name}</dt>
            <dd>{value}</dd>
          </div>
        ))}
    </dl>
  );
}
