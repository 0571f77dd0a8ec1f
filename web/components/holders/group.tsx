import { getGroup, listProposals, type Proposal } from '#api/routes/governance/groups.ts';
import { useQuery } from '../../data/api.ts';
import { REFERENDUM_ADDRESS } from '../../data/labels.ts';
import { refreshCount } from '../../data/live.ts';
import { toHref } from '../../data/route.ts';
import { formatNumber } from '../../text/format.ts';
import { messageName } from '../../text/message.ts';
import { Deadline } from '../deadline.tsx';
import { NestedMessage } from '../field.tsx';
import { Properties } from '../properties.tsx';
import { Empty, QueryResult } from '../results/query-result.tsx';
import { Address } from '../values.tsx';

/** A group has at most 80 open proposals. */
const ALL = 100;

/** A group's members, rules and open proposals. */
export function GroupAccount({ address }: { address: string }) {
  const query = useQuery(getGroup, address === REFERENDUM_ADDRESS ? null : { address }, refreshCount.value);
  if (address === REFERENDUM_ADDRESS) {
    return (
      <p>
        <a href={toHref('referenda')}>Only a referendum can act for this address.</a>
      </p>
    );
  }
  return (
    <section>
      <h2>Group</h2>
      <QueryResult query={query} what="group">
        {({ members, threshold, delay_blocks, voting_blocks }) => (
          <>
            <Properties
              entries={[
                ['Threshold', `${threshold} of ${members.length}`],
                ['Delay', `${formatNumber(delay_blocks)} blocks`],
                ['Voting period', `${formatNumber(voting_blocks)} blocks`],
                ['Members', <Addresses key="members" addresses={members} />],
              ]}
            />
            <Proposals group={address} />
          </>
        )}
      </QueryResult>
    </section>
  );
}

function Proposals({ group }: { group: string }) {
  const query = useQuery(listProposals, { group, per_page: ALL }, refreshCount.value);
  return (
    <QueryResult query={query} what="proposals">
      {({ proposals }) =>
        proposals.length === 0 ? (
          <Empty>No open proposals.</Empty>
        ) : (
          proposals.map((one) => <OpenProposal key={one.id} proposal={one} />)
        )
      }
    </QueryResult>
  );
}

function OpenProposal({ proposal }: { proposal: Proposal }) {
  const { id, message_type, message, approvals, executable_height, last_height } = proposal;
  return (
    <>
      <h3>
        Proposal {id}: {messageName(message_type)}
      </h3>
      <Properties
        entries={[
          ['Message', <NestedMessage key="message" message_type={message_type} message={message} />],
          ['Approvals', <Addresses key="approvals" addresses={approvals} />],
          [
            'Executable from block',
            executable_height === null ? 'needs more approvals' : <Deadline key="first" height={executable_height} />,
          ],
          ['Expires after block', <Deadline key="last" height={last_height} />],
        ]}
      />
    </>
  );
}

function Addresses({ addresses }: { addresses: readonly string[] }) {
  return (
    <>
      {addresses.map((address) => (
        <div key={address}>
          <Address value={address} isWhole />
        </div>
      ))}
    </>
  );
}
