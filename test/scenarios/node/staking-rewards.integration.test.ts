import assert from 'node:assert/strict';
import { chmodSync } from 'node:fs';
import { after, before, test } from 'node:test';
import { stakedEntry } from '#actors/pocket/utility/testing/fixtures.ts';
import { A, ALICE, holderGenesis, POKT, REFERENDUM } from '#actors/pocket/utility/testing/holders.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { POOL_DAO } from '#chain/state/pools.ts';
import { runCommand } from '#cli/testing/in-process.ts';
import { createHome } from '#config/home.ts';
import { createKey } from '#keys/keystore.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { Client, messages, signerFromKey } from '#sdk/client.ts';
import type { TestNetwork } from '#test/support/networks/test-network.ts';
import { COUNCIL, checkRememberedNetwork, checkTokenName } from './own-token.ts';
import { startHome } from './start-home.ts';

const GENESIS = holderGenesis(
  {
    acl_owner: REFERENDUM.hex,
    message_edit_stake_app_fee_owner: COUNCIL.hex,
    treasury_reward_ppm: '100000',
    validator_unstaking_blocks: '500',
  },
  {
    protocol_version: 6,
    groups: [COUNCIL.entry],
    token: 'ACME',
    address_prefix: 'acme',
    tx_window_blocks: 1_000,
    validators: [
      { ...stakedEntry(A, 30_000n * POKT), output: ALICE.hex, chains: [], profile: { name: 'Test', commission: 0 } },
    ],
    pools: [{ address: toHex(POOL_DAO), amount: String(2_000_000n * POKT) }],
  },
);

const layout = createHome(temporaryDirectory(), { config: {}, genesis: GENESIS });
let network: TestNetwork;
let client: Client;

before(async () => {
  chmodSync(layout.home, 0o755);
  for (const [name, { seed }] of Object.entries({ validator: A, alice: ALICE }))
    await createKey(layout.keys, { name, seed, unencrypted: true });
  network = await startHome(layout);
  client = new Client(network.node(1).rpc_url);
  assert.match(
    await run(`stake delegate alice test 100acme --wait --allow VALIDATOR_BY_NAME:${A.hex}`),
    /"test" is the validator (?:acme1|[0-9a-f]{40})/,
  );
});
after(() => network?.stop());

async function run(line: string): Promise<string> {
  const { code, stdout, stderr } = await runCommand(...line.split(' '), '--home', layout.home);
  assert.equal(code, 0, stderr);
  return stderr + stdout;
}

test('one command sends both votes, and one executes two referenda on the rate in their order', async () => {
  for (const id of [1, 2]) {
    await run(`governance change-parameter alice treasury_reward_ppm ${id}.5% --referendum Rate --wait`);
    await run(`referendum vote alice ${id} yes --with-delegations --wait`);
  }
  assert.equal((await client.delegations({ delegator: ALICE.hex }).next()).value!.votes.length, 2);
  await network.advanceTo(Number((await client.referendum(2))!.executableHeight));
  await run('referendum execute alice 2 --older-first');
  assert.equal((await client.referendum(1))!.status, 'executed');
  assert.match(await run('query params'), /treasury_reward_ppm +(25000|2\.5%)/);
});

test('a delegator with seven entries leaves in full, with its rewards', async () => {
  const part = messages.undelegateStake({ signer: ALICE.hex, validator: A.hex, amount: POKT });
  await client.send(signerFromKey(ALICE.seed), messages.batch({ signer: ALICE.hex, messages: Array(6).fill(part) }));
  assert.match(await run(`stake undelegate alice ${A.hex} 1acme --wait`), /only as a whole/);
  await run(`stake undelegate alice ${A.hex} all --wait`);
  const { entries } = (await client.delegations({ delegator: ALICE.hex }).next()).value!;
  assert.ok(entries[7]!.amount > 93n * POKT);
});

test("a validator's history adds up to its balance", async () => {
  const height = await client.height();
  const lines = (await run(`query balance-changes alice --to-height ${height} --all --json`)).trim().split('\n');
  assert.equal(
    lines.reduce((sum, line) => sum + BigInt(JSON.parse(line).amount), 0n),
    await client.balance(ALICE.hex, { height }),
  );
});

test("commands read and print the network's own token, and never POKT", () =>
  checkTokenName(layout, network.node(1).rpc_url));

test('a home without a node remembers a network, and refuses another at its URL', () =>
  checkRememberedNetwork(layout, network.node(1).rpc_url));
