import assert from 'node:assert/strict';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { toBech32 } from '#chain/encoding/address-text.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { decodeStateLines } from '#chain/genesis/state-file.ts';
import { POOL_DAO } from '#chain/state/pools.ts';
import { suggestedOptions } from '#cli/testing/allowances.ts';
import { parseGenesisFile, readGenesis } from '#config/genesis-file.ts';
import { genesisStatePath, homeLayout } from '#config/home-layout.ts';
import { loadConfig } from '#config/load.ts';
import { encodeNetwork } from '#config/new-network.ts';
import { listKeys } from '#keys/keystore.ts';
import { localnetLayout } from '#local-network/files.ts';
import { chooseAdditionalPorts } from '#local-network/ports.ts';
import { prepareNetwork } from '#local-network/setup/network.ts';
import { addressOfKey } from '#sdk/client/signer.ts';
import { codeBlocks, readPage } from '#test/support/pages.ts';
import { rehearsalOptions } from '../../localnet/rehearsal.ts';
import { formatDerived } from '../derived.ts';
import { networkWarnings } from '../review/warnings.ts';
import {
  csv,
  type Edit,
  entry,
  HOLDER,
  inBech32,
  KEYS,
  MEMBER,
  NAMES,
  OUTPUTS,
  param,
  replace,
  runBeside,
  save,
  setting,
} from '../testing/network-files.ts';
import { NETWORK_KEYS, readNetwork } from './read-network.ts';

test('the genesis file has exactly what the files say, and the summary what that means', async () => {
  const file = save(inBech32);
  const { stdout, stderr } = await runBeside(file, 'genesis build network.yaml');
  assert.equal(stderr, '');
  assert.match(
    stdout,
    new RegExp(`acme +${addressOfKey(KEYS[0]!)} +node0.example:42069 +"Café 0".*Anyone who stakes`, 's'),
  );
  const { genesis } = readGenesis(join(file, '../genesis.json'));
  const amounts = new Map(
    [...genesis.accounts, ...genesis.pools].map(({ address, amount }) => [toHex(address), amount]),
  );
  assert.deepEqual(
    [HOLDER, OUTPUTS[0], MEMBER, toHex(POOL_DAO)].map((one) => amounts.get(one)),
    [1_234_500_000n, 17_000_000n, 10_000_000n, 2n ** 53n + 1n],
  );
  assert.deepEqual(genesis.validators.map(({ output }) => toHex(output)).sort(), OUTPUTS.toSorted());
  assert.deepEqual(
    genesis.profiles.map(({ commission }) => commission),
    [750, 750, 750, 750],
  );
  assert.deepEqual([genesis.networkId, genesis.params.get('validator_unstaking_blocks')], ['1e3', '518400']);
  assert.match(
    stdout,
    /acme +100,000 POKT +25\.0%.*acme +100,017\.0 POKT.*2 of 4 founders.*3 days to 6 days.*any 2 of acme/s,
  );

  assert.equal((await runBeside(file, 'genesis build network.yaml')).stdout, stdout);
  writeFileSync(file, readFileSync(file, 'utf8').replace('1e3', 'other'));
  assert.match((await runBeside(file, 'genesis build network.yaml')).stderr, /^error USAGE: .*differs/);
  assert.match((await runBeside(file, 'genesis build network.yaml --owner referendum')).stderr, /no option --owner/);
});

test('the summary has the yield, and the cost of full blocks', async () => {
  const summary = async (...edits: Edit[]) => (await runBeside(save(...edits), 'genesis build network.yaml')).stdout;
  const rewards = [
    replace('9007199254740993upokt', '200000pokt'),
    replace('params:', 'params:\n  treasury_reward_ppm: 10%'),
  ];
  assert.match(await summary(), /Staking earns only from fees and relays/);
  assert.match(
    await summary(...rewards),
    /19,030\.0 POKT .* earns 4\.4%\.\n.* 34,560,000 POKT, or 5,750% of the supply/,
  );
  const unequal = replace('0\ncommission: 7.5%\nstake: 1', '0\ncommission: 7.5%\nstake: 2');
  assert.match(await summary(...rewards, unequal, setting('vote_weight: validator')), /earns 2\.2% to 4\.4%/);
});

test('with protocol version 5, the files give the genesis file of release 0.8.0', async () => {
  const build = (version: number) =>
    runBeside(
      save(setting(`protocol_version: ${version}`), inBech32),
      'genesis build network.yaml --field genesis_sha256',
    );
  assert.equal((await build(5)).stdout.trim(), '1dca13fd4e15c3dd71526e839c3acde70cb98de300a63da56aa809d4099e0334');
  assert.match((await build(4)).stderr, /expected a version from 5 to/);
});

test('periods and their defaults follow the block interval', () => {
  const { params, groups } = readNetwork(save(setting('block_interval_ms: 6000'))).genesis;
  assert.deepEqual(
    [params.get('validator_unstaking_blocks'), params.get('referendum_blocks'), groups[0]!.policy.delayBlocks],
    ['43200', '100800', 14_400n],
  );
});

test('the way in which the files are saved does not change the genesis file', () => {
  const edits: Edit[] = [
    replace(/\n/g, '\r\n'),
    replace(/\n/g, '\r'),
    replace(/\n/g, '  \n\n'),
    (text) => `\ufeff${text.normalize('NFD')}`,
    (text) => Buffer.from(`\ufeff${text}`, 'utf16le'),
    (text) => text.replace(/\b[0-9a-f]{40,}/g, (hex) => `0x${hex.toUpperCase()}`),
    inBech32,
    replace('100000pokt', '100,000 POKT'),
    replace('10pokt', '10,000,000 uPOKT'),
    replace('3 days', '518,400 blocks'),
    ...[' 00:00 UTC', 'T00:00Z', ' 01:00:00 +0100', 'T00:00:00.000Z'].map((time) => replace('01-31', `01-31${time}`)),
    csv(`address,amount,denom\n${HOLDER},1234500000,upokt\nAcme,7000000,upokt`),
    (text) => text.replace(/\w+:|pokt|days|node/g, (word) => word.toUpperCase()),
    replace(/( {2}acme.*\n)(.*\n)/, '$2$1'),
    replace('acme, birch', 'Birch, acme'),
    replace('acme.yaml', `\n${entry(0).replace(/^/gm, '    ')}`),
    replace('.example', '.example:42069'),
    replace('2026-01-31', '2026-01-31T02:00:00+02:00'),
    replace('3 days', '72h'),
    csv(`address,amount\n${HOLDER},1234.5pokt\n${OUTPUTS[0]},7000000upokt`),
    replace('100000pokt', '"100000000000 uPOKT"'),
    csv(`Allocation\n\nAmount (POKT);Address\n7,00;${OUTPUTS[0]}\n;\n1.234,50;${HOLDER}`),
    csv(`address\tuPOKT\n${HOLDER}\t1,234,500,000\n${OUTPUTS[0]}\t7000000`),
  ];
  const expected = encodeNetwork(readNetwork(save()));
  for (const [index, edit] of edits.entries())
    assert.deepEqual(encodeNetwork(readNetwork(save(edit))), expected, `edit ${index}`);
  const { balances } = readNetwork(save(replace('10pokt', '1,125 POKT'), setting('decimal_mark: point')));
  assert.equal(balances.get(MEMBER), 1_125_000_000n);
});

test('a balance is the same with any separator, notation and place of its column', () => {
  const notations = [
    ['point', '1234.5', '1,234.50', '1 234.5', "1'234.5", '1,234.5 POKT'],
    ['comma', '1234,5', '1.234,50', '1\u00a0234,5', '1.234,5pokt'],
  ];
  const orders = [
    ['address', 'POKT'],
    ['POKT', 'address'],
    ['address', 'POKT', 'months'],
    ['months', 'POKT', 'address'],
  ];
  for (const [mark, ...amounts] of notations) {
    for (const [index, separator] of [',', ';', '\t'].entries()) {
      for (const order of orders) {
        const holders = amounts.map((_, row) => `${index + 5}${row}`.repeat(20));
        const rows = amounts.map((amount, row) => {
          const values: Record<string, string> = { address: holders[row]!, POKT: amount, months: '120' };
          // As a spreadsheet does, it quotes only where it must.
          return order.map((title) => (values[title]!.includes(separator) ? `"${values[title]}"` : values[title]));
        });
        const text = [order, ...rows].map((cells) => cells.join(separator)).join('\r\n');
        const { balances } = readNetwork(save(csv(text), setting(`decimal_mark: ${mark}`)));
        for (const holder of holders) assert.equal(balances.get(holder), 1_234_500_000n, text);
      }
    }
  }
});

test('each fix that the message about a split amount offers works', () => {
  const read = (text: string) => readNetwork(save(csv(text))).balances.get(HOLDER);
  for (const amount of ['100,120', '100,12', '1,20,000', '1.000,5', '100,5pokt'])
    assert.throws(() => read(`address,POKT,a,b\n${HOLDER},${amount}`), /one amount.*double quotes.*last column/);
  for (const text of [`address,POKT,a\n${HOLDER},"100",120`, `address,a,POKT\n${HOLDER},120,100`])
    assert.equal(read(text), 100_000_000n);
});

test('a mistake or an ambiguity is refused with its file and line', () => {
  const mistakes: [RegExp, ...Edit[]][] = [
    [/network.yaml: line 1: chain_id/, replace('1e3', 'a b')],
    [/network.yaml: line 2: .*zone/, replace('01-31', '01-31T12:00:00')],
    [/network.yaml: line 2: .*date/, replace('01-31', '02-30')],
    [/network.yaml: line 3: founder: unknown key/, replace('founders', 'founder')],
    [/network.yaml: line 5: .*same validator key/, replace('birch.yaml', 'acme.yaml')],
    [/network.yaml: line 5: .*repeated/, replace('birch:', 'Acme:')],
    [/network.yaml: line 6: .*no file/, replace('cedar.yaml', '.')],
    [/network.yaml: line 9: .*"brich"/, replace('birch,', 'brich,')],
    [/network.yaml: line 9: .*same address/, replace(MEMBER, OUTPUTS[0])],
    [/network.yaml: line 10: .*1 to 3/, replace('threshold: 2', 'threshold: 4')],
    ...['10', '1,5pokt', '1,125pokt', '10.000pokt', '1e3pokt', '-1pokt', '', '[1pokt]'].map((text): [RegExp, Edit] => [
      /network.yaml: line 12: fee_funds/,
      replace('10pokt', text),
    ]),
    [/network.yaml: line 14, .*duplicate/, setting('treasury: 1pokt')],
    [/network.yaml: line 14: block_interval_ms/, setting('block_interval_ms: 0')],
    [/network.yaml: line 14: max_block_bytes/, setting('max_block_bytes: 5')],
    ...['3', '1,5 days', '1.000 days', '1M', '90 days'].map((text): [RegExp, Edit] => [
      /network.yaml: line 15: /,
      replace('3 days', text),
    ]),
    [
      /network.yaml: line 15: .*evidence/,
      replace(/message_send_fee.*/, 'validator_max_evidence_age_in_blocks: 4 days'),
    ],
    [/line 15: .*unknown parameter.*validator_unstaking_blocks/, param('unbonding_time: 21 days')],
    [/network.yaml: line 16: .*unknown parameter/, replace('send_fee', 'sent_fee')],
    [/network.yaml: line 16: /, replace('0.02pokt', '101pokt')],
    [/line 15: .*57\.9 days/, replace('3 days', '90 days')],
    [/acme.yaml: line 1, .*in quotes/, replace('Café', 'Stake:')],
    [/balances.csv: line 2: .*Solana/, replace(HOLDER, 'HAgk14JpMQLgt6rVgv7cBQFJWFto5Dqxi472uT3DKpqk')],
    [
      /line 2: .*zero.*; line 4: line 3 .*; line 12: [^;]*; and 2 more$/,
      csv(`to,POKT\nacme,0\n${'birch,1\n'.repeat(12)}`),
    ],
    [/acme.yaml: line 1: name/, replace('Café', '#1')],
    [/acme.yaml: line 1: .*invisible.*U\+00A0/, replace('Café 0', 'Café\u00a00')],
    [/acme.yaml: line 1: .*invisible.*U\+200B, U\+3164/, replace('Café 0', 'Ca\u200bfé\u31640')],
    [/balances.csv: line 1: no row/, csv('address,POKT\n')],
    [/acme.yaml: line 6: .*not a usable/, replace(KEYS[0]!, '01'.padEnd(64, '0'))],
    [/network.yaml: line 12: .*ambiguous/, replace('10pokt', '12.345pokt')],
    [/network.yaml: line 12: .*ambiguous/, replace('10pokt', '1,125 POKT')],
    ...['10pokt', '100000pokt', '0.02pokt', '9007199254740993upokt'].map((amount): [RegExp, ...Edit[]] => [
      /"20,000 POKT" is ambiguous/,
      replace(amount, '20,000 POKT'),
      replace('1234.5', '1234'),
      setting('decimal_mark: comma'),
    ]),
    [/network.yaml: line 12: .*nobody could/, replace(/10pokt\n.*/, '0')],
    [/network.yaml: line 16: .*empty/, replace(/message_send_fee.*/, 'validator_allow_list: []')],
    [/acme.yaml: line 2: commission/, replace('7.5%', '0.075')],
    [/acme.yaml: line 3: .*minimum/, replace('100000pokt', '100000upokt')],
    [/birch.yaml: line 4: .*pool/, replace(OUTPUTS[1], toHex(POOL_DAO))],
    [/acme.yaml: line 5: announce/, replace('node0.example', '0.0.0.0')],
    [/acme.yaml: line 6: .*mistyped/, replace(KEYS[0]!, KEYS[1]!)],
    [/balances.csv: line 1: .*unit/, replace(' (POKT)', '')],
    [/balances.csv: line 2: .*ambiguous.*decimal_mark/, replace('1234.5', '1.234')],
    [/balances.csv: line 2: /, replace('1234.5', '1234,5')],
    [/balances.csv: line 2: .*one amount/, csv(`address,POKT,memo\n${HOLDER},1234,5`)],
    [/balances.csv: line 2: .*one amount/, csv(`address,POKT,memo\n${HOLDER},1,234`), setting('decimal_mark: point')],
    [/balances.csv: line 2: .*lost digits/, replace('1234.5', '1.2E+15')],
    [/balances.csv: line 2: .*treasury/, replace(HOLDER, toHex(POOL_DAO))],
    [/balances.csv: line 2: .*another network/, replace(HOLDER, toBech32(HOLDER, 'test'))],
    [/balances.csv: line 3: line 2 has the same address/, replace(HOLDER, toBech32(OUTPUTS[0], 'poto'))],
    [/network.yaml: line 13: .*supply/, csv(`address,uPOKT\n${HOLDER},${2n ** 128n - 1n}`)],
  ];
  for (const [message, ...edits] of mistakes)
    assert.throws(() => readNetwork(save(...edits)), { code: 'NETWORK_FILE_INVALID', message }, String(message));
});

test('what cannot be avoided, or can be put right later, gets a warning', () => {
  const risks: [RegExp, Edit][] = [
    [/output address has too little.*cedar.*member of its group has too little/, replace('10pokt', '1upokt')],
    [/acme has at least a third.*birch has at least a third/, replace(/ {2}cedar.*\n.*\n/, '')],
    [/have the name/, replace('Café 1', 'Café 0')],
    [/in the future/, replace('2026-01', '2126-01')],
    [/several founders announce/, replace('node1', 'node0')],
    [/cannot reach/, replace('node1.example', 'localhost')],
    [/cannot reach .*192/, replace('node1.example', '192.168.1.5')],
    [/acme.yaml line 1: .*in quotes/, replace('Café 0', 'Acme #1')],
    [/acme.yaml line 1: .*in quotes/, replace('Café 0', '&Stake Labs')],
    [/at least 500/, param('validator_maximum_missed_blocks: 1 minute')],
    [/the set to 4 validators/, setting('max_block_bytes: 19000')],
    [/only 25 seconds/, setting('tx_window_blocks: 50')],
    [/4 GB of memory/, param('max_state_bytes: 2GiB')],
    [/one slash/, replace('100000pokt', '15000pokt')],
  ];
  for (const [message, edit] of risks)
    assert.match(networkWarnings(readNetwork(save(edit)), Date.UTC(2027)).join(), message);
});

test('a network that referenda own shows their terms, and warns if no founder can submit one', async () => {
  const build = (funds: string) =>
    runBeside(
      save(replace(/owner:\n.*\n.*/, 'owner: referendum'), replace(/10pokt\n.*/, funds), inBech32),
      'genesis build network.yaml',
    );
  const { stdout, stderr } = await build('1000pokt');
  assert.match(
    stdout,
    /deposit of 1,000 POKT\. Voting takes 7 days to 14 days, followed by a delay of \d.*\n200,000 POKT of new stake/,
  );
  assert.match(stderr, /no founder has 1,000\.1 POKT for the deposit/);
  assert.equal((await build('1000.1pokt')).stderr, '');
});

test('a rehearsal does not warn of the genesis time, which it replaces', (t) => {
  const write = t.mock.method(process.stderr, 'write', () => true);
  rehearsalOptions(save(replace('2026-01', '2126-01'), replace('Café 1', 'Café 0'), inBech32), 4);
  assert.match(write.mock.calls.map((call) => call.arguments[0]).join(''), /^warning: .*have the name.*\n$/);
});

test('a rehearsal shows a hazard, and goes on', (t) => {
  const write = t.mock.method(process.stderr, 'write', () => true);
  assert.equal(rehearsalOptions(save(replace('3 days', '1 hour'), inBech32), 4).validators, 4);
  assert.match(write.mock.calls.map((call) => call.arguments[0]).join(''), /unstaking_blocks .* hazard PARAM_RISK/);
});

test("`init` finds the address of a founder's entry and its peers", async () => {
  const file = save(replace('acme.yaml', 'own.yaml'), inBech32);
  const [port] = await chooseAdditionalPorts([], 1);
  const founder = `genesis founder own.yaml --home home --name #1: --commission 5% --unencrypted --announce Own.example:${port} --output`;
  assert.match((await runBeside(file, `${founder} ${'00'.repeat(20)}`)).stderr, /^error USAGE: --output/);
  assert.ok(!existsSync(join(file, '../home')));
  for (const line of [`${founder} ${toBech32(HOLDER, 'poto')} --stake 100000pokt`, 'genesis build network.yaml'])
    assert.equal((await runBeside(file, line)).code, 0);
  assert.match((await runBeside(file, `${founder.replace('own', 'hot')} validator`)).stderr, /is the validator key/);
  for (const prefix of ['acme', 'poto']) {
    await runBeside(
      file,
      `${founder.replace('own', `as-${prefix}`)} ${toBech32(HOLDER, prefix)} --address-prefix acme`,
    );
    assert.match(readFileSync(join(file, `../as-${prefix}.yaml`), 'utf8'), /^output: acme1/m);
  }

  const init = (options: string) => runBeside(file, `init --genesis genesis.json --unencrypted --home ${options}`);
  assert.match((await init('home')).stderr, new RegExp(`belongs to ${HOLDER}`));
  const { listen, announce, peers } = loadConfig(join(file, '../home')).p2p;
  assert.deepEqual([listen, announce], [[`/ip4/0.0.0.0/tcp/${port}`], [`/dns/own.example/tcp/${port}`]]);
  assert.deepEqual(
    peers.toSorted(),
    [1, 2, 3].map((index) => `/dns/node${index}.example/tcp/42069`),
  );
  assert.deepEqual(loadConfig(join(file, '../home')).output_addresses, [HOLDER]);
  const other = await init('other');
  assert.match(other.stdout + other.stderr, /peers +4\n.*listen +\/ip4\/127\.0\.0\.1.*starts as a full node/s);
});

test('`genesis founder` refuses a stake without a unit, and an invisible character', async () => {
  const file = save();
  const founder = `--home home --commission 5% --unencrypted --announce own.example --output ${toBech32(HOLDER, 'poto')}`;
  const run = async (line: string) => (await runBeside(file, `genesis founder ${line} ${founder}`)).stderr;
  assert.match(await run('a.yaml --name A --stake 800000'), /AMOUNT_INVALID.*800000pokt or 800000upokt/);
  assert.match(await run('a.yaml --name A\u00a0B --stake 800000upokt'), /^error USAGE.*U\+00A0/);
  await run('a.yaml --name A --stake 800000upokt');
  assert.match(readFileSync(join(file, '../a.yaml'), 'utf8'), /^stake: 800000upokt$/m);
  for (const line of ['b.yaml --name 👩\u200d🚀', 'c.yaml --name Café --stake 800000pokt'])
    assert.doesNotMatch(await run(line), /error|warning: --/);
});

test('a rehearsal keeps every amount, also in a state file, but no key, host or network ID', async () => {
  const rows = Array.from({ length: 10_001 }, (_, index) => `${String(index).padStart(40, 'e')},${index + 1}\n`);
  const file = save(
    csv(`address,uPOKT\n${rows.join('')}`),
    setting('vote_weight: validator'),
    replace('params:', `params:\n  message_send_fee_owner: ${HOLDER}`),
  );
  const build = 'genesis build network.yaml';
  await runBeside(file, `${build} ${suggestedOptions((await runBeside(file, build)).stderr)}`);
  const layout = localnetLayout(join(file, '../rehearsal'));
  const { nodes, network_id } = await prepareNetwork(layout, rehearsalOptions(file, 4));
  const [real, rehearsed] = [join(file, '../genesis.json'), homeLayout(layout.home(4)).genesis];
  const stateOf = (path: string) => readFileSync(genesisStatePath(path), 'utf8');
  const amountsOf = (path: string) =>
    decodeStateLines(stateOf(path))
      .accounts.map(({ amount }) => amount)
      .sort();
  assert.equal(amountsOf(real).length, rows.length + 6);
  assert.deepEqual(amountsOf(rehearsed), amountsOf(real));

  const { text, genesis } = readGenesis(rehearsed);
  const replaced = [...KEYS, ...KEYS.map(addressOfKey), ...OUTPUTS, HOLDER, MEMBER, '.example', '"1e3"'];
  assert.deepEqual(
    replaced.filter((one) => (text + stateOf(rehearsed)).includes(one)),
    [],
  );
  assert.deepEqual([genesis.networkId, genesis.allowV1Transactions], [network_id, false]);
  const keys = new Map((await listKeys(layout.accounts)).keys.map(({ name, address }) => [name, address]));
  const outputs = new Map(genesis.validators.map(({ address, output }) => [toHex(address), toHex(output)]));
  assert.deepEqual(
    nodes.map(({ address }) => outputs.get(address)),
    NAMES.map((name) => keys.get(name)),
  );
  assert.deepEqual(
    genesis.groups[0]!.policy.members.map(toHex),
    ['acme', 'birch', 'member-3'].map((name) => keys.get(name)).sort(),
  );
  assert.deepEqual(loadConfig(layout.home(4)).output_addresses, [keys.get('dune')]);
  assert.equal(genesis.params.get('message_send_fee_owner'), keys.get('message_send_fee_owner'));

  assert.equal((await prepareNetwork(layout, rehearsalOptions(file, 4))).network_id, network_id);
  await assert.rejects(prepareNetwork(layout, rehearsalOptions(save(), 4)), { code: 'LOCALNET_MISMATCH' });
});

test('the reference has every key of the network file, and a valid genesis file', () => {
  parseGenesisFile(codeBlocks('docs/reference/genesis.md', 'json').get('The genesis file')!, 'the example');
  const [section] = readPage('docs/reference/genesis.md').split('\n## The genesis file');
  assert.deepEqual(
    NETWORK_KEYS.filter((key) => !section!.includes(`\`${key}\``)),
    [],
  );
});

test("the token's name may be in any letter case", () => {
  const read = (name: string) => readNetwork(save(setting(`token: ${name}`), replace(/pokt/gi, 'acme'))).genesis.token;
  assert.equal(read('Acme'), 'ACME');
  for (const name of ['AB', 'ACME2', 'Maß']) assert.throws(() => read(name), /token.*3 to 8/s);
});

test('the summary has the derived values, and the name of the token', async () => {
  const file = save(setting('token: GEM\nblock_interval_ms: 100'), replace(/pokt/gi, 'gem'), inBech32);
  const { stdout, stderr } = await runBeside(file, 'genesis build network.yaml');
  assert.match(
    stdout,
    /100,000 GEM.*Anyone who stakes.*buy a third.*tx_window_blocks +5,000 blocks.*evidence_age_in_blocks +1,000,000 blocks \(1\.2 days\)/s,
  );
  assert.doesNotMatch(stdout + stderr, /pokt/i);
});

test('a terminal gets only those periods of relays that the file sets', () => {
  const network = readNetwork(save(param('app_unstaking_blocks: 9 days')));
  assert.match(formatDerived(network, false).join(), /servicer_unstaking_blocks/);
  const brief = formatDerived(network, true).join('\n');
  assert.doesNotMatch(brief, /servicer|session|claim|proof|fisherman|gateway/);
  assert.match(brief, /app_unstaking_blocks.*validator_unstaking_blocks.*\d+ periods of relays/s);
});

test("a group can own a founder's stake, also in a rehearsal", async () => {
  const group = (output: string) => replace(output, `{members: [${HOLDER}, ${MEMBER}, ${output}], threshold: 2}`);
  assert.throws(() => readNetwork(save(group(OUTPUTS[1]))), /cannot be a member/);
  const file = save(group(OUTPUTS[3]));
  assert.match(
    (await runBeside(file, 'genesis build network.yaml')).stdout,
    /governed by any 2 of acme.*\nThe stake of dune belongs to any 2/,
  );
  const { keys, balances } = readNetwork(file);
  assert.equal(balances.get(OUTPUTS[3]), 10_000_000n);
  const layout = localnetLayout(join(file, '../rehearsal'));
  await prepareNetwork(layout, rehearsalOptions(file, 4));
  const { validators, groups } = readGenesis(homeLayout(layout.home(1)).genesis).genesis;
  assert.ok(validators.some(({ output }) => toHex(output) === keys.get('dune')));
  assert.ok(groups.some(({ address }) => toHex(address) === keys.get('dune')));
});
