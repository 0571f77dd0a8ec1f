import assert from 'node:assert/strict';
import { test } from 'node:test';
import { actorMessageOf } from '#actors/pocket/utility/testing/chain.ts';
import { genesisText, stakedEntry, type TestKey, testKeys } from '#actors/pocket/utility/testing/fixtures.ts';
import { MessageChain } from '#actors/pocket/utility/testing/service-chain.ts';
import { MAX_STAKED_VALIDATORS } from '../consensus/validators.ts';
import { addressOf } from '../encoding/address.ts';
import { equalBytes, toHex } from '../encoding/hex.ts';
import { listFeatures, pendingUpgrade, protocolVersion } from '../governance/protocol-state.ts';
import { LATEST_VERSION } from '../governance/versions.ts';
import type { Account } from '../state/account.ts';
import { groupAddress, newGroup } from '../state/groups/group.ts';
import { POOL_APP_STAKE, POOL_SERVICER_STAKE, POOL_VALIDATOR_STAKE } from '../state/pools.ts';
import { defaultService } from '../state/relays/service.ts';
import { canOmittedValidatorReturn, type ExportOptions, exportGenesis } from './export-genesis.ts';
import { ExportLosses } from './export-losses.ts';
import { type FullGenesis, genesisJson, genesisValidators, maxValidators } from './genesis.ts';
import { parseGenesis } from './parse-genesis.ts';

const [active, paused, app, leaver, servicer, owner] = testKeys(1, 2, 3, 4, 5, 6);
const amountOf = (list: readonly Account[], address: Uint8Array) =>
  list.find((one) => equalBytes(one.address, address))?.amount;

const POLICY = { members: [new Uint8Array(20).fill(1)], threshold: 1, delayBlocks: 2n, votingBlocks: 10n };
const GROUP = newGroup(groupAddress(new Uint8Array(), POLICY, 0), POLICY);

test('an export refunds open claims, pays out unstaking actors, and keeps what does not depend on a height', () => {
  const revenue_shares = [{ address: owner.hex, basis_points: 100 }];
  const previous = parseGenesis(
    genesisText([active, paused], [[leaver, 1n]], {
      protocol_version: 2,
      address_prefix: 'test',
      token: 'ACME',
      allow_v1_transactions: true,
      applications: [{ ...stakedEntry(app, 1_000n), gateways: [owner.hex], geo_zone: 'eu' }],
      servicers: [
        { ...stakedEntry(leaver, 500n), unstaking_height: 900 },
        { ...stakedEntry(servicer, 700n), revenue_shares },
      ],
    }),
  );
  const claim = { servicer: leaver.address, application: app.address, service: '0001', sessionHeight: 60n };
  const cards = [{ service: '0001', reports: [{ samples: 2, correct: 1 }] }];
  const service = { ...defaultService('0001'), name: 'Example', owner: owner.address, average: 9n };
  const pending = {
    upgrade_version: '3',
    upgrade_height: '600',
    'feature.burn_fees': 'off@600',
    'feature.next': 'on@600',
  };
  const exported = exportGenesis(
    previous,
    {
      timestamp_ms: 5_000n,
      accounts: previous.accounts,
      pools: previous.pools,
      services: [service],
      actors: [
        previous.validators[0]!,
        { ...previous.validators[1]!, pausedHeight: 77n },
        { ...previous.applications[0]!, stakedAmount: 900n },
        ...previous.servicers,
      ],
      params: new Map([...previous.params, ...Object.entries(pending), ['message_send_fee', '5']]),
      claims: [{ ...claim, root: new Uint8Array(), amount: 100n, proved: true, settleHeight: 200n }],
      groups: [{ ...GROUP, lastProposal: 1n, proposals: [{ id: 1n, proposer: POLICY.members[0]!, lastHeight: 9n }] }],
      reportCards: [leaver, servicer].map(({ address }) => ({ servicer: address, cards })),
    },
    { networkId: 'again', owner: owner.hex },
  );
  assert.equal(exported.addressPrefix, 'test');
  assert.equal(exported.token, 'ACME');
  assert.equal(exported.allowV1Transactions, false, 'unbound transactions of the old chain cannot be replayed');
  assert.deepEqual(exported.applications, previous.applications);
  assert.deepEqual(exported.servicers, previous.servicers.slice(1));
  assert.deepEqual(
    exported.validators.map(({ pausedHeight }) => pausedHeight),
    [-1n, 0n],
  );
  assert.equal(amountOf(exported.accounts, leaver.address), 501n);
  assert.deepEqual(
    [POOL_APP_STAKE, POOL_SERVICER_STAKE].map((pool) => amountOf(exported.pools, pool)),
    [1_000n, 700n],
  );
  assert.deepEqual(exported.groups, [GROUP]);
  assert.deepEqual([exported.services, exported.reportCards], [[service], [{ servicer: servicer.address, cards }]]);
  const { params } = exported;
  assert.deepEqual(
    [params.get('message_send_fee'), params.get('message_send_fee_owner'), pendingUpgrade(params)],
    ['5', owner.hex, null],
  );
  assert.deepEqual(listFeatures(params), [{ name: 'burn_fees', isEnabled: true, switchHeight: null }]);
});

test('an export leaves only the named validators active', () => {
  const previous = parseGenesis(genesisText([active, paused, leaver], [], { protocol_version: 2 }));
  const actors = previous.validators.map((one) =>
    equalBytes(one.address, paused.address) ? { ...one, pausedHeight: 7n } : one,
  );
  const state = { ...previous, timestamp_ms: 5_000n, actors, claims: [] };
  const exportWith = (...keys: TestKey[]) =>
    exportGenesis(previous, state, { networkId: 'again', validators: keys.map(({ hex }) => hex) });
  const { list } = genesisValidators(exportWith(active, paused));
  assert.deepEqual(list.map(({ address }) => toHex(address)).sort(), [active.hex, paused.hex].sort());
  assert.throws(() => exportWith(active, owner), { code: 'GENESIS_INVALID' });
});

function exportOf(settings: object, options: Partial<ExportOptions>): FullGenesis {
  const previous = parseGenesis(genesisText([active, paused], [[paused, 1_000_000n]], settings));
  const state = { ...previous, timestamp_ms: 1n, actors: previous.validators, claims: [] };
  return exportGenesis(previous, state, { networkId: 'again', ...options });
}

test('an omitted validator can unpause on the new chain exactly if the export warns about it', () => {
  const check = (settings: object, options: Partial<ExportOptions>, canReturn: boolean): void => {
    const exported = exportOf(settings, options);
    const chain = new MessageChain(genesisJson(exported)).to(4n);
    assert.deepEqual([chain.rules.version, chain.active], [LATEST_VERSION, [active.hex]]);
    chain.do(actorMessageOf('Unpause', paused));
    assert.deepEqual([chain.active.includes(paused.hex), canOmittedValidatorReturn(exported)], [canReturn, canReturn]);
  };
  const validators = [active.hex];
  for (let protocol_version = 1; protocol_version <= LATEST_VERSION; protocol_version++) {
    check({ protocol_version }, { validators }, true);
    check({ protocol_version }, { validators, excludesOmitted: true }, false);
    check({ protocol_version }, { validators, allowList: validators }, false);
  }
  const listed = { protocol_version: 4, params: { validator_allow_list: `${active.hex},${paused.hex}` } };
  check(listed, { validators }, true);
  check(listed, { validators, allowList: [owner.hex] }, false);
  check(listed, { allowList: validators }, false);
  const tooMany = Array.from({ length: 99 }, (_, n) => String(n).padStart(40, 'a'));
  check(listed, { validators, allowList: [...validators, ...tooMany.slice(1)] }, false);
  assert.throws(() => exportOf(listed, { validators, allowList: tooMany }), { code: 'GENESIS_INVALID', message: /99/ });
});

test('an export can stay at protocol version 4, but cannot go back', () => {
  const { params } = exportOf({ protocol_version: 3 }, { version: 4 });
  assert.deepEqual([protocolVersion(params), params.has('validator_epoch_blocks')], [4, false]);
  assert.throws(() => exportOf({ protocol_version: 3 }, { version: 3 }), /version 4 or later/);
  assert.throws(() => exportOf({ protocol_version: 5 }, { version: 4 }), /version 5 or later/);
});

test('an export has all staked validators, also if they do not fit into the set', () => {
  for (const max_block_bytes of [20_000, 4_000_000]) {
    const previous = parseGenesis(genesisText([active], [], { protocol_version: 3, max_block_bytes }));
    const actors = Array.from({ length: MAX_STAKED_VALIDATORS }, (_, n) => {
      const publicKey = Uint8Array.of(n >> 8, n, ...new Uint8Array(30));
      return { ...previous.validators[0]!, publicKey, address: addressOf(publicKey), stakedAmount: 1n };
    });
    const pools = [{ address: POOL_VALIDATOR_STAKE, amount: BigInt(actors.length) }];
    const state = { ...previous, timestamp_ms: 1n, actors, pools, claims: [] };
    const exported = exportGenesis(previous, state, { networkId: 'again' });
    assert.equal(exported.validators.length, MAX_STAKED_VALIDATORS);
    assert.equal(genesisValidators(exported).list.length, maxValidators(previous));
  }
});

test('the list of losses counts every item, and names the first ones', () => {
  const previous = parseGenesis(genesisText([active], [], { protocol_version: 4 }));
  const params = new Map([...previous.params, ['feature.burn_fees', 'on@600'], ['validator_allow_list', active.hex]]);
  const losses = new ExportLosses({ ...previous, timestamp_ms: 1n, params, actors: [], claims: [] });
  const proposals = [1n, 2n, 3n].map((id) => ({ id, proposer: active.address, lastHeight: 9n }));
  for (let slice = 0; slice < 10; slice++) losses.addGroups([{ ...GROUP, proposals }]);
  const [pending, open] = losses.describe();
  assert.match(pending!, /\(2\): feature burn_fees on, vote_weight or validator_allow_list\.$/);
  assert.match(open!, new RegExp(`^Proposals of groups \\(30\\): (\\d of ${toHex(GROUP.address)}, ){20}…`));
});
