import {
  type CastVote,
  getReferendum,
  listReferendumVotes,
  type ValidatorVote,
} from '#api/routes/governance/referenda.ts';
import type { ResponseOf } from '#api/routes/route.ts';
import { useQuery } from '../../data/api.ts';
import { isOlder } from '../../data/lists/read-back.ts';
import { forwardSource } from '../../data/lists/route-sources.ts';
import { listOf, useList } from '../../data/lists/use-list.ts';
import { refreshCount } from '../../data/live.ts';
import type { QueryState } from '../../data/query.ts';
import { List } from '../results/list.tsx';
import { QueryResult } from '../results/query-result.tsx';
import { type Column, Table } from '../table.tsx';
import { Address, Height } from '../values.tsx';

type Referendum = ResponseOf<typeof getReferendum>;

const VALIDATOR_COLUMNS: readonly Column<ValidatorVote>[] = [
  { name: 'Validator', hasLabel: false, cell: ({ validator, name }) => <Address value={validator} name={name} /> },
  { name: 'Vote', cell: ({ option }) => option },
];

const COLUMNS: readonly Column<CastVote>[] = [
  { name: 'Voter', hasLabel: false, cell: ({ validator, voter }) => <Address value={validator || voter} /> },
  { name: 'As', cell: ({ validator }) => (validator === '' ? 'delegator' : 'validator') },
  { name: 'Vote', cell: ({ option, replaced }) => (replaced ? <span class="soft">{option} (replaced)</span> : option) },
  { name: 'Block', class: 'end', cell: ({ height }) => <Height value={height} /> },
];

/**
 * The tally removes the votes from the state. No validator can vote in its block, so the state before it has all.
 * @param refreshKey counts only during the vote
 */
export function useValidatorVotes(
  { id, status, end_height, validator_votes }: Referendum,
  refreshKey = 0,
): QueryState<Pick<Referendum, 'validator_votes'>> {
  const isOpen = status === 'voting';
  const request = { id, height: isOpen ? undefined : end_height - 1 };
  const query = useQuery(getReferendum, validator_votes ? null : request, isOpen && refreshKey);
  return validator_votes ? { value: { validator_votes }, error: undefined } : query;
}

export function ValidatorVotes(referendum: Referendum) {
  const query = useValidatorVotes(referendum);
  return (
    <section aria-label="Votes of validators">
      <h2>Votes of validators</h2>
      <QueryResult query={query} what="votes">
        {({ validator_votes: all = [] }) => (
          <List list={listOf('validators', all, ({ validator }) => validator)} what="votes of validators">
            {(rows) => (
              <Table
                rows={rows}
                columns={VALIDATOR_COLUMNS}
                keyOf={({ validator }) => validator}
                empty="None has voted."
              />
            )}
          </List>
        )}
      </QueryResult>
      <p class="soft">A validator also votes for those of its delegators who do not.</p>
    </section>
  );
}

export function AllVotes({ id, status }: Referendum) {
  const cursorOf = ({ height, index }: CastVote): string => `${height}-${index}`;
  const source = forwardSource(
    listReferendumVotes,
    (paging) => ({ id, ...paging }),
    ({ votes }) => votes,
    { cursorOf, isAfter: isOlder },
  );
  const list = useList('votes', source, { refreshKey: status === 'voting' && refreshCount.value });
  return (
    <section aria-label="All votes">
      <h2>All votes</h2>
      {list.query.value?.pruned_below !== undefined && (
        <p class="notice">Early votes may be missing from this list. The tally is complete.</p>
      )}
      <List list={list} what="votes">
        {(votes) => <Table rows={votes} columns={COLUMNS} keyOf={cursorOf} empty="No votes found." />}
      </List>
    </section>
  );
}
