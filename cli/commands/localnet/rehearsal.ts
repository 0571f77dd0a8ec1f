import { encodeNetwork } from '../../../config/new-network.ts';
import type { NetworkOptions } from '../../../local-network/setup/network.ts';
import { note, usageError } from '../../terminal/terminal.ts';
import { readNetwork } from '../genesis/network-file/read-network.ts';
import { networkWarnings } from '../genesis/warnings.ts';
import { hashGenesisText } from '../init/genesis.ts';

/** The options of a local network that runs this network file. @throws NETWORK_FILE_INVALID, USAGE */
export function rehearsalOptions(file: string, maxValidators: number): NetworkOptions {
  const network = readNetwork(file);
  const validators = network.founders.size;
  if (validators > maxValidators)
    throw usageError(
      `one machine runs at most ${maxValidators} validators, but ${file} has ${validators}. Rehearse a copy with fewer`,
    );
  // A rehearsal replaces the genesis time by that of its start, so it is never early.
  note(networkWarnings(network, Number(network.genesis.genesisTime_ms)));
  return { validators, relays: false, rehearsal: { ...network, hash: hashGenesisText(encodeNetwork(network).text) } };
}
