import { normalizeAddress, toBech32 } from '#chain/encoding/address-text.ts';
import { ADDRESS_FORMS, addressText, nodeAddressPrefix } from '../../client/address.ts';
import { addressPrefixOption, type CommonFlags, localAddressPrefix, withNode } from '../../client/resolve-node.ts';
import { Command } from '../../command.ts';
import { print, printJson } from '../../terminal/terminal.ts';

export function addressCommand(): Command {
  return withNode(new Command('address'))
    .description('Check an address, and show it in hex and in Bech32. It asks a node only with --node')
    .argument('<address>', ADDRESS_FORMS)
    .addOption(addressPrefixOption().conflicts('node'))
    .jsonOption()
    .examples('potoroo account address alice')
    .action(async (text: string, flags: CommonFlags) => {
      const prefix = await (flags.node === undefined ? localAddressPrefix(flags) : nodeAddressPrefix(flags));
      const address = normalizeAddress(await addressText(text, flags), prefix);
      const bech32 = toBech32(address, prefix);
      if (flags.json) printJson({ address, bech32 });
      else print([`address  ${address}`, `bech32   ${bech32}`]);
    });
}
