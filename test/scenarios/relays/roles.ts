/** Stakes and runs servicers, gateways and fishermen outside a node. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DEFAULT_ADDRESS_PREFIX, toBech32 } from '#chain/encoding/address-text.ts';
import { homeLayout } from '#config/home-layout.ts';
import type { KeyInfo } from '#keys/keystore.ts';
import { ONE_THREAD_BIN } from '#test/support/command.ts';
import { ON_DEMAND } from '#test/support/networks/chain-driver.ts';
import type { Fixture } from '#test/support/relays/fixture.ts';
import { ManagedProcess } from './managed-process.ts';
import type { RelayChain } from './relay-chain.ts';

const STAKE = '15000pokt';
/** The stake, and fees of claims, reports and proofs. */
const FUNDS = '15100pokt';

/**
 * Writes the role's section to a home that has its keys. The process is not started yet.
 * @param section its `port` is that of the metrics for a fisherman
 */
export function createRole(
  fixture: Fixture,
  chain: RelayChain,
  role: 'servicer' | 'gateway' | 'fisherman',
  { home, port, ...section }: { readonly home: string; readonly port: number; readonly [key: string]: unknown },
): ManagedProcess {
  const isFisherman = role === 'fisherman';
  const own = {
    node_url: chain.network.node(1).rpc_url,
    [isFisherman ? 'metrics_port' : 'port']: port,
    // A chain that stands still is not out of date.
    ...(role === 'servicer' && { max_chain_age_ms: 2 * ON_DEMAND.empty_block_interval_ms }),
    ...section,
  };
  writeFileSync(homeLayout(home).config, JSON.stringify({ [role]: own, supervision: { stall_timeout_ms: 60_000 } }));
  const url = `http://127.0.0.1:${port}`;
  const command = [process.execPath, ONE_THREAD_BIN, role, 'start', '--home', home];
  const health = `${url}${isFisherman ? '' : '/v1'}/health`;
  const managed = new ManagedProcess(fixture, command, { log: `${home}.log`, url: health });
  chain.roles.push({ home, process: managed, ...(!isFisherman && { url }) });
  return managed;
}

/** The key file of one of the network's funded accounts. */
export function payerOf({ network }: RelayChain): string {
  return join(network.layout.accounts, `${network.accounts[0]}.json`);
}

/** Funds and stakes a key with the commands of the manual. @param terms the services, the URL and any options */
export async function stake(chain: RelayChain, role: 'servicer' | 'fisherman', key: KeyInfo, ...terms: string[]) {
  await chain.submit('account', 'send', payerOf(chain), toBech32(key.address, DEFAULT_ADDRESS_PREFIX), FUNDS);
  await chain.submit(role, 'stake', key.path, STAKE, ...terms);
}
