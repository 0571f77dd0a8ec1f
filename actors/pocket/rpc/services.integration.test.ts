import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { connect } from '#actors/pocket/persistence/testing/harness.ts';
import { stakedEntry, type TestKey } from '#actors/pocket/utility/testing/fixtures.ts';
import { claimOf, serve } from '#actors/pocket/utility/testing/relays.ts';
import {
  APP,
  FISHERMAN,
  GOVERNOR,
  OWNER,
  reportOn,
  SERVICERS,
  STAKE,
  serviceGenesis,
  serviceOf,
} from '#actors/pocket/utility/testing/service-network.ts';
import { toBech32 } from '#chain/encoding/address-text.ts';
import { fromHex, toHex } from '#chain/encoding/hex.ts';
import { parseStateProof } from '#chain/proofs/parse-state-proof.ts';
import { ACTOR_SERVICER } from '#chain/state/actor.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { buildReportProof } from '#chain/transactions/report-proof.ts';
import { runCommand } from '#cli/testing/in-process.ts';
import { createKey } from '#keys/keystore.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { codeBlocks } from '#test/support/pages.ts';
import { checkAndRollBack, type RealLedger } from '#test/support/real-ledger.ts';
import { assertCursorsWork } from './testing/cursors.ts';
import { signedBy, startLedgerApi, tipHashOf } from './testing/ledger-api.ts';

const [SERVICER, , LEAVER] = SERVICERS;
const TARGET = `80${'00'.repeat(31)}`;
const GENESIS = serviceGenesis(
  { servicer_unstaking_blocks: '26', target_num_relays: '500' },
  {
    tx_window_blocks: 200,
    applications: [{ ...stakedEntry(APP, STAKE), geo_zone: 'eu' }],
    gateways: [stakedEntry(GOVERNOR, STAKE)],
    // The second has no owner and is idle, so block 1 removes it.
    services: [{ id: '0001', target: TARGET, average_relays: '1000' }, { id: 'idle' }],
    report_cards: [{ servicer: LEAVER.hex, cards: [{ service: '0001', reports: [{ samples: 4, correct: 3 }] }] }],
  },
);

const api = await startLedgerApi(GENESIS);
const { node, post } = api;
after(() => api.stop());

test('services, reports and cards reach the API, and survive a restart, a snapshot in mid-session and a rollback', async () => {
  const session = await post('client/get_session', { app_address: APP.hex, chain: '0001' });
  assert.deepEqual(
    [session.geozone, session.service.probability, session.fishermen[0].address],
    ['eu', 0.5, FISHERMAN.hex],
  );
  const assigned = await post('client/get_fisherman_sessions', { address: FISHERMAN.hex });
  assert.deepEqual(assigned.sessions, [{ application: APP.hex, service: '0001' }]);
  const sessionId = fromHex(session.session_id);
  const claimId = { application: APP.address, service: '0001', sessionHeight: 0n, sessionId, target: fromHex(TARGET) };
  const served = serve(claimId, { servicer: SERVICER, gateway: APP }, [100n, 100n, 100n, 200n]);
  const report = reportOn(served, 3);
  const shares = [{ address: OWNER.address, basisPoints: 1_000 }];
  let seed: Uint8Array;
  const messages: Record<number, () => [Message, TestKey][]> = {
    2: () => [
      [serviceOf('0001', GOVERNOR, { name: '<b>"\\\'', methods: [{ name: 'eth_call', units: 3n }] }), GOVERNOR],
      [{ type: 'utility.MessageRevenueShare', servicer: SERVICER.address, shares, signer: SERVICER.address }, SERVICER],
      [
        { type: 'utility.MessageUnstake', actorType: ACTOR_SERVICER, address: LEAVER.address, signer: LEAVER.address },
        LEAVER,
      ],
    ],
    11: () => [
      [claimOf(served, SERVICER), SERVICER],
      [report.message, FISHERMAN],
    ],
    17: () => [
      [served.prove(seed, SERVICER), SERVICER],
      [buildReportProof(report.message, report.samples, seed, FISHERMAN.address), FISHERMAN],
    ],
  };
  const blocks: Uint8Array[] = [];
  const restored = new Map<number, RealLedger>();
  for (let height = 1; height <= 31; height++) {
    blocks.push(await api.ledger.advance(messages[height]?.().map(([message, by]) => signedBy(by, message, height))));
    if (height === 16) seed = Uint8Array.from((await api.ledger.persistence.ask.tip({})).beacon!);
    if (height === 18) {
      const proof = await post('proof/report', {
        fisherman: FISHERMAN.hex,
        servicer: SERVICER.hex,
        application: APP.hex,
        service: '0001',
        session_height: 0,
      });
      assert.equal(proof.decoded.proved, true);
    }
    if (height !== 13 && height !== 25) continue;
    restored.set(height - 1, await api.startLedger(`from_${height}`));
    await restored.get(height - 1)!.restoreFrom(api.ledger, BigInt(height - 1));
    await api.restart();
  }

  const { name, owner, methods, paid } = await post('query/service', { id: '0001', height: 21 });
  assert.deepEqual([name, owner, methods, paid], ['<b>"\\\'', GOVERNOR.hex, [{ name: 'eth_call', units: 3 }], '41999']);
  const totals = async (list: string, heights: (number | undefined)[]) =>
    Promise.all(heights.map(async (height) => (await post(`query/${list}`, { height }))[`total_${list}`]));
  assert.deepEqual(await totals('reports', [10, 11, 20, 21]), [0, 1, 1, 0]);
  assert.deepEqual(await totals('report_cards', [20, 21, 27, 28]), [1, 2, 2, 1]);
  assert.deepEqual([await totals('services', [1, undefined]), await totals('gateways', [undefined])], [[1, 1], [1]]);
  await assertCursorsWork(node, 'services', 'services');
  await assertCursorsWork(node, 'reports', 'reports', { height: 11 });
  await assertCursorsWork(node, 'report_cards', 'report_cards', { height: 21 });
  const { report_cards: cards } = await post('query/report_cards', { servicer: SERVICER.hex });
  assert.deepEqual(cards, [
    {
      servicer: SERVICER.hex,
      service: '0001',
      reports: 1,
      samples: 4,
      correct: 3,
      score_ppm: 750_000,
      pay_ppm: 750_000,
    },
  ]);
  assert.deepEqual((await post('query/servicer', { address: SERVICER.hex })).revenue_shares, [
    { address: OWNER.hex, basis_points: 1_000 },
  ]);
  for (const height of [2, 11, 17]) await post('query/block_txs', { height });
  for (const [path, body, code] of [
    ['service', { id: 'idle' }, 'SERVICE_UNKNOWN'],
    ['service', { id: '0000' }, 'SERVICE_UNKNOWN'],
    ['service', { id: "1' or" }, 'INVALID_REQUEST'],
    ['reports', { page: 2 ** 52, per_page: 1_000 }, 'PAGE_NOT_FOUND'],
  ] as const) {
    assert.equal((await node.query(path, body)).code, code);
  }
  const proofs = [
    await post('proof/service', { id: '0001' }),
    await post('proof/actor', { actor_type: 'servicer', address: SERVICER.hex }),
    await post('proof/report_cards', { servicer: LEAVER.hex }),
  ];
  assert.deepEqual(
    proofs.map((proof) => parseStateProof(proof).value === null),
    [false, false, true],
  );
  const sql = connect(api.databaseUrl, 'potoroo');
  const [views] = await sql`
    select (select string_agg(id, ',') from v_services) as services, (select sum(score_ppm)::int from v_report_cards) as score,
      (select count(*)::int from v_reports) as reports, (select max(geo_zone) from v_actors) as zone,
      (select address from v_actors where actor_type = 'gateway') as gateway`;
  await sql.end();
  assert.deepEqual({ ...views }, { services: '0001', score: 750_000, reports: 0, zone: 'eu', gateway: GOVERNOR.hex });

  const expected = await tipHashOf(api.ledger);
  // One executes its blocks as a staged branch, and the other commits each.
  let staged = '';
  for (const block of blocks.slice(12, 28)) staged = toHex((await restored.get(12)!.execute(block)).blockHash);
  assert.equal(staged, (await post('query/block', { height: 28 })).block.block_header.block_hash);
  for (const block of blocks.slice(24)) await restored.get(24)!.follow(block);
  assert.equal(await tipHashOf(restored.get(24)!), expected);
  await api.restart(12n);
  for (const block of blocks.slice(-12)) await api.ledger.follow(block);
  assert.equal(await tipHashOf(api.ledger), expected);
});

test('the dated cards of version 4 are in snapshots and rollbacks, and SQL shows only the published ones', async () => {
  const cards = [{ service: '0001', reports: [{ samples: 20, correct: 15 }] }];
  const genesis = serviceGenesis({}, { protocol_version: 4, report_cards: [{ servicer: SERVICER.hex, cards }] });
  const first = await api.startLedger('dated', genesis);
  const { id } = await first.persistence.ask.session({ application: APP.address, service: '0001', height: 0n });
  const reportId = { application: APP.address, service: '0001', sessionHeight: 0n, sessionId: id };
  const served = serve(reportId, { servicer: SERVICER, gateway: APP }, [100n]);
  const blocks: Uint8Array[] = [];
  for (let height = 1; height <= 25; height++) {
    const { beacon } = await first.persistence.ask.tip({});
    const messages =
      height === 11 ? [claimOf(served, SERVICER)] : height === 17 ? [served.prove(beacon!, SERVICER)] : [];
    blocks.push(await first.advance(messages.map((message) => signedBy(SERVICER, message, height))));
  }
  const joined = await api.startLedger('dated_joined', genesis);
  await joined.restoreFrom(first, 24n);
  await joined.follow(blocks.at(-1)!);
  const sql = connect(api.databaseUrlOf('dated_joined'), 'dated_joined');
  const [counts] = await sql`
    select (select count(*)::int from state_value where tree = 'card') as stored, (select count(*)::int from v_report_cards) as shown`;
  await sql.end();
  assert.deepEqual({ ...counts }, { stored: 2, shown: 1 });

  await api.stopLedger(first);
  await checkAndRollBack(api.databaseUrlOf('dated'), 'dated', genesis, 6n);
  const again = await api.startLedger('dated', genesis);
  for (const block of blocks.slice(-6)) await again.follow(block);
});

test('the commands for services, zones and staked gateways do what the manual says', async (t) => {
  const { node, post, stop } = await startLedgerApi(GENESIS);
  t.after(stop);
  const { path } = await createKey(join(temporaryDirectory(), 'keys'), { unencrypted: true, seed: OWNER.seed });
  const bob = toBech32(APP.hex, 'test');
  const run = (line: string) =>
    runCommand(
      ...line
        .replace('bob=', `${bob}=`)
        .split(' ')
        .map((word) => (word === 'alice' ? path : word)),
      '--node',
      node.url,
    );
  const outputs = new Map<string, string>();
  const servicerPage = codeBlocks('docs/relays/servicer.md', 'sh');
  const blocks = [
    ...['Read report cards', 'Add and price a service', 'Set a zone or revenue shares'].map(
      (heading) => servicerPage.get(heading) ?? assert.fail(heading),
    ),
    codeBlocks('docs/relays/gateway.md', 'sh').get('List a gateway on chain'),
  ];
  for (const line of blocks.join('').replaceAll(' --dir localnet', '').trim().split('\n')) {
    const { code, stdout, stderr } = await run(line.slice('potoroo '.length));
    assert.equal(code, 0, `${line}: ${stderr}`);
    outputs.set(line, stdout);
  }
  const { owner, compute_units, methods, probability } = JSON.parse(outputs.get('potoroo service show 0021 --json')!);
  const prices = [
    { name: 'eth_getLogs', units: 20 },
    { name: 'eth_call', units: 5 },
  ];
  assert.deepEqual([owner, compute_units, methods, probability], [OWNER.hex, 2, prices, 1]);
  assert.match(outputs.get('potoroo service list')!, /^0021 +Ethereum /m);
  assert.match(outputs.get('potoroo gateway list')!, /gateway\.example\.org/);
  const { geo_zone, staked_amount, revenue_shares } = await post('query/servicer', { address: OWNER.hex });
  assert.deepEqual([geo_zone, staked_amount, revenue_shares[0].basis_points], ['eu-west', '25000000000', 2_500]);
  assert.match((await run('service edit alice 0022 --name x')).stderr, /^error SERVICE_UNKNOWN/);
});
