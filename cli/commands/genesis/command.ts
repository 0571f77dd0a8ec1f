import { existsSync } from 'node:fs';
import { Option } from 'commander';
import { formatTokens, parseTokens } from '#api/text/amounts.ts';
import { SAFE_EPOCH_BLOCKS } from '#chain/consensus/epochs.ts';
import type { VoteWeight } from '#chain/consensus/validators.ts';
import { VALIDATOR_ALLOW_LIST } from '#chain/consensus/voting-rules.ts';
import { convertIfBech32, DEFAULT_ADDRESS_PREFIX, normalizeAddress } from '#chain/encoding/address-text.ts';
import { normalizeHex, toHex } from '#chain/encoding/hex.ts';
import type { FullGenesis } from '#chain/genesis/genesis.ts';
import { FEATURES, hasRule, LATEST_VERSION } from '#chain/governance/versions.ts';
import { genesisActor } from '#config/devnet.ts';
import { parseGenesisFile } from '#config/genesis-file.ts';
import { networkParams, RECOMMENDED_STAKE } from '#config/network-params.ts';
import { addressOfKey } from '#sdk/client/signer.ts';
import { addressPrefixOption, defaultHome } from '../../client/resolve-node.ts';
import { type ReviewFlags, withReview } from '../../client/review/options.ts';
import { refuseHazards } from '../../client/review/refuse-hazards.ts';
import { slashWarning } from '../../client/slash-warning.ts';
import { Command } from '../../command.ts';
import { collect } from '../../terminal/arguments.ts';
import { note, usageError } from '../../terminal/terminal.ts';
import { ownerParams, protocolVersionOption } from '../init/network-params.ts';
import { buildCommand } from './build-command.ts';
import { allowListRisk } from './control.ts';
import { feeWarnings } from './custody.ts';
import { exportCommand } from './export-command.ts';
import { founderCommand } from './founder-command.ts';
import { withAddresses, withoutNames } from './key-names.ts';
import { DEFAULT_OWNER_DELAY, parseGenesisOwner } from './owner.ts';
import { relaunchCommand } from './relaunch/command.ts';
import { findWrittenHazards, inOption, readOwnAddresses, type WrittenAddress } from './review/addresses.ts';
import { feeRisk, findGenesisHazards } from './review/genesis-hazards.ts';
import { toHazards } from './review/hazard.ts';
import { paramWarnings } from './review/params.ts';
import { fileExistsError, writeGenesisFile } from './write-file.ts';

interface Flags extends ReviewFlags {
  chainId: string;
  addressPrefix?: string;
  validator: string[];
  account: string[];
  stake?: string;
  voteWeight: VoteWeight;
  validatorAllowList?: string;
  epochBlocks?: string;
  owner?: string;
  ownerDelay?: string;
  protocolVersion: string;
  feature?: string[];
}

const REQUIRED = ['chain-id', 'validator', 'account'];
const SIGNERS_OWN_STAKES =
  'warning: each signing key owns its stake, which is lost or stolen with a file on the server. For a real network, use `potoroo genesis founder` (docs/network/launch.md).';

export function genesisCommand(): Command {
  return withReview(new Command('genesis'))
    .description('Create the genesis file of a new network, with its first validators and funded accounts')
    .argument('<file>', 'output file; must not exist')
    .option('--chain-id <id>', 'unique ID of the network (required)')
    .addOption(addressPrefixOption(DEFAULT_ADDRESS_PREFIX))
    .option('--validator <key@host:port>', 'public key and P2P address of a validator; repeatable (required)', collect)
    .option(
      '--account <address=amount>',
      'account and its balance, such as ADDRESS=1000pokt; repeatable (required)',
      collect,
    )
    .option(
      '--stake <amount>',
      `stake of each validator, such as 20000pokt (default: ${formatTokens(RECOMMENDED_STAKE)})`,
    )
    .addOption(
      new Option(
        '--vote-weight <weight>',
        'what a vote weighs: the stake, or one per validator, which also restricts who can validate',
      )
        .choices(['stake', 'validator'])
        .default('stake'),
    )
    .option(
      '--validator-allow-list <addresses>',
      'only these comma-separated addresses and the first validators can validate (default: anyone; with --vote-weight validator: the first validators)',
    )
    .option(
      '--epoch-blocks <blocks>',
      `length of an epoch; a new validator leads after one or two, but shorter ones are less fair (default: ${SAFE_EPOCH_BLOCKS})`,
    )
    .option(
      '--owner <address>',
      'who governs the network and owns every parameter: a new group as THRESHOLD/ADDRESS,ADDRESS,… (recommended), "referendum" for votes by stake, or one address. A network without one is a hazard',
    )
    .option(
      '--owner-delay <blocks>',
      `blocks between the approval and the execution of that group's proposals (default: ${DEFAULT_OWNER_DELAY})`,
    )
    .addOption(protocolVersionOption().default(String(LATEST_VERSION)))
    .option(
      '--feature <name>',
      `feature that is on from the start (${Object.keys(FEATURES).join(', ')}); repeatable`,
      collect,
    )
    .jsonOption()
    .addHelpText(
      'after',
      `
For a real network, use \`genesis founder\` and \`genesis build\`: see docs/network/launch.md. The options above suit a
test network, because they make each validator's signing key the owner of its stake.

In each validator's home, \`potoroo keys create --name validator\` prints a public key and its address. Give every node
the same file with \`potoroo init --genesis\`.
The parameters suit a real network: see docs/reference/parameters.md. You can edit them, the block interval and the
leader election in the file before the first node starts: see docs/reference/genesis.md.

Example:
  $ potoroo genesis genesis.json --chain-id example-1 --account ADDRESS=1000000pokt --owner 2/ADDRESS1,ADDRESS2,ADDRESS3 \\
      --validator KEY1@node1.example.org:42069 --validator KEY2@node2.example.org:42069
`,
    )
    .action(async (file: string, flags: Flags, self: Command) => {
      requireOptions(self);
      // The keys of a local network are unencrypted, so a name never means one of them.
      const target = { home: defaultHome() };
      const account = await Promise.all(flags.account.map((text) => withoutNames(text, target)));
      await write(file, await withAddresses({ ...flags, account }, ['owner', 'validatorAllowList'], target));
    })
    .addCommand(founderCommand())
    .addCommand(buildCommand())
    .addCommand(relaunchCommand())
    .addCommand(exportCommand());
}

/** Commander would demand required options of the subcommand too. */
function requireOptions(command: Command): void {
  for (const option of command.options) {
    if (!REQUIRED.includes(option.name()) || command.getOptionValue(option.attributeName()) !== undefined) continue;
    command.error(`error: required option '${option.flags}' not specified`);
  }
}

async function write(file: string, flags: Flags): Promise<void> {
  if (existsSync(file)) throw fileExistsError(file);
  const { chainId, validator, account, stake, protocolVersion, feature, json } = flags;
  const version = Number(protocolVersion);
  const prefix = flags.addressPrefix ?? DEFAULT_ADDRESS_PREFIX;
  const owner = parseGenesisOwner(flags, version, prefix);
  const entries = {
    genesis_time: new Date().toISOString(),
    chain_id: chainId,
    address_prefix: prefix,
    relays_from_height: 0,
    protocol_version: version,
    features: feature,
    vote_weight: flags.voteWeight,
    params: {
      ...networkParams(version),
      ...ownerParams(owner.address),
      ...allowListParam(flags, prefix),
      validator_epoch_blocks: flags.epochBlocks,
    },
    groups: owner.groups,
    accounts: account.map((text) => {
      const [, address, amount] = /^([^=]+)=(.+)$/.exec(text) ?? [];
      if (address === undefined)
        throw usageError(`--account must be address=amount, such as ADDRESS=1000pokt, not "${text}"`);
      return { address: convertIfBech32(address, prefix), amount: String(parseTokens(amount!)) };
    }),
    validators: validator.map((text) => {
      const { publicKey, serviceUrl } = parseValidator(text);
      return genesisActor(publicKey, serviceUrl, String(stake === undefined ? RECOMMENDED_STAKE : parseTokens(stake)));
    }),
  };
  // Parsing validates the entries, and serializing writes out every default.
  const genesis = parseGenesisFile(JSON.stringify(entries), file);
  await review(genesis, flags);
  writeGenesisFile(file, genesis, json, owner.groups.length === 0 ? {} : { owner: owner.address });
}

/** @throws as refuseHazards */
async function review(genesis: FullGenesis, flags: Flags): Promise<void> {
  const balances = new Map(genesis.accounts.map(({ address, amount }) => [toHex(address), amount]));
  note([
    SIGNERS_OWN_STAKES,
    ...feeWarnings(genesis, balances, String, 'Fund each with --account'),
    ...paramWarnings(genesis),
    ...[slashWarning(genesis.validators[0]!.stakedAmount, genesis.params) ?? []].flat(),
  ]);
  const written = addressesIn(flags, genesis.addressPrefix);
  const hazards = [
    ...findWrittenHazards(written, { genesis, ownAddresses: await readOwnAddresses(written, {}) }),
    ...findGenesisHazards(genesis),
    ...toHazards([allowListRisk(genesis), feeRisk(genesis, balances.values())]),
  ];
  await refuseHazards(hazards, flags, genesis.addressPrefix);
}

/** An account is no payment to a validator, because here a signing key owns its stake, and needs funds. */
function addressesIn({ account, owner = '', validatorAllowList = '' }: Flags, prefix: string): WrittenAddress[] {
  const options = {
    '--account': account.map((text) => text.split('=')[0]!),
    '--owner': owner === 'referendum' ? [] : owner.split('/').at(-1)!.split(','),
    '--validator-allow-list': validatorAllowList.split(','),
  };
  return Object.entries(options).flatMap(([option, texts]) =>
    texts.filter(Boolean).map((text) => inOption(option, text, normalizeAddress(text, prefix))),
  );
}

function parseValidator(text: string): { publicKey: string; serviceUrl: string } {
  const [, key = '', serviceUrl] = /^([^@]+)@(.+)$/.exec(text) ?? [];
  if (/^[0-9a-f]{64}$/.test(normalizeHex(key)) && serviceUrl !== undefined)
    return { publicKey: normalizeHex(key), serviceUrl };
  throw usageError(`--validator must be a public key of 64 hex digits, @ and host:port, not "${text}"`);
}

/** One vote per validator comes with an allow list wherever the protocol version has one. */
function allowListParam({ validator, voteWeight, validatorAllowList, protocolVersion }: Flags, prefix: string): object {
  if (!hasRule(Number(protocolVersion), 'governedVoting')) {
    if (validatorAllowList === undefined) return {};
    throw usageError('--validator-allow-list needs protocol version 4 or later');
  }
  if (voteWeight === 'stake' && validatorAllowList === undefined) return {};
  const first = validator.map((text) => addressOfKey(parseValidator(text).publicKey));
  const others = (validatorAllowList ?? '').split(',').map((one) => convertIfBech32(one.trim(), prefix));
  return { [VALIDATOR_ALLOW_LIST]: [...first, ...others].join(',') };
}
