import { existsSync } from 'node:fs';
import { blockHash, encodeHeader } from '#chain/blocks/block.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { type Trust, trustGenesis, verifyCertifiedHeader } from '#chain/proofs/state-proof.ts';
import type { SnapshotManifest } from '#chain/sync/snapshot.ts';
import { CodedError, toErrorRecord } from '#runtime/errors.ts';
import { confirmDeletion } from '../../chain/confirm-deletion.ts';
import { type CommonFlags, parseHeightArgument, withNode } from '../../client/resolve-node.ts';
import { resolveTrust, type TrustFlags, verifyWithAdvice } from '../../client/trust.ts';
import { Command } from '../../command.ts';
import { formatFields } from '../../terminal/columns.ts';
import { note, print, printJson } from '../../terminal/terminal.ts';

interface CreateFlags extends CommonFlags {
  out: string;
  height?: string;
}
type VerifyFlags = TrustFlags & { json: boolean };
type RestoreFlags = CommonFlags & Pick<TrustFlags, 'trustedHeader' | 'trustedHash'> & { yes: boolean };

const TRUSTED_HEADER = [
  '--trusted-header <file>',
  'trust the header in this state proof, which you have already verified',
] as const;
const TRUSTED_HASH = ['--trusted-hash <hash>', "trust this hash of the snapshot's block"] as const;

export function snapshotCommand(): Command {
  return new Command('snapshot')
    .description('Create, verify and restore state snapshots')
    .notes(`
A snapshot lets a node start at a recent height instead of replaying every block. Nodes create and exchange snapshots automatically.
Use these commands when no peer with a snapshot is reachable, or to keep a copy of the state.
`)
    .examples(
      'potoroo snapshot create --home ./node --out ./state',
      'potoroo snapshot verify ./state --genesis ./genesis.json',
      'potoroo snapshot restore ./state --home ./new-node',
    )
    .addCommand(createCommand())
    .addCommand(verifyCommand())
    .addCommand(restoreCommand());
}

function createCommand(): Command {
  return withNode(new Command('create'))
    .description('Write the state at a height to a directory; safe while the node runs')
    .requiredOption('--out <folder>', 'directory to create; must not exist')
    .option('--height <height>', 'state after this block (default: the block before the latest)')
    .jsonOption()
    .examples('potoroo snapshot create --home ./node --out ./state')
    .action(async ({ out, height, json, ...target }: CreateFlags) => {
      if (existsSync(out))
        throw new CodedError('FILE_UNUSABLE', `${out} exists. Specify a new directory.`, { path: out });
      const wanted = BigInt(parseHeightArgument(height) ?? 0);
      const [{ withChain }, { createSnapshot }] = await Promise.all([
        import('../../chain/home-chain.ts'),
        import('#actors/pocket/persistence/io/snapshots/snapshot-directory.ts'),
      ]);
      await withChain({ ...target, mayRun: true }, async ({ database, genesis }) => {
        const { manifest } = await createSnapshot(database, out, { height: wanted, genesis });
        show({ folder: out, ...fieldsOf(manifest) }, json);
      });
    });
}

function verifyCommand(): Command {
  return new Command('verify')
    .description('Verify a snapshot without a node or a database; exits with 0 only if it is valid')
    .argument('<folder>', 'output of `potoroo snapshot create`, or a directory under snapshots/ in a home')
    .option('--genesis <file>', 'trust the validators in this genesis file; sufficient if the set has not changed')
    .option(...TRUSTED_HEADER)
    .option(...TRUSTED_HASH)
    .jsonOption()
    .addHelpText(
      'after',
      `
Give exactly one trust option, as for \`potoroo verify\`. The command checks that the trusted validators signed the block, and that
the snapshot matches its state hash.

Examples:
  $ potoroo snapshot verify ./state --genesis ./genesis.json
  $ potoroo snapshot verify ./state --trusted-hash 3fb2a0c95d18e7764a0d1c2b3a495867768594a3b2c1d0e9f8a7b6c5d4e3f201

With --json, an invalid snapshot prints {"verified":false,"code":...,"message":...}.
`,
    )
    .action(async (directory: string, flags: VerifyFlags) => {
      try {
        const trust = await resolveTrust(flags);
        const { SnapshotDirectory, verifyState } = await import(
          '#actors/pocket/persistence/io/snapshots/snapshot-directory.ts'
        );
        const snapshot = await SnapshotDirectory.open(directory);
        requireTrusted(snapshot.manifest, trust, flags);
        await verifyState(snapshot);
        show({ verified: true, ...fieldsOf(snapshot.manifest) }, flags.json);
      } catch (error) {
        const { code, message } = toErrorRecord(error);
        if (flags.json) printJson({ verified: false, code, message });
        throw error;
      }
    });
}

function restoreCommand(): Command {
  return withNode(new Command('restore'))
    .description('Replace the chain of a stopped node with a snapshot')
    .argument('<folder>', 'output of `potoroo snapshot create`, or a directory under snapshots/ in a home')
    .option(...TRUSTED_HEADER)
    .option(...TRUSTED_HASH)
    .option('--yes', "delete the node's blocks without a confirmation", false)
    .jsonOption()
    .notes(`
By default the validators in the home's genesis file are trusted, which is sufficient if the set has not changed. The node will not
have the blocks before the snapshot, so the command asks if it has any. The restore is atomic: an invalid snapshot changes nothing.
`)
    .examples(
      'potoroo snapshot restore ./state --home ./new-node',
      'potoroo snapshot restore ./state --trusted-hash 3fb2a0c95d18e7764a0d1c2b3a495867768594a3b2c1d0e9f8a7b6c5d4e3f201',
    )
    .action(async (directory: string, { json, yes, trustedHeader, trustedHash, ...target }: RestoreFlags) => {
      const [{ withChain }, { restoreFrom, SnapshotDirectory }, { readExtent }, { signerHome }, { holdUnrecordedKey }] =
        await Promise.all([
          import('../../chain/home-chain.ts'),
          import('#actors/pocket/persistence/io/snapshots/snapshot-directory.ts'),
          import('#actors/pocket/persistence/io/read-chain.ts'),
          import('../signer/home.ts'),
          import('../signer/unrecorded-key.ts'),
        ]);
      const snapshot = await SnapshotDirectory.open(directory);
      await withChain({ ...target, mayBeNew: true }, async ({ database, genesis, relays, layout }) => {
        const isGiven = (trustedHeader ?? trustedHash) !== undefined;
        const trust = isGiven ? await resolveTrust({ trustedHeader, trustedHash }) : trustGenesis(genesis);
        requireTrusted(snapshot.manifest, trust, isGiven ? {} : { genesis: layout.genesis });
        const { stateFrom, latest } = await database.run(Number.POSITIVE_INFINITY, readExtent);
        // A snapshot that skips no block replaces nothing.
        if (latest + 1n < snapshot.manifest.header.height) {
          const consequence = 'Their transactions and history are lost, unless another node or a backup has them.';
          if (!yes && latest > stateFrom)
            await confirmDeletion(layout, { from: stateFrom + 1n, to: latest }, consequence);
          await holdUnrecordedKey(signerHome(target));
        }
        await restoreFrom(database, snapshot, { genesis, relays });
        show(fieldsOf(snapshot.manifest), json);
        note(`Start the node in ${layout.home} to sync the remaining blocks.`);
      });
    });
}

/** @throws LIGHT_*, QC_* if the trusted validators did not sign the block */
function requireTrusted({ header, commitQc, voters }: SnapshotManifest, trust: Trust, flags: TrustFlags): void {
  const certified = { header: encodeHeader(header), commitQc, validators: voters.list };
  verifyWithAdvice(header.height, trust, flags, () => verifyCertifiedHeader(certified, trust));
}

function fieldsOf({ header, chunks }: SnapshotManifest) {
  return {
    network_id: header.networkId,
    height: header.height,
    time: new Date(Number(header.timestamp_ms)).toISOString(),
    block_hash: toHex(blockHash(header)),
    state_hash: toHex(header.stateHash),
    bytes: chunks.reduce((sum, { bytes }) => sum + bytes, 0),
  };
}

function show(fields: Readonly<Record<string, unknown>>, json: boolean): void {
  if (json) printJson(fields);
  else print(formatFields(fields, 11));
}
