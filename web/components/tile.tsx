import type { ComponentChildren } from 'preact';

interface TileProps {
  readonly name: string;
  readonly href?: string;
  readonly note: ComponentChildren;
  readonly children: ComponentChildren;
}

/** One of a view's leading figures. */
export function Tile({ name, href, note, children }: TileProps) {
  return (
    <div class="tile">
      <h2>{href === undefined ? name : <a href={href}>{name}</a>}</h2>
      <p class="big number">{children}</p>
      <small class="soft written">{note}</small>
    </div>
  );
}
