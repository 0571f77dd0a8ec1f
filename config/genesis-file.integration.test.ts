import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { genesisJson } from '#chain/genesis/genesis.ts';
import { parseGenesis } from '#chain/genesis/parse-genesis.ts';
import { testGenesis, testValidators } from '#chain/testing/fixtures.ts';
import { readPinnedText } from '#runtime/io/files/pinned-text.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { pinGenesis, readGenesis } from './genesis-file.ts';
import { pinGenesisApart } from './pin-genesis-apart.ts';

test('a genesis file gives the same genesis however it was saved, and errors name the file', () => {
  const file = join(temporaryDirectory(), 'genesis.json');
  const text = testGenesis(testValidators(2));
  const expected = genesisJson(parseGenesis(text));
  const capitals = text.replace(/"[0-9a-f]{40,}"/g, (hex) => hex.toUpperCase().replace('"', '"0x'));
  for (const bytes of [`\ufeff${text}`, Buffer.from(`\ufeff${text}`, 'utf16le'), capitals]) {
    writeFileSync(file, bytes);
    const read = readGenesis(file);
    assert.equal(genesisJson(read.genesis), expected);
    assert.equal(genesisJson(parseGenesis(read.text)), expected);
  }
  const refused = (content: string | Buffer, code: string, message: RegExp): void => {
    writeFileSync(file, content);
    assert.throws(() => readGenesis(file), { code, message: new RegExp(`^${file}: .*${message.source}`) });
  };
  refused('{\n  "chain_id": "x",\n}', 'GENESIS_INVALID', /line 3, column 1 .*comma/);
  refused('{"chain_id": "x"}', 'GENESIS_INVALID', /genesis_time/);
  refused(Buffer.from('{"chain_id": "é"}', 'latin1'), 'GENESIS_UNREADABLE', /line 1, column 15 is not valid UTF-8/);
});

test('a node keeps neither the accounts nor the text of a large genesis file, and notices if the file changes', async () => {
  const file = join(temporaryDirectory(), 'genesis.json');
  const accounts = Array.from({ length: 20_000 }, (_, n) => ({
    address: n.toString(16).padStart(40, 'a'),
    amount: '1',
  }));
  const text = JSON.stringify({ ...JSON.parse(testGenesis(testValidators(2))), accounts });
  writeFileSync(file, text);
  const { genesis, source } = pinGenesis(file);
  assert.deepEqual(await pinGenesisApart(file), { genesis, source });
  assert.ok(!('accounts' in genesis));
  assert.equal(source.text, null);
  assert.equal(readPinnedText(source), text);
  writeFileSync(file, text.replace('"amount":"1"', '"amount":"2"'));
  assert.throws(() => readPinnedText(source), { code: 'GENESIS_UNREADABLE', message: /has changed since/ });
  writeFileSync(file, text.slice(0, -1));
  await assert.rejects(pinGenesisApart(file), { code: 'GENESIS_INVALID', message: /line 1/ });
});
