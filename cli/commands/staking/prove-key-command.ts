import { readRecipient } from '#api/text/recipient.ts';
import { fetchNetworkId } from '#sdk/client/transactions/prepare.ts';
import { ADDRESS_FORMS, addressText } from '../../client/address.ts';
import { openKey, withKeysDirectory } from '../../client/find-key.ts';
import { connect } from '../../client/network/connect.ts';
import { resolveRecipient } from '../../client/recipient.ts';
import {
  addressPrefixOption,
  type CommonFlags,
  localAddressPrefix,
  resolveNode,
  withNode,
} from '../../client/resolve-node.ts';
import { type ReviewFlags, withReview } from '../../client/review/options.ts';
import { reviewProofOutput, type SignKeyProof } from '../../client/review/sign.ts';
import { displayOf } from '../../client/text/display.ts';
import { Command } from '../../command.ts';
import { note, print, printJson, usageError } from '../../terminal/terminal.ts';
import { openHomeValidatorKey } from './home.ts';
import { formatKeyProof } from './key-proof.ts';

/** One to two days: time to carry the proof to another machine or person. */
const VALID_BLOCKS = 172_800n;

interface ProveKeyFlags extends CommonFlags, ReviewFlags {
  key?: string;
  networkId?: string;
  validUntil?: string;
}

export function proveKeyCommand(): Command {
  return withReview(withKeysDirectory(withNode(new Command('prove-key'))))
    .description('Let an account stake this validator key on a network with a validator allow list')
    .argument('<output>', `account or group that pays the stake and controls the validator: ${ADDRESS_FORMS}`)
    .option('--key <key>', 'name, address, or path of a key file (default: the validator key of the home)')
    .option('--password-file <file>', 'file with the key password on its first line')
    .option('--network-id <id>', 'network ID to sign for (default: the network of the node)')
    .option('--valid-until <height>', `last height of the stake (default: in ${VALID_BLOCKS} blocks)`)
    .addOption(addressPrefixOption())
    .jsonOption()
    .notes(`
It sends nothing. With --network-id and --valid-until, it needs no node. It is safe while the signer runs.
A proof cannot be withdrawn, and by default lasts one to two days.
`)
    .examples(
      'potoroo validator prove-key bob',
      'potoroo validator prove-key bob --key ./validator.json --network-id mainnet-1 --valid-until 900000',
    )
    .action(async (given: string, flags: ProveKeyFlags) => {
      const { output, networkId, height, prove } = await resolveTerms(given, flags);
      const key = await (flags.key === undefined ? openHomeValidatorKey(flags) : openKey(flags.key, flags));
      const proof = formatKeyProof(prove({ networkId, height }, key));
      // With --network-id, there may be no node, or one of another network.
      const last = flags.networkId === undefined ? (await displayOf(flags)).height(height) : height;
      note(`${output} can stake validator ${key.address} on ${networkId} up to height ${last}`);
      if (!flags.json) return print(`--operator ${key.publicKey} --key-proof ${proof}`);
      printJson({
        public_key: key.publicKey,
        output,
        network_id: networkId,
        valid_until_height: height,
        key_proof: proof,
      });
    });
}

/** Asks a node only for what the options leave open. @throws USAGE, ADDRESS_INVALID, and the node's errors */
async function resolveTerms(
  output: string,
  flags: ProveKeyFlags,
): Promise<{ output: string; networkId: string; height: bigint; prove: SignKeyProof }> {
  const { networkId, validUntil } = flags;
  if (validUntil !== undefined && !/^[1-9]\d{0,14}$/.test(validUntil))
    throw usageError('--valid-until must be a height above 0');
  if (networkId !== undefined && validUntil !== undefined) {
    const { address } = readRecipient(await addressText(output, flags), await localAddressPrefix(flags));
    const prove = await reviewProofOutput(null, { output: address }, flags);
    return { output: address, networkId, height: BigInt(validUntil), prove };
  }
  return connect(resolveNode(flags), async (client) => {
    const address = await resolveRecipient(output, flags);
    return {
      prove: await reviewProofOutput(client, { output: address }, flags),
      output: address,
      networkId: networkId ?? (await fetchNetworkId(client)),
      height: BigInt(validUntil ?? (await client.height()) + VALID_BLOCKS),
    };
  });
}
