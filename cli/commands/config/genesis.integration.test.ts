import assert from 'node:assert/strict';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { before, test } from 'node:test';
import { testDatabase } from '#actors/pocket/utility/testing/database.ts';
import { genesisText, stakedEntry, testKeys } from '#actors/pocket/utility/testing/fixtures.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { POOL_IBC_ESCROW } from '#chain/state/pools.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { runCommand } from '../../testing/in-process.ts';
import { hashGenesisText } from '../init/genesis.ts';

const database = await testDatabase();
const directory = temporaryDirectory();
const home = join(directory, 'home');
const [validator, other] = testKeys(1, 2);
const textWith = (entries: object): string =>
  genesisText([validator], [[other, 5n]], { protocol_version: 5, ...entries });
const codeOf = ({ stderr }: { stderr: string }): string => /^error (\w+)/m.exec(stderr)?.[1] ?? 'ok';
const init = (into: string, file: string) => runCommand('init', '--home', into, '--genesis', file, '--unencrypted');
const check = () => runCommand('config', 'check', '--home', home, '--json');

writeFileSync(join(directory, 'valid.json'), textWith({}));
before(() => init(home, join(directory, 'valid.json')));
let homes = 0;

/** What both commands say of a genesis file. */
async function verdictOf(entries: object): Promise<{ code: string; stderr: string }> {
  const [file, fresh] = [join(home, 'genesis.json'), join(directory, `new-${++homes}`)];
  writeFileSync(file, textWith(entries));
  const [checked, created] = [await check(), await init(fresh, file)];
  assert.ok(created.stderr.includes(checked.stderr), created.stderr);
  assert.equal(codeOf(created), codeOf(checked));
  if (created.code !== 0)
    for (const name of ['genesis.json', 'genesis.state.jsonl']) assert.ok(!existsSync(join(fresh, name)));
  return { code: codeOf(checked), stderr: checked.stderr };
}

test('init and config check refuse a genesis file exactly if the ledger does not start with it', async () => {
  const escrow = (amount: string) => ({ pools: [{ address: toHex(POOL_IBC_ESCROW), amount }] });
  const client = { ibc_state: [{ tree: 'ibc', key: 'clients/07-tendermint-0/clientState', value: 'ff' }] };
  const cases: [object, string][] = [
    [{ params: { validator_unstaking_blocks: 7 } }, 'UTILITY_PARAM_INVALID'],
    [{ params: { double_sign_burn_percentage: 500 } }, 'UTILITY_PARAM_INVALID'],
    [{ params: { blocks_per_session: 10 } }, 'RELAY_PARAMS_INVALID'],
    [client, 'GENESIS_INVALID'],
    [{ ...client, ...escrow('0') }, 'GENESIS_INVALID'],
    [{ params: { message_change_parameter_fee: 10 ** 15 } }, 'ok'],
  ];
  for (const [index, [entries, expected]] of cases.entries()) {
    const start = async () => (await database.startLedger(`case_${index}`, textWith(entries))).advance([]);
    const started = await start().then(
      () => 'ok',
      (error) => toErrorRecord(error).code,
    );
    assert.deepEqual([(await verdictOf(entries)).code, started], [expected, expected], JSON.stringify(entries));
  }
});

test('they check the entries of a state file, and their totals', async () => {
  const cases: [unknown, string][] = [
    [['accounts', { address: other.hex, amount: '1' }], 'GENESIS_DUPLICATE_ADDRESS'],
    [['accounts', { address: 'nobody', amount: '1' }], 'GENESIS_INVALID'],
    [['servicers', stakedEntry(other, 7n)], 'GENESIS_INVALID'],
    [['accounts', { address: validator.hex, amount: '1' }], 'ok'],
  ];
  for (const [line, expected] of cases) {
    const state = `${JSON.stringify(line)}\n`;
    writeFileSync(join(home, 'genesis.state.jsonl'), state);
    const { code } = await verdictOf({ state_file: { sha256: hashGenesisText(state), bytes: state.length } });
    assert.equal(code, expected, state);
  }
  writeFileSync(join(home, 'genesis.state.jsonl'), '');
  assert.equal(codeOf(await check()), 'GENESIS_UNREADABLE');
});

test('they warn of what governance could not set', async () => {
  assert.equal((await verdictOf({})).stderr, '');
  const params = { message_send_fee: 10 ** 9, app_max_pause_blocks: 1, acl_owner: '0'.repeat(40) };
  const { stderr } = await verdictOf({ params });
  assert.match(stderr, /message_send_fee is 1000000000.*\n.*pause-can-end.*\n.*has no key/);
  assert.equal(JSON.parse((await check()).stdout).warnings.length, 3);
});

test('config check refuses configured heights that do not fit the genesis file', async () => {
  writeFileSync(join(home, 'config.json'), JSON.stringify({ relays_from_height: 60 }));
  assert.equal(codeOf(await check()), 'RELAY_PARAMS_INVALID');
  writeFileSync(join(home, 'config.json'), JSON.stringify({ upgrade_v2: { height: 60, owner: other.hex } }));
  assert.equal(codeOf(await check()), 'UPGRADE_CONFIG_INVALID');
});

test('config check needs no genesis file or validator key in a home with only a relay role', async () => {
  const alone = temporaryDirectory();
  const codeFor = async (config: object): Promise<string> => {
    writeFileSync(join(alone, 'config.json'), JSON.stringify(config));
    return codeOf(await runCommand('config', 'check', '--home', alone));
  };
  const gateway = { node_url: 'http://127.0.0.1:50832' };
  for (const role of ['gateway', 'servicer', 'fisherman']) assert.equal(await codeFor({ [role]: gateway }), 'ok', role);
  for (const config of [{}, { gateway, p2p: {} }, { gateway: { ...gateway, password_file: 'absent' } }])
    assert.equal(await codeFor(config), 'CONFIG_INVALID');
  writeFileSync(join(alone, 'genesis.json'), textWith({}));
  assert.equal(await codeFor({ gateway }), 'CONFIG_INVALID');
});
