import { useEffect } from 'preact/hooks';
import { networkId } from '../../data/live.ts';
import { readOutbox } from '../../data/outbox.ts';
import { followConnections, openWallet, walletAddress, walletFailure } from '../../data/wallet.ts';

export function WalletButton() {
  const [network, failure] = [networkId.value, walletFailure.value];
  useEffect(followConnections, []);
  // A holder who reloads must learn the outcome before paying again.
  useEffect(() => {
    if (network !== null && failure === null && readOutbox(network) !== null) void openWallet();
  }, [network, failure]);
  if (failure !== null)
    return (
      <span class="tag down open-wallet" role="alert">
        {failure === 'outage' ? 'The wallet needs the node.' : 'The wallet did not load. Reload the page.'}
      </span>
    );
  return (
    <button type="button" class="open-wallet" onClick={() => openWallet()}>
      {walletAddress.value === null ? 'Connect wallet' : 'Your wallet'}
    </button>
  );
}
