import assert from 'node:assert/strict';
import { chmodSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import type { CodedError } from '#runtime/errors.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { createKey, listKeys, loadKey, readPasswords } from './keystore.ts';
import { parseNewPassword, parsePasswordCandidates } from './password-file.ts';

function newKeyDirectory(): string {
  return join(temporaryDirectory(), 'keys');
}

const seed = Uint8Array.from({ length: 32 }, (_, i) => i);
const PUBLIC_KEY = '03a107bff3ce10be1d70dd18e74bc09967e4d6309ba50d5f1ddc8664125531b8';

test('an encrypted key decrypts only with its password', async () => {
  const directory = newKeyDirectory();
  const created = await createKey(directory, { password: 'Ångström', name: 'validator', seed });
  assert.equal(created.publicKey, PUBLIC_KEY);
  assert.equal(created.encrypted, true);
  assert.equal(statSync(created.path).mode & 0o777, 0o600);
  assert.equal(statSync(directory).mode & 0o777, 0o700);
  assert.equal(readFileSync(created.path, 'utf8').includes(Buffer.from(seed).toString('hex')), false);
  // The same password in decomposed characters, as another keyboard may give it.
  const loaded = await loadKey(created.path, 'Ångström'.normalize('NFD'));
  assert.deepEqual(loaded, { ...created, seed });
  await assert.rejects(loadKey(created.path, 'Angstrom'), { code: 'KEY_PASSWORD_WRONG' });
  await assert.rejects(loadKey(created.path), { code: 'KEY_PASSWORD_MISSING' });
});

test('a password is the first line of a file that other users cannot read', async () => {
  const file = `${newKeyDirectory()}-password`;
  for (const text of ['two words', 'two words\n', 'two words\r\nand more']) {
    writeFileSync(file, text, { mode: 0o600 });
    assert.deepEqual(await readPasswords(file), ['two words']);
  }
  chmodSync(file, 0o640);
  if (process.platform !== 'win32') await assert.rejects(readPasswords(file), { code: 'KEY_FILE_PERMISSIONS' });
  await assert.rejects(readPasswords(`${file}.none`), { code: 'KEY_FILE_MISSING' });
});

test('a password is the same however its file was saved', () => {
  const password = ' pass  wörd';
  const utf16 = Buffer.from(`\ufeff${password}\r\n`, 'utf16le');
  const files = [
    Buffer.from(password),
    Buffer.from(`\ufeff${password}\r\n`),
    Buffer.from(`${password} \t\n\n`),
    utf16,
    Buffer.from(utf16).swap16(),
  ];
  for (const file of files) {
    assert.equal(parseNewPassword(file, 'secret'), password);
    assert.equal(parsePasswordCandidates(file, 'secret')[0], password);
  }
  const western = Buffer.from(password, 'latin1');
  assert.equal(parsePasswordCandidates(western, 'secret')[0], password);
  assert.throws(() => parseNewPassword(western, 'secret'), {
    code: 'KEY_PASSWORD_UNREADABLE',
    message: /^secret: line 1, column 9 is not valid UTF-8/,
  });
});

test('a file that is refused for a new key still gives the password that 1.0.0 took from it', () => {
  const unmarked = Buffer.from('pässword\r\n', 'utf16le');
  const files: [Buffer, string][] = [
    [unmarked, 'pässword'],
    [Buffer.from(unmarked).swap16(), 'pässword'],
    [Buffer.from('pässword \nnotes\0'), 'pässword'],
    [Buffer.from('\ufeffa\ufffd\n', 'utf16le'), 'a\ufffd'],
    [Buffer.from('5\x80\n', 'latin1'), '5\x80'],
  ];
  for (const [file, password] of files) {
    assert.throws(() => parseNewPassword(file, 'secret'), { code: 'KEY_PASSWORD_UNREADABLE' });
    assert.ok(parsePasswordCandidates(file, 'secret').includes(password), password);
  }
});

test('a key from 0.1.0 opens with the password file that it was created with', async () => {
  // That version used the first line verbatim.
  const file = Buffer.from('\ufeffsecret \r\n');
  const { path } = await createKey(newKeyDirectory(), { password: '\ufeffsecret ', seed });
  assert.deepEqual((await loadKey(path, ...parsePasswordCandidates(file, 'secret'))).seed, seed);
  await assert.rejects(loadKey(path, 'secret'), { code: 'KEY_PASSWORD_WRONG' });
});

test('a key file is accepted in the forms that text editors save', async () => {
  const { path } = await createKey(newKeyDirectory(), { unencrypted: true, seed });
  const text = readFileSync(path, 'utf8');
  const capitals = text.replace(/"[0-9a-f]{40,}"/g, (hex) => hex.toUpperCase().replace('"', '"0x'));
  for (const bytes of [`\ufeff${text.replaceAll('\n', '\r\n')}`, Buffer.from(`\ufeff${text}`, 'utf16le'), capitals]) {
    writeFileSync(path, bytes);
    assert.deepEqual((await loadKey(path)).seed, seed);
    assert.equal((await loadKey(path)).publicKey, PUBLIC_KEY);
  }
});

test('an unencrypted key is marked as unencrypted', async () => {
  const created = await createKey(newKeyDirectory(), { unencrypted: true });
  assert.equal(created.encrypted, false);
  assert.equal(created.name, created.address);
  const loaded = await loadKey(created.path);
  assert.equal(loaded.seed.length, 32);
  assert.equal(loaded.address, created.address);
});

test('existing keys are never overwritten, and no key is stored twice', async () => {
  const directory = newKeyDirectory();
  const first = await createKey(directory, { unencrypted: true, name: 'a', seed });
  const before = readFileSync(first.path, 'utf8');
  await assert.rejects(createKey(directory, { unencrypted: true, name: 'a' }), { code: 'KEY_EXISTS' });
  await assert.rejects(createKey(directory, { unencrypted: true, name: 'b', seed }), { code: 'KEY_EXISTS' });
  assert.equal(readFileSync(first.path, 'utf8'), before);
});

test('invalid names and passwords are rejected', async () => {
  const directory = newKeyDirectory();
  for (const name of ['', '../x', 'a/b', '.hidden', 'x'.repeat(65)]) {
    await assert.rejects(createKey(directory, { unencrypted: true, name }), { code: 'KEY_NAME_INVALID' });
  }
  await assert.rejects(createKey(directory, { password: '' }), { code: 'KEY_PASSWORD_MISSING' });
  await assert.rejects(createKey(directory, { unencrypted: true, seed: seed.subarray(1) }), { code: 'SEED_INVALID' });
  assert.deepEqual(await listKeys(directory), { keys: [], broken: [] });
});

test('listing needs no password and reports broken key files', async () => {
  const directory = newKeyDirectory();
  assert.deepEqual(await listKeys(directory), { keys: [], broken: [] });
  const second = await createKey(directory, { unencrypted: true, name: 'second' });
  const first = await createKey(directory, { unencrypted: true, name: 'first' });
  writeFileSync(join(directory, 'notes.txt'), 'no key');
  writeFileSync(join(directory, 'half.json'), '{"version":1,', { mode: 0o600 });
  const { keys, broken } = await listKeys(directory);
  assert.deepEqual(keys, [first, second]);
  assert.deepEqual(
    broken.map(({ path, error }) => [path, error.code]),
    [[join(directory, 'half.json'), 'KEY_FILE_INVALID']],
  );
});

test('a file that is missing or readable by other users is rejected', async () => {
  const { path } = await createKey(newKeyDirectory(), { unencrypted: true });
  for (const mode of [0o640, 0o604, 0o620]) {
    chmodSync(path, mode);
    await assert.rejects(loadKey(path), { code: 'KEY_FILE_PERMISSIONS' });
  }
  chmodSync(path, 0o400);
  await loadKey(path);
  await assert.rejects(loadKey(`${path}.none`), { code: 'KEY_FILE_MISSING' });
});

test('a modified file is rejected with an error that names the problem, and never reveals the seed', async () => {
  const { path } = await createKey(newKeyDirectory(), { unencrypted: true, seed });
  const text = readFileSync(path, 'utf8');
  const secret = Buffer.from(seed).toString('hex');
  const refused = async (content: string, problem = /./): Promise<void> => {
    writeFileSync(path, content);
    await assert.rejects(loadKey(path), (error: CodedError) => {
      assert.match(error.message, problem);
      return error.code === 'KEY_FILE_INVALID' && !error.message.includes(secret.slice(0, 16));
    });
  };
  await refused('');
  await refused('null');
  await refused('[]', /not a JSON object/);
  await refused('{"kdf": "scrypt"}', /potoroo keys import/);
  await refused(text.slice(0, -5));
  await refused(text.replace('{', '{,'), /line 1, column 2/);
  await refused(text.replace('"version": 1', '"version": 2'), /field version/);
  await refused(text.replace('"address"', '"extra": 1, "address"'), /field extra/);
  await refused(text.replace('"seed": "00', '"seed": "0'), /field seed/);
  await refused(text.replace(PUBLIC_KEY, PUBLIC_KEY.replace('03', '04')));
  await refused(text.replace(secret, secret.replace('0001', '0002')));
  await refused(`${text}${' '.repeat(20_000)}`);
  await fc.assert(
    fc.property(fc.json(), (json) => refused(json)),
    { numRuns: 30 },
  );
});

test('the plaintext part of an encrypted file cannot be replaced', async () => {
  const { path, address } = await createKey(newKeyDirectory(), { password: 'p', seed });
  writeFileSync(path, readFileSync(path, 'utf8').replace(address, 'f'.repeat(40)));
  await assert.rejects(loadKey(path, 'p'), { code: 'KEY_PASSWORD_WRONG' });
});
