import { encodeNetwork } from '#config/new-network.ts';
import type { NetworkOptions } from '#local-network/setup/network.ts';
import { note, usageError } from '../../terminal/terminal.ts';
import { Warnings } from '../../terminal/warnings.ts';
import { readNetwork } from '../genesis/network-file/read-network.ts';
import { findNetworkHazards } from '../genesis/review/network-hazards.ts';
import { networkWarnings } from '../genesis/review/warnings.ts';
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
  // Its funds are not real, so a hazard does not stop it.
  const hazards = new Warnings();
  for (const { code, place = file, problem } of findNetworkHazards(network, []))
    hazards.add(place, `${problem}. For a launch, this is the hazard ${code}`);
  note(hazards.lines());
  return { validators, relays: false, rehearsal: { ...network, hash: hashGenesisText(encodeNetwork(network).text) } };
}
