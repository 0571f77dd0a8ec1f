import { signal } from '@preact/signals';
import type { ComponentType } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { findRootCauses } from '../actors/pocket/rpc/core/health/advice.ts';
import { acceptingBech32 } from './components/address-forms.tsx';
import { copied } from './components/copy.tsx';
import { Problems } from './components/frame/problems.tsx';
import { Search } from './components/frame/search.tsx';
import { Sections } from './components/frame/sections.tsx';
import { Title } from './components/frame/title.tsx';
import { WalletButton } from './components/frame/wallet-button.tsx';
import { Loading } from './components/results/query-result.tsx';
import { ChainText } from './components/values.tsx';
import { acceptsWallets, connection, hasDiagnostics, health, networkId } from './data/live.ts';
import { HOME, parseRoute, type Route, toHref } from './data/route.ts';
import { isUsed } from './data/usage.ts';
import { formatCount } from './text/format.ts';
import { Account } from './views/account.tsx';
import { Balances } from './views/balances.tsx';
import { Block } from './views/block.tsx';
import { Broadcasts } from './views/broadcasts.tsx';
import { Crash } from './views/crash.tsx';
import { Find } from './views/find.tsx';
import { Groups, Proposals } from './views/groups.tsx';
import { Ibc } from './views/ibc.tsx';
import { Blocks, LatestTransactions } from './views/latest.tsx';
import { Network } from './views/network.tsx';
import { Node } from './views/node.tsx';
import { Overview } from './views/overview.tsx';
import { Parameters } from './views/parameters.tsx';
import { Referenda, Referendum } from './views/referenda.tsx';
import { Relays } from './views/relays.tsx';
import { Reports } from './views/reports.tsx';
import { SearchResults } from './views/search.tsx';
import { Services } from './views/services.tsx';
import { Staked, Supply, TopHolders } from './views/state.tsx';
import { Transaction } from './views/transaction.tsx';

/** The views, by the first segment of the route. */
const VIEWS: Readonly<Record<string, ComponentType<Route>>> = {
  network: Network,
  node: Node,
  crash: Crash,
  broadcasts: Broadcasts,
  explore: Overview,
  blocks: Blocks,
  block: Block,
  transactions: LatestTransactions,
  transaction: Transaction,
  account: acceptingBech32(Account),
  validator: acceptingBech32(Account),
  balances: acceptingBech32(Balances),
  holders: TopHolders,
  groups: Groups,
  proposals: Proposals,
  staked: Staked,
  referenda: Referenda,
  referendum: Referendum,
  services: Services,
  relays: Relays,
  reports: Reports,
  ibc: Ibc,
  supply: Supply,
  parameters: Parameters,
  find: Find,
  search: SearchResults,
};

/** The navigation tab of a view. All other views belong to Explore. */
const TABS: Readonly<Record<string, string>> = {
  network: 'network',
  node: 'node',
  crash: 'node',
  broadcasts: 'broadcasts',
  relays: 'relays',
};

/** The tabs that show only diagnostics, which a public node does not serve. */
const OPERATOR_TABS: readonly string[] = ['node', 'broadcasts'];

const isServed = (tab: string): boolean => hasDiagnostics.value === true || !OPERATOR_TABS.includes(tab);

const route = signal(parseRoute(location.hash));
addEventListener('hashchange', () => {
  route.value = parseRoute(location.hash);
});

export function App() {
  const { value: current } = route;
  const View = Object.hasOwn(VIEWS, current.view) ? VIEWS[current.view]! : NotFound;
  const tab = Object.hasOwn(TABS, current.view) ? TABS[current.view]! : 'explore';
  const main = useRef<HTMLElement>(null);
  const path = `${current.view}/${current.id}`;
  const shown = useRef(path);
  // Runs before paint. Later, it could take the focus from a user who has started typing.
  useLayoutEffect(() => {
    if (shown.current === path) return;
    shown.current = path;
    // Behave like a page load: start at the top of the new view.
    scrollTo(0, 0);
    main.current?.focus({ preventScroll: true });
  }, [path]);
  return (
    <>
      <Bar tab={tab} onSkip={() => main.current?.focus()} />
      <main ref={main} tabIndex={-1}>
        <Problems isForOperator={tab === 'node' && isServed(tab)} />
        {tab === 'explore' && <Sections {...current} />}
        {isServed(tab) ? <View key={path} {...current} /> : <NotServed />}
      </main>
      <div class="hidden" aria-live="polite">
        {copied.value && 'Copied'}
      </div>
    </>
  );
}

const LINKS = [
  ['Explore', HOME],
  ['Network', 'network'],
  ['Node', 'node'],
  ['Broadcasts', 'broadcasts'],
  ['Relays', 'relays'],
] as const;

function Bar({ tab, onSkip }: { tab: string; onSkip: () => void }) {
  return (
    <header class="bar">
      <button type="button" class="skip" onClick={onSkip}>
        Skip to content
      </button>
      <div class="identity">
        <a class="brand" href={toHref(HOME)}>
          <svg viewBox="0 0 40 20" aria-hidden="true">
            <path d="M1 11h8l3-8 5 14" />
            <path class="again" d="M24 11h15" />
          </svg>
          Potoroo
        </a>
        {networkId.value !== null && (
          <span class="tag network" title={`Network ${networkId.value}`}>
            <span class="hidden">Network </span>
            <ChainText value={networkId.value} />
          </span>
        )}
      </div>
      <nav aria-label="Main">
        {LINKS.filter(([, view]) => isServed(view) && (view !== 'relays' || view === tab || isUsed(view))).map(
          ([name, view]) => (
            <a key={view} href={toHref(view)} aria-current={tab === view ? 'page' : undefined}>
              {name}
            </a>
          ),
        )}
      </nav>
      <Search />
      <State />
      {acceptsWallets.value && <WalletButton />}
    </header>
  );
}

const SYNC_STATE_NAMES: Readonly<Record<string, string>> = {
  pacemaker: 'Voting',
  synced: 'Following',
  sync_mode: 'Syncing',
  unsynced: 'Behind',
};

/** The node's state in one word. */
function State() {
  const state = connection.value;
  if (state !== 'open' || health.value === null) {
    return <span class="state">{state === 'disconnected' ? 'Disconnected' : 'Connecting'}</span>;
  }
  const { degraded, ready, reasons, sync_state } = health.value;
  if (degraded && hasDiagnostics.value) {
    return (
      <a class="state down" href={toHref('node')}>
        {formatCount(findRootCauses(reasons).length, 'problem')}
      </a>
    );
  }
  return <span class={`state ${ready ? 'up' : 'warn'}`}>{SYNC_STATE_NAMES[sync_state] ?? 'Starting'}</span>;
}

function NotServed() {
  if (hasDiagnostics.value === null) return <Loading what="the view" />;
  return (
    <>
      <Title>Not available</Title>
      <p class="lead">
        This public node does not serve the views for its operator. Go to <a href={toHref('explore')}>Explore</a>.
      </p>
    </>
  );
}

function NotFound({ view }: Route) {
  return (
    <>
      <Title>Page not found</Title>
      <p class="lead">
        There is no view named <code>{view}</code>. Go to <a href={toHref(HOME)}>Explore</a>.
      </p>
    </>
  );
}
