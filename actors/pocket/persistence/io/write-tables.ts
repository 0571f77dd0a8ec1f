import type { HolderTables } from '../core/leaves/hashed-tables.ts';
import type { Transaction } from './database.ts';
import { type BaseOptions, writeBaseDelegators } from './delegation/write-delegators.ts';
import { queueAllAddresses } from './history/account-history.ts';
import { writeBaseBalances } from './history/balance-checkpoints.ts';
import type { Progress } from './progress-log.ts';

const REPORTED_ROWS = 10_000;

/**
 * Writes the accounts and delegators of genesis or of a snapshot.
 * @param meanwhile work for this thread while the server is busy
 */
export async function writeTables<T>(
  tx: Transaction,
  { account, delegator }: HolderTables,
  { progress, ...options }: Omit<BaseOptions, 'onRow'> & { readonly progress: Progress | undefined },
  meanwhile: () => Promise<T>,
): Promise<T> {
  const onRow = (rows: number): void => {
    if (rows % REPORTED_ROWS === 0) progress?.({ step: 'writing', tree: 'delegator', rows, total: delegator.size });
  };
  const writePositions = await writeBaseDelegators(tx, delegator, { ...options, onRow });
  progress?.({ step: 'indexing', accounts: account.size, delegators: delegator.size });
  const writeRest = async (): Promise<void> => {
    await writePositions();
    await writeBaseBalances(tx, options.height, account);
    await queueAllAddresses(tx);
  };
  const work = [meanwhile(), writeRest()] as const;
  // No statement may follow the rollback that an error causes.
  await Promise.allSettled(work);
  return (await Promise.all(work))[0];
}
