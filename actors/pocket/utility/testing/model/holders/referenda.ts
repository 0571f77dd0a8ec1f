import type { Tally } from '#chain/state/referenda/referendum.ts';
import type {
  GovernanceMessage,
  MessageReferendumExecute,
  MessageReferendumSubmit,
  MessageReferendumVote,
} from '#chain/transactions/messages.ts';
import {
  type Holders,
  hex,
  OPTIONS,
  openBond,
  type PlainReferendum,
  type Plan,
  planOf,
  sharesOf,
  tokensOf,
  worthOf,
} from './book.ts';

/** The caller checks the authority of the messages. */
export function planSubmission(holders: Holders, message: MessageReferendumSubmit): Plan {
  const { book, height } = holders;
  const deposit = holders.param('referendum_deposit') * 2n ** BigInt(book.referenda.size);
  const apply = (): void => {
    book.referenda.set(++book.lastId, {
      submitter: hex(message.signer),
      deposit,
      title: message.title,
      messages: message.messages.map(textOf),
      height,
      blocks: holders.param('referendum_blocks'),
      delayBlocks: holders.param('referendum_delay_blocks'),
      quorum: holders.param('referendum_quorum'),
      threshold: holders.param('referendum_threshold'),
      validatorVotes: new Map(),
      delegatorVotes: new Map(),
      result: null,
    });
  };
  return planOf(
    { REFERENDA_FULL: book.referenda.size >= 16, DEPOSIT_TOO_LOW: deposit > message.maxDeposit },
    apply,
    deposit,
  );
}

export function planVote({ book, height, validators }: Holders, message: MessageReferendumVote): Plan {
  const referendum = book.referenda.get(message.id);
  const signer = hex(message.signer);
  const timing = (quarters: bigint): Record<string, boolean> => ({
    REFERENDUM_UNKNOWN: referendum === undefined,
    VOTING_CLOSED: referendum !== undefined && 4n * (height - referendum.height) > quarters * referendum.blocks,
  });
  if (message.validator === undefined) {
    const broken = { ...timing(4n), DELEGATION_UNKNOWN: !book.positions.some(({ delegator }) => delegator === signer) };
    return planOf(broken, () => referendum!.delegatorVotes.set(signer, message.option));
  }
  const validator = hex(message.validator);
  const broken = {
    ...timing(3n),
    ACTOR_UNKNOWN: !validators.has(validator),
    TX_SIGNER_INVALID: validators.get(validator)?.output !== signer,
  };
  return planOf(broken, () => {
    openBond(book, validator);
    referendum!.validatorVotes.set(validator, message.option);
  });
}

/** The caller runs the messages. */
export function planExecution({ book, height, failed }: Holders, { id, messages }: MessageReferendumExecute): Plan {
  const one = book.referenda.get(id);
  const broken = {
    REFERENDUM_UNKNOWN: one === undefined,
    REFERENDUM_NOT_EXECUTABLE:
      failed.has(id) || (one !== undefined && height <= one.height + one.blocks + one.delayBlocks),
    PROPOSAL_MISMATCH: one !== undefined && one.messages.join('\n') !== messages.map(textOf).join('\n'),
  };
  return planOf(broken, () => book.referenda.delete(id));
}

/** The tallies and expiries of a block. They follow its rewards, and precede its payouts. */
export function closeReferenda(holders: Holders): void {
  const { referenda } = holders.book;
  for (const [id, referendum] of referenda) {
    const { height, blocks, delayBlocks, quorum, threshold, submitter, deposit, messages } = referendum;
    if (holders.height === height + 2n * blocks + delayBlocks) referenda.delete(id);
    if (holders.height !== height + blocks) continue;
    referendum.result = tally(holders, referendum);
    const { yes, no, total } = referendum.result;
    const hasQuorum = yes > 0n && 100n * yes >= quorum * total;
    holders.release(hasQuorum ? submitter : null, deposit);
    if (!hasQuorum || 100n * yes <= threshold * (yes + no) || messages.length === 0) referenda.delete(id);
  }
}

function tally({ book, validators }: Holders, { validatorVotes, delegatorVotes }: PlainReferendum): Tally {
  const result = { yes: 0n, no: 0n, abstain: 0n, total: 0n };
  for (const [validator, { stake }] of validators) {
    const behind = (option: string | undefined): bigint =>
      worthOf(
        book,
        validator,
        sharesOf(book, validator, (delegator) => delegatorVotes.get(delegator) === option),
      );
    for (const option of OPTIONS)
      result[option] += behind(option) + (validatorVotes.get(validator) === option ? stake + behind(undefined) : 0n);
    result.total += stake + tokensOf(book, validator);
  }
  return result;
}

function textOf(message: GovernanceMessage): string {
  const fields = Object.entries(message).map(([name, value]) => [
    name,
    value instanceof Uint8Array ? hex(value) : value,
  ]);
  return fields.sort().join(' ');
}
