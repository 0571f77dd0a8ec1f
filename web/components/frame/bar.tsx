import { listProblems } from '#actors/pocket/rpc/core/health/advice.ts';
import { CHAIN } from '../../data/chain.ts';
import { acceptsWallets, connection, hasDiagnostics, health, networkId } from '../../data/live.ts';
import { HOME, toHref } from '../../data/route.ts';
import type { Link } from '../../data/tabs.ts';
import { formatCount } from '../../text/format.ts';
import { ChainText } from '../values.tsx';
import { Navigation } from './navigation.tsx';
import { Search } from './search.tsx';
import { WalletButton } from './wallet-button.tsx';

export function Bar({ current, onSkip }: { current: Link | undefined; onSkip: () => void }) {
  return (
    <header class="bar">
      <button type="button" class="skip" onClick={onSkip}>
        Skip to content
      </button>
      <div class="identity">
        <a class="brand" href={toHref(HOME)}>
          <img src={CHAIN.logo} alt="" />
          <bdi>{CHAIN.name}</bdi>
        </a>
        {networkId.value !== null && (
          <span class="tag network" title={`Network ${networkId.value}`}>
            <span class="hidden">Network </span>
            <ChainText value={networkId.value} />
          </span>
        )}
        <State />
      </div>
      <div class="tools">
        <Search />
        {acceptsWallets.value && <WalletButton />}
      </div>
      <Navigation current={current} />
    </header>
  );
}

const SYNC_STATE_NAMES: Readonly<Record<string, string>> = {
  pacemaker: 'Live',
  synced: 'Live',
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
        {formatCount(listProblems(reasons).length, 'problem')}
      </a>
    );
  }
  const name = SYNC_STATE_NAMES[sync_state] ?? 'Starting';
  return <span class={`state ${ready ? 'up' : 'warn'}`}>{ready || name !== 'Live' ? name : 'Waiting'}</span>;
}
