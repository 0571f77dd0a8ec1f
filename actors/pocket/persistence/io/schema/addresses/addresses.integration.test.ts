import assert from 'node:assert/strict';
import { test } from 'node:test';
import { testGenesis } from '#actors/pocket/persistence/testing/harness.ts';
import { suiteDatabases } from '#actors/pocket/persistence/testing/suite.ts';
import { toBech32 } from '#chain/encoding/address-text.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { genesisJson } from '#chain/genesis/genesis.ts';
import { parseGenesis } from '#chain/genesis/parse-genesis.ts';
import * as fc from '#runtime/testing/fast-check.ts';

const databases = await suiteDatabases();

test('SQL converts addresses as the client does, and refuses mistyped and foreign ones', async () => {
  const sql = databases.connect();
  const convert = async (text: string | null) =>
    (await sql`select address_hex(${text}), address_bech32(${text})`.values())[0];
  for (const prefix of ['poto', 'ab', 'abcdefghijklmnop']) {
    const genesis = parseGenesis(JSON.stringify({ ...JSON.parse(testGenesis()), address_prefix: prefix }));
    await sql`insert into genesis (hash, json) values ('', ${genesisJson(genesis)}) on conflict (id) do update set json = excluded.json`;
    const converts = async (hex: string, position: number) => {
      const bech32 = toBech32(hex, prefix);
      for (const text of [hex, `0x${hex.toUpperCase()}`, bech32, bech32.toUpperCase()]) {
        assert.deepEqual(await convert(text), [hex, bech32]);
      }
      const at = position % bech32.length;
      const mistyped = [...bech32].with(at, bech32[at] === 'q' ? 'p' : 'q').join('');
      const mixed = bech32.replace(prefix, prefix.toUpperCase());
      for (const text of [
        mistyped,
        mixed,
        bech32.slice(0, at || 1),
        `${bech32}q`,
        toBech32(hex, 'pokt'),
        hex.slice(2),
      ]) {
        await assert.rejects(convert(text), { code: '22023', message: /^ADDRESS_INVALID/ }, text);
      }
    };
    await fc.assert(fc.property(fc.uint8Array({ minLength: 20, maxLength: 20 }).map(toHex), fc.nat(), converts), {
      numRuns: 20,
    });
  }
  for (const none of ['', null]) assert.deepEqual(await convert(none), [null, null]);
});
