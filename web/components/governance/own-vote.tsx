import type { Referendum } from '#api/routes/governance/referenda.ts';
import { useLoaded } from '../../data/api.ts';
import { walletAddress } from '../../data/connected.ts';
import { readOwnVotes, type StakeVote } from '../../data/holders/own-votes.ts';
import { useValidators } from '../../data/holders/validators.ts';
import { statusOf } from '../../data/labels.ts';
import { refreshCount } from '../../data/live.ts';
import { formatAddress, formatAmount } from '../../data/network-text.ts';
import { shortenBech32 } from '../../text/format.ts';
import { ChainText } from '../values.tsx';

type Subject = Pick<Referendum, 'id' | 'status' | 'end_height'>;

/** How the connected holder's stake votes. It shows nothing without a wallet, or if the node lacks the vote's state. */
export function OwnVote(subject: Subject) {
  return walletAddress.value === null ? null : <Votes {...subject} address={walletAddress.value} />;
}

function Votes({ id, status, end_height, address }: Subject & { address: string }) {
  const [validators, isOpen] = [useValidators().value, status === 'voting'];
  const load = validators ? () => readOwnVotes(address, validators, id, isOpen ? null : end_height) : null;
  const votes = useLoaded(`${address} ${id} ${isOpen} ${load !== null}`, load, isOpen && refreshCount.value).value;
  if (votes === undefined || (votes.length === 0 && !isOpen)) return null;
  return (
    <div class="notice" role="status">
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
  const who = validator !== '' && (
    <>
      <ChainText value={name || shortenBech32(formatAddress(validator))} />
      {statusOf(validator) !== '' && ` (${statusOf(validator)})`}
    </>
  );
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
