import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { toBech32 } from '#chain/encoding/address-text.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { DEFAULT_OWNER } from '#chain/state/params.ts';
import { testGenesis, testValidators } from '#chain/testing/fixtures.ts';
import { readGenesis } from '#config/genesis-file.ts';
import { loadConfig } from '#config/load.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { potoroo } from '#test/support/command.ts';
import { publicKeyOf } from '#wasm/ed25519/ed25519.ts';
import { runCommand } from '../../testing/in-process.ts';
import { explainPortMismatch, filterDialable, parsePeerAddress } from './peers.ts';

const directory = temporaryDirectory();
const sha256 = (text: string): string => createHash('sha256').update(text).digest('hex');

describe('potoroo init', () => {
  const genesis = join(directory, 'genesis.json');
  const text = testGenesis(testValidators(1));
  const hash = sha256(text);
  writeFileSync(genesis, text);

  const initWith = async (start: typeof potoroo, home: string, ...parameters: string[]) => {
    const { code, stdout, stderr } = await start('init', '--home', home, '--genesis', genesis, '--json', ...parameters);
    return { code, stderr, answer: stdout === '' ? null : JSON.parse(stdout) };
  };
  const init = (home: string, ...parameters: string[]) => initWith(runCommand, home, ...parameters);

  it('creates a complete home, and only once', async () => {
    const home = join(directory, 'one');
    const peers = ['--peer', '203.0.113.7:42069', '--peer', 'node.example.org:1'];
    const pin = ['--genesis-hash', `0x${hash.toUpperCase()}`];
    const { code, stderr, answer } = await initWith(potoroo, home, '--unencrypted', ...pin, ...peers);
    assert.equal(code, 0, stderr);
    const [, program] = /^Next: (\S+) start --home /m.exec(stderr)!;
    assert.ok(existsSync(program!), `${program} can be copied`);
    assert.deepEqual([answer.genesis_sha256, answer.start_from], [hash, 'snapshot']);
    assert.deepEqual(readFileSync(join(home, 'genesis.json')), readFileSync(genesis));
    const { p2p, rpc, telemetry } = loadConfig(home);
    assert.deepEqual(p2p.peers, ['/ip4/203.0.113.7/tcp/42069', '/dns/node.example.org/tcp/1']);
    assert.match(p2p.listen[0]!, /^\/ip4\/127\.0\.0\.1\/tcp\/\d+$/);
    assert.ok(rpc.port > 0 && telemetry.port > 0 && rpc.port !== telemetry.port);
    // Its database may run as another user, who must be able to pass.
    mkdirSync(join(directory, 'ordinary'));
    assert.equal(statSync(home).mode, statSync(join(directory, 'ordinary')).mode);
    assert.equal(statSync(join(home, 'keys')).mode & 0o777, 0o700);
    assert.equal(statSync(join(home, 'keys', 'validator.json')).mode & 0o777, 0o600);

    // It listens on loopback, and its peers are elsewhere: nobody would reach it.
    const stake = ['validator', 'stake', 'validator', '15000pokt', '--home', home];
    assert.match((await potoroo(...stake)).stderr, /^error SERVICE_URL_UNKNOWN: .*announce/);

    const before = readFileSync(join(home, 'config.json'), 'utf8');
    assert.match((await init(home, '--unencrypted')).stderr, /^error HOME_EXISTS: /m);
    assert.equal(readFileSync(join(home, 'config.json'), 'utf8'), before);
  });

  it("warns if the genesis file names another port than the validator's own", () => {
    const explain = (url: string) => explainPortMismatch(url, '/ip4/0.0.0.0/tcp/42069');
    for (const url of ['example.org:7', '[::1]:7', '/dns/example.org/tcp/7']) assert.match(explain(url)!, /port 7, /);
    for (const url of ['example.org:42069', '/ip6/::1/tcp/42069', '']) assert.equal(explain(url), null);
  });

  it('keeps an existing validator key if the node could open it', async () => {
    const home = join(directory, 'two');
    const password = join(directory, 'password');
    writeFileSync(password, 'secret\n', { mode: 0o600 });
    const options = ['--announce', 'node.example.org:7', '--start-from', 'genesis'];
    const { code, stderr, answer } = await init(home, '--password-file', password, ...options);
    assert.equal(code, 0, stderr);
    const { signer, p2p, database } = loadConfig(home);
    assert.deepEqual([database.start_from, answer.start_from], ['genesis', 'genesis']);
    assert.equal(signer.password_file, password);
    assert.deepEqual(p2p.announce, ['/dns/node.example.org/tcp/7']);
    assert.match(p2p.listen[0]!, /^\/ip4\/0\.0\.0\.0\/tcp\/\d+$/);

    rmSync(join(home, 'config.json'));
    assert.match((await init(home, '--unencrypted')).stderr, /^error KEY_PASSWORD_MISSING: /m);
    const again = await init(home, '--password-file', password, '--announce', '2001:db8::7');
    assert.match(loadConfig(home).p2p.listen[1]!, /^\/ip6\/::\/tcp\/\d+$/);
    assert.equal(again.answer.validator, answer.validator);
  });

  it('creates nothing if the input is invalid', async () => {
    const home = join(directory, 'three');
    const wrong: [RegExp, ...string[]][] = [
      [/^error USAGE: .*--unencrypted/m],
      [/^error GENESIS_HASH: /m, '--unencrypted', '--genesis-hash', '00'.repeat(32)],
      [/^error USAGE: .*host:port/m, '--unencrypted', '--peer', 'nowhere'],
      [/^error USAGE: .*--announce/m, '--unencrypted', '--announce', 'localhost'],
      [/^error USAGE: .*which network/m, '--unencrypted', '--join', '1'],
    ];
    for (const [message, ...parameters] of wrong) assert.match((await init(home, ...parameters)).stderr, message);
    assert.equal(existsSync(home), false);
  });

  it('copies the state file of a genesis file, but not a missing or different one', async () => {
    const [home, file] = [join(directory, 'four'), join(directory, 'large.json')];
    const state = `["accounts",{"address":"${'ab'.repeat(20)}","amount":"1"}]\n`;
    const state_file = { sha256: sha256(state), bytes: state.length };
    writeFileSync(file, JSON.stringify({ ...JSON.parse(text), protocol_version: 4, state_file }));
    const initLarge = () => init(home, '--unencrypted', '--genesis', file);
    assert.match((await initLarge()).stderr, /^error GENESIS_UNREADABLE: .*large\.state\.jsonl is missing/m);
    writeFileSync(join(directory, 'large.state.jsonl'), state.replace('"1"', '"2"'));
    assert.match((await initLarge()).stderr, /^error GENESIS_HASH: /m);
    writeFileSync(join(directory, 'large.state.jsonl'), state);
    assert.equal((await initLarge()).code, 0);
    assert.equal(readFileSync(join(home, 'genesis.state.jsonl'), 'utf8'), state);
  });
});

describe('the address of a node', () => {
  it('is accepted in the usual notations', () => {
    assert.equal(parsePeerAddress('203.0.113.7:42069'), '/ip4/203.0.113.7/tcp/42069');
    assert.equal(parsePeerAddress('[2001:db8::7]:42069'), '/ip6/2001:db8::7/tcp/42069');
    assert.equal(parsePeerAddress('/dns/a.example/tcp/1'), '/dns/a.example/tcp/1');
  });

  it('is accepted from another machine unless it is a loopback address or cannot be dialled', () => {
    const announced = [
      '/ip4/127.0.0.1/tcp/1/p2p/12D3KooWGC6TvWhfapngX6wvJHMYvKpDMXPb3ZnCZ6dMoaMtimQ5',
      '/ip6/::1/tcp/1',
      '/ip4/203.0.113.7/tcp/1/p2p/12D3KooWGC6TvWhfapngX6wvJHMYvKpDMXPb3ZnCZ6dMoaMtimQ5',
      '/ip4/203.0.113.7/tcp/1',
      '/ip4/203.0.113.7/udp/1/quic-v1',
      '/ip4/203.0.113.7/tcp/1/ws',
      'nonsense',
    ];
    assert.deepEqual(filterDialable(announced, 'https://rpc.example.org'), ['/ip4/203.0.113.7/tcp/1']);
    assert.deepEqual(filterDialable(announced, 'http://[::1]:50832'), [
      '/ip4/127.0.0.1/tcp/1',
      '/ip6/::1/tcp/1',
      '/ip4/203.0.113.7/tcp/1',
    ]);
  });
});

describe('potoroo genesis', () => {
  const key = (number: number) => toHex(publicKeyOf(new Uint8Array(32).fill(number)));
  const holder = toBech32('5e9c4ab5ae2e2d4f3dbb0f1e0a83d0e4c1a3f7aa', 'poto');
  const [second, third] = ['ab', 'cd'].map((digits) => toBech32(digits.repeat(20), 'poto'));
  const network = ['--chain-id', 'example-1', '--account', `${holder}=1000000pokt`, '--owner', holder];
  const run = (...parameters: string[]) => runCommand('genesis', ...parameters);

  it('weighs votes by stake, and gives one vote per validator only with an allow list or as a hazard', async () => {
    const write = async (name: string, ...flags: string[]) => {
      const file = join(directory, name);
      const { stderr } = await run(file, ...network, '--validator', `${key(1)}@a.org:1`, ...flags);
      const { voteWeight, params } = readGenesis(file).genesis;
      const listed = params.get('validator_allow_list')?.match(/[0-9a-f]{40}/g)?.length ?? 0;
      return [voteWeight, listed, /allowed PARAM_RISK.*no allow list/.test(stderr)];
    };
    assert.deepEqual(await write('default'), ['stake', 0, false]);
    const listed = await write('listed', '--vote-weight', 'validator', '--validator-allow-list', second!);
    assert.deepEqual(listed, ['validator', 2, false]);
    assert.deepEqual(
      await write(
        'older',
        '--vote-weight',
        'validator',
        '--protocol-version',
        '3',
        '--allow',
        'PARAM_RISK:cheap-votes:vote_weight=validator:validator_allow_list=',
      ),
      ['validator', 0, true],
    );
  });

  it('warns about short epochs, and writes none before protocol version 5', async () => {
    const write = async (name: string, ...flags: string[]) => {
      const file = join(directory, name);
      const { stderr } = await run(file, ...network, '--validator', `${key(1)}@a.org:1`, ...flags);
      return [JSON.parse(readGenesis(file).text).params.validator_epoch_blocks, /warning: epochs/.test(stderr)];
    };
    assert.deepEqual(await write('safe-epochs'), ['1200', false]);
    assert.deepEqual(await write('short-epochs', '--epoch-blocks', '1199'), ['1199', true]);
    assert.deepEqual(await write('no-epochs', '--protocol-version', '4'), [undefined, false]);
  });

  it('writes the file that `init` accepts, and does not overwrite an existing one', async () => {
    const file = join(directory, 'written.json');
    const validators = [`${key(1)}@node1.example.org:42069`, `0x${key(2).toUpperCase()}@203.0.113.7:42069`];
    const flags = [...network, ...validators.flatMap((one) => ['--validator', one])];
    const { code, stdout, stderr } = await potoroo('genesis', file, ...flags, '--feature', 'ibc', '--json');
    assert.equal(code, 0, stderr);
    const { genesis, text } = readGenesis(file);
    assert.equal(JSON.parse(stdout).genesis_sha256, sha256(text));
    assert.equal(genesis.networkId, 'example-1');
    assert.deepEqual(genesis.validators.map(({ serviceUrl }) => serviceUrl).sort(), [
      '203.0.113.7:42069',
      'node1.example.org:42069',
    ]);
    assert.equal(genesis.params.get('protocol_version'), '6');
    assert.deepEqual([genesis.params.get('feature.ibc'), genesis.params.get('ibc_fee_per_byte')], ['on', '1']);
    const group = await run(join(directory, 'group.json'), ...flags, '--owner', `2/${holder},${second},${third}`);
    assert.match(group.stderr, /fees of governance: (ab){20}, (cd){20}\. /);
    const other = join(directory, 'governed.json');
    assert.match(
      (await run(other, ...flags, '--owner', DEFAULT_OWNER.toUpperCase())).stderr,
      /^error USAGE: .*private key/,
    );
    assert.match(
      (await run(other, ...flags, '--protocol-version', '1')).stderr,
      /^warning: each signing key owns its stake.*\nwarning: an output address has too little for the fees.*\n$/,
    );
    const { params } = readGenesis(other).genesis;
    assert.deepEqual([params.has('protocol_version'), [...params.values()].includes(DEFAULT_OWNER)], [false, false]);
    assert.match((await run(file, ...flags)).stderr, /^error USAGE: .* already exists/);
    assert.match(
      (await run(join(directory, 'other'), ...flags, '--validator', 'abc@here:1')).stderr,
      /^error USAGE: --validator must be/,
    );
  });
});
