import { toBech32 } from '#chain/encoding/address-text.ts';
import { checkSigner, signerAddress } from '#sdk/client/transactions/sign.ts';
import { invalidFile, isSigned } from '#sdk/client/transactions/transaction-file.ts';
import { tokenOption } from '../../client/amount.ts';
import { openKey, withKeys } from '../../client/find-key.ts';
import { learnTokenOffline } from '../../client/network/token.ts';
import { type CommonFlags, localAddressPrefix } from '../../client/resolve-node.ts';
import { type ReviewFlags, withReview } from '../../client/review/options.ts';
import { reviewOffline } from '../../client/review/sign.ts';
import { findSender } from '../../client/sender.ts';
import {
  type BroadcastFlags,
  dryRunFile,
  printTransactionFile,
  submitSigned,
  withBroadcast,
} from '../../client/submit.ts';
import { Command } from '../../command.ts';
import { confirmSigning, note } from '../../terminal/terminal.ts';
import { batchCommand } from './batch-command.ts';
import { describeTransaction } from './describe.ts';
import { readTransaction } from './read-file.ts';

interface SignFlags extends CommonFlags, ReviewFlags {
  networkId?: string;
  bech32: boolean;
  yes: boolean;
}

export function txCommand(): Command {
  return new Command('tx')
    .description('Sign a transaction offline, broadcast it, or combine several')
    .examples(
      'potoroo account send FROM_ADDRESS bob 1.5pokt --generate-only > unsigned.json',
      'potoroo tx sign unsigned.json > signed.json        on the machine with the key',
      'potoroo tx broadcast signed.json --wait',
    )
    .addCommand(signCommand())
    .addCommand(broadcastCommand())
    .addCommand(batchCommand());
}

function signCommand(): Command {
  return withReview(withKeys(new Command('sign')))
    .description('Show a transaction, sign it after confirmation, and print the signed file. Needs no network')
    .argument('<file>', 'file written by --generate-only')
    .argument('[key]', "key name, address, or path of a key file (default: the key of the transaction's signer)")
    .option('--dir <directory>', 'use the account keys of this local network')
    .option('--password-file <file>', 'file with the key password on its first line')
    .option('--network-id <id>', 'refuse a transaction for any other network')
    .addOption(tokenOption())
    .option('--bech32', 'also show the addresses in Bech32', false)
    .option('--yes', 'do not ask for confirmation', false)
    .jsonOption('print the signed file on one line')
    .examples('potoroo tx sign unsigned.json > signed.json')
    .action(signFile);
}

function broadcastCommand(): Command {
  return withBroadcast(new Command('broadcast'))
    .description('Submit a signed transaction. Submitting it again is harmless')
    .argument('<file>', 'file written by `potoroo tx sign`; with --dry-run, also an unsigned one')
    .examples('potoroo tx broadcast signed.json --wait', 'potoroo tx broadcast unsigned.json --dry-run')
    .action(async (file: string, flags: BroadcastFlags) => {
      const transaction = readTransaction(file);
      if (flags.dryRun) return dryRunFile(transaction, flags);
      if (!isSigned(transaction)) throw invalidFile(`${file} is not signed. Sign it with \`potoroo tx sign\``);
      await submitSigned(transaction, flags);
    });
}

async function signFile(file: string, given: string | undefined, flags: SignFlags): Promise<void> {
  const transaction = readTransaction(file);
  if (isSigned(transaction)) throw invalidFile(`${file} is already signed. Send it with \`potoroo tx broadcast\``);
  if (transaction.signsText)
    throw invalidFile(`${file} is for a wallet that signs text. To sign here, generate it with --generate-only`);
  const { networkId } = transaction;
  // A transaction without a network and an expiry could be replayed anywhere, at any time.
  if (networkId === '') throw invalidFile(`${file} names no network. Generate it with --generate-only`);
  if (networkId !== (flags.networkId ?? networkId))
    throw invalidFile(
      `${file} is for the network ${networkId}, not ${flags.networkId}. Generate it with a node of that network`,
    );
  const wanted = given ?? signerAddress(transaction);
  checkSigner(transaction, (await findSender(wanted, flags)).address);
  await learnTokenOffline(flags, networkId);
  const lines = describeTransaction(transaction);
  note(flags.bech32 ? withBech32(lines, await localAddressPrefix(flags)) : lines);
  const sign = await reviewOffline(transaction.message, { ...flags, networkId });
  const key = await openKey(wanted, flags);
  await confirmSigning('Sign this transaction?', flags);
  printTransactionFile(await sign(transaction, key), flags.json);
}

/** Adds the Bech32 form to each row whose value is an address of this chain. */
function withBech32(lines: readonly string[], prefix: string): string[] {
  return lines.map((line) => {
    const [, name, address] = /^(\S+) +([0-9a-f]{40})$/.exec(line) ?? [];
    const isAddress = address !== undefined && !/(?:memo|nonce|receiver|name|title|_id)$/.test(name!);
    return isAddress ? `${line}  ${toBech32(address, prefix)}` : line;
  });
}
