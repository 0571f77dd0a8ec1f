import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { fileURLToPath } from 'node:url';
import type { Command } from 'commander';
import * as z from 'zod';
import { hasCode } from '../runtime/errors.ts';
import { acquireLock } from '../runtime/files/file-lock.ts';
import { identityOf } from '../runtime/files/process-identity.ts';
import { refusingPort } from '../runtime/testing/refusing-port.ts';
import { NodeClient } from '../sdk/node/node-client.ts';
import { StopSignals } from './process/signals.ts';
import { program } from './program.ts';

const DOWN_PORT = await refusingPort();

const BIN = fileURLToPath(new URL('../../bin/potoroo', import.meta.url));

let directory: string;
before(() => {
  directory = mkdtempSync(join(tmpdir(), 'potoroo-cli-'));
});
after(() => rmSync(directory, { recursive: true, force: true }));

function potoroo(...parameters: string[]) {
  const { status, stdout, stderr } = spawnSync(process.execPath, [BIN, ...parameters], { encoding: 'utf8', input: '' });
  return { status, stdout, stderr };
}

function commandsOf(command: Command): Command[] {
  return [command, ...command.commands.flatMap(commandsOf)];
}

/** The whole help, as it is printed: `helpInformation` leaves out what was added after it. */
function helpOf(command: Command): string {
  let text = '';
  command.configureOutput({
    writeOut: (part) => {
      text += part;
    },
  });
  command.outputHelp();
  return text;
}

describe('potoroo', () => {
  it('has a description and an example for every command', async () => {
    for (const command of commandsOf(await program())) {
      const help = helpOf(command);
      assert.match(help, /Examples?:\n {2}\$ potoroo/, command.name());
      assert.ok(command.description().length > 10, command.name());
    }
  });

  it('checks and shows a configuration with its environment', () => {
    const home = mkdtempSync(join(directory, 'home-'));
    writeFileSync(join(home, 'config.json'), '{"signer":{"password_file":"missing"}}');
    const env = { POTOROO_HOME: home, POTOROO_RPC__PORT: '81' };
    const config = (...words: string[]) =>
      spawnSync(process.execPath, [BIN, 'config', ...words], { encoding: 'utf8', env });
    assert.match(config('show').stdout, /^rpc\.port +POTOROO_RPC__PORT +81$/m);
    assert.match(config('check').stderr, /^error CONFIG_INVALID: signer\.password_file .*readable file/);
  });

  it('exits with 0 after help, 2 after a usage error, 1 after a failure', () => {
    assert.equal(potoroo('--help').status, 0);
    assert.equal(potoroo('localnet', 'node', '--help').status, 0);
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
      ['application', 'stake', 'alice', '1', 'ethereum'],
      ['servicer', 'stake', 'alice', '1', '0001', 'here'],
      ['application', 'delegate', 'alice', '1234'],
    ]) {
      const { status, stdout, stderr } = potoroo(...wrong);
      assert.deepEqual({ wrong, status, stdout }, { wrong, status: 2, stdout: '' });
      assert.match(stderr, /^error [A-Z_]+: /);
    }
    const { status, stderr } = potoroo('start', '--home', join(directory, 'absent'));
    assert.equal(status, 1);
    assert.match(stderr, /^error HOME_MISSING: .*docs\/operate\/home\.md/);
    assert.ok(existsSync(fileURLToPath(new URL('../../docs/operate/home.md', import.meta.url))));
    assert.match(potoroo('localnet', 'node', 'stop', '1', '--dir', directory).stderr, /LOCALNET_MISSING/);
    const file = join(directory, 'file');
    writeFileSync(file, '');
    assert.match(potoroo('keys', 'list', '--keys-dir', file).stderr, /^error FILE_UNUSABLE: .*file.*check the path/);
    assert.match(
      potoroo('query', 'height', '--node', `http://127.0.0.1:${DOWN_PORT}`).stderr,
      /^error NODE_UNREACHABLE: /,
    );
  });

  it('writes a genesis file from Bech32 addresses of its own prefix', () => {
    const [hex, other] = ['ab'.repeat(20), 'cd'.repeat(20)];
    const bech32 = potoroo('account', 'address', hex, '--address-prefix', 'test', '--field', 'bech32').stdout.trim();
    const file = join(directory, 'bech32-genesis.json');
    const words = [
      ...['genesis', file, '--chain-id', 'a', '--validator', `${'11'.repeat(32)}@a.example:1`],
      ...['--account', `${bech32}=5`, '--owner', `2/${bech32},${other}`, '--validator-allow-list', bech32],
    ];
    assert.match(potoroo(...words).stderr, /ADDRESS_INVALID: .* its prefix is test, not poto/);
    assert.equal(potoroo(...words, '--address-prefix', 'test').status, 0);
    const { address_prefix, accounts, groups, params } = JSON.parse(readFileSync(file, 'utf8'));
    assert.deepEqual([address_prefix, accounts[0].address, groups[0].members], ['test', hex, [hex, other]]);
    assert.match(params.validator_allow_list, new RegExp(hex));
  });

  it('creates, lists and shows keys', () => {
    const keys = join(directory, 'keys');
    const created = potoroo('keys', 'create', '--name', 'alice', '--unencrypted', '--keys-dir', keys, '--json');
    assert.equal(created.status, 0, created.stderr);
    const { address, encrypted } = JSON.parse(created.stdout);
    assert.equal(encrypted, false);
    writeFileSync(join(directory, 'password'), 'secret\n');
    const bob = ['keys', 'create', '--name', 'bob', '--password-file', join(directory, 'password'), '--keys-dir', keys];
    assert.equal(potoroo(...bob).status, 0);
    const listed = JSON.parse(potoroo('keys', 'list', '--keys-dir', keys, '--json').stdout);
    assert.deepEqual(
      listed.map((key: { name: string; encrypted: boolean }) => [key.name, key.encrypted]),
      [
        ['alice', false],
        ['bob', true],
      ],
    );
    assert.equal(JSON.parse(potoroo('keys', 'show', address, '--keys-dir', keys, '--json').stdout).name, 'alice');
    assert.match(potoroo('keys', 'show', 'carol', '--keys-dir', keys).stderr, /KEY_UNKNOWN/);
    // No terminal, no password: refused, not guessed.
    assert.equal(potoroo('keys', 'create', '--keys-dir', keys).status, 2);
    const both = potoroo('keys', 'create', '--unencrypted', '--password-file', 'x', '--keys-dir', keys);
    assert.equal(both.status, 2);
  });
});

describe('a lock', () => {
  it('names the process that holds it', () => {
    const path = join(directory, 'lock');
    // The parent of this test lives as long as the test.
    writeFileSync(path, JSON.stringify(identityOf(process.ppid)));
    assert.throws(
      () => acquireLock(path, 'the thing'),
      (error) => hasCode(error, 'HOME_IN_USE') && String(error).includes(String(process.ppid)),
    );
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

describe('a node client', () => {
  let server: Server;
  let client: NodeClient;
  before(async () => {
    server = createServer((request, response) => {
      if (request.url === '/silent') return;
      if (request.url === '/drip') response.write('[');
      else if (request.url === '/refused') response.writeHead(503).end('{"code":"RPC_BUSY","message":"later"}');
      else if (request.url === '/strange') response.writeHead(500).end('<html>');
      else response.end(request.url === '/text' ? 'no json' : '{"a":1}');
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    client = new NodeClient(`http://127.0.0.1:${(server.address() as AddressInfo).port}/`, { timeoutMs: 1_500 });
  });
  after(() => {
    client.close();
    server.closeAllConnections();
    server.close();
  });

  it('forwards the node’s errors and identifies its own', async () => {
    assert.deepEqual(await client.getJson('/x'), { a: 1 });
    const behindProxy = new NodeClient(client.url.replace('//', '//me:secret@'));
    assert.deepEqual(await behindProxy.getJson('/x'), { a: 1 });
    assert.equal(behindProxy.url, client.url);
    behindProxy.close();
    const expected = { '/silent': 'NODE_TIMEOUT', '/drip': 'NODE_TIMEOUT', '/refused': 'RPC_BUSY' };
    for (const [path, code] of Object.entries({ ...expected, '/strange': 'NODE_ANSWER', '/text': 'NODE_ANSWER' })) {
      await assert.rejects(client.getJson(path), (error) => hasCode(error, code), path);
    }
    await assert.rejects(client.requestJson('/x', {}, z.object({ b: z.int() })), (error) =>
      hasCode(error, 'NODE_ANSWER'),
    );
  });
});
