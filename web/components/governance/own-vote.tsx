import type { Referendum } from '../../../actors/pocket/api/routes/governance/referenda.ts';
import { useLoaded } from '../../data/api.ts';
import { refreshCount } from '../../data/live.ts';
import { readOwnVotes, type StakeVote } from '../../data/own-votes.ts';
import { walletAddress } from '../../data/wallet.ts';
import { shortenBech32 } from '../../text/format.ts';
import { ChainText, formatAddress, formatAmount } from '../values.tsx';

/** How the connected holder's stake votes. It shows nothing without a wallet, or if the node lacks the vote's state. */
export function OwnVote({ id, status, end_height }: Pick<Referendum, 'id' | 'status' | 'end_height'>) {
  const [address, isOpen] = [walletAddress.value, status === 'voting'];
  const load = address === null ? null : () => readOwnVotes(address, id, isOpen ? null : end_height);
  const votes = useLoaded(`${address} ${id} ${isOpen}`, load, isOpen && refreshCount.value).value;
  if (votes === undefined || (votes.length === 0 && !isOpen)) return null;
  return (
    <div class="notice own-vote" role="status">
      {votes.length === 0 && <p>You have no vote yet. Delegate first: only staked tokens vote.</p>}
      {votes.map((vote) => (
        <p key={vote.kind + vote.validator}>
          <Sentence {...vote} isOpen={isOpen} />
        </p>
      ))}
    </div>
  );
}

function Sentence({ kind, validator, name, option, stake, isOpen }: StakeVote & { isOpen: boolean }) {
  const amount = formatAmount(stake);
  const voted = option === 'abstain' ? 'abstained' : `voted ${option}`;
  const who = validator !== '' && <ChainText value={name || shortenBech32(formatAddress(validator))} />;
  if (option === null)
    return kind === 'inherited' ? (
      <>
        Neither you nor your validator {who} {isOpen ? 'has voted' : 'voted'} with your {amount}.
      </>
    ) : (
      <>
        You {isOpen ? 'have not voted' : 'did not vote'} as validator {who}.
      </>
    );
  if (kind !== 'inherited')
    return (
      <>
        <strong>You {voted}</strong> {who ? <>as validator {who}</> : `with ${amount}`}.
      </>
    );
  const votes = option === 'abstain' ? 'abstains' : `votes ${option}`;
  return (
    <>
      Your validator {who} <strong>{isOpen ? votes : voted} for you</strong>, with {amount}.
      {isOpen && ' Your own vote would replace that.'}
    </>
  );
}
