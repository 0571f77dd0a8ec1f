import { useMemo, useState } from 'preact/hooks';
import { ACTOR_ROUTES, type ActorTypeName } from '#api/routes/actors.ts';
import { getAccount } from '#api/routes/holders/accounts.ts';
import { listAccountTxs } from '#api/routes/transactions/transactions.ts';
import { hasGroupPrefix, isPoolAddress } from '#api/text/recipient.ts';
import { ChangeTable, readChanges } from '../components/changes/change-table.tsx';
import { Commands } from '../components/commands.tsx';
import { Title } from '../components/frame/title.tsx';
import { Delegations } from '../components/holders/delegations.tsx';
import { GroupAccount } from '../components/holders/group.tsx';
import { Holding } from '../components/holders/holding.tsx';
import { StakingStatus } from '../components/holders/staking-status.tsx';
import { Transfers } from '../components/ibc/transfers.tsx';
import { VoucherHistory } from '../components/ibc/voucher-history.tsx';
import { Vouchers } from '../components/ibc/vouchers.tsx';
import { Properties } from '../components/properties.tsx';
import { Claims } from '../components/relays/claims.tsx';
import { OpenReports, ReportCards } from '../components/relays/reports.tsx';
import { Session } from '../components/relays/session.tsx';
import { List } from '../components/results/list.tsx';
import { Loading, QueryResult } from '../components/results/query-result.tsx';
import { Transactions } from '../components/transactions.tsx';
import { Address, Amount, ChainText, Hex } from '../components/values.tsx';
import { useLoaded, useQuery } from '../data/api.ts';
import { followChanges } from '../data/changes/change-rows.ts';
import { isPayee } from '../data/labels.ts';
import { routeSource } from '../data/lists/route-sources.ts';
import { isBlank, useList } from '../data/lists/use-list.ts';
import { refreshCount } from '../data/live.ts';
import { type Route, toHref } from '../data/route.ts';
import { command } from '../text/commands.ts';
import { formatBasisPoints } from '../text/format.ts';
import { Validator } from './validator.tsx';

/** The number of balance changes shown next to the transactions. The full history has its own view. */
const PREVIEW_ROWS = 10;

/** An address. That of a validator gets the validator's page, under either route. */
export function Account({ id: address, params }: Route) {
  const { value: validator, error } = useQuery(ACTOR_ROUTES.validator.get, { address }, refreshCount.value);
  const [isPaged] = useState(params.txs !== undefined);
  if (validator !== undefined)
    return (
      <>
        <Validator {...validator} />
        {/* With another output address, the signing key's account holds little more than fees. */}
        <details class="own-account" open={validator.output_addr === address || isPaged}>
          <summary>Account of the signing key</summary>
          <div>
            <Contents address={address} isValidator />
          </div>
        </details>
      </>
    );
  if (error === undefined) return <Loading what="account" />;
  return (
    <>
      <section>
        <Title>Account</Title>
        <p class="lead">
          <Address value={address} isWhole />
        </p>
        <p class="lead soft">
          <Hex value={address} what="hex address" isWhole />
        </p>
      </section>
      <Contents address={address} isValidator={false} />
    </>
  );
}

interface AccountProps {
  readonly address: string;
  readonly isValidator: boolean;
}

/** An account's holding, roles and history. */
function Contents({ address, isValidator }: AccountProps) {
  const account = useQuery(getAccount, { address }, refreshCount.value);
  return (
    <QueryResult query={account} what="account">
      {({ coins }) => (
        <>
          <Holding address={address} balance={coins[0]?.amount ?? '0'} />
          <Vouchers address={address} />
          {hasGroupPrefix(address) && <GroupAccount address={address} />}
          {ROLES.map(([type, name]) => (
            <Role key={type} type={type} name={name} address={address} />
          ))}
          <Delegations address={address} side="delegator" />
          {/* A validator that has left can still have delegators. */}
          {!isValidator && <Delegations address={address} side="validator" />}
          {!isValidator && isPayee(address) && (
            <Commands
              actions={[
                ['Pay this account', command`account send KEY ${address} AMOUNT`, { kind: 'pay', to: address }],
              ]}
            />
          )}
          <History address={address} isValidator={isValidator} />
          {!isPoolAddress(address) && <RecentChanges address={address} />}
          <VoucherHistory address={address} />
          <Transfers address={address} />
        </>
      )}
    </QueryResult>
  );
}

function RecentChanges({ address }: { address: string }) {
  const load = useMemo(() => followChanges(readChanges, address, PREVIEW_ROWS), [address]);
  const query = useLoaded(address, load, refreshCount.value);
  return (
    <section aria-label="Balance history">
      <header class="title">
        <h2>Balance history</h2>
        <a href={toHref('balances', address)}>Show all, filter and export</a>
      </header>
      <QueryResult query={query} what="balance changes">
        {({ rows }) => <ChangeTable rows={rows} of={address} />}
      </QueryResult>
    </section>
  );
}

function History({ address, isValidator }: AccountProps) {
  const list = useList(
    'txs',
    routeSource(listAccountTxs, { address, with_effects: true }, ({ txs }) => txs),
  );
  // A delegation is in its delegator's history only, so "No transactions" would mislead.
  if (isValidator && isBlank(list)) return null;
  return (
    <section aria-label="Transactions">
      <header class="title">
        <h2>Transactions</h2>
        <a href={toHref('balances', address)}>Filter and export</a>
      </header>
      <List list={list} what="transactions">
        {(txs) => <Transactions transactions={txs} of={address} />}
      </List>
    </section>
  );
}

const ROLES = [
  ['application', 'Application'],
  ['servicer', 'Servicer'],
  ['gateway', 'Gateway'],
  ['fisherman', 'Fisherman'],
] as const;

function Role({ type, name, address }: { type: ActorTypeName; name: string; address: string }) {
  const { value: actor } = useQuery(ACTOR_ROUTES[type].get, { address }, refreshCount.value);
  if (actor === undefined) return null;
  const { chains, gateways = [], geo_zone, revenue_shares = [] } = actor;
  return (
    <section>
      <header class="title">
        <h2>{name}</h2>
        <StakingStatus actor={actor} />
      </header>
      <Properties
        entries={[
          ['Stake', <Amount key="stake" value={actor.staked_amount} />],
          ['Service URL', <ChainText key="url" value={actor.service_url || 'none'} />],
          ['Services', <ChainText key="services" value={chains.join(', ') || 'none'} />],
          ['Output address', <Address key="output" value={actor.output_addr} isWhole />],
          ['Public key', <Hex key="key" value={actor.public_key} what="public key" isWhole />],
          gateways.length > 0 && ['Gateways', gateways.map((one) => <Address key={one} value={one} />)],
          geo_zone !== undefined && ['Geo zone', <ChainText key="zone" value={geo_zone} />],
          ...revenue_shares.map(
            (share, i) =>
              [
                `Revenue share ${i + 1}`,
                <span key={share.address}>
                  {formatBasisPoints(share.basis_points)} to <Address value={share.address} />
                </span>,
              ] as const,
          ),
        ]}
      />
      {type === 'application' && chains.map((chain) => <Session key={chain} application={address} chain={chain} />)}
      {(type === 'application' || type === 'servicer') && (
        <>
          <h3>Relay claims</h3>
          <Claims parties={type === 'application' ? { application: address } : { servicer: address }} />
        </>
      )}
      {type === 'servicer' && (
        <>
          <h3>Report cards</h3>
          <ReportCards servicer={address} />
        </>
      )}
      {type === 'fisherman' && (
        <>
          <h3>Open reports</h3>
          <OpenReports fisherman={address} />
        </>
      )}
    </section>
  );
}
