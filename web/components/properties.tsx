import type { ComponentChildren } from 'preact';

/** A list of names and values. */
export function Properties({ entries }: { entries: readonly (readonly [string, ComponentChildren])[] }) {
  return (
    <dl class="properties">
      {entries.map(([name, value]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}
