import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { MAX_LOGO_BYTES } from '#actors/pocket/rpc/config.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { parseConfig } from './load.ts';
import { readLogo } from './logo.ts';

const PNG = Buffer.from('89504e470d0a1a0a0000000d', 'hex');
const withChain = (chain: object) => parseConfig(JSON.stringify({ rpc: { chain } }));

test('a logo is a small bitmap, whatever its file is called', () => {
  const directory = temporaryDirectory();
  const logo_file = join(directory, 'logo.png');
  const read = (content: Buffer | string) => {
    writeFileSync(logo_file, content);
    return readLogo(withChain({ logo_file }));
  };
  const refusal = (message: RegExp) => ({ code: 'CONFIG_INVALID', message });
  assert.throws(() => readLogo(withChain({ logo_file })), refusal(/^rpc\.chain\.logo_file: ENOENT/));
  assert.throws(() => readLogo(withChain({ logo_file: directory })), refusal(/is not a file/));
  assert.deepEqual(read(PNG), { format: 'png', base64: PNG.toString('base64') });
  assert.equal(read(Buffer.from('ffd8ffe0', 'hex'))?.format, 'jpg');
  assert.equal(read('RIFF\n\n\n\nWEBPVP8 ')?.format, 'webp');
  for (const text of ['', '<svg xmlns="http://www.w3.org/2000/svg"><script>1</script></svg>', '<!doctype html>'])
    assert.throws(() => read(text), refusal(/another format\. Use a PNG, JPEG or WebP image/));
  assert.throws(() => read(Buffer.concat([PNG, Buffer.alloc(MAX_LOGO_BYTES)])), refusal(/more than 131072 bytes/));
  assert.equal(readLogo(withChain({})), undefined);
});

test("a chain's name is visible text, and its links lead to websites", () => {
  const link = { name: 'Forum', url: 'https://forum.example/t?a=1' };
  assert.deepEqual(withChain({ name: ' Süd 链 ', links: [link] }).rpc.chain, { name: 'Süd 链', links: [link] });
  const urls = [
    'javascript:void 0',
    ' javascript:1',
    'data:text/html,a',
    '//a.example',
    'https:a',
    'https://a@b.example',
  ];
  for (const chain of [
    ...['', ' ', 'a\nb', 'a\u202eb', 'a'.repeat(41)].map((name) => ({ name })),
    ...urls.map((url) => ({ links: [{ ...link, url }] })),
    { links: Array(9).fill(link) },
  ])
    assert.throws(() => withChain(chain), { code: 'CONFIG_INVALID', message: /rpc\.chain\./ }, JSON.stringify(chain));
});
