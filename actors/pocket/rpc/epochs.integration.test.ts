import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { connect } from '#actors/pocket/persistence/testing/harness.ts';
import { actorMessageOf, doubleSign, stakeOf } from '#actors/pocket/utility/testing/chain.ts';
import {
  changeOf,
  genesisText,
  NETWORK,
  SHORT_SESSIONS,
  testKeys,
  upgradeOf,
} from '#actors/pocket/utility/testing/fixtures.ts';
import { toBech32 } from '#chain/encoding/address-text.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { epochJson } from '#chain/state/record-json.ts';
import { runCommandWith } from '#cli/testing/in-process.ts';
import { Client } from '#sdk/client.ts';
import { until } from '#test/support/command.ts';
import { pruneAll } from '#test/support/real-ledger.ts';
import { documentedQueries } from '#test/support/sql-page.ts';
import { signedBy, startLedgerApi } from './testing/ledger-api.ts';
import { healthyPeers, refused, startNode } from './testing/node.ts';

const KEYS = testKeys(1, 2, 3, 4);
const [OWNER, PAUSER, OFFENDER, NEWCOMER] = KEYS;
const STAKE = 20_000_000_000n;
const EVIDENCE_AGE = 8n;

const genesisOf = (version: number, params = {}): string =>
  genesisText(
    [OWNER, PAUSER, OFFENDER],
    KEYS.map((key) => [key, 2n * STAKE]),
    {
      protocol_version: version,
      vote_weight: 'stake',
      params: {
        ...SHORT_SESSIONS,
        acl_owner: OWNER.hex,
        validator_maximum_missed_blocks_owner: OWNER.hex,
        validator_max_evidence_age_in_blocks: String(EVIDENCE_AGE),
        validator_minimum_stake: '1000000',
        ...params,
      },
    },
  );
/** Its epochs end at the heights 1, 5, 9 and so on. */
const GENESIS = genesisOf(5, { validator_epoch_blocks: '4' });

const api = await startLedgerApi(GENESIS);
const { node, post } = api;
const sql = connect(api.databaseUrl, 'potoroo');
after(() => sql.end().then(api.stop));

async function run(words: string[], input = ''): Promise<string> {
  const { code, stdout, stderr } = await runCommandWith({ input }, words);
  assert.equal(code, 0, stderr);
  return stdout;
}

async function rowsIn(schema: string, query: string) {
  const own = connect(api.databaseUrlOf(schema), schema);
  return [...(await own.unsafe(query).finally(() => own.end()))];
}
const epochsIn = async (schema: string): Promise<string[]> =>
  (await rowsIn(schema, 'select (number, first_height, last_height)::text as row from v_epochs order by height')).map(
    ({ row }) => row,
  );

test('the API and SQL show the epoch and the powers that consensus gets, at every height', async () => {
  const blocks: Record<number, Uint8Array[]> = {
    3: [signedBy(NEWCOMER, stakeOf(NEWCOMER, STAKE), 3)],
    4: [signedBy(PAUSER, actorMessageOf('Pause', PAUSER), 4)],
    7: [doubleSign(OFFENDER, 6n, EVIDENCE_AGE)],
  };
  const leadsFrom: number[] = [];
  for (let height = 0; height <= 10; height++) {
    if (height > 0) await api.ledger.advance(blocks[height]);
    const tip = await api.ledger.persistence.ask.tip({});
    const { epoch } = (await api.ledger.persistence.ask.read({ validators: true })).validators!;
    assert.deepEqual(await post('query/epoch', {}), { ...epochJson(epoch!), height });
    const { validators } = await post('query/validators', {});
    for (const { address, voting_power, leader_weight, leads_from } of validators) {
      const isOwn = (one: { address: Uint8Array }): boolean => toHex(one.address) === address;
      assert.equal(BigInt(voting_power), tip.validators.find(isOwn)?.power ?? 0n);
      assert.equal(BigInt(leader_weight), tip.epoch!.leaders.find(isOwn)?.weight ?? 0n);
      if (address === NEWCOMER.hex) leadsFrom.push(leads_from);
      else assert.equal(leads_from, voting_power === '0' ? undefined : height + 1);
    }
  }
  assert.deepEqual(leadsFrom, [10, 10, 10, 10, 10, 10, 10, 11], 'the forecast came true');
  assert.deepEqual(await epochsIn('potoroo'), ['(0,1,1)', '(1,2,5)', '(2,6,9)', '(3,10,13)']);
  const queries = documentedQueries({ address: '', servicer: '', hash: '', height: 0, time: '' });
  const shares = await sql.unsafe(queries.get('Did each validator lead its share of the last complete epoch?')!);
  assert.deepEqual(
    shares.map(({ expected }) => expected),
    ['1', '1', '1'],
  );
  refused(await node.post('/v1/query/epoch', { height: 11 }), 404, 'BLOCK_NOT_FOUND');
});

test('the client and the commands show them, and verify their proofs', async () => {
  const client = new Client(node.url);
  const epoch = (await client.epoch({ height: 5n }))!;
  assert.deepEqual([epoch.number, epoch.lastHeight, epoch.leaders.length], [2n, 9n, 3]);
  assert.equal(epoch.nextLeaders.find(({ address }) => address === NEWCOMER.hex)?.weight, STAKE);
  const slashedUntil = async (height: bigint) =>
    (await client.actor('validator', OFFENDER.hex, { height }))!.slashedUntil;
  assert.deepEqual([await slashedUntil(6n), await slashedUntil(7n)], [undefined, 100_007n]);

  const query = (...words: string[]) => run([...words, '--node', node.url, '--height', '7']);
  assert.match(
    await query('query', 'epoch'),
    new RegExp(`^${toBech32(NEWCOMER.hex, 'test')} +0 +0.0 % +${STAKE} +40.0 %$`, 'm'),
  );
  assert.match(await query('validator', 'status', NEWCOMER.hex), /^leads +from height 10$/m);
  assert.match(
    await query('validator', 'status', OFFENDER.hex),
    /no voting power\nslashed .* before height 100008 \(about .+\)$/m,
  );

  const verify = async (tree: string, body: object): Promise<string> => {
    const proof = await post(`proof/${tree}`, body);
    return run(['verify', '-', '--trusted-hash', proof.block_hash], JSON.stringify(proof));
  };
  assert.match(await verify('epoch', {}), new RegExp(`^leaders .*"${NEWCOMER.hex}","weight":"${STAKE}"`, 'm'));
  assert.match(await verify('bond', { address: OFFENDER.hex }), /^slashes +7$/m);
  assert.match(await verify('bond', { address: OFFENDER.hex, height: 6 }), /^value +absent$/m);
});

test('a node that joined from a snapshot or was pruned knows the same about later heights', async () => {
  const joined = await api.startLedger('joined');
  await joined.restoreFrom(api.ledger, 6n);
  assert.deepEqual(await epochsIn('joined'), ['(2,,9)']);
  assert.deepEqual(await rowsIn('joined', 'select * from v_validators order by 1'), [
    ...(await sql`select * from validators_at(6) order by 1`),
  ]);

  for (let height = 11; height <= 30; height++) await api.ledger.advance();
  const latest = () => Promise.all([post('query/epoch', {}), post('query/validators', {})]);
  const before = await latest();
  await api.restart(0n, async () => assert.ok((await pruneAll(api.databaseUrl, 'potoroo', GENESIS)) > 8n));
  assert.deepEqual(await latest(), before);
  refused(await node.post('/v1/query/epoch', { height: 2 }), 410, 'HEIGHT_PRUNED');
  for (const name of ['epoch_at', 'validators_at'])
    await assert.rejects(sql`select * from ${sql(name)}(2)`, { code: 'PT410' });
});

test('an upgrade brings epochs, and the downtime limit follows it without a restart', async (t) => {
  const ledger = await api.startLedger('upgraded', genesisOf(4));
  const peers = healthyPeers();
  peers.p2p.peers = async () => ({ self: { address: OWNER.hex }, peers: [], otherNetworks: [] });
  const own = await startNode(peers, {}, { url: api.databaseUrlOf('upgraded'), schema: 'upgraded' }, '', NETWORK);
  t.after(() => own.behaviour.stop());
  const untilLimit = async (limit: number): Promise<void> => {
    assert.equal((await own.query('validator', { address: OWNER.hex })).missed_blocks_limit, limit);
    await until(`a limit of ${limit}`, async () =>
      (await own.metrics.metrics()).includes(`missed_blocks_limit ${limit}\n`),
    );
  };
  await ledger.advance([
    signedBy(OWNER, upgradeOf(5, 20n, OWNER), 1),
    signedBy(OWNER, changeOf('validator_maximum_missed_blocks', 7, OWNER), 1),
  ]);
  await untilLimit(7);
  refused(await own.post('/v1/query/epoch', {}), 404, 'EPOCH_NOT_FOUND');
  assert.equal(await new Client(own.url).epoch(), null);

  for (let height = 2; height <= 20; height++) await ledger.advance();
  await untilLimit(500);
  assert.deepEqual(await epochsIn('upgraded'), ['(1,21,1220)']);
  assert.match(await ledger.persistence.metrics.metrics(), /^potoroo_persistence_epoch 1$/m);
});
