import { listProblems } from '#actors/pocket/rpc/core/health/advice.ts';
import { CHAIN } from '../../data/chain.ts';
import { acceptsWallets, freshness, hasDiagnostics, health, networkId } from '../../data/live.ts';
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

/** Why a node that responds is not live. */
const SYNC_STATE_NAMES: Readonly<Record<string, string>> = {
  pacemaker: 'Waiting',
  synced: 'Waiting',
  sync_mode: 'Syncing',
  unsynced: 'Behind',
};

/** The node's state in one word. */
function State() {
  const { state } = freshness.value;
  if (state === 'disconnected') return <span class="state">Disconnected</span>;
  if (state === 'connecting' || health.value === null) return <span class="state">Connecting</span>;
  if (state === 'halted') return <span class="state down">Halted</span>;
  const { degraded, reasons, sync_state } = health.value;
  if (degraded && hasDiagnostics.value) {
    return (
      <a class="state down" href={toHref('node')}>
        {formatCount(listProblems(reasons).length, 'problem')}
      </a>
    );
  }
  if (state === 'live') return <span class="state up">Live</span>;
  return <span class="state warn">{SYNC_STATE_NAMES[sync_state] ?? 'Starting'}</span>;
}
