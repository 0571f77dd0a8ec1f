import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { CompleteLink } from '#actors/pocket/ibc-relayer/config.ts';
import { loadIbcConfig } from '#config/ibc.ts';
import { relayerProcess } from '#local-network/ibc/relayer.ts';
import { ONE_THREAD_BIN, until } from '#test/support/command.ts';
import { step } from '#test/support/step.ts';
import { cli, WAIT_LIMIT_MS } from '../cosmos/cli.ts';
import { GAS_PRICE, type World } from '../cosmos/world.ts';
import { cosmosDialect } from './proxy/cosmos.ts';
import { FaultyProxy } from './proxy/proxy.ts';

type Alter = FaultyProxy['alter'];

const UNCHANGED: Alter = (_, response) => response;
const NO_MODULE = { result: { response: { code: 6, log: 'unknown query path' } } };

const answering =
  (asked: string, answer: object): Alter =>
  (request, response) =>
    request.includes(asked) ? JSON.stringify(answer) : response;
const replacing =
  (found: RegExp, text: string): Alter =>
  (_, response) =>
    response.replace(found, text);
const NO_INDEX = answering('tx_search', {
  error: { message: 'Internal error', data: 'transaction indexing is disabled' },
});

/** What is wrong with the node or the settings, and the fix that the refusal must name. */
const FAULTS: readonly (readonly [Alter, object, RegExp])[] = [
  [replacing(/"version":"0\.\d+\.[^"]*"/, '"version":"0.34.27"'), {}, /version: .*Use one with 0\.37/],
  [NO_INDEX, {}, /index: .*indexer = "kv"/],
  [answering('"prove":true', NO_MODULE), {}, /proofs: .*pruning-keep-recent/],
  [answering('ibc.applications.transfer', NO_MODULE), {}, /modules: .*module transfer/],
  [replacing(/PubKeyEd25519/g, 'PubKeySecp256k1'), {}, /validators: .*only chains with Ed25519/],
  [replacing(/"catching_up":false/, '"catching_up":true'), {}, /node: .*still syncing/],
  [UNCHANGED, { gas_price: '0.001stake' }, /gas price: .*asks for 0\.05stake/],
  [UNCHANGED, { address_prefix: 'osmo' }, /account: Set address_prefix to "cosmos"/],
  [UNCHANGED, { key_file: 'unfunded.json' }, /balance: cosmos1\w+ has 0 stake/],
];

/** A real node behind a proxy that hides one thing at a time. */
export async function testChecks(world: World): Promise<void> {
  const { network, keyFile } = world;
  const { peer } = world.pairs[0]!;
  const directory = join(world.directory, 'checks');
  const proxy = await FaultyProxy.start(peer.url, cosmosDialect());
  const file = join(directory, 'ibc.json');
  const ibc = (...parameters: string[]) => cli('ibc', ...parameters, '--config', file);
  const configure = (settings: object): void => {
    const pocket = { type: 'potoroo', url: network.url, key_file: network.layout.ownerKey };
    const hub = { type: 'cosmos', url: proxy.url, key_file: keyFile, gas_price: GAS_PRICE, ...settings };
    writeFileSync(file, JSON.stringify({ chains: { pocket, hub } }));
  };
  mkdirSync(directory);
  await cli('ibc', 'key', 'create', join(directory, 'unfunded.json'), '--unencrypted');

  await step(`checks: link refuses ${FAULTS.length} faults with their fix, and sends nothing`, async () => {
    for (const [alter, settings, fix] of FAULTS) {
      proxy.alter = alter;
      configure(settings);
      await assert.rejects(ibc('link', 'pocket', 'hub'), new RegExp(`IBC_CHECK_FAILED.*${fix.source}`, 's'));
      assert.deepEqual(loadIbcConfig(file).links, []);
    }
    assert.equal(proxy.transactions.size, 0);
  });

  const link = await step('checks: a chain without a staking module is linked with --unbonding-period', async () => {
    proxy.alter = answering('cosmos.staking', NO_MODULE);
    configure({});
    await assert.rejects(ibc('link', 'pocket', 'hub', '--new'), /IBC_UNBONDING_UNKNOWN.*--unbonding-period/s);
    return (await ibc('link', 'pocket', 'hub', '--new', '--unbonding-period', '20d')) as CompleteLink;
  });

  await step('checks: relay refuses a node without an index, and waits for one that is down', async () => {
    proxy.alter = NO_INDEX;
    for (const command of [['check'], ['relay', '--once']]) await assert.rejects(ibc(...command), /IBC_CHECK_FAILED/);
    await peer.transfer({ channel: link.b.channel, receiver: 'nobody', denom: 'uatom', amount: 1n });
    const files = { directory, relayerConfig: file, relayerLog: join(directory, 'relayer.log') };
    const relayer = relayerProcess(files, { script: ONE_THREAD_BIN, note: console.log });
    const logs = (text: string) =>
      until(text, () => readFileSync(files.relayerLog, 'utf8').includes(text), WAIT_LIMIT_MS);
    proxy.alter = () => '<html>Bad Gateway</html>';
    try {
      await relayer.start();
      proxy.alter = NO_INDEX;
      await logs('refuses tx_search');
      proxy.alter = UNCHANGED;
      await logs('acknowledge/1');
      const url = readFileSync(loadIbcConfig(file).telemetry.address_file, 'utf8').trim();
      const metrics = await fetch(`${url}/metrics`);
      assert.match(await metrics.text(), /^potoroo_ibc_relayer_balance\{.*chain="pocket",denom="upokt".*\} [1-9]/m);
    } finally {
      await relayer.stop();
    }
  });
  proxy.close();
}
