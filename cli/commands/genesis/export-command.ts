import { Command } from 'commander';
import { toHex } from '../../../actors/pocket/chain/encoding/hex.ts';
import { exportGenesis } from '../../../actors/pocket/chain/genesis/export-genesis.ts';
import { parseHeightArgument, type TargetFlags, withHeight, withNode } from '../../client/resolve-node.ts';
import { note, usageError } from '../../terminal/terminal.ts';
import { parseOwner } from '../init/network-params.ts';
import { writeGenesisFile } from './write-file.ts';

/** A million accounts take about a minute. */
const LIMIT_MS = 3_600_000;

interface Flags extends TargetFlags {
  height?: string;
  chainId?: string;
  owner?: string;
  json: boolean;
}

export function exportCommand(): Command {
  return withHeight(withNode(new Command('export')))
    .description("Create the genesis file of a new chain from a node's state; safe while the node runs")
    .argument('<file>', 'output file; must not exist')
    .option('--chain-id <id>', 'ID of the new chain, different from the old one (required)')
    .option('--owner <address>', 'address that replaces all owners (default: keep them)')
    .option('--json', 'print JSON', false)
    .addHelpText(
      'after',
      `
The supply stays the same. Open claims return to their applications, and unstaking actors are paid out. Every node
writes the same file for the same height. See docs/operate/upgrades.md.

Example:
  $ potoroo genesis export genesis-2.json --home ./node --height 1200000 --chain-id example-2
`,
    )
    .action((file: string, _flags: unknown, self: Command) =>
      // `genesis` has some of the same options, and consumes them.
      exportFile(file, self.optsWithGlobals<Flags>()),
    );
}

async function exportFile(
  file: string,
  { height: wanted, chainId, owner: given, json, ...place }: Flags,
): Promise<void> {
  if (chainId === undefined) throw usageError('--chain-id is required: the ID of the new chain');
  const [at, owner] = [BigInt(parseHeightArgument(wanted)), given === undefined ? undefined : parseOwner(given)];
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
    const refunded = state.claims.reduce((sum, { amount }) => sum + amount, 0n);
    if (refunded > 0n) note(`Open claims of ${refunded} uPOKT return to their applications and are not paid.`);
    const exported = exportGenesis(genesis, state, { networkId: chainId, owner });
    const supply = [...exported.accounts, ...exported.pools].reduce((sum, { amount }) => sum + amount, 0n);
    writeGenesisFile(file, exported, json, {
      height: Number(height),
      block_hash: toHex(blockHash),
      supply: String(supply),
    });
  });
}
