import { getGovernance } from '#api/routes/governance/governance.ts';
import { type Referendum as Found, getReferendum, listReferenda } from '#api/routes/governance/referenda.ts';
import { listBalanceChanges } from '#api/routes/holders/balance-changes.ts';
import { earliestTimeMs } from '#api/text/height-dates.ts';
import { type Action, Commands } from '../../components/commands.tsx';
import { Deadline } from '../../components/deadline.tsx';
import { NestedMessages } from '../../components/field.tsx';
import { Title } from '../../components/frame/title.tsx';
import { Effects } from '../../components/governance/effects.tsx';
import { OwnVote } from '../../components/governance/own-vote.tsx';
import { SettledHeight } from '../../components/governance/parameter.tsx';
import { ReferendumTable, Status } from '../../components/governance/referendum-table.tsx';
import { Tally } from '../../components/governance/tally.tsx';
import { AllVotes, ValidatorVotes } from '../../components/governance/votes.tsx';
import { Properties } from '../../components/properties.tsx';
import { List } from '../../components/results/list.tsx';
import { QueryResult } from '../../components/results/query-result.tsx';
import { Address, Amount, ChainText, Height } from '../../components/values.tsx';
import { useQuery } from '../../data/api.ts';
import { routeSource } from '../../data/lists/route-sources.ts';
import { useList } from '../../data/lists/use-list.ts';
import { blocks, refreshCount } from '../../data/live.ts';
import type { Route } from '../../data/route.ts';
import { command } from '../../text/commands.ts';
import { escapeInvisible, formatMinute, formatNumber } from '../../text/format.ts';

export function Referenda() {
  const list = useList(
    'referenda',
    routeSource(listReferenda, {}, ({ referenda }) => referenda),
  );
  return (
    <>
      <Title>Referenda</Title>
      <List list={list} what="referenda">
        {(referenda) => <ReferendumTable referenda={referenda} />}
      </List>
    </>
  );
}

export function Referendum({ id }: Route) {
  const query = useQuery(getReferendum, { id: Number(id) }, refreshCount.value);
  const blockIntervalMs = useQuery(getGovernance, {}).value?.block_interval_ms;
  return (
    <>
      {query.value === undefined && <Title>Referendum</Title>}
      <QueryResult query={query} what="referendum">
        {(referendum) => (
          <SettledHeight.Provider value={referendum.closed_height}>
            <Question {...referendum} />
            <section class="ballot" aria-label="Vote">
              <Tally {...referendum} />
              <NextStep {...referendum} blockIntervalMs={blockIntervalMs} />
              <OwnVote {...referendum} />
              <Actions {...referendum} />
            </section>
            <ValidatorVotes {...referendum} />
            <AllVotes {...referendum} />
            <section>
              <h2>Details</h2>
              <Terms {...referendum} blockIntervalMs={blockIntervalMs} />
            </section>
            {referendum.messages.length > 0 && (
              <section>
                <h2>Messages</h2>
                <NestedMessages messages={referendum.messages} />
              </section>
            )}
          </SettledHeight.Provider>
        )}
      </QueryResult>
    </>
  );
}

function Question({ id, title, status, submitter, submit_height, messages }: Found) {
  // The chain stores no description, but the deposit leads to the memo of the submission.
  const deposits = useQuery(listBalanceChanges, { address: submitter, height: submit_height, reason: 'deposit' });
  const memo = deposits.value?.changes.find(({ detail }) => detail === String(id))?.memo;
  return (
    <section class="question">
      <p class="soft">
        Referendum {id} <Status status={status} />
      </p>
      <Title>{escapeInvisible(title) || `Referendum ${id}`}</Title>
      <Effects messages={messages} />
      {!!memo && (
        <p class="lead soft">
          The submitter writes: <ChainText value={memo} />
        </p>
      )}
    </section>
  );
}

interface Timed extends Found {
  /** The chain's shortest time between blocks. */
  readonly blockIntervalMs: number | undefined;
}

/** What happens next. A deadline is the earliest that it can be, because blocks come faster under load. */
function NextStep({ status, closed_height, end_height, executable_height, last_height, blockIntervalMs }: Timed) {
  const latest = blocks.value[0];
  if (closed_height !== undefined || latest === undefined) return null;
  if (status !== 'voting')
    return (
      <p>
        {latest.height + 1 < executable_height
          ? 'Anyone can execute it from block '
          : 'Anyone can execute it until block '}
        <Deadline height={latest.height + 1 < executable_height ? executable_height : last_height} />.
      </p>
    );
  const tip = { height: latest.height, timeMs: latest.timestamp_ms };
  const atMs = blockIntervalMs === undefined ? null : earliestTimeMs(end_height, tip, blockIntervalMs);
  return <h2>Vote before {atMs === null ? `block ${formatNumber(end_height + 1)}` : formatMinute(atMs)}</h2>;
}

function Terms({ submitter, deposit, status, messages, tally, blockIntervalMs, ...heights }: Timed) {
  const block = (height: number, fastestMs?: number) => (
    <>
      block <Deadline height={height} fastestMs={fastestMs} />
    </>
  );
  const canBeExecuted = messages.length > 0 && (status === 'voting' || tally.passes);
  const depositName = status === 'voting' ? 'Deposit' : `Deposit (${tally.has_quorum ? 'returned' : 'burned'})`;
  return (
    <Properties
      entries={[
        ['Submitter', <Address key="submitter" value={submitter} isWhole />],
        [depositName, <Amount key="deposit" value={deposit} />],
        ['Submitted in block', <Height key="height" value={heights.submit_height} />],
        ['Deadline for validators', block(heights.validator_end_height, blockIntervalMs)],
        ['Deadline for delegators', block(heights.end_height, blockIntervalMs)],
        canBeExecuted && ['Executable from', block(heights.executable_height)],
        canBeExecuted && ['Executable until', block(heights.last_height)],
        status === 'executed' && ['Executed in block', <Height key="executed" value={heights.closed_height!} />],
      ]}
    />
  );
}

/** The commands that the next block would accept. */
function Actions({ id, status, closed_height, validator_end_height, executable_height }: Found) {
  const next = (blocks.value[0]?.height ?? 0) + 1;
  const votes: (Action | false)[] = [
    ['Vote yes', command`referendum vote KEY ${id} yes`, { kind: 'vote', id, option: 'yes' }],
    ['Vote no', command`referendum vote KEY ${id} no`, { kind: 'vote', id, option: 'no' }],
    ['Abstain', command`referendum vote KEY ${id} abstain`, { kind: 'vote', id, option: 'abstain' }],
    next <= validator_end_height && [
      'Vote for your validator',
      command`referendum vote KEY ${id} OPTION --validator ADDRESS`,
    ],
  ];
  if (status === 'voting') return <Commands actions={votes} />;
  const isExecutable = closed_height === undefined && next >= executable_height;
  return <Commands actions={[isExecutable && ['Execute', command`referendum execute KEY ${id}`]]} />;
}
