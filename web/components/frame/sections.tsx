import { useLayoutEffect, useRef } from 'preact/hooks';
import { type Route, toHref } from '../../data/route.ts';
import { type Feature, isUsed, usedFeatures } from '../../data/usage.ts';

/** The views under Explore, with an id if a view has several lists, and the feature that the chain must use. */
const SECTIONS: readonly (readonly [name: string, view: string, id: string, feature?: Feature])[] = [
  ['Overview', 'explore', ''],
  ['Blocks', 'blocks', ''],
  ['Transactions', 'transactions', ''],
  ['Balance changes', 'balances', ''],
  ['Top holders', 'holders', ''],
  ['Validators', 'staked', 'validators'],
  ['Referenda', 'referenda', '', 'referenda'],
  ['Groups', 'groups', '', 'groups'],
  ['Proposals', 'proposals', '', 'groups'],
  ['Applications', 'staked', 'apps', 'relays'],
  ['Servicers', 'staked', 'servicers', 'relays'],
  ['Gateways', 'staked', 'gateways', 'relays'],
  ['Fishermen', 'staked', 'fishermen', 'relays'],
  ['Services', 'services', '', 'relays'],
  ['Report cards', 'reports', '', 'relays'],
  ['IBC', 'ibc', '', 'ibc'],
  ['Supply', 'supply', ''],
  ['Parameters', 'parameters', ''],
];

/** The list that each detail view belongs to. */
const LISTS: Readonly<Record<string, string>> = {
  block: 'blocks',
  transaction: 'transactions',
  referendum: 'referenda',
  validator: 'staked',
};

export function Sections({ view, id }: Route) {
  const nav = useRef<HTMLElement>(null);
  const listId = view === 'validator' ? 'validators' : id;
  // On a phone the links scroll sideways, and the current one may be out of sight.
  useLayoutEffect(() => {
    const link = nav.current?.querySelector('[aria-current]')?.getBoundingClientRect();
    if (link !== undefined) nav.current!.scrollBy((link.left + link.right - innerWidth) / 2, 0);
  }, [view, id, usedFeatures.value?.length]);
  return (
    <nav ref={nav} class="sections" aria-label="Explore" aria-busy={usedFeatures.value === null}>
      {SECTIONS.map(([name, linkView, linkId, feature]) => {
        const isCurrent = linkView === (LISTS[view] ?? view) && (linkId === '' || linkId === listId);
        if (feature !== undefined && !isCurrent && !isUsed(feature)) return null;
        return (
          <a key={name} href={toHref(linkView, linkId)} aria-current={isCurrent ? 'page' : undefined}>
            {name}
          </a>
        );
      })}
    </nav>
  );
}
