import assert from 'node:assert/strict';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { acquireLock } from '#runtime/io/files/file-lock.ts';
import { identityOf } from '#runtime/io/files/process-identity.ts';
import { refusingPort } from '#runtime/testing/refusing-port.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { helpOf, withDescendants } from '#scripts/docs/cli.ts';
import { BIN, potoroo, runProgram } from '#test/support/command.ts';
import { ROOT } from '#test/support/pages.ts';
import { StopSignals } from './process/signals.ts';
import { program } from './program.ts';
import { suggestedOptions } from './testing/allowances.ts';
import { runCommand } from './testing/in-process.ts';

const DOWN_PORT = await refusingPort();

const directory = temporaryDirectory();

describe('potoroo', () => {
  it('has a description and an example for every command', async () => {
    const sections = withDescendants(await program()).map(helpOf);
    assert.ok(sections.length > 100);
    for (const help of sections) {
      assert.match(help, /Examples?:\n {2}\$ potoroo/);
      assert.match(help, /^Usage: .*\n\n(?!Options:|Arguments:).{11}/m, 'the description follows the usage');
    }
  });

  it('groups its help, and prints its version', async () => {
    const headings = async (...words: string[]) => (await runCommand(...words, '--help')).stdout.match(/^\w.*(?=:$)/gm);
    assert.ok(!(await headings())!.includes('Commands'), 'every command has a group');
    assert.deepEqual(await headings('account', 'send'), [
      'Arguments',
      'Options',
      'Transaction options',
      'Node and key options',
      'Output options',
      'Examples',
    ]);
    assert.ok(!(await headings('signer', 'serve'))!.includes('Transaction options'));
    assert.deepEqual(await runCommand('version'), await runCommand('--version'));
  });

  it('checks and shows a configuration with its environment', async () => {
    const home = temporaryDirectory();
    writeFileSync(join(home, 'config.json'), '{"signer":{"password_file":"missing"}}');
    const env = { POTOROO_HOME: home, POTOROO_RPC__PORT: '81' };
    const config = (...words: string[]) => runProgram([process.execPath, BIN, 'config', ...words], { env });
    assert.match((await config('show')).stdout, /^rpc\.port +POTOROO_RPC__PORT +81$/m);
    assert.match((await config('check')).stderr, /^error CONFIG_INVALID: signer\.password_file .*readable file/);
  });

  it('exits with 0 after help, 2 after a usage error, 1 after a failure', async () => {
    assert.equal((await runCommand('--help')).code, 0);
    assert.equal((await runCommand('localnet', 'node', '--help')).code, 0);
    for (const wrong of [
      ['nonsense'],
      ['localnet', '--blocks', '0'],
      ['query', 'tx', '00'],
      ['localnet', '--load', '-1'],
      ['localnet', '--chaos', 'everything'],
      ['localnet', '--seed', '7'],
      ['query', 'account', '1234'],
      ['query', 'height', '--node', '127.0.0.1:50832'],
      ['validator', 'list', '--node', 'ftp://127.0.0.1'],
      ['validator', 'list', '--height', '-1'],
      ['account', 'send', 'alice', '00'.repeat(20), '1.5'],
      ['application', 'stake', 'alice', '1pokt', 'ethereum'],
      ['servicer', 'stake', 'alice', '1pokt', '0001', 'here'],
      ['application', 'delegate', 'alice', '1234'],
    ]) {
      const { code, stdout, stderr } = await runCommand(...wrong);
      assert.deepEqual({ wrong, code, stdout }, { wrong, code: 2, stdout: '' });
      assert.match(stderr, /^error [A-Z_]+: /);
    }
    const { code, stderr } = await potoroo('start', '--home', join(directory, 'absent'));
    assert.equal(code, 1);
    assert.match(stderr, /^error HOME_MISSING: .*docs\/operate\/configure\.md/);
    assert.ok(existsSync(join(ROOT, 'docs/operate/configure.md')));
    assert.match((await potoroo('localnet', 'node', 'stop', '1', '--dir', directory)).stderr, /LOCALNET_MISSING/);
    const file = join(directory, 'file');
    writeFileSync(file, '');
    assert.match(
      (await runCommand('keys', 'list', '--keys-dir', file)).stderr,
      /^error FILE_UNUSABLE: .*file.*check the path/,
    );
    assert.match(
      (await runCommand('query', 'height', '--node', `http://127.0.0.1:${DOWN_PORT}`)).stderr,
      /^error NODE_UNREACHABLE: /,
    );
  });

  it('writes a genesis file from Bech32 addresses of its own prefix', async () => {
    const [hex, other] = ['ab'.repeat(20), 'cd'.repeat(20)];
    const bech32 = (
      await potoroo('account', 'address', hex, '--address-prefix', 'test', '--field', 'bech32')
    ).stdout.trim();
    const file = join(directory, 'bech32-genesis.json');
    const network = ['genesis', file, '--chain-id', 'a', '--validator', `${'11'.repeat(32)}@a.example:1`];
    const words = [
      ...network,
      '--account',
      `${bech32}=5upokt`,
      '--owner',
      `2/${bech32},${other}`,
      '--validator-allow-list',
      bech32,
    ];
    assert.match((await runCommand(...words)).stderr, /ADDRESS_INVALID: .* its prefix is test, not poto/);
    words.push('--address-prefix', 'test');
    const options = suggestedOptions((await runCommand(...words)).stderr);
    assert.equal((await runCommand(...words, ...options.split(' '))).code, 0);
    const { address_prefix, accounts, groups, params } = JSON.parse(readFileSync(file, 'utf8'));
    assert.deepEqual([address_prefix, accounts[0].address, groups[0].members], ['test', hex, [hex, other]]);
    assert.match(params.validator_allow_list, new RegExp(hex));
  });

  it('creates, lists and shows keys', async () => {
    const keys = join(directory, 'keys');
    const created = await runCommand(
      'keys',
      'create',
      '--name',
      'alice',
      '--unencrypted',
      '--keys-dir',
      keys,
      '--json',
    );
    assert.equal(created.code, 0, created.stderr);
    const { address, encrypted } = JSON.parse(created.stdout);
    assert.equal(encrypted, false);
    writeFileSync(join(directory, 'password'), 'secret\n', { mode: 0o600 });
    const bob = ['keys', 'create', '--name', 'bob', '--password-file', join(directory, 'password'), '--keys-dir', keys];
    assert.equal((await runCommand(...bob)).code, 0);
    const listed = JSON.parse((await runCommand('keys', 'list', '--keys-dir', keys, '--json')).stdout);
    assert.deepEqual(
      listed.map((key: { name: string; encrypted: boolean }) => [key.name, key.encrypted]),
      [
        ['alice', false],
        ['bob', true],
      ],
    );
    assert.equal(
      JSON.parse((await runCommand('keys', 'show', address, '--keys-dir', keys, '--json')).stdout).name,
      'alice',
    );
    assert.match((await runCommand('keys', 'show', 'carol', '--keys-dir', keys)).stderr, /KEY_UNKNOWN/);
    // No terminal, no password: refused, not guessed.
    assert.equal((await runCommand('keys', 'create', '--keys-dir', keys)).code, 2);
    const both = await runCommand('keys', 'create', '--unencrypted', '--password-file', 'x', '--keys-dir', keys);
    assert.equal(both.code, 2);
  });
});

describe('a lock', () => {
  it('names the process that holds it', () => {
    const path = join(directory, 'lock');
    // The parent of this test lives as long as the test.
    writeFileSync(path, JSON.stringify(identityOf(process.ppid)));
    assert.throws(() => acquireLock(path, 'the thing'), {
      code: 'HOME_IN_USE',
      message: new RegExp(`process ${process.ppid}`),
    });
  });
});

describe('signals', () => {
  it('stop once, ignore the duplicate forwarded by npm, and force the exit later', () => {
    let now = 0;
    const events: string[] = [];
    const signals = new StopSignals({
      stop: () => events.push('stop'),
      force: () => events.push('force'),
      now: () => now,
    });
    signals.receive();
    now = 900;
    signals.receive();
    now = 1_100;
    signals.receive();
    assert.deepEqual(events, ['stop', 'force']);
  });
});
