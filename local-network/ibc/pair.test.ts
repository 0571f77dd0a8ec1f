import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { homeLayout } from '#config/home-layout.ts';
import { loadIbcConfig, updateIbcConfig } from '#config/ibc.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { type IbcLocalnetLayout, ibcLocalnetLayout, isIbcLocalnet, localnetLayout, readStatus } from '../files.ts';
import type { NetworkOptions } from '../setup/network.ts';
import { withNetworkPair } from './pair.ts';
import { writeRelayerConfig } from './relayer.ts';

/** No node is started here. test/scenarios/ibc/transfers/localnet.ts runs them. */

const scratch = temporaryDirectory();

function open(layout: IbcLocalnetLayout, options: NetworkOptions = {}) {
  return withNetworkPair(layout, options, { script: '', note: assert.fail }, async (networks) => {
    writeRelayerConfig(layout, networks);
    return networks;
  });
}

test("two networks are created with IBC and the user's genesis entries, and are kept", async () => {
  const layout = ibcLocalnetLayout(join(scratch, 'kept'));
  const genesis = join(scratch, 'entries.json');
  writeFileSync(genesis, JSON.stringify({ features: ['burn_fees'], params: { message_send_fee: '7' } }));
  const first = await open(layout, { genesis });
  const { features, params } = JSON.parse(readFileSync(homeLayout(layout.b.home(1)).genesis, 'utf8'));
  assert.deepEqual(features, ['burn_fees', 'ibc']);
  assert.deepEqual(
    [params.message_send_fee, params.validator_unstaking_blocks, params.ibc_recovery_address],
    ['7', '2419200', first.b.status.governance?.address],
  );
  assert.ok(isIbcLocalnet(layout.directory));
  assert.throws(() => readStatus(localnetLayout(layout.directory)), /two networks. Select one with --dir/);

  updateIbcConfig(layout.relayerConfig, (content) => ({
    chains: { ...content.chains, a: { type: 'potoroo', key_file: 'mine.json', url: 'http://127.0.0.1:1' } },
    poll_interval_ms: 77,
  }));
  const second = await open(layout);
  assert.equal(second.b.status.network_id, first.b.status.network_id);
  const { chains, poll_interval_ms } = loadIbcConfig(layout.relayerConfig);
  assert.deepEqual(
    [chains.a?.url, chains.a?.key_file, poll_interval_ms],
    [second.a.status.nodes[0]?.rpc_url, join(layout.directory, 'mine.json'), 77],
  );
  await assert.rejects(open(layout, { validators: 2 }), { code: 'LOCALNET_MISMATCH' });
});

test('a directory with another network or an ibc.json is not taken over', async () => {
  for (const [index, file] of ['localnet.json', 'a/localnet.json', 'ibc.json'].entries()) {
    const layout = ibcLocalnetLayout(join(scratch, `taken-${index}`));
    mkdirSync(layout.a.directory, { recursive: true });
    writeFileSync(join(layout.directory, file), '{}');
    await assert.rejects(open(layout), { code: 'LOCALNET_MISMATCH', message: /Use another --dir/ });
    assert.equal(isIbcLocalnet(layout.directory), false);
  }
});

test('a genesis without room for IBC is refused, and the command can be repeated with a better one', async () => {
  const layout = ibcLocalnetLayout(join(scratch, 'refused'));
  const genesis = join(scratch, 'small.json');
  writeFileSync(genesis, JSON.stringify({ max_block_bytes: 500_000 }));
  await assert.rejects(open(layout, { genesis }), /IBC needs a max_block_bytes/);
  writeFileSync(genesis, JSON.stringify({ protocol_version: 1 }));
  await assert.rejects(open(layout, { genesis }), /IBC needs protocol version 2/);
  assert.equal((await open(layout)).a.status.validators, 1);
});
