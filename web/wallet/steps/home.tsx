import type { Delegation } from '../../../actors/pocket/api/routes/holders/delegations.ts';
import { isLocalNetwork, isLocalOrigin, sendTestFunds } from '../../../actors/pocket/api/test-funds.ts';
import { Unbonding } from '../../components/holders/unbonding.tsx';
import { Properties } from '../../components/properties.tsx';
import { QueryResult } from '../../components/results/query-result.tsx';
import { Address, Amount } from '../../components/values.tsx';
import { networkId } from '../../data/live.ts';
import { fieldName } from '../../text/message.ts';
import { client } from '../client.ts';
import { useFunds } from '../funds.ts';
import type { Intent } from '../intent.ts';
import { disconnect } from '../session.ts';
import { useTask } from '../task.tsx';

interface Starting {
  onIntent(intent: Intent): void;
}

/** The connected account, and what it can do. */
export function Home({ address, onIntent }: Starting & { address: string }) {
  const funds = useFunds(address);
  const { isBusy, failure, run } = useTask();
  return (
    <>
      <div>
        <Address value={address} isWhole />
        <p class="soft">Receive tokens at this address, not at the Solana address in your wallet.</p>
      </div>
      <QueryResult query={funds} what="balance">
        {({ balance }) => (
          <div>
            <h3>Balance</h3>
            <p class="big">
              <Amount value={balance} />
            </p>
          </div>
        )}
      </QueryResult>
      {failure}
      <div class="buttons">
        <Start intent={{ kind: 'pay' }} onIntent={onIntent} />
        <Start intent={{ kind: 'delegate' }} onIntent={onIntent} />
        {isLocalNetwork(networkId.value!) && isLocalOrigin(location.origin) && (
          <button type="button" disabled={isBusy} onClick={() => run(() => requestTestFunds(address))}>
            Get test funds
          </button>
        )}
        <button type="button" onClick={disconnect}>
          Disconnect
        </button>
      </div>
      {funds.value?.delegations.map((one) => (
        <Position key={one.validator} {...one} onIntent={onIntent} />
      ))}
    </>
  );
}

async function requestTestFunds(address: string): Promise<void> {
  const { code, message, hash } = await client.call(sendTestFunds, { address }, { retries: 0 });
  if (code !== 0) throw new Error(message);
  const { error } = await client.waitForCommit(hash);
  if (error !== '') throw new Error(error);
}

function Position({ delegator, validator, value, entries, withdrawable, onIntent, ...about }: Delegation & Starting) {
  const isBonded = about.shares !== '0' && about.validator_status !== 'retired';
  return (
    <section class="position">
      <Address value={validator} name={about.validator_name ?? ''} />
      <Properties
        entries={[
          isBonded && ['Delegated', <Amount key="value" value={value} />],
          entries.length > 0 && ['Unbonding', entries.map((entry, index) => <Unbonding key={index} {...entry} />)],
          withdrawable !== '0' && ['Withdrawable', <Amount key="due" value={withdrawable} />],
        ]}
      />
      <div class="buttons">
        {isBonded && <Start intent={{ kind: 'undelegate', validator }} onIntent={onIntent} />}
        {isBonded && <Start intent={{ kind: 'redelegate', validator }} onIntent={onIntent} />}
        {withdrawable !== '0' && <Start intent={{ kind: 'withdraw', validator, delegator }} onIntent={onIntent} />}
      </div>
    </section>
  );
}

function Start({ intent, onIntent }: Starting & { intent: Intent }) {
  return (
    <button type="button" class="primary" onClick={() => onIntent(intent)}>
      {fieldName(intent.kind)}
    </button>
  );
}
