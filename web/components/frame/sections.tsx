import { useLayoutEffect, useRef } from 'preact/hooks';
import { type Route, toHref } from '../../data/route.ts';

/** The views under Explore, with an id if a view has several lists. */
const SECTIONS = [
  ['Overview', 'explore', ''],
  ['Blocks', 'blocks', ''],
  ['Transactions', 'transactions', ''],
  ['Balance changes', 'balances', ''],
  ['Top holders', 'holders', ''],
  ['Validators', 'staked', 'validators'],
  ['Referenda', 'referenda', ''],
  ['Groups', 'groups', ''],
  ['Proposals', 'proposals', ''],
  ['Applications', 'staked', 'apps'],
  ['Servicers', 'staked', 'servicers'],
  ['Gateways', 'staked', 'gateways'],
  ['Fishermen', 'staked', 'fishermen'],
  ['Services', 'services', ''],
  ['Report cards', 'reports', ''],
  ['IBC', 'ibc', ''],
  ['Supply', 'supply', ''],
  ['Parameters', 'parameters', ''],
] as const;

/** The list that each detail view belongs to. */
const LISTS: Readonly<Record<string, string>> = {
  block: 'blocks',
  transaction: 'transactions',
  referendum: 'referenda',
};

export function Sections({ view, id }: Route) {
  const nav = useRef<HTMLElement>(null);
  // On a phone the links scroll sideways, and the current one may be out of sight.
  useLayoutEffect(() => {
    nav.current?.querySelector('[aria-current]')?.scrollIntoView({ block: 'nearest', inline: 'center' });
  }, [view, id]);
  return (
    <nav ref={nav} class="sections" aria-label="Explore">
      {SECTIONS.map(([name, linkView, linkId]) => {
        const isCurrent = linkView === (LISTS[view] ?? view) && (linkId === '' || linkId === id);
        return (
          <a key={name} href={toHref(linkView, linkId)} aria-current={isCurrent ? 'page' : undefined}>
            {name}
          </a>
        );
      })}
    </nav>
  );
}
