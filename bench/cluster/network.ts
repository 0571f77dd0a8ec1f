import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { genesisJson } from '../../actors/pocket/chain/genesis/genesis.ts';
import { type LocalnetStatus, localnetLayout } from '../../cli/commands/localnet/files.ts';
import { prepareNetwork } from '../../cli/commands/localnet/setup/network.ts';
import type { LoadOptions } from '../../cli/load/driver.ts';
import { parseGenesisFile } from '../../config/genesis-file.ts';
import { homeLayout } from '../../runtime/files/home-layout.ts';
import { NETWORK_ID, type Workload } from './workload.ts';

/** In uPOKT. Enough for the fees of any run. */
const BALANCE = '100000000000';

/** What the load generator needs to sign transfers itself. */
export type LoadSigner = Pick<LoadOptions, 'seed' | 'networkId' | 'txWindowBlocks'>;

/**
 * Creates the keys, ports and genesis file of a network that has the workload's accounts, and cleans up afterwards.
 * @param entries other genesis entries
 */
export async function withNetwork(
  workload: Workload,
  entries: object,
  use: (network: LocalnetStatus, signer: LoadSigner) => Promise<void>,
): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), 'potoroo-bench-'));
  try {
    const layout = localnetLayout(directory);
    // CometBFT has no equivalent of relays.
    const network = await prepareNetwork(layout, { validators: 4, databaseUrl: undefined, relays: false });
    const files = network.nodes.map(({ home }) => homeLayout(home).genesis);
    const local = JSON.parse(readFileSync(files[0]!, 'utf8')) as { accounts: object[] };
    const funded = Array.from({ length: workload.accounts }, (_, account) => ({
      address: workload.address(account).toString('hex'),
      amount: BALANCE,
    }));
    const file = { ...local, ...entries, chain_id: NETWORK_ID, accounts: [...local.accounts, ...funded] };
    const genesis = parseGenesisFile(JSON.stringify(file), 'genesis');
    const text = genesisJson(genesis);
    for (const name of files) writeFileSync(name, text);
    const seed = Buffer.from(readFileSync(layout.loadSeed, 'utf8').trim(), 'hex');
    await use(network, { seed, networkId: NETWORK_ID, txWindowBlocks: genesis.txWindowBlocks });
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}
