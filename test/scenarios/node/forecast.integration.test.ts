import assert from 'node:assert/strict';
import { chmodSync, existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { stakedEntry } from '#actors/pocket/utility/testing/fixtures.ts';
import { A, ALICE, B, BOB, holderGenesis, POKT, REFERENDUM } from '#actors/pocket/utility/testing/holders.ts';
import { parseTokens } from '#api/text/amounts.ts';
import { suggestedOptions } from '#cli/testing/allowances.ts';
import { runCommand } from '#cli/testing/in-process.ts';
import { createHome } from '#config/home.ts';
import { createKey } from '#keys/keystore.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { addressToBech32, Client, messages, signerFromKey } from '#sdk/client.ts';
import { potoroo } from '#test/support/command.ts';
import { startRewritingProxy } from '#test/support/faults/rewriting-proxy.ts';
import type { TestNetwork } from '#test/support/networks/test-network.ts';
import { checkUnitsAndNames } from './command-tree.ts';
import { startHome } from './start-home.ts';

const profile = { name: 'Test', commission: 0 };
const addresses = (length: number, fill: string) => Array.from({ length }, (_, n) => String(n).padStart(40, fill));
/** The state is a little more than half full, and 64 new accounts double the price of growth. */
const GENESIS = holderGenesis(
  { acl_owner: REFERENDUM.hex, max_state_bytes: '500000', referendum_blocks: '200', validator_unstaking_blocks: '500' },
  {
    tx_window_blocks: 1_000,
    validators: [
      { ...stakedEntry(A, 30_000n * POKT), chains: [], profile },
      { ...stakedEntry(B, 60_000n * POKT), output: BOB.hex, chains: [], profile, paused_height: 0 },
    ],
    accounts: [A.hex, ALICE.hex, BOB.hex, ...addresses(1_000, 'e')].map((address) => ({
      address,
      amount: String((address === ALICE.hex ? 1_000n : 100n) * POKT),
    })),
  },
);

const TO_PAUSED = '--allow VALIDATOR_UNPROFITABLE';
const layout = createHome(temporaryDirectory(), { config: { utility: { max_per_sender: 70 } }, genesis: GENESIS });
let network: TestNetwork;
let client: Client;

before(async () => {
  chmodSync(layout.home, 0o755);
  for (const [name, { seed }] of Object.entries({ validator: A, alice: ALICE, bob: BOB }))
    await createKey(layout.keys, { name, seed, unencrypted: true });
  network = await startHome(layout);
  client = new Client(network.node(1).rpc_url);
});
after(() => network?.stop());

/** Returns all that the command prints. @param line without spaces in its arguments */
async function run(line: string, exit = 0): Promise<string> {
  const { code, stdout, stderr } = await runCommand(...line.split(' '), '--home', layout.home);
  assert.equal(code, exit, stderr);
  return stderr + stdout;
}

function save(name: string, text: string): string {
  writeFileSync(join(layout.home, name), text);
  return join(layout.home, name);
}

test('commands show the price of growth, and a list that raises it costs no more than was shown', async () => {
  const sendMany = (to: string[], amount: bigint, exit = 0) => {
    const file = save(
      'list.csv',
      ['to,uPOKT', ...to.map((address) => `${addressToBech32(address)},${amount}`)].join('\n'),
    );
    return run(`account send-many alice ${file} --yes --journal ${layout.home}/payments`, exit);
  };
  const balance = await client.balance(ALICE.hex);
  assert.match(await sendMany(addresses(2, 'a'), balance / 2n - 10_000n, 1), /INSUFFICIENT_FUNDS/);
  const output = await sendMany(addresses(192, 'a'), 1n);
  const [fees, limit, cost] = [/^fees +(.+)/m, /^maximum fees +(.+)/m, /transactions cost (.+)/].map((figure) =>
    parseTokens(figure.exec(output)![1]!),
  );
  assert.deepEqual([limit, cost], [fees, balance - 192n - (await client.balance(ALICE.hex))]);
  assert.ok(192n * 10_000n < cost! && cost! <= fees!);
  assert.match(await sendMany(addresses(2, 'e'), 1n), /^fees +0\.02 POKT$/m);
  assert.match(
    await run(`account send alice ${addressToBech32('b'.repeat(40))} 1upokt --wait`),
    /the cost is ([\d.]+) .*state growth.*\ncost +\1 /s,
  );
});

test('a referendum is tried before the vote, with its messages in order', async () => {
  const feature = 'governance feature alice burn_fees on 1001 --referendum Burn';
  for (const flag of ['--wait', '--dry-run', '--generate-only'])
    assert.match(
      await run(`${feature} ${flag}`, 1),
      /REFERENDUM_NOT_EXECUTABLE.*The next one is 1010.*--allow REFERENDUM_NOT_EXECUTABLE/,
    );
  const files: string[] = [];
  for (const change of [
    `dao-send alice ${addressToBech32('c'.repeat(40))} 1upokt`,
    `set-owners alice ${BOB.hex} --allow OWNER_CHANGE`,
    'dao-burn alice 1upokt',
  ]) {
    const { stdout } = await runCommand('governance', ...change.split(' '), '--generate-only', '--home', layout.home);
    files.push(save(`change-${files.length}.json`, stdout));
  }
  assert.match(await run(`referendum submit alice Grants ${files.join(' ')} --yes`, 1), /NOT_OWNER: message 2/);
  await run(`${feature} --force --wait`);
  assert.match(await run(`${feature.replace('1001', '1010')} --wait`), /referendum 1 also sets the feature burn_fees/);
  assert.match(await run('referendum show 1'), /^today +it would not execute .*session start/m);
  assert.match(await run('referendum show 2'), /^today +it would execute$/m);
  assert.match(
    await run('referendum vote validator 2 yes', 1),
    /`potoroo referendum vote validator 2 yes --validator poto1/,
  );
  await run(`stake delegate validator ${B.hex} ${POKT}upokt --wait ${TO_PAUSED}`);
  assert.match(await run('referendum vote validator 2 yes --validator --wait'), /vote again without --validator/);
});

test('a node that is not ready shows a referendum without its forecast', async (t) => {
  const proxy = await startRewritingProxy(client.url, (body) => body.replace('"ready":true', '"ready":false'));
  t.after(proxy.close);
  const shown = await run(`referendum show 2 --node ${proxy.url}`);
  assert.match(shown, /^title +"Burn"/m);
  assert.doesNotMatch(shown, /^today/m);
});

test('an output key votes for its validator, and a deadline has its earliest time', async () => {
  for (const option of ['--dry-run', '--validator --dry-run', '--validator bob --wait'])
    assert.match(await run(`referendum vote bob 1 no ${option} --field validator`), new RegExp(`^${B.hex}$`, 'm'));
  assert.match(await run('referendum vote alice 1 no', 1), /DELEGATION_UNKNOWN/);
  assert.match(await run('referendum show 2'), /^voting .*; at the earliest .*\n +for validators .*earliest/m);
});

test('a delegator is told what would keep it from leaving, and pays for no amount that fails', async () => {
  const position = `bob ${A.hex}`;
  assert.match(await run(`stake delegate ${position} ${10n * POKT}upokt --wait`), /would have 100% of the votes/);
  const part = messages.undelegateStake({ signer: BOB.hex, validator: A.hex, amount: POKT });
  await client.send(signerFromKey(BOB.seed), messages.batch({ signer: BOB.hex, messages: Array(5).fill(part) }));
  assert.match(await run(`stake undelegate ${position} ${POKT}upokt --wait`), /leaves 1 of 7 unbonding entries/);
  const balance = await client.balance(BOB.hex);
  assert.match(await run(`stake undelegate ${position} ${5n * POKT}upokt --wait`, 1), /TX_REFUSED.*EXCEEDED/);
  assert.match(await run(`stake undelegate ${position} ${4n * POKT + 1n}upokt --wait`), /all of it is taken/);
  const everything = `stake delegate ${position} ${balance - 20_000n}upokt --wait`;
  assert.match(await run(everything, 1), /DELEGATOR_STRANDED: this leaves 0 POKT/);
  await run(`${everything} --allow DELEGATOR_STRANDED`);
  await run('account send alice bob 1pokt --wait');
  const list = `${save('all.csv', 'to,amount\nalice,0.98pokt')} --journal ${layout.home}/payments`;
  for (const payment of ['send bob alice all', `send-many bob ${list}`])
    assert.match(await run(`account ${payment} --dry-run`, 1), /this leaves 0(\.01)? POKT, and the fees to undelegate/);
  assert.doesNotMatch(await run('account send bob alice 0.5pokt --dry-run'), /this leaves/);
});

test('status and an export say what control of the network costs, which an allow list does not change', async () => {
  assert.match(
    (await potoroo('status', '--home', layout.home)).stdout,
    /15,0\d\d POKT .* a third.*\n.* 60,0\d\d POKT .* alone, and 90,\d{3} POKT/,
  );
  const file = join(layout.home, 'exported.json');
  const command = [
    'genesis',
    'export',
    file,
    '--home',
    layout.home,
    '--chain-id',
    'again',
    '--validator-allow-list',
    A.hex,
  ];
  assert.match((await potoroo(...command)).stderr, /USAGE: referenda own .*--owner/);
  assert.equal(existsSync(file), false);
  assert.match(
    (await potoroo(...command, '--owner', 'keep')).stderr,
    /LAUNCH_RISK: .*have 33% of all stake, and a referendum needs 40%/,
  );
});

const DATED = String.raw`\d+ \(about \d{4}-\d\d-\d\d \d\d:\d\d UTC\)`;

test('a transaction that would fail is held back unless that is allowed, and one that follows a pending one is sent', async () => {
  const wrongKey = 'validator profile alice --validator validator --name Mine';
  const balance = await client.balance(ALICE.hex);
  assert.match(await run(`${wrongKey} --wait`, 1), /TX_REFUSED: it would fail.*TX_SIGNER_INVALID/);
  assert.equal(await client.balance(ALICE.hex), balance);
  assert.match(await run(`${wrongKey} --allow-failure`), /^allowed TX_REFUSED: .*^state +accepted/ms);
  assert.match(await run(`${wrongKey} --wait --allow-failure --json`, 1), /^allowed TX_REFUSED: .*"result_code":3/ms);
  await run('stake delegate alice validator 100pokt');
  const receipt = await run('stake undelegate alice validator 1.5pokt --wait');
  assert.match(receipt, new RegExp(`^result +1\\.5 POKT can be withdrawn after height ${DATED}$`, 'm'));
  assert.equal(receipt.match(/0\.01 POKT/g)!.length, 1, 'the fee is shown once');
});

test('receipts, tables and errors say what stays behind, and when it is released', async () => {
  const move = `stake redelegate alice validator ${B.hex} 20pokt ${TO_PAUSED}`;
  assert.match(await run(`${move} --dry-run`), new RegExp(`^expect +5% stay behind.* ${DATED}$`, 'm'));
  assert.match(await run(`${move} --wait`), new RegExp(`^result +1 POKT \\(5%\\) stay behind.* ${DATED}$`, 'm'));
  assert.match(await run('stake list alice'), new RegExp(`^poto1\\w+ +1\\.5 POKT +0 POKT +${DATED}$`, 'm'));
  assert.match(await run('stake withdraw alice validator', 1), new RegExp(`before height ${DATED}`));
});

test('a mistaken amount gets its cause in POKT, and its fix', async () => {
  assert.match(await run('account send alice bob 7 POKT', 2), /too many arguments.* 7pokt/);
  assert.match(
    await run('stake delegate alice validator 1000upokt --wait', 1),
    /minimum delegation is 1 POKT.* only 0\.001 POKT.*--allow-failure/,
  );
  assert.match(await run('stake undelegate alice validator 900pokt --wait', 1), /worth only [\d.]+ POKT.*`all`/);
  const { value: held } = await client.delegations({ delegator: ALICE.hex, validator: B.hex }).next();
  const nearlyAll = `stake undelegate alice ${B.hex} ${held!.value - 53n}upokt --dry-run`;
  assert.match(await run(nearlyAll, 1), /would remain, below the minimum of 1 POKT\n.*add --yes/);
  assert.match(await run(`${nearlyAll} --yes --field amount`), /^all$/m);
});

test('an amount that a pending delegation covers is not taken for all of it', async () => {
  const { value: position } = await client.delegations({ delegator: ALICE.hex, validator: B.hex }).next();
  const amount = position!.value + 1n;
  await run(`stake delegate alice ${B.hex} 10pokt ${TO_PAUSED}`);
  const output = await run(`stake undelegate alice ${B.hex} ${amount}upokt --wait --field amount`);
  assert.match(output, new RegExp(`^${amount}$`, 'm'));
});

test('a list is not refused for a cost that it may never have', async () => {
  const tryList = (...rows: string[]) =>
    run(
      `account send-many alice ${save('list.csv', ['to,uPOKT,memo', ...rows].join('\n'))} --dry-run --allow DELEGATOR_STRANDED:${ALICE.hex} --journal ${layout.home}/payments`,
    );
  const to = addressToBech32('7'.repeat(40));
  const fees = parseTokens(/^fees +(.+)/m.exec(await tryList(`${to},1,a`, `${to},1,b`))![1]!);
  const rest = (await client.balance(ALICE.hex)) - fees;
  assert.match(await tryList(`${to},${rest},a`, `${to},1,b`), /^warning: .* could stop early/m);
});

test('a list meets the hazards of a single payment, and those of its columns, with their lines', async () => {
  const rows = ['bob,1,', `${'9'.repeat(40)},1,`, 'bob,2,1042', `0x${'ab'.repeat(20)},1,`, `${'9'.repeat(40)},2,`];
  const file = save('hazards.csv', ['to,uPOKT,destination tag', ...rows].join('\n'));
  const send = `account send-many alice ${file} --run hazards --journal ${layout.home}/payments`;
  const balance = await client.balance(ALICE.hex);
  for (const form of ['--yes', '--yes --json', '--dry-run', `--generate-only --output-dir ${layout.home}/unsigned`]) {
    const output = await run(`${send} ${form}`, 1);
    assert.match(output, /^error PAYMENTS_MEMO_IGNORED: line 4: the column "destination tag"/m);
    assert.match(output, /ADDRESS_UNKNOWN: line 3, line 6: .*ADDRESS_UNSPENDABLE: line 5: /s);
  }
  assert.match(await run(`${send} --yes --max-fee 1upokt`, 1), /^error TX_REFUSED: .*rejected.*MAX_FEE_EXCEEDED/m);
  assert.equal(await client.balance(ALICE.hex), balance);
  const refusal = await run(`${send} --dry-run --allow PAYMENTS_MEMO_IGNORED,ADDRESS_UNKNOWN,ADDRESS_UNSPENDABLE`, 1);
  await run(`${send} --dry-run ${suggestedOptions(refusal)}`);
});

test('a statement of one date has that day, and fits a terminal', async () => {
  const [latest] = (await run('query balance-changes alice --all --field timestamp_ms')).split('\n');
  const day = new Date(Number(latest)).toISOString().slice(0, 10);
  const statement = await run(`query balance-changes alice --from-time ${day} --to-time ${day}`);
  assert.match(statement, new RegExp(`^${day} .* -0\\.01 POKT +fee`, 'm'));
  assert.doesNotMatch(statement + (await run('query txs alice --all')), /^.{121}/m);
  assert.match(await run(`query balance-changes alice --from-time ${day} --to-time 2020-01-01`, 2), /Swap them/);
});

test('every amount takes a unit, and every address the name of a key', async () => {
  process.env.POTOROO_HOME = layout.home;
  await checkUnitsAndNames(layout);
});

test('`all` empties an account, although its recipient is new and growth has a price', async () => {
  assert.match(
    await run(`account send alice ${addressToBech32('d'.repeat(40))} all --wait --allow DELEGATOR_STRANDED`),
    /state growth/,
  );
  assert.equal(await client.balance(ALICE.hex), 0n);
  assert.match(await run('account send alice bob all', 1), /INSUFFICIENT_FUNDS/);
});
