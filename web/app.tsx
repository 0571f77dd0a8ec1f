import { useComputed } from '@preact/signals';
import type { ComponentType } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { acceptingBech32 } from './components/address-forms.tsx';
import { copied } from './components/copy.tsx';
import { Bar } from './components/frame/bar.tsx';
import { Footer } from './components/frame/footer.tsx';
import { Sections } from './components/frame/navigation.tsx';
import { Problems } from './components/frame/problems.tsx';
import { Title } from './components/frame/title.tsx';
import { Loading } from './components/results/query-result.tsx';
import { ChainText } from './components/values.tsx';
import { freshness, hasDiagnostics } from './data/live.ts';
import { currentRoute } from './data/location.ts';
import { findMistake, HOME, type Route, toHref } from './data/route.ts';
import { findLink } from './data/tabs.ts';
import { Account } from './views/account.tsx';
import { Balances } from './views/balances.tsx';
import { Block } from './views/block.tsx';
import { Claim } from './views/claim.tsx';
import { Find } from './views/find.tsx';
import { Groups, Proposals } from './views/governance/groups.tsx';
import { Parameters } from './views/governance/parameters.tsx';
import { Referenda, Referendum } from './views/governance/referenda.tsx';
import { Ibc } from './views/ibc.tsx';
import { Blocks, LatestTransactions } from './views/latest.tsx';
import { Network } from './views/network.tsx';
import { Broadcasts } from './views/operator/broadcasts.tsx';
import { Crash } from './views/operator/crash.tsx';
import { Node } from './views/operator/node.tsx';
import { Overview } from './views/overview.tsx';
import { Relays } from './views/relays.tsx';
import { Reports } from './views/reports.tsx';
import { SearchResults } from './views/search.tsx';
import { Services } from './views/services.tsx';
import { Staked, TopHolders } from './views/state.tsx';
import { Supply } from './views/supply.tsx';
import { Transaction } from './views/transaction.tsx';
import { TransferView } from './views/transfer.tsx';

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
  claim: Claim,
  reports: Reports,
  ibc: Ibc,
  transfer: TransferView,
  supply: Supply,
  parameters: Parameters,
  find: Find,
  search: SearchResults,
};

/** The views that show only diagnostics, which a public node does not serve. */
const OPERATOR_VIEWS: readonly string[] = ['node', 'crash', 'broadcasts'];

export function App() {
  const { value: current } = currentRoute;
  const View = Object.hasOwn(VIEWS, current.view) && findMistake(current) === null ? VIEWS[current.view]! : NotFound;
  const link = findLink(current);
  const isServed = hasDiagnostics.value === true || !OPERATOR_VIEWS.includes(current.view);
  const state = useComputed(() => freshness.value.state);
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
      <Bar current={link} onSkip={() => main.current?.focus()} />
      <main ref={main} tabIndex={-1} data-freshness={state}>
        <Problems isForOperator={link?.view === 'node' && isServed} />
        <Sections current={link} />
        {isServed ? <View key={path} {...current} /> : <NotServed />}
      </main>
      <Footer />
      <div class="hidden" aria-live="polite">
        {copied.value !== null && 'Copied'}
      </div>
    </>
  );
}

function NotServed() {
  if (hasDiagnostics.value === null) return <Loading what="the view" />;
  return (
    <>
      <Title>Not available</Title>
      <p class="lead">
        This public node does not serve the views for its operator. Go to the <a href={toHref(HOME)}>overview</a>.
      </p>
    </>
  );
}

function NotFound(route: Route) {
  const expected = findMistake(route);
  return (
    <>
      <Title>Page not found</Title>
      <p class="lead written">
        {expected === null ? (
          <>
            There is no view named <code>{route.view}</code>.
          </>
        ) : (
          <>
            This link needs {expected}
            {route.id !== '' && (
              <>
                , which <ChainText value={`“${route.id}”`} /> is not
              </>
            )}
            .
          </>
        )}{' '}
        Check the link, or go to the <a href={toHref(HOME)}>overview</a>.
      </p>
    </>
  );
}
