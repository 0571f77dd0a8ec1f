import { fromHex, toHex } from '#chain/encoding/hex.ts';
import { findSharesProblem, type RevenueShare, sharesJson } from '#chain/state/actor-options.ts';
import * as messages from '#sdk/client/transactions/messages.ts';
import { resolveOptionalAddress } from '../../client/address.ts';
import { resolveRecipient } from '../../client/recipient.ts';
import { type SubmitFlags, submitMessage, withSubmit } from '../../client/submit.ts';
import { Command } from '../../command.ts';
import { usageError } from '../../terminal/terminal.ts';
import { parsePercent } from './commission.ts';

interface Flags extends SubmitFlags {
  servicer?: string;
  clear: boolean;
}

export function revenueShareCommand(): Command {
  return withSubmit(new Command('revenue-share'))
    .description("Send parts of a servicer's pay to other addresses, starting with the next session")
    .argument('<key>', "key of the servicer's output address: name, address, or path of a key file")
    .argument('[shares...]', 'up to 8 of ADDRESS=PERCENT, such as bob=12.5%')
    .option('--servicer <address>', 'address of the servicer (default: <key>)')
    .option('--clear', 'remove all shares', false)
    .notes('The list replaces the current shares. The output address receives the remainder.')
    .examples('potoroo servicer revenue-share alice bob=25% --wait', 'potoroo servicer revenue-share alice --clear')
    .action(async (wanted: string, given: string[], flags: Flags) => {
      if (flags.clear !== (given.length === 0)) throw usageError('give either a list of shares or --clear');
      const shares = await Promise.all(given.map((text) => parseShare(text, flags)));
      const problem = findSharesProblem(shares);
      if (problem !== null) throw usageError(`invalid shares: ${problem}`);
      const named = await resolveOptionalAddress(flags.servicer, flags);
      await submitMessage(wanted, flags, (key) => {
        const signer = fromHex(key.address);
        const servicer = fromHex(named ?? key.address);
        const shown = { servicer: toHex(servicer), signer: key.address, revenue_shares: sharesJson(shares) };
        return { message: messages.revenueShare({ servicer, shares, signer }), shown };
      });
    });
}

/** @throws USAGE, ADDRESS_INVALID */
async function parseShare(text: string, flags: Flags): Promise<RevenueShare> {
  const [, address, percent = ''] = /^([^=]+)=(.+)$/.exec(text) ?? [];
  const basisPoints = parsePercent(percent);
  if (address === undefined || basisPoints === null)
    throw usageError(
      'a share is ADDRESS=PERCENT, with the sign and at most two decimals, such as bob=25% or bob=0.25%',
    );
  return { address: fromHex(await resolveRecipient(address, flags)), basisPoints };
}
