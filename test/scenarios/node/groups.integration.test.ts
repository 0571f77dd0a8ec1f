import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { homeLayout } from '#config/home-layout.ts';
import { loadKey } from '#keys/keystore.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { addressToBech32, Client, type Message, messages, signerFromKey } from '#sdk/client.ts';
import { editGenesis } from '#test/support/edit-config.ts';
import { killAtFirstBroadcast } from '#test/support/faults/intercepted-sender.ts';
import type { TestNetwork } from '#test/support/networks/test-network.ts';
import { codeBlocks, confirmed, pasteIntoShell } from '#test/support/pages.ts';
import { startHome } from './start-home.ts';

const directory = temporaryDirectory();
const layout = homeLayout(join(directory, 'home'));
const recipes = codeBlocks('docs/hold/groups.md', 'sh');
/** A network of one validator that a 2-of-3 group owns. */
const SET_UP = `new_key() {
  potoroo keys create --name "$1" --keys-dir home/keys --unencrypted --field "$2"
}
VALIDATOR=$(new_key validator public_key)
ALICE=$(new_key alice address)
BOB=$(new_key bob address)
CAROL=$(new_key carol address)
DAVE=$(new_key dave address)
GROUP=$(potoroo genesis genesis.json --chain-id groups-1 --validator "$VALIDATOR@localhost:42069" \
  --account "$ALICE=1000pokt" --account "$BOB=1000pokt" --account "$CAROL=1000pokt" --account "$DAVE=1000pokt" \
  --owner "2/$ALICE,$BOB,$CAROL" --owner-delay 10 --field owner)
potoroo init --genesis genesis.json --unencrypted`;
let network: TestNetwork;
let client: Client;

const paste = (commands: string) => pasteIntoShell(directory, commands, { POTOROO_HOME: layout.home });

before(async () => {
  await paste(SET_UP);
  editGenesis(layout, { address_prefix: 'test' });
  network = await startHome(layout);
  client = new Client(network.node(1).rpc_url);
});
after(() => network?.stop());

/** Pastes commands that approve a proposal and wait for its delay. The chain advances from the second approval on. */
async function pasteThroughDelay(commands: string, group: string, id: number): Promise<string> {
  const output = paste(commands);
  const isApproved = async () => (await client.proposal(group, id))?.approvals.length === 2;
  await Promise.race([output, network.until(`proposal ${id} is approved`, isApproved)]);
  return network.advanceDuring(output, { pauseMs: 500 });
}

async function keyOf(name: string) {
  return signerFromKey((await loadKey(join(layout.keys, `${name}.json`))).seed);
}

test('a 2-of-3 group owns a network, works as in docs/hold/groups.md, and one member alone can do nothing', async (t) => {
  const [alice, bob, carol, dave] = await Promise.all([keyOf('alice'), keyOf('bob'), keyOf('carol'), keyOf('dave')]);
  const group: string = JSON.parse(readFileSync(layout.genesis, 'utf8')).groups[0].address;
  const owners = [...(await client.params())].filter(([name]) => name.endsWith('_owner'));
  assert.deepEqual(new Set(owners.map(([, owner]) => owner)), new Set([group]));
  const refuses = (key: typeof alice, message: Message, reason: RegExp) =>
    assert.rejects(client.send(key, message, { allow: ['OWNER_CHANGE', 'TX_REFUSED'] }), {
      code: 'TX_REFUSED',
      message: reason,
    });

  const proposed =
    await paste(`potoroo governance change-parameter alice message_send_fee 20000upokt --group "$GROUP" --wait
potoroo group show "$GROUP"`);
  assert.match(proposed, /^result +proposal 1 has 1 of the 2 approvals that it needs$/m);
  assert.match(proposed, /^proposal 1 +utility\.MessageChangeParameter, approvals: 1, below the threshold/m);
  const first = { proposal: (await client.proposal(group, 1))!, signer: alice.address };
  await refuses(alice, messages.approve(first), /APPROVAL_EXISTS/);
  await refuses(alice, messages.execute(first), /has 1 of the 2 approvals/);
  await refuses(
    alice,
    messages.changeParameter({ name: 'acl_owner', value: alice.address, signer: alice.address }),
    /NOT_OWNER/,
  );
  await refuses(alice, messages.daoSend({ to: alice.address, amount: 1n, signer: alice.address }), /NOT_OWNER/);
  await refuses(dave, messages.approve({ ...first, signer: dave.address }), /NOT_MEMBER/);
  assert.equal((await client.params()).get('message_send_fee'), '10000');

  const tried = await paste(`potoroo group approve ${bob.address} ${group} 1 --dry-run`);
  assert.match(tried, /^result +would succeed: approval-1$/m);
  const approve = `potoroo group approve bob "$GROUP" 1 --yes --wait
potoroo group execute bob "$GROUP" 1 --wait
potoroo query param message_send_fee`;
  const output = await pasteThroughDelay(approve, group, 1);
  assert.equal(/^fee +(.*)/m.exec(output)![1], /^cost +(.*)/m.exec(tried)![1]);
  const [approved, executed] = [...output.matchAll(/committed at height (\d+)/g)].map(([, height]) => Number(height));
  assert.ok(executed! >= approved! + 10, output);
  assert.match(
    output,
    new RegExp(`reached its threshold of 2\\. .* from height ${approved! + 10} .*to height \\d+ \\(about `),
  );
  assert.match(output, /proposal 1 was executed\n.*^value +20000$/ms);

  assert.match(
    await pasteThroughDelay(confirmed(recipes.get('Replace a member')!), group, 2),
    new RegExp(`^${addressToBech32(group, 'test')} +2 of 3 +10$`, 'm'),
  );
  assert.deepEqual((await client.group(group))!.members, [alice, bob, dave].map(({ address }) => address).sort());
  await refuses(carol, messages.propose({ message: first.proposal.message, signer: carol.address }), /NOT_MEMBER/);

  const funds = await client.balance(carol.address);
  assert.match(await paste(confirmed(recipes.get('Pay from a group')!)), /proposal 1 was executed/);
  assert.equal(await client.balance(carol.address), funds + 30_000_000n);

  // This step leaves a proposal open, and the page expects a group without one.
  await t.test(
    "commands take Bech32 with the network's prefix, online and offline, and send nothing to another prefix",
    async () => {
      const [from, to, owner] = [alice.address, carol.address, group].map((address) =>
        addressToBech32(address, 'test'),
      );
      const funds = await client.balance(to!);
      const output = await paste(`
potoroo account send alice ${addressToBech32(carol.address)} 1upokt 2>&1 || echo "exit $?"
potoroo account send ${from} ${to!.toUpperCase()} 5upokt --generate-only > bech32.json
potoroo tx sign bech32.json ${from} --bech32 --yes 2>&1 > bech32-signed.json
potoroo tx broadcast bech32.json --dry-run
potoroo tx broadcast bech32-signed.json --wait
potoroo tx broadcast bech32-signed.json --dry-run 2>&1 || true
potoroo genesis export exported.json --chain-id again --owner ${to}
potoroo governance change-parameter ${from} message_send_fee_owner ${to} --group ${owner} --wait --field value`);
      assert.match(output, /^error ADDRESS_INVALID: .* its prefix is poto, not test\nexit 2$/m);
      assert.match(output, /would succeed\ncost +0\.02 POKT\n.*^error TX_REFUSED: .* would be rejected \(code 95/ms);
      assert.match(output, new RegExp(`^to +${carol.address} +${to}$`, 'm'));
      assert.match(output, new RegExp(`^${carol.address}$`, 'm'));
      assert.equal(await client.balance(carol.address), funds + 5n);
      const exported = JSON.parse(readFileSync(join(directory, 'exported.json'), 'utf8'));
      assert.deepEqual([exported.address_prefix, exported.params.acl_owner], ['test', carol.address]);
    },
  );
});

/** Writes a CSV file that pays 7 uPOKT to each of several new accounts. `balances` has their distinct balances. */
function writePayments(name: string, count: number) {
  const path = join(directory, `${name}.csv`);
  const payees = Array.from({ length: count }, (_, row) => hash('sha1', `${name} ${row}`));
  writeFileSync(path, ['address,uPOKT', ...payees.map((payee) => `${addressToBech32(payee, 'test')},7`)].join('\n'));
  const balances = async () => {
    const found = new Set<bigint>();
    for (const payee of payees) found.add(await client.balance(payee));
    return [...found];
  };
  return { path, balances };
}

describe('token holders on the same network', { concurrency: true }, () => {
  test('send-many pays each row once, after a kill and from an edited file', async () => {
    const { path, balances } = writePayments('killed', 130);
    const options = ['--yes', '--keys-dir', layout.keys, '--journal', join(layout.home, 'payments')];
    await killAtFirstBroadcast(client.url, 'account', 'send-many', 'bob', path, ...options);
    const send = 'potoroo account send-many bob killed.csv --yes';
    await assert.rejects(paste(`${send} --run mistyped`), /PAYMENTS_REPEATED: line 2, .* unfinished/);
    const run = (await paste(`${send} --field run`)).trim();
    await assert.rejects(paste(send), new RegExp(`PAYMENTS_ALREADY_PAID: .*run ${run} .* UTC`));
    assert.equal((await paste(`${send} --run ${run}`)).match(/ paid earlier /g)?.length, 130);
    assert.deepEqual(await balances(), [7n]);
    await assert.rejects(paste(`${send} --journal lost`), /PAYMENTS_REPEATED: transaction/);

    writePayments('killed', 129);
    await assert.rejects(paste(`${send} --run ${run}`), /PAYMENTS_CHANGED: .*line 131/);
    const longer = writePayments('killed', 131);
    await assert.rejects(paste(send), new RegExp(`PAYMENTS_REPEATED: line 2, .*--run ${run}`));
    await paste(`${send} --run ${run}`);
    assert.deepEqual(await longer.balances(), [7n]);
    assert.match(await paste(`${send} --run next 2>&1`), new RegExp(`^run ${run} paid 131 of these rows on `, 'm'));
    assert.deepEqual(await longer.balances(), [14n]);
  });

  test('send-many replaces an offline transaction only once it has expired', async () => {
    const { balances } = writePayments('offline', 65);
    const generate = 'potoroo account send-many "$DAVE" offline.csv --run cold --generate-only --output-dir';
    await paste(`${generate} expired --valid-for 1`);
    await network.advance();
    await paste(`
${generate} unsigned
potoroo tx sign unsigned/cold-3.json --yes > cold.json
potoroo tx broadcast cold.json --wait
${generate} rest`);
    assert.deepEqual(readdirSync(join(directory, 'rest')), ['cold-4.json']);
    await assert.rejects(paste('potoroo account send-many dave offline.csv --run cold --yes'), /PAYMENTS_INCOMPLETE/);
    assert.deepEqual(await balances(), [7n, 0n]);
  });

  test('a group pays a list, and delegates and votes in a batch that is signed offline', async () => {
    const { balances } = writePayments('fund', 2);
    const output = await paste(`
FUND=$(potoroo group create alice 1 "$ALICE" --wait --field group)
NODE=$(potoroo validator status --field address)
potoroo account send alice "$FUND" 600pokt
potoroo account send alice "$NODE" 1pokt
potoroo account send carol "$FUND" 600pokt --wait
potoroo validator profile validator --name 'A   "B"' --commission 7.5%
potoroo referendum submit alice 'A poll' --group "$FUND"
potoroo account send-many alice fund.csv --group "$FUND" --yes
potoroo stake delegate "$ALICE" "$NODE" 5pokt --group "$FUND" --generate-only > delegate.json
potoroo referendum vote "$ALICE" 1 no --group "$FUND" --generate-only --allow-failure > vote.json
potoroo tx batch delegate.json vote.json --generate-only > batch.json
potoroo tx sign batch.json --yes 2>&1 > batch-signed.json
potoroo tx broadcast batch-signed.json --wait
potoroo validator list`);
    assert.deepEqual(await balances(), [7n]);
    assert.match(output, /^message\.messages\.1\.option +no$/m);
    assert.match(output, / 7\.5% {2}"A \\u0020\\u0020\\"B\\""$/m);
    assert.ok((await client.referendum(1))!.tally.no >= 5_000_000n);
    await assert.rejects(paste('potoroo referendum vote validator 1 yes'), /DELEGATION_UNKNOWN: .*--validator/);
    await assert.rejects(paste('potoroo validator profile validator --commission 9%'), /COMMISSION_RISE: .* 8\.5%/);
    await assert.rejects(paste('potoroo stake delegate alice "$BOB" 5pokt'), /ACTOR_UNKNOWN/);
  });

  test('a slow reader gets all of an output that is larger than its pipe', async () => {
    writePayments('long', 2_000);
    const reader = '{ read -r; sleep 0.2; grep -c unpaid; }';
    assert.equal(await paste(`potoroo account send-many carol long.csv --dry-run | ${reader}`), '2000\n');
  });
});
