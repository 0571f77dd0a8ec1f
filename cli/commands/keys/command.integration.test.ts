import assert from 'node:assert/strict';
import { chmodSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, it } from 'node:test';
import { RecordFile } from '#actors/pocket/signer/io/record-file.ts';
import { fromHex } from '#chain/encoding/hex.ts';
import { homeLayout } from '#config/home-layout.ts';
import { createKey, loadKey } from '#keys/keystore.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { potoroo } from '#test/support/command.ts';
import { runCommand } from '../../testing/in-process.ts';

const seed = Uint8Array.from({ length: 32 }, (_, i) => i);
const ADDRESS = '56475aa75463474c0285df5dbf2bcab73da65135';
const RAW = `${Buffer.from(seed).toString('hex')}03a107bff3ce10be1d70dd18e74bc09967e4d6309ba50d5f1ddc8664125531b8`;

let directory: string;
let keys: string;
beforeEach(() => {
  directory = temporaryDirectory();
  keys = join(directory, 'keys');
});

function file(name: string, text: string): string {
  const path = join(directory, name);
  writeFileSync(path, text, { mode: 0o600 });
  return path;
}

/** The JSON output of a command on the keys, or the code of its error. */
async function run(...parameters: string[]) {
  const { code, stdout, stderr } = await runCommand('keys', ...parameters, '--keys-dir', keys, '--json');
  assert.doesNotMatch(stdout + stderr, new RegExp(`${RAW.slice(0, 32)}|secret$`, 'm'));
  return code === 0 ? JSON.parse(stdout) : (/^error ([A-Z_]+)/m.exec(stderr)?.[1] ?? stderr);
}

describe('potoroo keys', () => {
  it('answers the forms of the Cosmos SDK with its own', async () => {
    const errorOf = async (...words: string[]) => (await runCommand('keys', ...words, '--keys-dir', keys)).stderr;
    assert.match(await errorOf('add', 'alice', '--recover'), /keys create --name NAME.*keys recover --name NAME/);
    for (const command of ['create', 'recover']) assert.match(await errorOf(command, 'alice'), /--name NAME/);
  });

  it('recovers a key from the mnemonic that it was created with, and prints no word of it', async () => {
    const words = join(directory, 'words');
    const common = ['--unencrypted', '--field', 'address', '--keys-dir'];
    const created = await potoroo('keys', 'create', '--mnemonic-out', words, ...common, join(directory, 'first'));
    const recovered = await runCommand(
      'keys',
      'recover',
      '--mnemonic-file',
      words,
      ...common,
      join(directory, 'second'),
    );
    assert.match(created.stdout, /^[0-9a-f]{40}\n$/);
    assert.equal(recovered.stdout, created.stdout);
    assert.equal(statSync(words).mode & 0o777, 0o600);
    assert.ok(!(created.stderr + recovered.stderr).includes(readFileSync(words, 'utf8').slice(0, 20)));
    assert.equal(await run('create', '--mnemonic', '--unencrypted'), 'USAGE');
  });

  it('exports a key and imports it under another password and name', async () => {
    const [oldFile, newFile] = [file('old', 'old secret\r\n'), file('new', '\ufeffnew secret\n')];
    const raw = file('raw', `0x${RAW.toUpperCase()}\r\n`);
    const imported = await run('import', raw, '--name', 'alice', '--password-file', oldFile);
    assert.deepEqual(imported, {
      name: 'alice',
      address: ADDRESS,
      public_key: RAW.slice(64),
      encrypted: true,
      path: join(keys, 'alice.json'),
    });
    assert.equal(await run('import', raw, '--unencrypted'), 'KEY_EXISTS');

    const passwords = ['--password-file', oldFile, '--new-password-file', newFile];
    assert.equal((await run('passwd', 'alice', ...passwords)).encrypted, true);
    assert.deepEqual((await loadKey(join(keys, 'alice.json'), 'new secret')).seed, seed);
    assert.equal(statSync(join(keys, 'alice.json')).mode & 0o777, 0o600);
    assert.equal(await run('passwd', 'alice', ...passwords), 'KEY_PASSWORD_WRONG');

    const out = join(directory, 'alice-exported');
    const exporting = ['export', 'alice', '--out', out, '--password-file', newFile];
    assert.deepEqual(await run(...exporting), { out, format: 'json', address: ADDRESS });
    assert.equal(statSync(out).mode & 0o777, 0o600);
    assert.equal(await run(...exporting), 'KEY_EXISTS');

    assert.equal((await run('rename', 'alice', 'bob')).name, 'bob');
    assert.equal(await run('delete', 'bob'), 'USAGE');
    assert.deepEqual(await run('delete', `0x${ADDRESS}`, '--yes'), { name: 'bob', address: ADDRESS, deleted: true });
    assert.deepEqual(readdirSync(keys), []);

    const again = await run('import', out, '--password-file', newFile, '--unencrypted');
    assert.equal(again.address, ADDRESS);
    const clear = join(directory, 'clear');
    await run('export', ADDRESS, '--format', 'raw', '--out', clear);
    assert.equal(readFileSync(clear, 'utf8'), `${RAW}\n`);
    const child = await run('derive', ADDRESS, '1', '--unencrypted');
    assert.equal(child.public_key, 'bc70d210a69bec65469a6c89ce81a246c9b0f31cd7768dd70c4efb1e56483468');
  });

  it('refuses each file with a secret that other users can read', async () => {
    await createKey(keys, { unencrypted: true, name: 'alice' });
    const words = `${'abandon '.repeat(11)}about`;
    for (const [text, ...command] of [
      ['secret', 'create', '--password-file'],
      ['secret', 'export', 'alice', '--out', join(directory, 'out'), '--password-file'],
      ['secret', 'derive', 'alice', '1', '--new-password-file'],
      [RAW, 'import', '--unencrypted'],
      [words, 'recover', '--unencrypted', '--mnemonic-file'],
      ['secret', 'recover', '--unencrypted', '--mnemonic-file', file('words', words), '--passphrase-file'],
      ['secret', 'passwd', 'alice', '--new-password-file'],
    ] as const) {
      const path = file('given', text);
      chmodSync(path, 0o644);
      assert.equal(await run(...command, path), 'KEY_FILE_PERMISSIONS', command.join(' '));
      chmodSync(path, 0o600);
      assert.match((await run(...command, path)).address, /^[0-9a-f]{40}$/);
    }
  });

  it('explains what is wrong with a key file', async () => {
    mkdirSync(keys, { mode: 0o700 });
    writeFileSync(join(keys, 'half.json'), '{"version": 1,', { mode: 0o600 });
    assert.equal(await run('show', 'half'), 'KEY_FILE_INVALID');
    assert.equal(await run('show', 'none'), 'KEY_UNKNOWN');
  });

  it('protects a validator key against accidental deletion or renaming', async () => {
    const layout = homeLayout(join(directory, 'home'));
    mkdirSync(layout.home);
    writeFileSync(layout.config, '{}');
    keys = layout.keys;
    const { address } = await createKey(keys, { unencrypted: true, name: 'validator' });
    await createKey(keys, { unencrypted: true, name: 'other' });
    assert.equal(await run('delete', 'validator', '--yes'), 'KEY_OF_VALIDATOR');
    assert.equal(await run('rename', 'validator', 'former'), 'KEY_OF_VALIDATOR');
    assert.equal((await run('delete', 'other', '--yes')).deleted, true);

    const { file: record } = RecordFile.open(join(layout.signer, 'record'), {
      address: fromHex(address),
      networkId: 'test',
    });
    // This process holds the record, like a node that signs.
    const inUse = await potoroo('keys', 'delete', 'validator', '--yes', '--validator', '--keys-dir', keys);
    assert.equal(inUse.code, 1);
    assert.match(inUse.stderr, /^error KEY_OF_VALIDATOR: /m);
    const passwd = ['keys', 'passwd', 'validator', '--new-password-file', file('new', 'secret'), '--keys-dir', keys];
    assert.match((await potoroo(...passwd)).stderr, /^error KEY_OF_VALIDATOR: .*stop it first/m);
    record.close();
    assert.equal((await runCommand(...passwd)).code, 0);
    writeFileSync(layout.config, '{"signer": {"key_file": "elsewhere.json"}}');
    assert.equal(await run('delete', 'validator', '--yes'), 'KEY_OF_VALIDATOR');
    assert.equal((await run('delete', 'validator', '--yes', '--validator')).deleted, true);
  });
});
