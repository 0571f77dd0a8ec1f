import { join } from 'node:path';
import { listBalanceChanges } from '#api/routes/holders/balance-changes.ts';
import { BIN, outputOf } from '#test/support/command.ts';
import type { TestNetwork } from '#test/support/networks/test-network.ts';
import { STEP_LIMIT_MS, untilIdle } from './cost.ts';
import { assertNoRestarts, commitTransfers, copyGenesis, NODES } from './large-chain.ts';
import type { Steps } from './steps.ts';

const MEMO = 'customer 202';
/** The blocks that a rollback removes, and that pruning keeps. */
const BLOCKS = '20';

/** Gives the chain a history, and measures the commands that read or rewrite all of it. It stops the validator. */
export async function measureMaintenance(
  steps: Steps,
  network: TestNetwork,
  history: { holders: number; transfers: number },
): Promise<void> {
  const command = (name: string, number: number, ...parameters: string[]): Promise<void> => {
    const line = [process.execPath, BIN, ...parameters, '--home', network.node(number).home];
    return steps.measure(name, { own: network }, () => outputOf(line, { timeout: STEP_LIMIT_MS }));
  };
  const [backup, exported] = [join(network.directory, 'backup'), join(network.directory, 'exported.json')];
  await commitTransfers(network, { ...history, memo: MEMO });
  await untilIdle();
  await command('`db check`', 1, 'db', 'check');
  await steps.measure('filter by a rare memo', { own: network }, findMemo);
  await command('export', 1, 'genesis', 'export', exported, '--chain-id', 'exported-2');
  await command('backup', 1, 'db', 'backup', '--out', backup);
  await assertNoRestarts(network, 1);
  await network.control('stop', 1);
  copyGenesis(network, NODES.restored);
  await command('restore', NODES.restored, 'db', 'restore', backup);
  await command(`rollback of ${BLOCKS} blocks`, NODES.restored, 'rollback', '--blocks', BLOCKS, '--yes');
  await command(`prune to ${BLOCKS} blocks`, 1, 'db', 'prune', '--keep', BLOCKS);
}

/** Follows the cursor through the whole history. */
async function findMemo(network: TestNetwork): Promise<void> {
  const readPage = (cursor?: string) =>
    network.client(1).call(listBalanceChanges, { memo: MEMO, direction: 'in', cursor });
  let page = await readPage();
  let found = page.changes.length;
  while (page.next_cursor !== undefined) {
    page = await readPage(page.next_cursor);
    found += page.changes.length;
  }
  if (found !== 1) throw new Error(`the filter found ${found} transfers instead of one`);
}
