import assert from 'node:assert/strict';
import { test } from 'node:test';
import { genesisText, testKey } from '#actors/pocket/utility/testing/fixtures.ts';
import { genesisJson } from '../genesis/genesis.ts';
import { parseGenesis } from '../genesis/parse-genesis.ts';
import { protocolVersion } from '../governance/protocol-state.ts';
import { DEFAULT_OWNER, V2_PARAMS } from '../state/params.ts';
import { decodeService, defaultService, encodeService } from '../state/relays/service.ts';
import { activatedAt, paramsAt, scheduleOf } from './activation.ts';

const [validator, owner, operator] = [testKey(1), testKey(2).hex, testKey(3).hex];
const genesisOf = (entries: object) => parseGenesis(genesisText([validator], [], entries));

test('a genesis file without a version is version 1, and its canonical form does not name one', () => {
  const genesis = genesisOf({ relays_from_height: 0 });
  assert.equal(protocolVersion(genesis.params), 1);
  assert.doesNotMatch(genesisJson(genesis), /protocol_version|features|upgrade/);
  assert.equal(genesisJson(genesisOf({ relays_from_height: 0, protocol_version: 1 })), genesisJson(genesis));
});

test('a version 2 genesis survives its canonical form, and omitted owners are acl_owner', () => {
  const genesis = genesisOf({ protocol_version: 2, features: ['burn_fees'], params: { acl_owner: owner } });
  assert.deepEqual(parseGenesis(genesisJson(genesis)), genesis);
  assert.ok(![...genesis.params.values()].includes(DEFAULT_OWNER));
});

test('a genesis file is refused if it uses what its version lacks', () => {
  const invalid = [
    { protocol_version: 99 },
    { features: ['burn_fees'] },
    { params: { target_num_relays: 5 } },
    { protocol_version: 2, features: ['unknown'] },
    { protocol_version: 2, params: { upgrade_height: 60 } },
    { protocol_version: 2, params: { target_num_relays: 0 } },
  ];
  for (const entries of invalid)
    assert.throws(() => genesisOf(entries), { code: 'GENESIS_INVALID' }, JSON.stringify(entries));
});

test('upgrade_v2 must be a session start of a version 1 network, and not before its relays', () => {
  const refused = (entries: object, height: number, relays_from_height?: number) =>
    assert.throws(() => scheduleOf(genesisOf(entries), { relays_from_height, upgrade_v2: { height, owner } }), {
      code: 'UPGRADE_CONFIG_INVALID',
    });
  refused({ protocol_version: 2 }, 60);
  refused({ relays_from_height: 0 }, 61);
  refused({}, 1);
  refused({}, 60, 120);
});

test('the switch to version 2 adds its parameters and replaces only the built-in default owner', () => {
  const genesis = genesisOf({ params: { message_send_fee_owner: operator, message_send_fee: 7 } });
  const schedule = scheduleOf(genesis, { upgrade_v2: { height: 120, owner } });
  assert.equal(activatedAt(genesis.params, 119n, schedule).size, 0);
  const params = paramsAt(genesis.params, 120n, schedule);
  assert.deepEqual(
    [...V2_PARAMS.keys()].filter((name) => !params.has(name) || params.get(name) === DEFAULT_OWNER),
    [],
  );
  const names = ['protocol_version', 'acl_owner', 'session_grace_owner', 'message_send_fee_owner', 'message_send_fee'];
  assert.deepEqual(
    names.map((name) => params.get(name)),
    ['2', owner, owner, operator, '7'],
  );
});

test('version 2 does not begin with so many open sessions that the terms of a service could not be stored', () => {
  const withWindow = (blocks: number) => ({
    proof_window_close_offset: blocks,
    app_unstaking_blocks: 1_000_000,
    servicer_unstaking_blocks: 1_000_000,
  });
  const [fitting, oversized] = [withWindow(99 * 60), withWindow(100 * 60)];
  genesisOf({ protocol_version: 2, params: fitting });
  for (const params of [oversized, { ...fitting, app_max_gateways: 1_000 }]) {
    assert.throws(() => genesisOf({ protocol_version: 2, params }), { code: 'GENESIS_INVALID' });
    const older = genesisOf({ relays_from_height: 0, params });
    assert.throws(() => scheduleOf(older, { upgrade_v2: { height: 60, owner } }), { code: 'UPGRADE_CONFIG_INVALID' });
  }
  const methods = Array.from({ length: 64 }, (_, i) => ({ name: String(i).padEnd(64, 'x'), units: 2n ** 20n }));
  const now = { computeUnits: 2n ** 20n, methods, target: new Uint8Array(32).fill(1) };
  const terms = Array.from({ length: 103 }, (_, i) => ({ ...now, until: 2n ** 62n + BigInt(i) }));
  assert.equal(decodeService(encodeService({ ...defaultService('0001'), now, terms })).terms.length, 103);
});

test('a genesis file can spell its list of fishermen in any case and order', () => {
  const listed = (list: string) => genesisOf({ protocol_version: 2, params: { fisherman_allow_list: list } }).params;
  const sorted = [owner, operator].sort();
  assert.deepEqual(listed(`0x${sorted[1]!.toUpperCase()}, ${sorted[0]}`), listed(sorted.join()));
});
