import assert from 'node:assert/strict';
import { readHistory } from '#actors/pocket/fisherman/io/history-file.ts';
import { toBech32 } from '#chain/encoding/address-text.ts';
import { formatSamples } from '#cli/commands/localnet/display/relay-lines.ts';
import { loadKey } from '#keys/keystore.ts';
import { Client, signerFromKey } from '#sdk/client.ts';
import { potoroo, potorooJson } from '#test/support/command.ts';
import { setConfig } from '#test/support/edit-config.ts';
import type { Fixture } from '#test/support/relays/fixture.ts';
import type { RelayChain } from '../relay-chain.ts';
import { applicationKey } from './node.ts';

const SAMPLES_PER_SESSION = 16;

/** Lets the node's fisherman sample until it has a correct answer. */
async function sample(chain: RelayChain): Promise<void> {
  const home = chain.network.home(1);
  const setSamples = (samples_per_session: number): void => {
    setConfig(home, { fisherman: { samples_per_session } });
    process.kill(chain.network.node(1).pid!, 'SIGHUP');
  };
  setSamples(SAMPLES_PER_SESSION);
  await chain.advanceUntil('samples', () => readHistory(home.reports).open.some(({ correct }) => correct > 0));
  setSamples(0);
}

/** Relays are sent from the command line, the SDK and the node's fisherman. The commands show their pay. */
export async function checkCommands(_fixture: Fixture, chain: RelayChain): Promise<void> {
  const { network } = chain;
  const { rpc_url, home } = network.node(1);
  const key = applicationKey(chain);
  const { gateway, servicers } = network.status.relays!;
  const wanted = servicers[1]!.address;
  const options = ['--path', '/v1/version', '--servicer', wanted, '--node', rpc_url];
  const { servicer, status } = await potorooJson('relay', 'send', key, '0001', ...options);
  assert.deepEqual([servicer, status], [wanted, 200]);
  const signer = signerFromKey((await loadKey(key)).seed);
  const relayed = await new Client(rpc_url).relay(signer, { service: '0001', path: '/v1/query/height' });
  assert.ok(JSON.parse(relayed.text()).height > 0);
  const shown = await potoroo('session', 'show', gateway.address, '0001', '--node', rpc_url);
  for (const { address } of servicers) assert.match(shown.stdout, new RegExp(toBech32(address, 'poto')));
  const refused = await potoroo('session', 'show', wanted, '0001', '--node', rpc_url);
  assert.match(refused.stderr, /^error SESSION_APPLICATION_UNKNOWN/);

  await sample(chain);
  await chain.settle();
  assert.match((await potoroo('servicer', 'earnings', '--home', home)).stdout, / paid .*settled: \d+ relays/s);
  assert.notEqual(readHistory(network.home(1).reports).totals.paid, '0');
  assert.match((await potoroo('fisherman', 'earnings', '--home', home)).stdout, / paid .*finished: \d+ reports/s);
  assert.match(formatSamples(home), /fisherman [1-9]\d* samples/);
  assert.match((await potoroo('fisherman', 'start', '--home', home)).stderr, /FISHERMAN_ENABLED/);
}
