/** What a holder without a node types and reads on a network whose token is ACME. */
import assert from 'node:assert/strict';
import { statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { policyOf, TestGroup } from '#actors/pocket/utility/testing/groups.ts';
import { A, ALICE, BOB } from '#actors/pocket/utility/testing/holders.ts';
import { readRememberedNetwork, rememberNetwork } from '#cli/client/network/remembered.ts';
import { runCommand } from '#cli/testing/in-process.ts';
import { type HomeLayout, homeLayout } from '#config/home-layout.ts';
import { createKey } from '#keys/keystore.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';

/** It owns `message_edit_stake_app_fee`. */
export const COUNCIL = new TestGroup(ALICE, { ...policyOf([ALICE, BOB], 2), delayBlocks: 6_000n });

/** A command line, its exit code, and what it must print. */
type Case = readonly [string, number, RegExp];

const WRONG_UNIT = /this network's token is ACME/;
const CASES: readonly Case[] = [
  ['account send alice bob 1.5acme --max-fee 0.05ACME --wait', 0, /1\.5 ACME to acme1/],
  ['account send alice bob 7uacme --denom uacme --dry-run', 0, /0\.000007 ACME/],
  ['account send alice bob all --denom upokt --dry-run', 1, /all is .* ACME.*DELEGATOR_STRANDED: this leaves 0 ACME/s],
  ['account send alice bob 1,000.5acme --dry-run', 0, /1,000\.5 ACME to acme1/],
  ['account send alice bob 1.000acme --dry-run', 2, /Write 1000acme or 1acme/],
  ['account send alice bob 1pokt', 2, WRONG_UNIT],
  ['account send alice bob 1uPOKT --json', 2, WRONG_UNIT],
  ['account send alice bob 1uacme --max-fee 1pokt', 2, WRONG_UNIT],
  ['account send alice bob 1.5', 2, /Write 1\.5acme/],
  ['account send alice bob 5 ACME', 2, /as in 5acme/],
  ['account send alice bob 0', 2, /from 0\.000001 ACME to/],
  ['account send alice bob 1uacme --denom uatom', 2, /Expected uacme/],
  ['account send alice bob 1uacme --max-fee 0', 2, /uACME/],
  ['account send alice bob 1uacme --max-fee 1uacme', 1, /ACME/],
  ['account send alice bob 900000000acme', 1, /balance is [\d,.]+ ACME, but 900,000,000\.01 ACME/],
  ['account send --help', 0, /1\.5acme/],
  [`stake delegate bob ${A.hex} 1pokt`, 2, WRONG_UNIT],
  [`stake delegate bob ${A.hex} 5uacme --wait --allow-failure`, 1, /TX_REFUSED.*0\.000005 ACME/],
  [`stake delegate bob ${A.hex} 5uacme --wait`, 1, /0\.000005 ACME/],
  [`stake delegate bob ${A.hex} 5 --wait`, 2, /Write 5acme or 5uacme/],
  ['stake list alice', 0, /owns the stake of validator acme1\w+: [\d,.]+ ACME/],
  ['validator edit alice 1acme 127.0.0.1:1 --dry-run', 1, /using validator acme1.*error.* acme1.*\d ACME/s],
  ['validator unstake alice --dry-run', 1, /--validator acme1.*ACTOR_UNKNOWN/s],
  ['validator list', 0, / ACME/],
  [`validator status ${A.hex}`, 0, / ACME/],
  ['servicer stake bob 1acme 0001 http://127.0.0.1:1 --dry-run', 1, /at least [\d,]+ ACME/],
  ['governance dao-burn bob 1acme --referendum Burn --max-deposit 9acme --dry-run', 0, / ACME/],
  ['governance change-parameter bob message_send_fee 1pokt', 1, WRONG_UNIT],
  ['governance change-parameter bob message_send_fee 900acme --referendum Fee --dry-run', 1, /ACME/],
  ['governance change-parameter bob message_edit_stake_app_fee 1uacme --dry-run', 1, /NOT_OWNER.*add --group acme1/],
  [
    `governance change-parameter bob message_edit_stake_app_fee 1uacme --group ${COUNCIL.hex} --wait`,
    0,
    /6000 blocks \(\d/,
  ],
  [`group show ${COUNCIL.hex}`, 0, /0 ACME.*6000 blocks \(\d/s],
  [`group show ${COUNCIL.hex} 1`, 0, /uACME/],
  ...[
    'group create alice 1 bob',
    `group propose alice ${COUNCIL.hex} --add`,
    'governance set-owners bob',
    'governance change-parameter bob message_send_fee_owner',
  ].map((line): Case => [`${line} 0x${'ab'.repeat(20)} --generate-only`, 1, /ADDRESS_UNSPENDABLE: .*Ethereum/]),
  ['referendum show 1', 0, / ACME/],
  ['query account bob', 0, /uacme .* ACME/],
  ['query balances bob', 0, /uacme +uacme/],
  ...[
    'balance bob',
    'supply',
    'params',
    'param message_send_fee',
    'txs bob',
    'balance-history bob',
    'balance-changes bob',
  ].map((query): Case => [`query ${query}`, 0, /ACME/]),
];

async function holderHome(): Promise<HomeLayout> {
  const layout = homeLayout(temporaryDirectory());
  for (const [name, { seed }] of Object.entries({ alice: ALICE, bob: BOB }))
    await createKey(layout.keys, { name, seed, unencrypted: true });
  return layout;
}

async function check(cases: readonly Case[], ...target: string[]): Promise<void> {
  const faults: string[] = [];
  for (const [line, exitCode, expected] of cases) {
    const { code, stdout, stderr } = await runCommand(...line.split(' '), ...target);
    // A refusal quotes what was typed.
    const text = (stderr + stdout).replace(/"1u?pokt"/i, '');
    if (code !== exitCode || !expected.test(text) || /pokt/i.test(text)) faults.push(`${line}: ${code}\n${text}`);
  }
  assert.deepEqual(faults, []);
}

export async function checkTokenName(node: HomeLayout, url: string): Promise<void> {
  const { home, keys } = await holderHome();
  await check([[`network use ${url}`, 0, /token +ACME/], ...CASES], '--home', home);
  await check(
    CASES.filter(([line]) => /^(?:account|query)/.test(line)),
    '--home',
    home,
    '--node',
    url,
  );
  const roles = ['servicer', 'fisherman'].map((role): Case => [`${role} earnings`, 0, /uACME/]);
  await check([['status', 0, /ACME/], ...roles], '--home', node.home);

  const file = join(home, 'unsigned.json');
  const unsigned = await runCommand(...'account send alice bob 1acme --generate-only --home'.split(' '), home);
  assert.match(unsigned.stderr, /tx sign --token ACME/);
  writeFileSync(file, unsigned.stdout);
  for (const target of [
    ['--home', home],
    ['--home', node.home],
    ['--keys-dir', keys, '--token', 'ACME'],
  ])
    await check([['tx sign --yes', 0, /1 ACME = 1,000,000 uACME/]], file, ...target);
  assert.match((await runCommand('query', 'account', 'bob', '--json', '--home', home)).stdout, /"denom":"upokt"/);
}

export async function checkRememberedNetwork(node: HomeLayout, url: string): Promise<void> {
  const layout = await holderHome();
  const inHome = (...cases: Case[]): Promise<void> => check(cases, '--home', layout.home);
  await inHome(
    [`network use ${url} --network-id other`, 1, /NODE_WRONG_NETWORK/],
    ['network show', 1, /NETWORK_NOT_REMEMBERED/],
    [`network use ${url.replace('//', '//user:secret@')}`, 0, /^url +http:\/\/127/],
    ['network show --field address_prefix', 0, /^acme\n$/],
    ['keys create --unencrypted --field bech32', 0, /^acme1\w+$/m],
  );
  assert.equal(statSync(layout.rememberedNetwork).mode & 0o777, 0o600);

  const other = { ...readRememberedNetwork(layout)!, network_id: 'other' };
  for (const home of [layout, node]) rememberNetwork(home, other);
  await inHome(
    ['query height --json', 1, /NODE_WRONG_NETWORK.*network use/],
    ['account send alice bob 1acme', 1, /NODE_WRONG_NETWORK.*network use/],
    [`query height --node ${url}`, 0, /height/],
  );
  await check(
    [
      ['query height', 0, /height/],
      [`network use ${url}`, 2, /has a node/],
    ],
    '--home',
    node.home,
  );

  writeFileSync(layout.rememberedNetwork, '{}');
  await inHome(
    ['query height', 1, /is damaged/],
    ['network forget', 0, /forgotten/],
    ['query height', 1, /HOME_MISSING/],
  );
}
