import { MAX_PER_PAGE } from '#api/routes/fields.ts';
import { listDelegations } from '#api/routes/holders/delegations.ts';
import type { CommittedTx } from '#api/routes/transactions/transactions.ts';
import { useQuery } from '../../data/api.ts';
import { isBonded } from '../../data/holders/positions.ts';
import { messageOf } from '../../data/message.ts';

/** Says so if a transaction is a delegator's vote that had no tokens. It shows nothing if the node lacks that state. */
export function EmptyVote({ transaction }: { transaction: CommittedTx }) {
  const { type, fields } = messageOf(transaction);
  const { signer_addr: delegator, height, result_code } = transaction;
  const isCast = result_code === 0 && type === 'utility.MessageReferendumVote' && !fields.validator;
  const positions = useQuery(listDelegations, isCast ? { delegator, height, per_page: MAX_PER_PAGE } : null).value;
  if (positions === undefined || positions.delegations.some(isBonded)) return null;
  return (
    <p>
      <span class="tag warn">no stake</span> This vote added nothing to the tally, because the voter had undelegated
      everything. It counts only if the voter delegates again before voting ends.
    </p>
  );
}
