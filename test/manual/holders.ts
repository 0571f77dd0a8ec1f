/** The recipes for token holders and owners. Each uses its own account, so they can run at once. */

import assert from 'node:assert/strict';
import { dirname, join } from 'node:path';
import { openSql } from '../support/checks/chain-audit.ts';
import type { LocalNetwork } from '../support/networks/local-network.ts';
import { codeBlocks, pasteIntoShell, shellBlocks } from '../support/pages.ts';

async function pastePage(network: LocalNetwork, page: string): Promise<string> {
  const directory = dirname(network.directory);
  const variables = { POTOROO_HOME: join(directory, 'holder') };
  let output = '';
  for (const block of shellBlocks(page)) output += await pasteIntoShell(directory, block, variables);
  return output;
}

/** The sums by reason, from the manual's query. They must explain the account's whole balance. */
async function balanceChanges(network: LocalNetwork, key: number): Promise<Record<string, bigint>> {
  const { address } = (await network.json('keys', 'list'))[key];
  const query = codeBlocks('docs/operate/delegate.md', 'sql').get('Keep accounts')!;
  const sql = openSql(network.node(1).psql_url!);
  const rows = await sql.unsafe(query.replace('ADDRESS', address)).finally(() => sql.end());
  const { balance } = await network.query<{ balance: number }>(1, '/v1/query/balance', { address });
  assert.equal(
    rows.reduce((sum, { upokt }) => sum + BigInt(upokt), 0n),
    BigInt(balance),
  );
  return Object.fromEntries(rows.map(({ reason, upokt }) => [reason, BigInt(upokt)]));
}

/** Delegates, earns, moves the delegation and withdraws it. */
export async function delegate(network: LocalNetwork): Promise<void> {
  assert.match(await pastePage(network, 'docs/operate/delegate.md'), / \d+(,\d{3})+(\.\d+)? POKT +10% +"Node 1"$/m);
  const { delegation, undelegation } = await balanceChanges(network, 1);
  assert.equal(delegation, -1_000_000_000n);
  assert.ok(undelegation! > 1_000_000_000n);
}

/** Changes a fee by a vote. */
export async function holdReferendum(network: LocalNetwork): Promise<void> {
  assert.match(await pastePage(network, 'docs/operate/referenda.md'), /^value +5000$.*^ +1 +executed /ms);
  const { deposit, deposit_refund } = await balanceChanges(network, 2);
  assert.deepEqual([deposit, deposit_refund], [-1_000_000_000n, 1_000_000_000n]);
}

/** Pays a list, and sends a batch. */
export async function sendBatches(network: LocalNetwork): Promise<void> {
  assert.equal((await pastePage(network, 'docs/operate/batches.md')).match(/ paid /g)?.length, 3);
  const { transfer, delegation } = await balanceChanges(network, 3);
  assert.deepEqual([transfer, delegation], [-52_751_000n, -5_000_000n]);
}

/** Changes a parameter and a feature, and burns funds. */
export async function govern(network: LocalNetwork): Promise<void> {
  const [script] = shellBlocks(join('docs', 'operate', 'governance.md'));
  const stdout = await pasteIntoShell(dirname(network.directory), script!);
  assert.match(stdout, /^protocol_version +5$/m);
  assert.match(stdout, /^value +20000$/m);
  assert.equal(stdout.match(/committed at height/g)?.length, 3);
  assert.equal(network.status.governance?.owner, join(network.directory, 'owner.json'));
}
