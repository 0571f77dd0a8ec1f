/** Each hazard of a launch, in each command and file that can carry it. */

import assert from 'node:assert/strict';
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { allowListInForce } from '#chain/consensus/voting-rules.ts';
import { toBech32 } from '#chain/encoding/address-text.ts';
import type { AllowedCode } from '#cli/client/review/options.ts';
import { suggestedOptions } from '#cli/testing/allowances.ts';
import { readGenesis } from '#config/genesis-file.ts';
import { homeLayout } from '#config/home-layout.ts';
import { addressOfKey } from '#sdk/client/signer.ts';
import { startHome } from '#test/scenarios/node/start-home.ts';
import type { TestNetwork } from '#test/support/networks/test-network.ts';
import { codeBlocks } from '#test/support/pages.ts';
import {
  csv,
  type Edit,
  entry,
  FILES,
  HOLDER,
  inBech32,
  KEYS,
  MEMBER,
  OUTPUTS,
  param,
  replace,
  runBeside,
  save,
  setting,
} from '../testing/network-files.ts';

const bech32 = (hex: string): string => toBech32(hex, 'poto');
const UNKNOWN_HEX = '3c'.repeat(20);
const PUBLISHED = 'db5783e932e6e610053b96488707701820bcaca5';
const SIGNER = addressOfKey(KEYS[3]!);
const [A, B, C] = [HOLDER, MEMBER, OUTPUTS[3]].map(bech32);
const BUILD = 'genesis build network.yaml';
const PLAIN = `genesis out.json --chain-id a --validator ${KEYS[3]}@a.example:1`;
const FUNDED = `${PLAIN} --account ${A}=9pokt`;
const FOUNDER = 'genesis founder out.yaml --home home --name A --commission 5% --unencrypted --announce a.example';
const owner = (text: string): Edit => replace(/owner:\n.*\n.*/, `owner: ${text}`);

/** Refuses in every form with the same code and writes nothing, and goes on with the options that it suggests. */
async function assertGated(file: string, line: string, code: AllowedCode, message: RegExp): Promise<void> {
  const listFiles = (): string[] => readdirSync(join(file, '..'));
  const files = listFiles();
  const forms = ['', ' --json', ' --allow TX_REFUSED', ...(line === BUILD ? [' --dry-run'] : [])];
  // A code alone names only an address that is on the command line.
  if (code.endsWith('_RISK') || line === BUILD || line === RELAUNCH) forms.push(` --allow ${code}`);
  let options = '';
  for (const form of forms) {
    const { code: exit, stdout, stderr } = await runBeside(file, line + form);
    const context = `${line}${form}\n${stdout}${stderr}`;
    assert.equal(exit, 1, context);
    assert.match(stdout + stderr, new RegExp(`(?:^error |"code": ?")${code}`, 'm'), context);
    assert.match(stdout + stderr, message, context);
    assert.doesNotMatch(stdout, /genesis_sha256/, context);
    assert.deepEqual(listFiles(), files, context);
    options ||= suggestedOptions(stderr);
  }
  const { code: exit, stderr } = await runBeside(file, `${line} ${options}`);
  assert.equal(exit, 0, `${line}\n${stderr}`);
  assert.match(stderr, new RegExp(`^allowed ${code}`, 'm'));
}

/** A launch whose first founder runs alone, because it has most of the stake. */
let running: { file: string; home: string; validator: string; network: TestNetwork };
before(async () => {
  const file = save(replace('acme.yaml', 'own.yaml'), owner('nobody'), inBech32);
  const founder = FOUNDER.replace('out', 'own').replace('a.example', '127.0.0.1:1');
  const made = await runBeside(file, `${founder} --output ${bech32(OUTPUTS[0])} --stake 9000000pokt --field validator`);
  await runBeside(file, `${BUILD} ${suggestedOptions((await runBeside(file, BUILD)).stderr)}`);
  await runBeside(file, 'init --genesis genesis.json --home home --unencrypted');
  const home = join(file, '../home');
  running = { file, home, validator: made.stdout.trim(), network: await startHome(homeLayout(home)) };
});
after(() => running?.network.stop());

const exportLine = (options: string): string =>
  `genesis export out.json --home ${running.home} --chain-id b ${options}`;

/** A home of a launch without hazards, and second.json with these changes. */
async function relaunchOf(change: (json: string) => string, first = (json: string) => json): Promise<string> {
  const file = save(inBech32);
  await runBeside(file, BUILD);
  const text = first(readFileSync(join(file, '../genesis.json'), 'utf8'));
  writeFileSync(join(file, '../genesis.json'), text);
  await runBeside(file, 'init --genesis genesis.json --home home --unencrypted');
  writeFileSync(join(file, '../second.json'), change(text.replace('"1e3"', '"second"')));
  return file;
}
const RELAUNCH = 'genesis relaunch second.json --home home';
const json = (key: string, value: unknown) => (text: string) =>
  text.replace(new RegExp(`"${key}": ?[^,\\n]*`), `"${key}": ${JSON.stringify(value)}`);

const ADDRESSES: readonly (readonly [text: string, code: AllowedCode, message: RegExp])[] = [
  [UNKNOWN_HEX, 'ADDRESS_UNKNOWN', /no checksum/],
  [`0x${UNKNOWN_HEX}`, 'ADDRESS_UNSPENDABLE', /Ethereum/],
  [bech32(PUBLISHED), 'ADDRESS_UNSPENDABLE', /is public/],
  [bech32('dead'.padStart(40, '0')), 'ADDRESS_UNSPENDABLE', /placeholder/],
];

test('an address is reviewed in each place of the files, which the refusal names', async () => {
  const places: [string, (text: string) => Edit][] = [
    ['balances.csv line 2', (text) => replace(A!, text)],
    ['dune.yaml line 4', (text) => replace(C!, text)],
    ['dune.yaml line 4', (text) => replace(C!, `{members: [${A}, ${B}, ${text}], threshold: 2}`)],
    ['network.yaml line 8', owner],
    ['network.yaml line 9', (text) => replace(B!, text)],
    ...['message_send_fee_owner', 'fisherman_allow_list', 'validator_allow_list'].map(
      (name): [string, (text: string) => Edit] => ['network.yaml line 15', (text) => param(`${name}: ${text}`)],
    ),
  ];
  for (const [place, edit] of places)
    for (const [text, code, { source }] of ADDRESSES)
      await assertGated(save(inBech32, edit(text)), BUILD, code, new RegExp(`${place}: .*${source}`));
  const paying = (hex: string): string => save(replace(HOLDER, hex), inBech32);
  await assertGated(paying(SIGNER), BUILD, 'ADDRESS_OF_VALIDATOR', /signing key/);
  await assertGated(paying('47726f75703a'.padEnd(40, '1')), BUILD, 'ADDRESS_UNSPENDABLE', /group that does not/);
});

test('an address is reviewed in each option', async () => {
  const lines = [
    `${FOUNDER} --output @`,
    `${FUNDED} --owner ${B} --account @=1pokt`,
    `${FUNDED} --owner @`,
    `${FUNDED} --owner 2/${A},${B},@`,
    `${FUNDED} --owner ${B} --validator-allow-list @`,
    exportLine('--owner @'),
    exportLine(`--owner ${B} --validator-allow-list ${running.validator},@`),
  ];
  for (const line of lines)
    for (const [text, code, message] of ADDRESSES)
      await assertGated(save(), line.replace(/@(?!a\.)/, text), code, message);
  for (const replaced of [OUTPUTS[3], MEMBER].map((hex) => (text: string) => text.replaceAll(hex, PUBLISHED)))
    await assertGated(await relaunchOf(replaced), RELAUNCH, 'ADDRESS_UNSPENDABLE', /is public/);
});

test('hex is no hazard if the key directory, another line or the old chain knows it', async () => {
  const file = save(inBech32);
  const assertPasses = async (line: string): Promise<void> => {
    const { code, stderr } = await runBeside(file, line);
    assert.equal(code, 0, `${line}\n${stderr}`);
    for (const name of ['out.json', 'genesis.json']) rmSync(join(file, '..', name), { force: true });
  };
  const create = 'keys create --name own --keys-dir home/keys --unencrypted --field address';
  const own = (await runBeside(file, create)).stdout.trim();
  writeFileSync(join(file, '../balances.csv'), `address,POKT\n${own},1\n${OUTPUTS[0]},1`);
  await assertPasses(`${BUILD} --keys-dir home/keys`);
  await assertPasses(`${FOUNDER} --output ${own}`);
  assert.match(readFileSync(join(file, '../out.yaml'), 'utf8'), new RegExp(`^output: ${bech32(own)}$`, 'm'));
  await assertPasses(`${FUNDED} --owner ${HOLDER}`);
  await assertPasses(`${FUNDED} --owner ${UNKNOWN_HEX} --allow ADDRESS_UNKNOWN`);
  for (const split of ['', ' --split']) await assertPasses(exportLine(`--owner ${HOLDER}${split}`));
});

test('a risky parameter or setting is refused in a network file', async () => {
  const risks: [AllowedCode, RegExp, ...Edit[]][] = [
    ['PARAM_RISK', /message_send_fee is 0/, replace('0.02pokt', '0')],
    ['PARAM_RISK', /10,000 times as much/, replace('0.02pokt', '100pokt')],
    ['PARAM_RISK', /fill the state/, param('state_byte_price: 0')],
    ['PARAM_RISK', /6 GB/, param('max_state_bytes: 3GiB')],
    ['PARAM_RISK', /fork the chain/, param('double_sign_burn_percentage: 0%')],
    ['PARAM_RISK', /evidence .* too late/, replace('3 days', '1 hour')],
    ['PARAM_RISK', /validator_epoch_blocks .*20 hours/, setting('block_interval_ms: 60000')],
    ['PARAM_RISK', /IBC clients soon expire/, setting('features: [ibc]')],
    ['LAUNCH_RISK', /nobody governs/, owner('nobody')],
    ['LAUNCH_RISK', /signing key governs/, replace(MEMBER, SIGNER)],
    ['LAUNCH_RISK', /signing key is the output address of cedar/, replace(OUTPUTS[2], SIGNER)],
    ['LAUNCH_RISK', /cedar\/dune have one output/, replace(OUTPUTS[3], OUTPUTS[2])],
    ['LAUNCH_RISK', /acme has at least a third/, replace(entry(0), entry(0).replace('100000', '150000'))],
    ['LAUNCH_RISK', /buys a third/, replace('1234.5', '200000')],
    ['LAUNCH_RISK', /single key controls/, replace('threshold: 2', 'threshold: 1')],
    ['LAUNCH_RISK', /one lost key/, replace('threshold: 2', 'threshold: 3')],
    ['LAUNCH_RISK', /output of dune needs every/, replace(OUTPUTS[3], `{members: [${A}, ${B}], threshold: 2}`)],
    ['LAUNCH_RISK', /collect approvals/, replace('threshold: 2', 'threshold: 2\n  voting_period: 5 minutes')],
    ['LAUNCH_RISK', /does not limit who votes/, owner('referendum'), setting('vote_weight: validator')],
    ['LAUNCH_RISK', /for the deposit/, owner('referendum'), replace('1234.5', '1')],
    ['LAUNCH_RISK', /nobody could ever pay/, replace(/10pokt\n.*/, '1upokt')],
    ['LAUNCH_RISK', /1,200 times as long/, setting('empty_block_interval_ms: 600000')],
    ['LAUNCH_RISK', /expire before they reach a block.*at least 10/, setting('tx_window_blocks: 9')],
    ['LAUNCH_RISK', /exhaust its memory/, setting('tx_window_blocks: 10000')],
    [
      'LAUNCH_RISK',
      /another network/,
      setting('address_prefix: cosmos'),
      csv('address,POKT\nacme,1'),
      replace(/^address: .*/m, ''),
    ],
  ];
  for (const [code, message, ...edits] of risks) await assertGated(save(...edits, inBech32), BUILD, code, message);
});

test('founders share an allowance, which covers no later risk of its code', async () => {
  const rich = replace('1234.5', '200000');
  const unknown =
    (...rows: string[]) =>
    (text: string, name: string) =>
      name === 'balances.csv' ? `${text}${rows.join('\n')}\n` : text;
  const rows = [...'1234567'].map((digit) => `${digit.padStart(40, 'e')},1`);
  const cases: [code: AllowedCode, seen: Edit, ...later: Edit[]][] = [
    [
      'LAUNCH_RISK',
      rich,
      replace('threshold: 2', 'threshold: 1'),
      replace('200000', '900000'),
      unknown(`${bech32(UNKNOWN_HEX)},200000`),
    ],
    ['LAUNCH_RISK', setting('tx_window_blocks: 9'), replace('blocks: 9', 'blocks: 2')],
    ['PARAM_RISK', replace('0.02pokt', '5pokt'), replace('5pokt', '50pokt'), param('state_byte_price: 0')],
    [
      'ADDRESS_UNKNOWN',
      unknown(`${UNKNOWN_HEX},1`),
      replace(`${UNKNOWN_HEX},1`, `${UNKNOWN_HEX},2`),
      replace(B!, UNKNOWN_HEX),
    ],
    ['ADDRESS_UNKNOWN', unknown(...rows), unknown(`${UNKNOWN_HEX},1`)],
  ];
  const unrelated: Edit = (text, name) => (name.endsWith('.yaml') ? `# Mine\n${text.replace('1e3', 'other')}` : text);
  for (const [code, seen, ...later] of cases) {
    const line = `${BUILD} ${suggestedOptions((await runBeside(save(inBech32, seen), BUILD)).stderr)}`;
    assert.equal((await runBeside(save(inBech32, seen, unrelated), line)).code, 0, line);
    for (const edit of later)
      assert.match(
        (await runBeside(save(inBech32, seen, edit), line)).stderr,
        new RegExp(`^error ${code}: `, 'm'),
        line,
      );
  }
});

test('a risky parameter or setting is refused in options', async () => {
  const all = `--validators ${running.validator}`;
  const risks: [AllowedCode, RegExp, string][] = [
    ['PARAM_RISK', /leaders are known/, `${FUNDED} --owner ${B} --epoch-blocks 100000`],
    ['PARAM_RISK', /few minimum stakes/, `${FUNDED} --owner ${B} --vote-weight validator --protocol-version 3`],
    ['LAUNCH_RISK', /nobody governs/, FUNDED],
    ['LAUNCH_RISK', /signing key governs/, `${FUNDED} --owner ${SIGNER}`],
    ['LAUNCH_RISK', /single key controls/, `${FUNDED} --owner 1/${A},${B}`],
    ['LAUNCH_RISK', /one lost key/, `${FUNDED} --owner 2/${A},${B}`],
    ['LAUNCH_RISK', /does not limit who votes/, `${FUNDED} --owner referendum --vote-weight validator`],
    ['LAUNCH_RISK', /nobody could ever pay/, `${PLAIN} --owner ${B} --account ${A}=1upokt`],
    ['LAUNCH_RISK', /another network/, `${PLAIN} --owner referendum --account ${SIGNER}=9pokt --address-prefix cosmos`],
    ['LAUNCH_RISK', /signing key governs/, exportLine(`--owner ${SIGNER}`)],
    ['LAUNCH_RISK', /ever add a validator/, exportLine(all)],
    ['LAUNCH_RISK', /does not limit who votes/, exportLine(`${all} --owner referendum`)],
    ['LAUNCH_RISK', /needs 40%/, exportLine(`--validators ${SIGNER} --validator-allow-list keep --owner referendum`)],
  ];
  for (const [code, message, line] of risks) await assertGated(save(), line, code, message);
});

test('a second launch is refused for what it adds, and not for what the first one had', async () => {
  const risks: [AllowedCode, RegExp, (text: string) => string][] = [
    ['PARAM_RISK', /fill blocks/, json('message_send_fee', '0')],
    ['LAUNCH_RISK', /expire before/, json('tx_window_blocks', 9)],
    ['LAUNCH_RISK', /1,200 times/, json('empty_block_interval_ms', 600_000)],
    [
      'LAUNCH_RISK',
      /another network/,
      (text) => text.replace(/"address_prefix".*\n/, '').replace('{', '{"address_prefix":"osmo",'),
    ],
  ];
  for (const [code, message, change] of risks) {
    await assertGated(await relaunchOf(change), RELAUNCH, code, message);
    assert.equal((await runBeside(await relaunchOf(String, change), RELAUNCH)).code, 0);
  }
  await assertGated(await relaunchOf(String, json('allow_v1_transactions', true)), RELAUNCH, 'LAUNCH_RISK', /replay/);
});

test('an export inherits without a hazard, and keeps an omitted validator out unless told otherwise', async () => {
  const exported = async (options: string): Promise<[string, string]> => {
    const file = save();
    const { code, stderr } = await runBeside(file, exportLine(options).trim());
    assert.equal(code, 0, stderr);
    return [allowListInForce(readGenesis(join(file, '../out.json')).genesis.params), stderr];
  };
  assert.match((await exported('')).join(), /^,.*nobody governs the network, as before/s);
  assert.equal((await exported(`--validators ${running.validator} --owner ${B}`))[0], running.validator);
  assert.match(
    (await exported(`--validators ${running.validator} --validator-allow-list keep`)).join(),
    /^,.*can return/s,
  );
});

test("the guide's launch has no hazard, also with the changes that the manual suggests", async () => {
  const block = (language: string): string =>
    codeBlocks('docs/network/launch.md', language).get('3. Build the genesis file')!;
  const asInGuide: Edit = (text) =>
    text
      .replace(FILES['network.yaml']!, block('yaml'))
      .replace(FILES['balances.csv']!, block('csv'))
      .replace('100000pokt', '1000000gem');
  const changes = [
    '',
    'vote_weight: validator',
    'features: [ibc]',
    'block_interval_ms: 250',
    'block_interval_ms: 6000',
  ];
  for (const edit of [...changes.map(setting), param('max_state_bytes: 2GiB')]) {
    const { code, stderr } = await runBeside(
      save(asInGuide, edit, (text) => text.replace(/(?<=output: )\w+/, bech32)),
      BUILD,
    );
    assert.equal(code, 0, stderr);
  }
});
