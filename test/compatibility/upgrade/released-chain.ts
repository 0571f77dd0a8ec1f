import { mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { toHex } from '#chain/encoding/hex.ts';
import { POOL_DAO } from '#chain/state/pools.ts';
import { localnetLayout } from '#local-network/files.ts';
import { prepareNetwork } from '#local-network/setup/network.ts';
import { WITH_OUTAGES } from '#test/support/networks/chain-driver.ts';
import { TestNetwork } from '#test/support/networks/test-network.ts';
import type { Mode } from '#test/support/networks/test-node.ts';
import { startBackend } from '#test/support/relays/fixture.ts';
import type { ScenarioContext } from '#test/support/scenario.ts';
import { run } from './commands.ts';
import { SERVICE, serveBodies } from './relays.ts';

/** The miners run in the validators, so blocks are slow whenever they are. They look for a new one every second. */
const GENESIS = {
  ...WITH_OUTAGES,
  block_interval_ms: 500,
  // The local network of 0.1.0 has no treasury.
  pools: [{ address: toHex(POOL_DAO), amount: '100000000000000' }],
  params: {
    claim_window_close_offset: '8',
    proof_window_close_offset: '8',
    app_unstaking_blocks: '60',
    servicer_unstaking_blocks: '60',
  },
};

/** Lets the `localnet` command of a release write a few blocks. Returns that network, stopped, to run in this mode. */
export async function writeReleasedChain(context: ScenarioContext, bin: string, mode: Mode): Promise<TestNetwork> {
  const [directory, genesis] = [mkdtempSync(join(context.directory, 'net-')), join(context.directory, 'entries.json')];
  writeFileSync(genesis, JSON.stringify(GENESIS));
  const service = `${SERVICE}=${await startBackend(context, serveBodies)}`;
  const options = ['--dir', directory, '--genesis', genesis, '--service', service];
  await run(bin, 'localnet', ...options, '--blocks', '8', '--load', '5');
  return TestNetwork.adopt(directory, await prepareNetwork(localnetLayout(directory), { tree: 'always' }), mode);
}
