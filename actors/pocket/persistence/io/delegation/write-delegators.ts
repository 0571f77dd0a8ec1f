import { addressOfDelegator, validatorsOfDelegator } from '#chain/state/delegation/outline.ts';
import { runSteps } from '#runtime/util/steps.ts';
import type { DelegatorMap } from '../../core/delegation/delegator-map.ts';
import { recordRow } from '../../core/relays/value-rows.ts';
import type { Transaction } from '../database.ts';
import { copyRows } from '../sql/copy.ts';
import { storedValueRow, VALUES } from '../write-block.ts';
import { POSITION_KEYS, positionKeyRow } from './holder-rows.ts';

export interface BaseOptions {
  readonly height: bigint;
  /**
   * The tables are empty, and nothing is waiting to read them. They are then locked until the commit, and get frozen
   * rows. Those need no vacuum, and with `wal_level = minimal` no WAL either.
   */
  readonly isExclusive: boolean;
  onRow(count: number): void;
}

/**
 * Writes the delegators with which a chain begins, in key order. In any other order, each row reads and writes a page
 * of each index.
 * @returns writes the keys of their positions. That is mostly the server's work, so the caller can hash meanwhile
 */
export async function writeBaseDelegators(
  tx: Transaction,
  delegators: DelegatorMap,
  { height, isExclusive: isFrozen, onRow }: BaseOptions,
): Promise<() => Promise<void>> {
  if (delegators.size === 0) return async () => undefined;
  const sorted = await runSteps(delegators.sorting());
  if (isFrozen) await tx().unsafe(`truncate ${VALUES.table}, ${POSITION_KEYS.table}`);
  const values = sorted().map((value, index) => {
    onRow(index);
    return storedValueRow(height, recordRow('delegator', value));
  });
  await copyRows(tx, { ...VALUES, isFrozen }, values);
  const positions = sorted().flatMap((value) => {
    const delegator = addressOfDelegator(value);
    return validatorsOfDelegator(value).map((validator) => positionKeyRow(height, { validator, delegator }));
  });
  return () => copyRows(tx, { ...POSITION_KEYS, isFrozen }, positions);
}
