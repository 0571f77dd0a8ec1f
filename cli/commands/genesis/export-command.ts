import { existsSync, renameSync, rmSync } from 'node:fs';
import type { ExportedChain } from '#actors/pocket/persistence/io/genesis/export-chain.ts';
import { setTokenName, withTokenName } from '#api/text/amounts.ts';
import { allowListInForce } from '#chain/consensus/voting-rules.ts';
import { normalizeAddress } from '#chain/encoding/address-text.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { hasHadIbc } from '#chain/genesis/export-genesis.ts';
import { genesisValidators } from '#chain/genesis/genesis.ts';
import { genesisStatePath } from '#config/home-layout.ts';
import { type CommonFlags, parseHeightArgument, withHeight, withNode } from '../../client/resolve-node.ts';
import { type ReviewFlags, withReview } from '../../client/review/options.ts';
import { refuseHazards } from '../../client/review/refuse-hazards.ts';
import { Command } from '../../command.ts';
import { note, usageError } from '../../terminal/terminal.ts';
import { warnOfGenesisParams } from '../config/genesis-warnings.ts';
import { protocolVersionOption } from '../init/network-params.ts';
import { refuseInheritedReferenda } from './control.ts';
import { withAddresses } from './key-names.ts';
import { parseOwnerAddress } from './owner.ts';
import { inOption, readOwnAddresses } from './review/addresses.ts';
import { reviewExport } from './review/export-review.ts';
import { fileExistsError, writeGenesisFile } from './write-file.ts';

/** A million accounts take about a minute. */
const LIMIT_MS = 3_600_000;

const LIST_IS_NEW = 'Only the validators of validator_allow_list can validate, until governance changes that list.';

interface Flags extends CommonFlags, ReviewFlags {
  height?: string;
  chainId?: string;
  owner?: string;
  validators?: string;
  validatorAllowList?: string;
  protocolVersion: string;
  epochBlocks?: string;
  split: boolean;
}

export function exportCommand(): Command {
  return withReview(withHeight(withNode(new Command('export'))))
    .description("Create the genesis file of a new chain from a node's state; safe while the node runs")
    .argument('<file>', 'output file; must not exist')
    .option(
      '--chain-id <id>',
      'ID of the new chain, different from the old one; with IBC, it ends in a higher number (required)',
    )
    .option(
      '--owner <address>',
      'address that replaces all owners, "referendum" for votes by stake, or "keep" (default: keep; required if referenda own anything and validators are kept out)',
    )
    .option(
      '--validators <addresses>',
      'comma-separated validators that stay active; all others are paused, and an allow list keeps them out (default: no change)',
    )
    .option(
      '--validator-allow-list <addresses>',
      'only these comma-separated addresses and those of --validators can validate; all others are paused and cannot unpause. "keep" lets omitted validators return (default: the list in force, without them)',
    )
    .addOption(protocolVersionOption())
    .option('--split', 'put the state into a second file even if it is small', false)
    .jsonOption()
    .notes(`
Open claims return to their applications, and deposits to their submitters. Unstaking actors and unbonding
delegations are paid out. The supply stays the same, apart from unbonding tokens that were slashed.
Delegations, groups, IBC channels and vouchers are kept, and the command lists what it drops. A state above 16 MiB
goes into a second file, NAME.state.jsonl, which must stay beside NAME.json. Every node writes the same files for
the same height. See docs/network/restart.md.
`)
    .examples(
      'potoroo genesis export genesis-2.json --home ./node --height 1200000 --chain-id example-2',
      'potoroo genesis export genesis-2.json --home ./node --chain-id example-2 --validators VALIDATOR1,VALIDATOR2',
    )
    .action(async (file: string, _flags: unknown, self: Command) => {
      // `genesis` has some of the same options, and consumes them.
      const flags = self.optsWithGlobals<Flags>();
      await exportFile(file, await withAddresses(flags, ['owner', 'validators', 'validatorAllowList'], flags));
    });
}

async function exportFile(file: string, flags: Flags): Promise<void> {
  const { height: wanted, chainId, owner: given, validators: named, validatorAllowList, protocolVersion } = flags;
  if (chainId === undefined) throw usageError('--chain-id is required: the ID of the new chain');
  if (flags.addressPrefix !== undefined) throw usageError('an export keeps the address prefix. Omit --address-prefix');
  if (flags.epochBlocks !== undefined) throw usageError('an export keeps the parameters. Omit --epoch-blocks');
  const at = BigInt(parseHeightArgument(wanted) ?? 0);
  const statePath = genesisStatePath(file);
  for (const path of [file, statePath]) if (existsSync(path)) throw fileExistsError(path);
  const [{ withChain }, { exportChain }] = await Promise.all([
    import('../../chain/home-chain.ts'),
    import('#actors/pocket/persistence/io/genesis/export-chain.ts'),
  ]);
  await withChain({ ...flags, mayRun: true }, async ({ database, genesis }) => {
    setTokenName(genesis.token);
    if (chainId === genesis.networkId) {
      throw usageError(
        `--chain-id must differ from ${chainId}, or transactions and votes of the old chain could be replayed`,
      );
    }
    const owner =
      given === undefined || given === 'keep'
        ? undefined
        : parseOwnerAddress(given, Number(protocolVersion), genesis.addressPrefix);
    const read = (option: string, list: string | undefined) =>
      list?.split(',').map((text) => inOption(option, text, normalizeAddress(text, genesis.addressPrefix)));
    const validators = read('--validators', named)?.map(({ address }) => address);
    const listed = read('--validator-allow-list', validatorAllowList === 'keep' ? undefined : validatorAllowList);
    const written = [...(owner === undefined ? [] : [inOption('--owner', given!, owner)]), ...(listed ?? [])];
    note('Reading the state…');
    const partial = `${statePath}.${process.pid}.partial`;
    const options = {
      networkId: chainId,
      owner,
      validators,
      allowList: listed?.map(({ address }) => address),
      excludesOmitted: validatorAllowList === undefined,
      version: Number(protocolVersion),
      height: at,
      statePath: partial,
      isSplit: flags.split,
    };
    try {
      const exported = await database.transaction(
        Number.POSITIVE_INFINITY,
        (tx) => exportChain(tx, genesis, options),
        LIMIT_MS,
      );
      const isListNew = allowListInForce(exported.genesis.params) !== allowListInForce(exported.oldParams);
      if (given === undefined && (listed || isListNew)) refuseInheritedReferenda(exported.genesis);
      const { hazards, warnings } = reviewExport(exported, {
        owner,
        selectsValidators: (validators ?? listed) !== undefined,
        written,
        ownAddresses: await readOwnAddresses(written, flags),
      });
      note(warnings);
      warnOfGenesisParams(exported.genesis);
      await refuseHazards(hazards, flags, genesis.addressPrefix);
      if (exported.genesis.stateFile !== null) renameSync(partial, statePath);
      if (isListNew) note(LIST_IS_NEW);
      writeAndReport(file, exported, flags.json);
    } finally {
      rmSync(partial, { force: true });
    }
  });
}

function writeAndReport(
  file: string,
  { genesis, height, blockHash, supply, dropped }: ExportedChain,
  json: boolean,
): void {
  note('The new chain does not have:');
  for (const line of dropped) note(`  ${withTokenName(line)}`);
  if (hasHadIbc(genesis.params)) {
    note(
      'IBC channels, open packets, escrows and vouchers are kept. Each other chain must recover its client of this one.',
    );
  }
  const { list } = genesisValidators(genesis);
  note('The new chain starts when more than two thirds of this voting power is online:');
  for (const { address, power } of list) note(`  ${toHex(address)}  ${power}`);
  writeGenesisFile(file, genesis, json, {
    ...(genesis.stateFile && { state_file: genesisStatePath(file) }),
    height: Number(height),
    block_hash: toHex(blockHash),
    supply: String(supply),
    validators: list.map(({ address }) => toHex(address)),
    ...(json && { dropped }),
  });
}
