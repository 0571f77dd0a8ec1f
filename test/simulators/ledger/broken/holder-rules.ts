import { compareBytes, toHex } from '#chain/encoding/hex.ts';
import type { Delegator, UnbondingEntry } from '#chain/state/delegation/delegator.ts';
import { decodeDelegator, encodeDelegator } from '#chain/state/delegation/delegator.ts';
import { encodeParam } from '#chain/state/params.ts';
import { RECORD_KINDS, type RecordTree, type RecordTypes } from '#chain/state/records.ts';
import type { Referendum } from '#chain/state/referenda/referendum.ts';
import { ANY_DEPOSIT } from '../tactics/holder-moves.ts';
import type { Chain } from '../world/chain.ts';
import { epochWith, type Hook, reading, rule } from './bug.ts';

/** Bugs in delegation, referenda and batches. */
export const BROKEN_HOLDER_RULES = {
  'powerless-delegations': rule('delegated tokens give no power', 'flight', 'epoch', {
    changes: epochWith(() => ({ delegated: [] })),
  }),
  'restless-set': rule('the smallest reward changes the set', 'rounding', 'epoch', {
    changes: epochWith(({ epoch, chain }) => {
      const tokens = [...chain.records.bond.values()].map((bond) => ({ address: bond.validator, weight: bond.tokens }));
      const delegated = tokens.filter(({ weight }) => weight > 0n).sort((a, b) => compareBytes(a.address, b.address));
      return epoch.delegated.every(({ weight }, at) => weight === chain.validators.epoch?.delegated[at]?.weight)
        ? { delegated }
        : {};
    }),
  }),
  'no-commission': rule('the delegators get the commission too', 'rounding', 'rewards', {
    view: reading('profiles', (profile, { transactions }) =>
      transactions.some(({ transaction }) => transaction.message.type === 'utility.MessageValidatorProfile')
        ? profile
        : { ...profile, commission: 0 },
    ),
  }),
  'early-rise': rule('a higher commission applies in the next block', 'rounding', 'delegations', {
    rules: withParam('commission_delay_blocks', 1),
  }),
  'no-minimum': rule('any amount can be delegated', 'rounding', 'delegations', {
    rules: withParam('minimum_delegation', 1),
  }),
  'diluted-shares': rule('a delegation issues a thousandth too many shares', 'rounding', 'worth', {
    changes: writing('bond', (bond, { records }) => {
      const issued = bond.shares - (records.bond.get(toHex(bond.validator))?.shares || bond.shares);
      return issued > 0n ? { ...bond, shares: bond.shares + issued / 1_000n } : bond;
    }),
  }),
  'lost-entry': rule('a new entry replaces the earlier ones', 'rounding', 'funds', {
    changes: writing('delegator', (one) => ({
      ...one,
      positions: one.positions.map((held) => ({ ...held, entries: held.entries.slice(-1) })),
    })),
  }),
  'free-exit': rule('tokens that leave a bond risk nothing', 'flight', 'escape', {
    changes: writing('delegator', (one) => withEntries(one, () => ({ atRisk: 0n }))),
  }),
  'early-release': rule('the wait of an entry begins before the epoch ends', 'flight', 'delegations', {
    view: (view, _, { height }) => ({
      ...view,
      epoch: view.epoch && view.epoch.lastHeight > height ? { ...view.epoch, lastHeight: height + 1n } : view.epoch,
    }),
  }),
  'spared-entries': rule('a withdrawal pays what a slash has reached', 'flight', 'funds', {
    view: (view, draft, chain) =>
      reading('delegators', (one) =>
        encodeDelegator(
          withEntries(decodeDelegator(one), ({ release }) => (release < chain.height ? { slashes: 1 } : {})),
        ),
      )(view, draft, chain),
  }),
  'covered-delegation': rule('a validator takes delegations under the cover of a slash', 'flight', 'delegations', {
    view: reading('bonds', (bond, { transactions }) =>
      transactions.every(({ transaction }) => transaction.message.type === 'utility.MessageStakeDelegate')
        ? { ...bond, slashes: [] }
        : bond,
    ),
  }),
  'restaked-key': rule('a key with positions can be staked again', 'flight', 'delegations', {
    view(view, { transactions }) {
      const { stakes, validators } = view;
      if (!stakes || transactions.some(({ transaction }) => transaction.message.type !== 'utility.MessageStake'))
        return view;
      const found = stakes.bonds.found.filter(({ validator }) => validators.has(toHex(validator)));
      return { ...view, stakes: { ...stakes, bonds: { ...stakes.bonds, found } } };
    },
  }),
  'double-vote': rule('a second vote adds to the first', 'coup', 'referenda', {
    view: reading('delegators', (delegator) => encodeDelegator({ ...decodeDelegator(delegator), votes: [] })),
  }),
  'no-override': rule('a validator also votes for delegators that have voted', 'coup', 'referenda', {
    changes: writing('bond', (bond) => ({
      ...bond,
      votes: bond.votes.map((vote) => (vote.option ? { ...vote, yes: 0n, no: 0n, abstain: 0n } : vote)),
    })),
  }),
  'no-quorum': rule('a majority of the votes is enough', 'coup', 'coup', { view: tallyingWith({ quorum: 1 }) }),
  'no-majority': rule('no referendum gets its majority', 'coup', 'referenda', {
    view: tallyingWith({ threshold: 100 }),
  }),
  'no-delay': rule('a referendum can be executed at once', 'coup', 'referenda', {
    rules: withParam('referendum_delay_blocks', 0),
  }),
  'unlimited-deposit': rule('max_deposit is ignored', 'coup', 'referenda', {
    message: (message) =>
      message.type === 'utility.MessageReferendumSubmit' ? { ...message, maxDeposit: ANY_DEPOSIT } : message,
  }),
  'partial-execution': rule('a referendum that fails keeps its first change', 'coup', 'owners', {
    changes(changes, { height }, { transactions }) {
      const firsts = transactions.flatMap(({ transaction: { message } }) =>
        message.type === 'utility.MessageReferendumExecute' ? message.messages.slice(0, -1) : [],
      );
      const kept = firsts.filter((one) => one.type === 'utility.MessageChangeParameter').slice(0, 1);
      const values = kept.map((one) => ({
        tree: 'params' as const,
        key: Buffer.from(one.name),
        value: encodeParam({ ...one, height }),
      }));
      return { ...changes, values: [...changes.values, ...values] };
    },
  }),
  'partial-batch': rule('a batch skips its last message', 'rounding', 'delegations', {
    message: (message) =>
      message.type === 'utility.MessageBatch' && message.messages.length > 2
        ? { ...message, messages: message.messages.slice(0, -1) }
        : message,
  }),
  'visited-delegators': rule("an epoch's end reads every delegator", 'rounding', 'work', {
    view(view, _, { height, records: { delegator } }) {
      const { stakes, epoch } = view;
      if (!stakes || height !== epoch?.lastHeight) return view;
      const keys = [...new Set([...stakes.delegators.keys, ...delegator.keys()])];
      return {
        ...view,
        stakes: { ...stakes, delegators: { keys, found: Array.from(delegator.values(), encodeDelegator) } },
      };
    },
  }),
};

function withParam(name: string, value: number): Hook<'rules'> {
  return (rules) => ({ ...rules, params: new Map(rules.params).set(name, String(value)) });
}

function withEntries(delegator: Delegator, change: (entry: UnbondingEntry) => Partial<UnbondingEntry>): Delegator {
  const positions = delegator.positions.map((one) => ({
    ...one,
    entries: one.entries.map((entry) => ({ ...entry, ...change(entry) })),
  }));
  return { ...delegator, positions };
}

function tallyingWith(terms: Partial<Referendum>): Hook<'view'> {
  return reading('referenda', (record) => (record.kind === 'referendum' ? { ...record, ...terms } : record));
}

/** Changes each record that the ledger writes to a trie. */
function writing<T extends RecordTree>(
  tree: T,
  change: (record: RecordTypes[T], chain: Chain) => RecordTypes[T],
): Hook<'changes'> {
  const { encode, decode } = RECORD_KINDS[tree];
  return (changes, chain) => ({
    ...changes,
    values: changes.values.map((one) =>
      one.tree === tree && one.value ? { ...one, value: encode(change(decode(one.value), chain)) } : one,
    ),
  });
}
