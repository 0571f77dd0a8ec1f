import { existsSync } from 'node:fs';
import { InvalidArgumentError } from 'commander';
import { fromHex, toHex } from '#chain/encoding/hex.ts';
import type { HomeLayout } from '#config/home-layout.ts';
import { loadConfig } from '#config/load.ts';
import { readKeyInfo } from '#keys/keystore.ts';
import { CodedError } from '#runtime/errors.ts';
import { confirmDeletion } from '../../chain/confirm-deletion.ts';
import { type CommonFlags, withNode } from '../../client/resolve-node.ts';
import { Command } from '../../command.ts';
import { note, print, printJson } from '../../terminal/terminal.ts';

interface Flags extends CommonFlags {
  blocks: bigint;
  yes: boolean;
}

export function rollbackCommand(): Command {
  return withNode(new Command('rollback'))
    .description('Roll back the latest blocks of a stopped node; it syncs them again from its peers')
    .requiredOption('--blocks <n>', 'number of blocks to remove', blocksIn)
    .option('--yes', 'skip the confirmation: another node has the blocks', false)
    .jsonOption()
    .notes(`
The rollback is atomic, and the remaining state is checked against its state hash. Up to 200,000 transactions from the removed
blocks return to the mempool. The signer's record is not rolled back, so the validator does not sign at those heights again.
Another node must therefore still have the blocks.
`)
    .examples(
      'potoroo db check --home ./node             prints the number of blocks',
      'potoroo rollback --home ./node --blocks 10',
    )
    .action(async ({ blocks, yes, json, ...target }: Flags) => {
      const [{ withChain }, { hasQuorumAlone, rollBack }, { readExtent }] = await Promise.all([
        import('../../chain/home-chain.ts'),
        import('#actors/pocket/persistence/io/repair/rollback.ts'),
        import('#actors/pocket/persistence/io/read-chain.ts'),
      ]);
      await withChain(target, async ({ layout, database, genesis }) => {
        if (!yes && (await hasQuorumAlone(database, genesis, await signingKey(layout)))) throw soleValidator(layout);
        const { stateFrom, latest } = await database.run(Number.POSITIVE_INFINITY, readExtent);
        // A rollback that goes too far is refused below.
        if (!yes && latest - blocks >= stateFrom) {
          const consequence = 'If no other node has them, they are lost and the chain halts.';
          await confirmDeletion(layout, { from: latest - blocks + 1n, to: latest }, consequence);
        }
        const { header, hash, removedBlocks, journaled, dropped } = await rollBack(database, { blocks, genesis });
        if (dropped > 0)
          note(`${dropped} transactions from the removed blocks were dropped because the journal is full`);
        const { height } = header;
        const hashes = { block_hash: toHex(hash), state_hash: toHex(header.stateHash) };
        if (json) return printJson({ height, ...hashes, removed_blocks: removedBlocks, journaled, dropped });
        print([
          `height       ${height}, after ${removedBlocks} blocks were removed`,
          `block        ${hashes.block_hash}`,
          `state        ${hashes.state_hash}, matches the header`,
          `waiting      ${journaled} transactions from the removed blocks`,
        ]);
      });
    });
}

/** Address of the key that the home signs with; null for a remote signer. */
async function signingKey({ home }: HomeLayout): Promise<Uint8Array | null> {
  const { remote, key_file } = loadConfig(home).signer;
  return remote === '' && existsSync(key_file) ? fromHex((await readKeyInfo(key_file)).address) : null;
}

function soleValidator({ home }: HomeLayout): CodedError {
  return new CodedError(
    'ROLLBACK_SOLE_VALIDATOR',
    `The validator in ${home} has a quorum on its own, and does not sign a height twice. The network would halt ` +
      'unless another node has the blocks. If one does, pass --yes.',
    { home },
  );
}

function blocksIn(text: string): bigint {
  if (!/^[1-9]\d{0,17}$/.test(text)) throw new InvalidArgumentError('Must be a positive integer.');
  return BigInt(text);
}
