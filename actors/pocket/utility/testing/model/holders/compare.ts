import type { RecordTypes } from '#chain/state/records.ts';
import type { Referendum } from '#chain/state/referenda/referendum.ts';
import {
  type Book,
  hex,
  OPTIONS,
  type PlainEntry,
  type PlainReferendum,
  positionsWith,
  sharesOf,
  sum,
} from './book.ts';

/** Describes the real records and the model in the same words, so that they can be compared. */

/** The real records, by hex key. */
export type HolderRecords = {
  readonly [T in 'bond' | 'profile' | 'delegator' | 'referendum']: ReadonlyMap<string, RecordTypes[T]>;
};

/** Sorted lines. */
type Description = Readonly<Record<'delegations' | 'referenda', string[]>>;

export function referendaIn({ referendum }: HolderRecords): Referendum[] {
  return [...referendum.values()].filter((one) => one.kind === 'referendum');
}

/** What the stake pool must hold beside the self-stakes. */
export function heldFor(records: HolderRecords): bigint {
  const positions = [...records.delegator.values()].flatMap((one) => one.positions);
  return sum([
    ...[...records.bond.values()].map(({ tokens }) => tokens),
    ...positions.flatMap(({ entries }) => entries.map(({ amount }) => amount)),
    ...referendaIn(records).map(({ deposit, result }) => (result === null ? deposit : 0n)),
  ]);
}

/** @param height of the last block */
export function describeRecords(records: HolderRecords, height: bigint): Description {
  const [delegations, referenda]: [string[], string[]] = [[], []];
  const voting = referendaIn(records).flatMap(({ id, result }) => (result === null ? id : []));
  for (const [validator, { name, website, commission, pending }] of records.profile) {
    const rates =
      pending && pending.height <= height ? [pending.commission] : [commission, pending?.commission, pending?.height];
    delegations.push(
      line('profile', validator, { name, website, commission: rates[0], next: rates[1], from: rates[2] }),
    );
  }
  for (const [validator, { tokens, shares, positions, slashes, votes }] of records.bond) {
    delegations.push(line('bond', validator, { tokens, shares, positions, slashes }));
    for (const id of voting) {
      const vote = votes.find((one) => one.id === id);
      const counts = OPTIONS.map((option) => vote?.[option] ?? 0n);
      referenda.push(line('count', validator, { id, option: vote?.option, counts }));
    }
  }
  for (const [delegator, { positions, votes }] of records.delegator) {
    for (const { validator, shares, entries } of positions) {
      const later = (earlier: number): readonly bigint[] =>
        records.bond.get(hex(validator))?.slashes.slice(earlier) ?? [];
      const plain = entries.map((one) => ({ ...one, isSlashed: later(one.slashes).some((at) => at <= one.release) }));
      delegations.push(positionLine(delegator, hex(validator), shares, plain));
    }
    for (const { id, option } of votes)
      if (voting.includes(id)) referenda.push(line('vote', delegator, { id, option }));
  }
  for (const one of records.referendum.values()) {
    if (one.kind === 'index') referenda.push(line('index', one.lastId, { open: one.open.map(({ id }) => id) }));
    else referenda.push(referendumLine(one.id, hex(one.submitter), one));
  }
  return { delegations: delegations.sort(), referenda: referenda.sort() };
}

export function describeBook(book: Book): Description {
  const delegations = book.positions.map((one) => positionLine(one.delegator, one.validator, one.shares, one.entries));
  for (const [validator, { name, website, commission, rise }] of book.profiles)
    delegations.push(
      line('profile', validator, { name, website, commission, next: rise?.commission, from: rise?.height }),
    );
  for (const [validator, { tokens, slashes }] of book.bonds) {
    const [shares, positions] = [sharesOf(book, validator), positionsWith(book, validator).length];
    delegations.push(line('bond', validator, { tokens, shares, positions, slashes }));
  }
  const referenda = book.lastId > 0n ? [line('index', book.lastId, { open: [...book.referenda.keys()] })] : [];
  for (const [id, one] of book.referenda) {
    referenda.push(referendumLine(id, one.submitter, one));
    if (one.result !== null) continue;
    for (const [delegator, option] of one.delegatorVotes) referenda.push(line('vote', delegator, { id, option }));
    for (const validator of book.bonds.keys()) {
      const counts = OPTIONS.map((option) =>
        sharesOf(book, validator, (voter) => one.delegatorVotes.get(voter) === option),
      );
      referenda.push(line('count', validator, { id, option: one.validatorVotes.get(validator), counts }));
    }
  }
  return { delegations: delegations.sort(), referenda: referenda.sort() };
}

function positionLine(delegator: string, validator: string, shares: bigint, all: readonly PlainEntry[]): string {
  const entries = all.map(({ amount, atRisk, release, isSlashed }) =>
    line('entry', amount, { atRisk, release, isSlashed }),
  );
  return line('position', delegator, { validator, shares, entries });
}

function referendumLine(id: bigint, submitter: string, referendum: Referendum | PlainReferendum): string {
  const { deposit, title, messages, height, blocks, delayBlocks, quorum, threshold, result } = referendum;
  const terms = [height, blocks, delayBlocks, quorum, threshold];
  const tally = result && [result.yes, result.no, result.abstain, result.total];
  return line('referendum', id, { submitter, deposit, title, messages: messages.length, terms, tally });
}

function line(kind: string, key: string | bigint, fields: Readonly<Record<string, unknown>>): string {
  let text = `${kind} ${key}`;
  for (const name in fields) text += ` ${name}=${fields[name] ?? ''}`;
  return text;
}
