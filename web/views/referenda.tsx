import { getGovernance } from '../../actors/pocket/api/routes/governance/governance.ts';
import {
  type Referendum as Found,
  getReferendum,
  listReferenda,
} from '../../actors/pocket/api/routes/governance/referenda.ts';
import { listBalanceChanges } from '../../actors/pocket/api/routes/holders/balance-changes.ts';
import { type Action, Commands } from '../components/commands.tsx';
import { Deadline } from '../components/deadline.tsx';
import { NestedMessages } from '../components/field.tsx';
import { Title } from '../components/frame/title.tsx';
import { SettledHeight } from '../components/governance/parameter.tsx';
import { ReferendumTable, Status, shareOf } from '../components/governance/referendum-table.tsx';
import { AllVotes, ValidatorVotes } from '../components/governance/votes.tsx';
import { Properties } from '../components/properties.tsx';
import { PagedResult } from '../components/results/paged-result.tsx';
import { Empty, QueryResult } from '../components/results/query-result.tsx';
import { Table } from '../components/table.tsx';
import { Address, Amount, ChainText, Height } from '../components/values.tsx';
import { useQuery } from '../data/api.ts';
import { blocks, refreshCount } from '../data/live.ts';
import type { Route } from '../data/route.ts';
import { command } from '../text/commands.ts';
import { formatBasisPoints } from '../text/format.ts';

const PER_PAGE = 25;

export function Referenda({ page }: Route) {
  const query = useQuery(listReferenda, { page, per_page: PER_PAGE }, refreshCount.value);
  return (
    <>
      <Title>Referenda</Title>
      <PagedResult query={query} what="referenda" view="referenda" page={page}>
        {({ referenda }) => <ReferendumTable referenda={referenda} />}
      </PagedResult>
    </>
  );
}

export function Referendum({ id }: Route) {
  const query = useQuery(getReferendum, { id: Number(id) }, refreshCount.value);
  return (
    <>
      <header class="title">
        <Title>{query.value ? `Referendum ${query.value.id}` : 'Referendum'}</Title>
        {query.value && <Status status={query.value.status} />}
      </header>
      <QueryResult query={query} what="referendum">
        {(referendum) => (
          <>
            <Terms {...referendum} />
            <section>
              <h2>Messages</h2>
              {referendum.messages.length === 0 ? (
                <Empty>None. This is a poll.</Empty>
              ) : (
                <SettledHeight.Provider value={referendum.closed_height}>
                  <NestedMessages messages={referendum.messages} />
                </SettledHeight.Provider>
              )}
            </section>
            <Tally {...referendum} />
            <Actions {...referendum} />
            <ValidatorVotes {...referendum} />
            <AllVotes {...referendum} />
          </>
        )}
      </QueryResult>
    </>
  );
}

function Terms({ id, title, submitter, deposit, status, messages, tally, ...heights }: Found) {
  // The chain stores no description, but the deposit leads to the memo of the submission.
  const deposits = useQuery(listBalanceChanges, {
    address: submitter,
    height: heights.submit_height,
    reason: 'deposit',
  });
  const memo = deposits.value?.changes.find(({ detail }) => detail === String(id))?.memo;
  const blockIntervalMs = useQuery(getGovernance, {}).value?.block_interval_ms;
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
        ['Title', <ChainText key="title" value={title} />],
        !!memo && ['Description (memo)', <ChainText key="memo" value={memo} />],
        ['Submitter', <Address key="submitter" value={submitter} isWhole />],
        [depositName, <Amount key="deposit" value={deposit} />],
        ['Submitted in block', <Height key="height" value={heights.submit_height} />],
        ['Validators vote until', block(heights.validator_end_height, blockIntervalMs)],
        ['Delegators vote until', block(heights.end_height, blockIntervalMs)],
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

function Tally({ status, tally, quorum, threshold }: Found) {
  const silent = String(BigInt(tally.total) - BigInt(tally.yes) - BigInt(tally.no) - BigInt(tally.abstain));
  const stakes = { Yes: tally.yes, No: tally.no, Abstain: tally.abstain, 'Not voted': silent };
  const forecast = tally.passes ? 'pass' : tally.has_quorum ? 'be rejected' : 'miss the quorum';
  return (
    <section>
      <h2>{status === 'voting' ? 'Running tally' : 'Result'}</h2>
      <Table
        rows={Object.entries(stakes)}
        keyOf={([name]) => name}
        columns={[
          { name: 'Vote', hasLabel: false, cell: ([name]) => name },
          { name: 'Stake', class: 'end', hasLabel: false, cell: ([, amount]) => <Amount value={amount} /> },
          {
            name: 'Of all stake',
            class: 'end',
            hasLabel: false,
            cell: ([, amount]) => formatBasisPoints(shareOf(amount, tally)),
          },
          {
            name: 'Share',
            class: 'wide share',
            cell: ([name, amount]) => (
              <meter
                data-vote={name}
                min={0}
                max={10_000}
                value={shareOf(amount, tally)}
                aria-label={`Share of ${name}`}
              />
            ),
          },
        ]}
      />
      <p class="soft">
        Yes needs {quorum} % of all stake, and more than {threshold} % of yes and no together.
        {status === 'voting' && ` If the vote ended now, it would ${forecast}.`}
      </p>
    </section>
  );
}
