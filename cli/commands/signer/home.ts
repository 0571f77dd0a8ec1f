import type { RecordOwner } from '#actors/pocket/signer/core/record.ts';
import { fromHex } from '#chain/encoding/hex.ts';
import { readGenesis } from '#config/genesis-file.ts';
import { loadConfig } from '#config/load.ts';
import type { SignerHome } from '#config/unrecorded-key.ts';
import { readKeyInfo } from '#keys/keystore.ts';
import { CodedError } from '#runtime/errors.ts';
import { resolveHome, type TargetFlags } from '../../client/resolve-node.ts';

/** @throws USAGE, HOME_MISSING, CONFIG_INVALID, GENESIS_*, and other errors in the home */
export function signerHome(flags: TargetFlags): SignerHome {
  const layout = resolveHome(flags);
  const config = loadConfig(layout.home);
  return { layout, config, genesis: readGenesis(config.genesis_file).genesis };
}

/**
 * The owner of the home's safety record. No password is needed.
 * @throws SIGNER_ELSEWHERE if the node has a remote signer, KEY_FILE_*
 */
export async function recordOwner({ config, genesis }: SignerHome): Promise<RecordOwner> {
  const { remote, key_file } = config.signer;
  if (remote !== '') {
    throw new CodedError(
      'SIGNER_ELSEWHERE',
      `this node uses a remote signer at ${remote}. Run the command there, on the home that \`potoroo signer serve\` uses`,
      { remote },
    );
  }
  const { address } = await readKeyInfo(key_file);
  return { address: fromHex(address), networkId: genesis.networkId };
}
