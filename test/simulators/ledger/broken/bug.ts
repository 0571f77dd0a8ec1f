import type { ChangeSet } from '#actors/pocket/persistence/protocol.ts';
import type { ProtocolRule } from '#chain/governance/versions.ts';
import { decodeEpoch, type Epoch, encodeEpoch } from '#chain/state/epoch.ts';
import type { StakeRecords } from '#chain/state/stake-records.ts';
import type { NodeTampering } from '../node/utility-node.ts';
import type { Check } from '../oracle/violation.ts';
import type { StrategyName } from '../strategies.ts';
import type { Chain, Draft, Tampering } from '../world/chain.ts';

/** What broken rules are made of. */

export interface Bug extends Tampering {
  /** The ledger runs as if no version had this rule. */
  readonly without?: ProtocolRule;
  readonly node?: NodeTampering;
}

export interface BrokenRule {
  readonly mistake: string;
  /** The default of --strategy. */
  readonly shownBy: StrategyName;
  readonly caughtBy: Check;
  readonly bug: Bug;
}

export function rule(mistake: string, shownBy: StrategyName, caughtBy: Check, bug: Bug): BrokenRule {
  return { mistake, shownBy, caughtBy, bug };
}

export type Hook<K extends keyof Tampering> = NonNullable<Tampering[K]>;

/** Changes each epoch record that the ledger writes. */
export function epochWith(
  change: (end: { epoch: Epoch; changes: ChangeSet; chain: Chain; draft: Draft }) => Partial<Epoch>,
): Hook<'changes'> {
  return (changes, chain, draft) => ({
    ...changes,
    values: changes.values.map((written) => {
      if (written.tree !== 'epoch') return written;
      const epoch = decodeEpoch(written.value!);
      return { ...written, value: encodeEpoch({ ...epoch, ...change({ epoch, changes, chain, draft }) }) };
    }),
  });
}

type Found<P extends keyof StakeRecords> = StakeRecords[P]['found'][number];

/** Changes each record of one kind that the ledger reads. */
export function reading<P extends keyof StakeRecords>(
  part: P,
  change: (record: Found<P>, draft: Draft) => Found<P>,
): Hook<'view'> {
  return (view, draft) => {
    const { stakes } = view;
    if (stakes === undefined) return view;
    const found = stakes[part].found.map((record) => change(record, draft));
    return { ...view, stakes: { ...stakes, [part]: { ...stakes[part], found } } };
  };
}
