import { Command } from 'commander';
import { equalBytes, toHex } from '../../../actors/pocket/chain/encoding/hex.ts';
import { type ExportedState, exportGenesis } from '../../../actors/pocket/chain/genesis/export-genesis.ts';
import { genesisValidators } from '../../../actors/pocket/chain/genesis/genesis.ts';
import { IBC_PARAMS } from '../../../actors/pocket/chain/state/params.ts';
import { POOL_IBC_ESCROW } from '../../../actors/pocket/chain/state/pools.ts';
import {
  parseAddressArgument,
  parseHeightArgument,
  type TargetFlags,
  withHeight,
  withNode,
} from '../../client/resolve-node.ts';
import { note, usageError } from '../../terminal/terminal.ts';
import { parseOwner } from '../init/network-params.ts';
import { writeGenesisFile } from './write-file.ts';

/** A million accounts take about a minute. */
const LIMIT_MS = 3_600_000;

interface Flags extends TargetFlags {
  height?: string;
  chainId?: string;
  owner?: string;
  validators?: string;
  json: boolean;
}

export function exportCommand(): Command {
  return withHeight(withNode(new Command('export')))
    .description("Create the genesis file of a new chain from a node's state; safe while the node runs")
    .argument('<file>', 'output file; must not exist')
    .option('--chain-id <id>', 'ID of the new chain, different from the old one (required)')
    .option('--owner <address>', 'address that replaces all owners (default: keep them)')
    .option(
      '--validators <addresses>',
      'comma-separated validators that stay active; all others are paused (default: no change)',
    )
    .option('--json', 'print JSON', false)
    .addHelpText(
      'after',
      `
The supply of uPOKT stays the same. Open claims return to their applications, and unstaking actors are paid out.
IBC channels and vouchers are dropped, and escrowed uPOKT goes to the DAO. Every node
writes the same file for the same height. See docs/operate/upgrades.md.

Examples:
  $ potoroo genesis export genesis-2.json --home ./node --height 1200000 --chain-id example-2
  $ potoroo genesis export genesis-2.json --home ./node --chain-id example-2 --validators 5e9c4ab5ae2e2d4f3dbb0f1e0a83d0e4c1a3f7aa
`,
    )
    .action((file: string, _flags: unknown, self: Command) =>
      // `genesis` has some of the same options, and consumes them.
      exportFile(file, self.optsWithGlobals<Flags>()),
    );
}

async function exportFile(
  file: string,
  { height: wanted, chainId, owner: given, validators: named, json, ...place }: Flags,
): Promise<void> {
  if (chainId === undefined) throw usageError('--chain-id is required: the ID of the new chain');
  const [at, owner] = [BigInt(parseHeightArgument(wanted)), given === undefined ? undefined : parseOwner(given)];
  const validators = named?.split(',').map((text) => toHex(parseAddressArgument(text.trim())));
  const [{ withChain }, { exportState }] = await Promise.all([
    import('../../chain/home-chain.ts'),
    import('../../../actors/pocket/persistence/io/export-state.ts'),
  ]);
  await withChain({ ...place, mayRun: true }, async ({ database, genesis }) => {
    if (chainId === genesis.networkId) {
      throw usageError(
        `--chain-id must differ from ${chainId}, or transactions and votes of the old chain could be replayed`,
      );
    }
    note('Reading the state…');
    const { height, blockHash, state } = await database.transaction(
      Number.POSITIVE_INFINITY,
      (tx) => exportState(tx, at),
      LIMIT_MS,
    );
    noteLosses(state);
    const exported = exportGenesis(genesis, state, { networkId: chainId, owner, validators });
    const { list } = genesisValidators(exported);
    note('The new chain starts when more than two thirds of this voting power is online:');
    for (const { address, power } of list) note(`  ${toHex(address)}  ${power}`);
    const supply = [...exported.accounts, ...exported.pools].reduce((sum, { amount }) => sum + amount, 0n);
    writeGenesisFile(file, exported, json, {
      height: Number(height),
      block_hash: toHex(blockHash),
      supply: String(supply),
      validators: list.map(({ address }) => toHex(address)),
    });
  });
}

function noteLosses({ claims, pools, params }: ExportedState): void {
  const refunded = claims.reduce((sum, { amount }) => sum + amount, 0n);
  if (refunded > 0n) note(`Open claims of ${refunded} uPOKT return to their applications and are not paid.`);
  if (![...IBC_PARAMS.keys()].some((name) => params.has(name))) return;
  const escrowed = pools.find(({ address }) => equalBytes(address, POOL_IBC_ESCROW))?.amount ?? 0n;
  note(
    `warning: all IBC clients, channels, open packets and vouchers are dropped, and the escrow of ${escrowed} uPOKT goes to the DAO.`,
  );
  note('To compensate the holders of vouchers, keep the result of `select * from v_vouchers` on this node.');
}
