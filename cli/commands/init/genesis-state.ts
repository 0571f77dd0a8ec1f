import { createReadStream, createWriteStream, existsSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { pipeline } from 'node:stream/promises';
import { checkGenesisState } from '#actors/pocket/persistence/io/genesis/check-genesis.ts';
import { getGenesisState } from '#api/routes/node.ts';
import type { FullGenesis, Genesis } from '#chain/genesis/genesis.ts';
import { genesisStatePath, type HomeLayout } from '#config/home-layout.ts';
import { CodedError } from '#runtime/errors.ts';
import { checkStream } from '#runtime/io/files/checked-stream.ts';
import { warnOfGenesisParams } from '../config/genesis-warnings.ts';
import { withGenesisClient } from './genesis.ts';

/** The longest pause in a download. */
const SILENCE_MS = 60_000;

/** Where a genesis file came from. */
export type GenesisOrigin = { readonly file: string } | { readonly url: string };

/**
 * As `installStateFile`, but refuses a state with which the node would not start, and then leaves no file behind.
 * @throws also GENESIS_INVALID, GENESIS_DUPLICATE_ADDRESS
 */
export async function installCheckedState(
  layout: HomeLayout,
  genesis: FullGenesis,
  origin: GenesisOrigin,
): Promise<void> {
  const target = genesisStatePath(layout.genesis);
  const wasThere = existsSync(target);
  await installStateFile(layout, genesis, origin);
  try {
    await checkGenesisState(genesis, 'file' in origin ? genesisStatePath(origin.file) : target);
  } catch (error) {
    if (!wasThere) rmSync(target, { force: true });
    throw error;
  }
  warnOfGenesisParams(genesis);
}

/**
 * Puts the state file of a genesis file into a home, if it has one.
 * @throws GENESIS_UNREADABLE, GENESIS_HASH, and the node's errors
 */
export async function installStateFile(layout: HomeLayout, genesis: Genesis, origin: GenesisOrigin): Promise<void> {
  const expected = genesis.stateFile;
  if (expected === null) return;
  const target = genesisStatePath(layout.genesis);
  const partial = `${target}.partial`;
  const install = async (name: string, chunks: AsyncIterable<Buffer | string>): Promise<void> => {
    mkdirSync(layout.home, { recursive: true });
    rmSync(partial, { force: true });
    try {
      const checked = checkStream(chunks, expected, { name, code: 'GENESIS_HASH' });
      await pipeline(checked, createWriteStream(partial, { flags: 'wx', flush: true }));
      renameSync(partial, target);
    } finally {
      rmSync(partial, { force: true });
    }
  };
  if ('url' in origin) {
    return withGenesisClient(origin.url, (client) =>
      install(`The state file of ${client.url}`, client.stream(getGenesisState.path, SILENCE_MS)),
    );
  }
  const name = genesisStatePath(origin.file);
  if (existsSync(name)) return install(name, createReadStream(name));
  const message = `${origin.file} has a state file, but ${name} is missing. Copy it there from the export.`;
  throw new CodedError('GENESIS_UNREADABLE', message, { file: name });
}
