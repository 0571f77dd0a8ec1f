import { useLayoutEffect } from 'preact/hooks';
import { ChainText } from '../../components/values.tsx';
import { walletAddress } from '../../data/connected.ts';
import { connect, disconnect, hasAccountChanged, isReconnecting, reconnect, wallets } from '../session.ts';
import { useTask } from '../task.tsx';

export function Connect() {
  const { isBusy, failure, run } = useTask();
  useLayoutEffect(() => void reconnect(), [wallets.value, walletAddress.value]);
  if (isReconnecting.value)
    return (
      <>
        <p role="status">
          Waiting for your wallet… It may ask you to unlock it, or to connect this site again. That signs nothing.
        </p>
        <Disconnect />
      </>
    );
  if (wallets.value.length === 0)
    return (
      <>
        <p class="notice">
          <span>
            No wallet was found. Install one that has Solana accounts, such as{' '}
            <a href="https://metamask.io/download" target="_blank" rel="noreferrer">
              MetaMask
            </a>
            , and reload this page. On a phone, open the page in the wallet's own browser.
          </span>
        </p>
        {walletAddress.value !== null && <Disconnect />}
      </>
    );
  return (
    <>
      {hasAccountChanged.value && (
        <p class="notice warn" role="status">
          The wallet has changed its account. Connect again to use the new one.
        </p>
      )}
      <p>
        Your key stays in the wallet. A new account first signs a test message, which moves no tokens, to show that it
        works on this network.
      </p>
      {failure}
      <div class="buttons">
        {wallets.value.map((wallet, index) => (
          <button
            key={index}
            type="button"
            class="primary"
            disabled={isBusy}
            onClick={() => run(() => connect(wallet))}
          >
            Connect <ChainText value={wallet.name} />
          </button>
        ))}
      </div>
      {isBusy && <p role="status">Waiting for your wallet…</p>}
    </>
  );
}

function Disconnect() {
  return (
    <div class="buttons">
      <button type="button" onClick={disconnect}>
        Disconnect
      </button>
    </div>
  );
}
