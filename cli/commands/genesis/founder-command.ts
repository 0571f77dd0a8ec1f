import { existsSync, writeFileSync } from 'node:fs';
import { formatTokens, parseTokens, parseUnit, splitUnit, tokenName } from '#api/text/amounts.ts';
import { looksLikeBech32, toBech32 } from '#chain/encoding/address-text.ts';
import { homeLayout } from '#config/home-layout.ts';
import { RECOMMENDED_STAKE } from '#config/network-params.ts';
import { CodedError, hasCode, toErrorRecord } from '#runtime/errors.ts';
import { addressText } from '../../client/address.ts';
import { tokenOption } from '../../client/amount.ts';
import { learnTokenOffline } from '../../client/network/token.ts';
import {
  addressPrefixOption,
  type CommonFlags,
  defaultHome,
  localAddressPrefix,
  withHome,
} from '../../client/resolve-node.ts';
import { type ReviewFlags, withReview } from '../../client/review/options.ts';
import { refuseHazards } from '../../client/review/refuse-hazards.ts';
import { Command } from '../../command.ts';
import { formatFields } from '../../terminal/columns.ts';
import { note, print, printJson, usageError } from '../../terminal/terminal.ts';
import { ensureValidatorKey, parseKeyProtection } from '../init/validator-key.ts';
import { parseCommission } from '../staking/commission.ts';
import { formatEntry, parseEndpoint, parseName, profileText } from './network-file/founders.ts';
import { parseKeyAddress } from './network-file/values.ts';
import { ownOptions } from './parent-options.ts';
import { findWrittenHazards, inOption, readOwnAddresses } from './review/addresses.ts';

interface Flags extends CommonFlags, ReviewFlags {
  name: string;
  website?: string;
  commission: number;
  stake?: string;
  output: string;
  announce: string;
  unencrypted: boolean;
}

export function founderCommand(): Command {
  return withReview(withHome(new Command('founder')))
    .description("Create a founder's validator key, and its public entry for a network file")
    .argument('<file>', 'the entry to write; must not exist')
    .requiredOption('--name <text>', 'name of the validator, at most 64 bytes (required)')
    .requiredOption(
      '--output <address>',
      'Bech32 address that owns the stake and gets the rewards; keep its key off the server (required)',
    )
    .requiredOption('--announce <host>', 'public host or host:port of the node, or of its sentry (required)')
    .requiredOption(
      '--commission <percent>',
      "the validator's part of its delegators' rewards, such as 7.5% (required)",
      parseCommission,
    )
    .option('--stake <amount>', `stake, such as 1000000pokt (default: ${formatTokens(RECOMMENDED_STAKE)})`)
    .option('--website <url>', 'https://…')
    .addOption(addressPrefixOption())
    .addOption(tokenOption())
    .option('--password-file <file>', 'file with the password of the validator key')
    .option('--unencrypted', 'store the validator key unencrypted', false)
    .jsonOption()
    .notes(
      'Run it in the home that will sign blocks, because a copy of the key waits for `potoroo signer accept`.\nIf the home already has keys/validator.json, that key is used.',
    )
    .examples(
      'potoroo genesis founder acme.yaml --name Acme --output ADDRESS --announce node.example.org --stake 1000000pokt --commission 10% --password-file ./secret',
    )
    .action((file: string, _flags: unknown, self: Command) => writeEntry(file, ownOptions<Flags>(self)));
}

async function writeEntry(file: string, flags: Flags): Promise<void> {
  if (existsSync(file)) throw usageError(`${file} already exists. Edit it, or move it aside first`);
  const layout = homeLayout(flags.home ?? defaultHome());
  const target = { ...flags, home: layout.home };
  const protection = parseKeyProtection(flags);
  const prefix = await localAddressPrefix(target);
  await learnTokenOffline(target);
  const given = await addressText(flags.output, target);
  const output = parseOption('--output', given, (text) => parseKeyAddress(text, prefix));
  const announce = parseOption('--announce', flags.announce, parseEndpoint);
  const stake = flags.stake === undefined ? RECOMMENDED_STAKE : parseStake(flags.stake);
  const profile = {
    name: parseOption('--name', flags.name, parseName),
    website: parseOption('--website', flags.website ?? '', profileText('website')),
    commission: flags.commission,
  };
  const uses = [inOption('--output', given, output)];
  const ownAddresses = await readOwnAddresses(uses, target);
  await refuseHazards(
    findWrittenHazards(uses, { genesis: { groups: [], validators: [] }, ownAddresses }),
    flags,
    prefix,
  );
  const { address, publicKey, path } = await ensureValidatorKey(layout, protection);
  if (output === address)
    throw usageError('--output is the validator key, so the stake would be lost with the server. Name another key');
  // A checksum that is added here would hide an earlier mistake from `genesis build`.
  const written = looksLikeBech32(given) || ownAddresses.includes(output) ? toBech32(output, prefix) : given;
  writeFileSync(file, formatEntry({ address, publicKey, output: written, announce, stake, profile }), { flag: 'wx' });
  const made = { file, validator: address, key_file: path, output, announce };
  if (flags.json) printJson({ ...made, stake: String(stake), public_key: publicKey });
  else print(formatFields({ ...made, stake: formatTokens(stake) }, 9));
  note(`Send ${file} to the other founders. It holds no secret.`);
}

/** @throws AMOUNT_INVALID */
function parseStake(text: string): bigint {
  const { unit } = splitUnit(text);
  if (unit === '' || parseUnit(unit) !== undefined) return parseTokens(text);
  const problem = `--stake is in ${unit}, but the token is ${tokenName()}. If yours has another name, pass it as --token`;
  throw new CodedError('AMOUNT_INVALID', problem);
}

/** Reads an option as the network file reads the same value. @throws USAGE, ADDRESS_INVALID */
function parseOption<T>(option: string, text: string, parse: (text: string) => T): T {
  try {
    return parse(text);
  } catch (error) {
    throw hasCode(error, 'NETWORK_FILE_INVALID')
      ? usageError(`${option} is invalid: ${toErrorRecord(error).message}`)
      : error;
  }
}
