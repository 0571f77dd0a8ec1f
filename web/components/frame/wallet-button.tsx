import { useEffect } from 'preact/hooks';
import { networkId } from '../../data/live.ts';
import { readOutbox } from '../../data/outbox.ts';
import { hasWalletFailed, openWallet, walletAddress } from '../../data/wallet.ts';

export function WalletButton() {
  const network = networkId.value;
  // A holder who reloads must learn the outcome before paying again.
  useEffect(() => {
    if (network !== null && readOutbox(network) !== null) void openWallet();
  }, [network]);
  if (hasWalletFailed.value)
    return (
      <span class="tag down open-wallet" role="alert">
        The wallet did not load. Reload the page.
      </span>
    );
  return (
    <button type="button" class="open-wallet" onClick={() => openWallet()}>
      {walletAddress.value === null ? 'Connect wallet' : 'Your wallet'}
    </button>
  );
}
