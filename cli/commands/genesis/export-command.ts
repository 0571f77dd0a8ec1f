import { existsSync, renameSync, rmSync } from 'node:fs';
import { genesisStatePath } from '../../../actors/home-layout.ts';
import { setTokenName, withTokenName } from '../../../actors/pocket/api/text/amounts.ts';
import { normalizeAddress } from '../../../actors/pocket/chain/encoding/address-text.ts';
import { toHex } from '../../../actors/pocket/chain/encoding/hex.ts';
import { canOmittedValidatorReturn, hasHadIbc } from '../../../actors/pocket/chain/genesis/export-genesis.ts';
import { genesisValidators } from '../../../actors/pocket/chain/genesis/genesis.ts';
import type { ExportedChain } from '../../../actors/pocket/persistence/io/genesis/export-chain.ts';
import { type CommonFlags, parseHeightArgument, withHeight, withNode } from '../../client/resolve-node.ts';
import { Command } from '../../command.ts';
import { note, usageError } from '../../terminal/terminal.ts';
import { protocolVersionOption } from '../init/network-params.ts';
import { refuseInheritedReferenda } from './control.ts';
import { withAddresses } from './key-names.ts';
import { parseOwnerAddress } from './owner.ts';
import { fileExistsError, writeGenesisFile } from './write-file.ts';

/** A million accounts take about a minute. */
const LIMIT_MS = 3_600_000;

const OMITTED_CAN_RETURN =
  'warning: an omitted validator can return: it can unpause within a few blocks, and halt the new chain too. To keep it out, export with a --validator-allow-list that does not name it.';

interface Flags extends CommonFlags {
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
  return withHeight(withNode(new Command('export')))
    .description("Create the genesis file of a new chain from a node's state; safe while the node runs")
    .argument('<file>', 'output file; must not exist')
    .option(
      '--chain-id <id>',
      'ID of the new chain, different from the old one; with IBC, it ends in a higher number (required)',
    )
    .option(
      '--owner <address>',
      'address that replaces all owners, "referendum" for votes by stake, or "keep" (default: keep; required with --validator-allow-list if referenda own anything)',
    )
    .option(
      '--validators <addresses>',
      'comma-separated validators that stay active; all others are paused (default: no change)',
    )
    .option(
      '--validator-allow-list <addresses>',
      'only these comma-separated addresses and those of --validators can validate; all others are paused and cannot unpause (default: keep the list in force)',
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

async function exportFile(
  file: string,
  {
    height: wanted,
    chainId,
    owner: given,
    validators: named,
    validatorAllowList,
    protocolVersion,
    split,
    json,
    ...target
  }: Flags,
): Promise<void> {
  if (chainId === undefined) throw usageError('--chain-id is required: the ID of the new chain');
  if (target.addressPrefix !== undefined) throw usageError('an export keeps the address prefix. Omit --address-prefix');
  if (target.epochBlocks !== undefined) throw usageError('an export keeps the parameters. Omit --epoch-blocks');
  const at = BigInt(parseHeightArgument(wanted));
  const statePath = genesisStatePath(file);
  for (const path of [file, statePath]) if (existsSync(path)) throw fileExistsError(path);
  const [{ withChain }, { exportChain }] = await Promise.all([
    import('../../chain/home-chain.ts'),
    import('../../../actors/pocket/persistence/io/genesis/export-chain.ts'),
  ]);
  await withChain({ ...target, mayRun: true }, async ({ database, genesis }) => {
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
    const [validators, allowList] = [named, validatorAllowList].map((list) =>
      list?.split(',').map((text) => normalizeAddress(text.trim(), genesis.addressPrefix)),
    );
    note('Reading the state…');
    const partial = `${statePath}.${process.pid}.partial`;
    const options = {
      networkId: chainId,
      owner,
      validators,
      allowList,
      version: Number(protocolVersion),
      height: at,
      statePath: partial,
      isSplit: split,
    };
    try {
      const exported = await database.transaction(
        Number.POSITIVE_INFINITY,
        (tx) => exportChain(tx, genesis, options),
        LIMIT_MS,
      );
      if (given === undefined && allowList) refuseInheritedReferenda(exported.genesis);
      if (exported.genesis.stateFile !== null) renameSync(partial, statePath);
      writeAndReport(file, exported, json);
      if (validators && canOmittedValidatorReturn(exported.genesis)) note(OMITTED_CAN_RETURN);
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
