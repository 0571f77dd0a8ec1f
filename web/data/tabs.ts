import type { Route } from './route.ts';
import type { Feature } from './usage.ts';

/** What a link depends on: a feature of the chain, the node's diagnostics, or a tree broadcast that it has seen. */
type Condition = Feature | 'diagnostics' | 'tree';

export interface Link {
  readonly name: string;
  readonly view: string;
  /** Set if the view has several lists. */
  readonly id?: string;
  readonly needs?: Condition;
  /** The views of the list's items. */
  readonly details?: readonly string[];
}

export interface Tab {
  readonly name: string;
  /** `wide` is in the bar if the screen has room, and otherwise in the menu. */
  readonly place: 'bar' | 'wide' | 'menu';
  /** The tab leads to the first that is available. */
  readonly links: readonly Link[];
}

const single = (place: Tab['place'], link: Link): Tab => ({ name: link.name, place, links: [link] });

/** What a holder looks for comes first. */
export const TABS: readonly Tab[] = [
  single('bar', { name: 'Overview', view: 'explore' }),
  single('bar', { name: 'Validators', view: 'staked', id: 'validators', details: ['validator', 'staked'] }),
  {
    name: 'Governance',
    place: 'bar',
    links: [
      { name: 'Referenda', view: 'referenda', needs: 'referenda', details: ['referendum'] },
      { name: 'Group proposals', view: 'proposals', needs: 'groups' },
      { name: 'Groups', view: 'groups', needs: 'groups' },
    ],
  },
  single('wide', { name: 'Transactions', view: 'transactions', details: ['transaction'] }),
  single('wide', { name: 'Blocks', view: 'blocks', details: ['block'] }),
  single('wide', { name: 'Top holders', view: 'holders' }),
  single('wide', { name: 'Network', view: 'network' }),
  single('menu', { name: 'Supply', view: 'supply' }),
  single('menu', { name: 'Balance changes', view: 'balances' }),
  single('menu', { name: 'Parameters', view: 'parameters' }),
  {
    name: 'Relays',
    place: 'menu',
    links: [
      { name: 'This node', view: 'relays', needs: 'relays' },
      { name: 'Applications', view: 'staked', id: 'apps', needs: 'relays' },
      { name: 'Servicers', view: 'staked', id: 'servicers', needs: 'relays' },
      { name: 'Gateways', view: 'staked', id: 'gateways', needs: 'relays' },
      { name: 'Fishermen', view: 'staked', id: 'fishermen', needs: 'relays' },
      { name: 'Services', view: 'services', needs: 'relays' },
      { name: 'Report cards', view: 'reports', needs: 'relays' },
    ],
  },
  single('menu', { name: 'IBC', view: 'ibc', needs: 'ibc', details: ['transfer'] }),
  single('menu', { name: 'Node', view: 'node', needs: 'diagnostics', details: ['crash'] }),
  single('menu', { name: 'Broadcasts', view: 'broadcasts', needs: 'tree' }),
];

const LINKS = TABS.flatMap(({ links }) => links);

/** The link under which a route stands. An account or a search has none. */
export function findLink({ view, id }: Pick<Route, 'view' | 'id'>): Link | undefined {
  return (
    LINKS.find((link) => link.view === view && (link.id ?? id) === id) ??
    LINKS.find(({ details }) => details?.includes(view))
  );
}
