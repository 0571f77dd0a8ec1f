import { dirname, isAbsolute, relative } from 'node:path';
import { CHAIN_NAME, GAS_PRICE } from '#actors/pocket/ibc-relayer/config.ts';
import { readCredentials } from '#actors/pocket/ibc-relayer/io/credentials.ts';
import { updateIbcConfig } from '#config/ibc.ts';
import { readKeyInfo } from '#keys/keystore.ts';
import { CodedError } from '#runtime/errors.ts';
import { Command } from '../../command.ts';
import { collect } from '../../terminal/arguments.ts';
import { print, printJson, usageError } from '../../terminal/terminal.ts';
import { type ConfigFlags, matching, parsePrefix, withConfig } from './options.ts';

interface Flags extends ConfigFlags {
  keyFile: string;
  passwordFile?: string;
  gasPrice?: string;
  maxGasPrice?: string;
  addressPrefix?: string;
  loginFile?: string;
  headersFile?: string;
  fallbackUrl?: string[];
}

const parseGasPrice = matching(GAS_PRICE, 'an amount and a denomination, such as 0.025uatom');

export function addChainCommand(): Command {
  return withConfig(new Command('add-chain'))
    .description('Add a chain to ibc.json, and create the file if necessary')
    .argument('<name>', 'name of the chain in other commands', matching(CHAIN_NAME, 'up to 64 letters, digits or ._-'))
    .argument('<url>', "a Potoroo node's HTTP API, or a Cosmos node's CometBFT RPC")
    .requiredOption('--key-file <file>', 'key of the account that pays the fees on this chain')
    .option('--password-file <file>', 'file with the key password on its first line')
    .option('--fallback-url <url>', 'another node of the same chain; can be repeated', collect)
    .option('--gas-price <price>', 'fee per unit of gas; marks the chain as a Cosmos chain', parseGasPrice)
    .option('--max-gas-price <price>', "follow the chain's minimum gas price up to this", parseGasPrice)
    .option('--address-prefix <prefix>', 'Bech32 prefix on a Cosmos chain (default: cosmos)', parsePrefix)
    .option('--login-file <file>', 'file with user:password for the URL of a Cosmos chain; not sent to fallbacks')
    .option('--headers-file <file>', 'likewise, a file with a "Name: value" on each line, such as an API key')
    .examples(
      'potoroo ibc add-chain pocket http://127.0.0.1:50832 --key-file relayer.json --password-file ./secret',
      'potoroo ibc add-chain hub http://127.0.0.1:26657 --key-file hub.json --password-file ./secret --gas-price 0.025uatom',
      'potoroo ibc add-chain hub https://rpc.example.com --headers-file ./hub.headers --key-file hub.json --gas-price 0.025uatom',
    )
    .action(addChain);
}

async function addChain(name: string, url: string, flags: Flags): Promise<void> {
  const { config: file, keyFile, passwordFile, gasPrice, maxGasPrice, addressPrefix, loginFile, headersFile } = flags;
  if (gasPrice === undefined && (addressPrefix ?? maxGasPrice) !== undefined)
    throw usageError('a Cosmos chain needs --gas-price');
  if (gasPrice === undefined && (loginFile ?? headersFile) !== undefined)
    throw usageError('--login-file and --headers-file are for a Cosmos chain, which needs --gas-price');
  // A malformed URL is reported with the rest of the configuration.
  if (URL.canParse(url)) readCredentials({ url, login_file: loginFile, headers_file: headersFile });
  if ((await readKeyInfo(keyFile)).encrypted && passwordFile === undefined) {
    throw usageError(`${keyFile} is encrypted. Pass --password-file, so that the relayer can start unattended`);
  }
  const fromFile = (path: string): string => (isAbsolute(path) ? path : relative(dirname(file), path));
  const endpoint = {
    url,
    fallback_urls: flags.fallbackUrl,
    key_file: fromFile(keyFile),
    password_file: passwordFile && fromFile(passwordFile),
  };
  const chain =
    gasPrice === undefined
      ? { type: 'potoroo' as const, ...endpoint }
      : {
          type: 'cosmos' as const,
          ...endpoint,
          login_file: loginFile && fromFile(loginFile),
          headers_file: headersFile && fromFile(headersFile),
          address_prefix: addressPrefix,
          gas_price: gasPrice,
          max_gas_price: maxGasPrice,
        };
  updateIbcConfig(file, (content) => {
    if (!Object.hasOwn(content.chains, name)) return { ...content, chains: { ...content.chains, [name]: chain } };
    throw new CodedError(
      'IBC_CHAIN_EXISTS',
      `${file} already has a chain ${name}. Choose another name, or edit the file.`,
    );
  });
  if (flags.json) printJson({ name, type: chain.type, config: file });
  else print(`Added the ${gasPrice === undefined ? 'Potoroo' : 'Cosmos'} chain ${name} to ${file}.`);
}
