/** The recipes for token holders and owners. Each uses its own account, so they can run at once. */

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { LATEST_VERSION } from '#chain/governance/versions.ts';
import { addressToBech32 } from '#sdk/client.ts';
import { openSql } from '#test/support/checks/chain-audit.ts';
import type { LocalNetwork } from '#test/support/networks/local-network.ts';
import { codeBlocks, pasteIntoShell, shellBlocks } from '#test/support/pages.ts';
import { Reader } from './reader.ts';

const STAKE_AND_VOTE = 'docs/hold/stake-and-vote.md';

/** The sums by reason, from the manual's query. They must explain the account's whole balance. */
async function balanceChanges(network: LocalNetwork, address: string): Promise<Record<string, bigint>> {
  const query = codeBlocks('docs/reference/accounts.md', 'sql').get('Keep accounts')!;
  const sql = openSql(network.node(1).psql_url!);
  const rows = await sql.unsafe(query.replace('ADDRESS', address)).finally(() => sql.end());
  const { balance } = await network.query<{ balance: string }>(1, '/v1/query/balance', { address });
  assert.equal(
    rows.reduce((sum, { upokt }) => sum + BigInt(upokt), 0n),
    BigInt(balance),
  );
  return Object.fromEntries(rows.map(({ reason, upokt }) => [reason, BigInt(upokt)]));
}

/** Delegates, earns, moves the delegation and withdraws it. */
export async function delegate(network: LocalNetwork): Promise<void> {
  const reader = new Reader(network, 'delegator', STAKE_AND_VOTE);
  const address = await reader.takeKey(1, 'bob');
  assert.match(await reader.follow('Choose a validator'), / \d+(,\d{3})+(\.\d+)? POKT +10% +"Node 1"$/m);
  await reader.follow('Delegate');
  // The validator earns once it proposes a block with a fee.
  await reader.paste(`while [ "$(potoroo stake list bob --field 0.value)" -le 1000000000 ]; do
  potoroo account send bob bob 1upokt
done`);
  assert.match(await reader.follow('See your rewards'), / 1,000\.\d+ /);
  await reader.follow('Move to another validator');
  await reader.follow('Leave');
  const { delegation, undelegation } = await balanceChanges(network, address);
  assert.equal(delegation, -1_000_000_000n);
  assert.ok(undelegation! > 1_000_000_000n);
}

/** Changes a fee by a vote. The voter and its validator together have about half of all stake. */
export async function holdReferendum(network: LocalNetwork): Promise<void> {
  const reader = new Reader(network, 'voter', STAKE_AND_VOTE);
  const address = await reader.takeKey(2, 'bob');
  await reader.paste(`potoroo stake delegate bob "$VALIDATOR" 30000pokt
potoroo account send bob "$VALIDATOR" 1pokt`);
  await reader.follow('Submit a referendum');
  await Promise.all([
    reader.paste('potoroo referendum vote validator 1 yes --validator --home localnet/node-1 --wait'),
    reader.follow('Vote'),
  ]);
  assert.match(await reader.follow('Execute it'), /^value +5000$/m);
  assert.match(await reader.paste('potoroo referendum list'), /^ +1 +executed /m);
  await reader.paste('potoroo stake undelegate bob "$VALIDATOR" all --wait');
  const { deposit, deposit_refund } = await balanceChanges(network, address);
  assert.deepEqual([deposit, deposit_refund], [-1_000_000_000n, 1_000_000_000n]);
}

/** Sends a transfer, pays a list, and sends a batch. */
export async function pay(network: LocalNetwork): Promise<void> {
  const reader = new Reader(network, 'payer', 'docs/hold/pay.md');
  const address = await reader.takeKey(3, 'alice');
  await reader.takeKey(0, 'bob');
  assert.match(await reader.follow('Send a transfer'), /would succeed.*committed at height/s);
  writeFileSync(join(reader.directory, 'payouts.csv'), reader.code('Pay a CSV file', 'csv'));
  assert.equal((await reader.follow('Pay a CSV file')).match(/ paid /g)?.length, 3);
  await reader.follow('Combine other messages');
  const { transfer, delegation } = await balanceChanges(network, address);
  assert.deepEqual([transfer, delegation], [-56_250_000n, -5_000_000n]);
}

/** Changes parameters and a feature, and spends funds. */
export async function govern(network: LocalNetwork): Promise<void> {
  // The other recipes still need the owner, and a local network accepts evidence only for seconds.
  const script = [...shellBlocks(join('docs', 'network', 'govern.md')), 'potoroo query params\n']
    .join('')
    .replaceAll(' owner ', ' localnet/owner.json ')
    .replace('RECIPIENT', addressToBech32('ab'.repeat(20)))
    .replace('NEW_OWNER --wait', 'referendum --dry-run --allow OWNER_CHANGE')
    .replaceAll('\n', ' --dir localnet 2>&1\n')
    .replace(/ 1d (.*)/, ' 1s $1 || true');
  const output = await pasteIntoShell(dirname(network.directory), script);
  assert.match(output, /^message_send_fee would change from 0\.01 POKT to 0\.02 POKT$/m);
  assert.match(output, /to 2 blocks \(1 second\).*PARAM_CONFLICT.*unstaking-outlasts-evidence/s);
  assert.match(output, /would succeed$/m);
  assert.match(output, new RegExp(`^protocol_version +${LATEST_VERSION}$`, 'm'));
  assert.match(output, /^max_state_bytes +2147483648 .*^message_send_fee +20000 /ms);
  assert.equal(output.match(/committed at height/g)?.length, 5);
  assert.equal(network.status.governance?.owner, join(network.directory, 'owner.json'));
}
