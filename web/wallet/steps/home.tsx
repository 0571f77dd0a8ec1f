import { listReferenda } from '#api/routes/governance/referenda.ts';
import type { Delegation } from '#api/routes/holders/delegations.ts';
import { getHolding } from '#api/routes/holders/explorer.ts';
import { isLocalNetwork, isLocalOrigin, sendTestFunds } from '#api/test-funds.ts';
import { Earned } from '../../components/holders/earned.tsx';
import { Unbonding } from '../../components/holders/unbonding.tsx';
import { Properties } from '../../components/properties.tsx';
import { QueryResult } from '../../components/results/query-result.tsx';
import { Address, Amount, ChainText } from '../../components/values.tsx';
import { useQuery } from '../../data/api.ts';
import { inactiveStatusOf, isBonded } from '../../data/holders/positions.ts';
import { networkId, summaryCount } from '../../data/live.ts';
import { toHref } from '../../data/route.ts';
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
  const positions = funds.value?.delegations ?? [];
  const { isBusy, failure, run } = useTask();
  return (
    <>
      <div class="own-address">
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
            {isBusy ? 'Getting test funds…' : 'Get test funds'}
          </button>
        )}
        <button type="button" onClick={disconnect}>
          Disconnect
        </button>
      </div>
      <Rewards address={address} hasPositions={positions.length > 0} />
      {positions.map((one) => (
        <Position key={one.validator} position={one} onIntent={onIntent} />
      ))}
      {positions.some(isBonded) && <Votes votes={positions[0]!.votes} />}
    </>
  );
}

async function requestTestFunds(address: string): Promise<void> {
  const { code, message, hash } = await client.call(sendTestFunds, { address }, { retries: 0 });
  if (code !== 0) throw new Error(message);
  const { error } = await client.waitForCommit(hash);
  if (error !== '') throw new Error(error);
}

function Rewards({ address, hasPositions }: { address: string; hasPositions: boolean }) {
  const holding = useQuery(getHolding, { address }, summaryCount.value).value;
  if (holding === undefined || (!hasPositions && holding.delegation_rewards.amount === '0')) return null;
  return (
    <section class="position" aria-label="Rewards">
      <div>
        <h3>Rewards</h3>
        <p>
          <Earned address={address} holding={holding} field="delegation_rewards" />
        </p>
        <small class="soft">
          Active validators add them to your delegations, less any slashes and rounding. There is nothing to claim.
        </small>
      </div>
    </section>
  );
}

/** The referenda on which a delegator can vote now. */
function Votes({ votes }: Pick<Delegation, 'votes'>) {
  const referenda = useQuery(listReferenda, { status: 'voting' }, summaryCount.value).value?.referenda ?? [];
  if (referenda.length === 0) return null;
  return (
    <section class="position" aria-label="Your votes">
      <h3>Your votes</h3>
      {referenda.map(({ id, title }) => {
        const option = votes.find((vote) => vote.id === id)?.option;
        return (
          <p key={id}>
            <a href={toHref('referendum', id)}>Referendum {id}</a>: <ChainText value={title} />{' '}
            <span class={option ? 'tag' : 'tag warn'}>{option ? `Your vote: ${option}` : 'You have not voted'}</span>
          </p>
        );
      })}
    </section>
  );
}

function Position({ position, onIntent }: Starting & { position: Delegation }) {
  const { delegator, validator, validator_name, value, entries, withdrawable } = position;
  const canLeave = isBonded(position);
  const status = inactiveStatusOf(position);
  return (
    <section class="position">
      <Address value={validator} name={validator_name ?? ''} status={status} />
      {canLeave && status !== undefined && (
        <p class="notice warn">This delegation earns nothing while its validator is {status}.</p>
      )}
      <Properties
        entries={[
          canLeave && ['Delegated', <Amount key="value" value={value} />],
          entries.length > 0 && ['Unbonding', entries.map((entry, index) => <Unbonding key={index} {...entry} />)],
          withdrawable !== '0' && ['Withdrawable', <Amount key="due" value={withdrawable} />],
        ]}
      />
      <div class="buttons">
        {canLeave && <Start intent={{ kind: 'undelegate', validator }} onIntent={onIntent} />}
        {canLeave && <Start intent={{ kind: 'redelegate', validator }} onIntent={onIntent} />}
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
