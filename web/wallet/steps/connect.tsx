import { ChainText } from '../../components/values.tsx';
import { connect, hasAccountChanged, wallets } from '../session.ts';
import { useTask } from '../task.tsx';

export function Connect() {
  const { isBusy, failure, run } = useTask();
  if (wallets.value.length === 0)
    return (
      <p class="notice">
        No wallet was found. Install one that has Solana accounts, such as MetaMask, and reload this page. On a phone,
        open the page in the wallet's own browser.
      </p>
    );
  return (
    <>
      {hasAccountChanged.value && (
        <p class="notice warn" role="status">
          The wallet has changed its account. Connect again to test the new one.
        </p>
      )}
      <p>
        Your key stays in the wallet. It first signs a test message, which moves no tokens, to show that its Solana
        account works on this network.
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
