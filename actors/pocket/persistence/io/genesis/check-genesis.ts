import type { FullGenesis } from '#chain/genesis/genesis.ts';
import { GenesisState } from '../../core/genesis/genesis-state.ts';
import { readGenesisParts } from './read-state-file.ts';

/**
 * Makes the checks of `writeGenesis` without a database, and without hashing the accounts.
 * @param statePath the state file, if the genesis file has one
 * @throws as `writeGenesis`
 */
export async function checkGenesisState(genesis: FullGenesis, statePath: string): Promise<void> {
  using state = new GenesisState(genesis);
  for await (const lists of readGenesisParts(genesis, statePath)) state.add(lists);
  state.addLastRecords();
}
