import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import type { Database } from '#actors/pocket/persistence/io/database.ts';
import { type ChainExportOptions, exportChain } from '#actors/pocket/persistence/io/genesis/export-chain.ts';
import { type TestDatabases, testDatabases } from '#actors/pocket/persistence/testing/databases.ts';
import { openDatabase } from '#actors/pocket/persistence/testing/earlier-rows.ts';
import { connect } from '#actors/pocket/persistence/testing/harness.ts';
import { SHORT_SESSIONS, stakedEntry, testKey } from '#actors/pocket/utility/testing/fixtures.ts';
import { withChannel, withClients, withConnection } from '#actors/pocket/utility/testing/ibc/endpoint.ts';
import { ALICE, BOB, IbcChain, ibcGenesis, ibcOf, RELAYER } from '#actors/pocket/utility/testing/ibc/ibc-chain.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { type FullGenesis, genesisJson } from '#chain/genesis/genesis.ts';
import { parseGenesis } from '#chain/genesis/parse-genesis.ts';
import { encodeAck } from '#chain/ibc/packet.ts';
import { sumAmounts } from '#chain/state/account.ts';
import { groupAddress } from '#chain/state/groups/group.ts';
import { reviewExport } from '#cli/commands/genesis/review/export-review.ts';
import { pinGenesis } from '#config/genesis-file.ts';
import { genesisStatePath } from '#config/home-layout.ts';
import { checkAndRollBack, RealLedger } from '#test/support/real-ledger.ts';

const POLICY = {
  members: [ALICE.address, BOB.address].sort(Buffer.compare),
  threshold: 2,
  delayBlocks: 0n,
  votingBlocks: 500n,
};
const [OWNERS, OTHERS] = [0, 1].map((salt) => groupAddress(new Uint8Array(), POLICY, salt)) as [Uint8Array, Uint8Array];
const NEWCOMER = testKey(9);
const OLD_GENESIS = ibcGenesis('a-1', {
  protocol_version: 4,
  address_prefix: 'old',
  groups: [OWNERS, OTHERS].map((address) => ({
    address: toHex(address),
    members: POLICY.members.map(toHex),
    threshold: 2,
    delay_blocks: 0,
    voting_blocks: 500,
  })),
  servicers: [
    stakedEntry(RELAYER, 700n),
    ...[BOB, NEWCOMER].map((key) => ({ ...stakedEntry(key, 500n), unstaking_height: 900 })),
  ],
  params: { ...SHORT_SESSIONS, acl_owner: toHex(OWNERS) },
});

// Each side has received one packet of the other, and seen no acknowledgement. One more packet of `a` is never
// received. The two packets of `a` use up a rate limit.
const old = new IbcChain(OLD_GENESIS);
const [a, b] = withChannel(withConnection(withClients(old)));
const message = a.rateLimitOf({ maxOutflow: 107n, signer: OWNERS });
old.do(
  { type: 'utility.MessageGroupPropose', message, signer: ALICE.address },
  { type: 'utility.MessageGroupApprove', message, proposal: 1n, signer: BOB.address },
);
const [delivered, undelivered, incoming] = [a.send(), a.send({ amount: 7n }), b.send()];
b.must(b.update(), b.receive(delivered));
a.must(a.update(), a.receive(incoming));

let databases: TestDatabases;
let database: Database;
before(async () => {
  databases = await testDatabases();
  const ledger = await RealLedger.start(databases.url, { genesis: OLD_GENESIS });
  for (const { transactions, timestamp_ms } of old.blocks) await ledger.advance(transactions, [], timestamp_ms);
  await ledger.stop();
  database = openDatabase(databases.url);
});
after(async () => {
  await database.close();
  await databases.stop();
});

const fileOf = (name: string): string => join(databases.home, `${name}.json`);

function exportAs(name: string, changed: Partial<ChainExportOptions> = {}) {
  const options = {
    networkId: 'a-2',
    height: 0n,
    statePath: genesisStatePath(fileOf(name)),
    isSplit: false,
    ...changed,
  };
  return database.transaction(Infinity, (tx) => exportChain(tx, parseGenesis(OLD_GENESIS), options));
}

async function start(name: string, genesis: FullGenesis): Promise<RealLedger> {
  const text = genesisJson(genesis);
  writeFileSync(fileOf(name), text);
  return RealLedger.start(await databases.clone(name), {
    schema: name,
    genesis: text,
    genesisSource: pinGenesis(fileOf(name)).source,
  });
}

async function select(schema: string, query: string): Promise<unknown[]> {
  const sql = connect(databases.urlOf(schema), schema);
  return [...(await sql.unsafe(query).finally(() => sql.end()))];
}

test('one file and two files start the same state, which has the IBC state, the groups and the supply', async () => {
  const [whole, split] = [await exportAs('whole'), await exportAs('split', { isSplit: true })];
  const { accounts, pools, stateFile, groups, addressPrefix } = whole.genesis;
  assert.deepEqual([stateFile, groups.length, addressPrefix], [null, 2, 'old']);
  assert.deepEqual([split.genesis.accounts, split.genesis.ibcState, split.genesis.groups.length], [[], [], 1]);
  const before = parseGenesis(OLD_GENESIS);
  const supply = sumAmounts([...before.accounts, ...before.pools]);
  assert.deepEqual([whole.supply, split.supply, sumAmounts([...accounts, ...pools])], [supply, supply, supply]);
  assert.match(whole.dropped.join('\n'), /Unstaking actors.*\(2\): servicer.*record of checkpoints/s);

  await (await start('whole', whole.genesis)).stop();
  await (await start('split', split.genesis)).stop();
  const stateHash = 'select state_hash, state_bytes from block';
  assert.deepEqual(await select('split', stateHash), await select('whole', stateHash));
  const ibc = `select tree, key, value from v_ibc_state where key not like 'checkpoints/%' order by 1, 2`;
  assert.deepEqual(await select('split', ibc), await select('potoroo', ibc));
});

test('the new chain receives no packet twice, settles each open packet once, and keeps its rate limits', async () => {
  const { genesis } = await exportAs('packets', { isSplit: true });
  const ledger = await start('packets', genesis);
  const signer = new IbcChain(ibcGenesis('a-2'));
  const tokens = `select key, convert_from(value, 'UTF8') as amount from v_ibc_state where key ~ '^(balance|escrow)/' order by 1`;
  const [funds] = await ledger.balances(ALICE);
  const [voucher] = await select('packets', tokens);
  old.clock.nowMs += 1_000_000n;
  const update = a.update();
  const messages = [update, a.receive(incoming), a.acknowledge(delivered, encodeAck(null)), a.timeOut(undelivered)];
  for (const height of [1n, 2n]) {
    await ledger.advance([signer.sign(ibcOf(messages), RELAYER, height).bytes], [], old.clock.nowMs + height);
    assert.equal((await ledger.balances(ALICE))[0], funds! + 7n);
    assert.deepEqual(await select('packets', tokens), [voucher, { key: `escrow/${a.channelId}/upokt`, amount: '100' }]);
  }
  assert.deepEqual(await select('packets', 'select code from v_transactions'), [{ code: 0 }, { code: 0 }]);
  const transfers = [8n, 7n].map((amount) => signer.sign(a.transferOf({ amount }), ALICE, 3n).bytes);
  await ledger.advance(transfers, [], old.clock.nowMs + 3n);
  const results = `select split_part(error, ':', 1) as error from v_transactions where height = 3 order by index`;
  assert.deepEqual(await select('packets', results), [{ error: 'IBC_RATE_LIMITED' }, { error: '' }]);
  await ledger.stop();
  await checkAndRollBack(databases.urlOf('packets'), 'packets', genesisJson(genesis), 1n);
});

test('an export needs a higher revision, and is a hazard if later blocks have moved packets', async () => {
  for (const networkId of ['other', 'other-1']) {
    await assert.rejects(exportAs('refused', { networkId }), { code: 'GENESIS_INVALID', message: /such as a-2/ });
  }
  const choices = { owner: undefined, selectsValidators: false, written: [], ownAddresses: [] };
  const { hazards } = reviewExport(await exportAs('early', { height: old.height - 1n }), choices);
  assert.match(hazards.map(({ problem }) => problem).join(), new RegExp(`in later blocks, up to ${old.height}`));
  assert.deepEqual(reviewExport(await exportAs('last'), choices).hazards, []);
});

test('a node starts only from the state file that its genesis file names, and only if that is consistent', async () => {
  const { genesis } = await exportAs('damaged', { isSplit: true });
  const path = genesisStatePath(fileOf('damaged'));
  const text = readFileSync(path, 'utf8');
  const refuses = async (content: string, code: string, message: RegExp, named = content): Promise<void> => {
    writeFileSync(path, content);
    const stateFile = { sha256: createHash('sha256').update(named).digest('hex'), bytes: named.length };
    await assert.rejects(start('damaged', { ...genesis, stateFile }), { code, message });
  };
  const [first] = /^.*\n/.exec(text)!;
  for (const content of [text.slice(first.length), text + first, text.replace('"amount":"9', '"amount":"8')]) {
    await refuses(content, 'GENESIS_UNREADABLE', /SHA-256/, text);
  }
  await refuses(text + first, 'GENESIS_DUPLICATE_ADDRESS', /account/);
  await refuses(`${text}["validators",{}]`, 'GENESIS_INVALID', /unknown key/);
  await refuses(`${text}7\n`, 'GENESIS_UNREADABLE', /must be the state file/);
  await refuses(text.replace(/^.*"escrow\/.*\n/m, ''), 'GENESIS_INVALID', /do not add up to the pool/);
  await refuses(text.replace('"staked_amount":"700"', '"staked_amount":"701"'), 'GENESIS_INVALID', /servicer stakes/);
  await refuses(text.replace(/(clientState","value":")\w+/, '$1ff'), 'GENESIS_INVALID', /cannot be decoded/);
  rmSync(path);
  await assert.rejects(start('damaged', genesis), { code: 'GENESIS_UNREADABLE', message: /ENOENT/ });
  writeFileSync(path, text);
  await (await start('damaged', genesis)).stop();
});
