import { existsSync, statSync } from 'node:fs';
import { takeLock } from '#actors/pocket/signer/io/lock-file.ts';
import { setTokenName } from '#api/text/amounts.ts';
import { resolveHome, withHome } from '#cli/client/resolve-node.ts';
import { type ReviewFlags, withReview } from '#cli/client/review/options.ts';
import { refuseHazards } from '#cli/client/review/refuse-hazards.ts';
import { Command } from '#cli/command.ts';
import { openNodeLog } from '#cli/log/node-log.ts';
import { lockHome } from '#cli/process/lock.ts';
import { formatFields } from '#cli/terminal/columns.ts';
import { note, print, printJson } from '#cli/terminal/terminal.ts';
import { readGenesis } from '#config/genesis-file.ts';
import type { HomeLayout } from '#config/home-layout.ts';
import { readHistory } from '#config/launch-history.ts';
import { loadConfig } from '#config/load.ts';
import { readKeyInfo } from '#keys/keystore.ts';
import { CodedError } from '#runtime/errors.ts';
import { findOwnLocation } from '#runtime/io/postgres/embedded/location.ts';
import { stopOrphanedServer } from '#runtime/io/postgres/embedded/server.ts';
import { describeRole } from '../../init/command.ts';
import { type LoadedGenesis, loadGenesisFile, requireHash } from '../../init/genesis.ts';
import { warnOfHeldFounder } from '../../signer/unrecorded-key.ts';
import { ownOptions } from '../parent-options.ts';
import { findRelaunchHazards } from '../review/relaunch-hazards.ts';
import { finishMove, planMove } from './move-home.ts';

interface Flags extends ReviewFlags {
  home?: string;
  genesisHash?: string;
}

export function relaunchCommand(): Command {
  return withReview(withHome(new Command('relaunch')))
    .description('Move a stopped home to the genesis file of a second launch. It keeps keys, settings and the old data')
    .argument('<file>', 'genesis file with a new chain_id, or that of an earlier launch to return to')
    .option('--genesis-hash <hash>', 'expected SHA-256 of the file, from a source you trust')
    .jsonOption()
    .notes(`Run it as the node's user, with the node's POTOROO_ variables, and also in the home of a remote signer.
The old chain moves to launches/ in the home. On an external server it keeps its schema, and the new chain gets another.
Settings that name heights of the old chain are removed. After an interruption, run the same command again.
Leave the old genesis.json in the home: the command needs it to update p2p.peers and p2p.announce.`)
    .examples('potoroo genesis relaunch genesis-2.json --genesis-hash HASH')
    .action((file: string, _flags: unknown, self: Command) => relaunch(file, ownOptions<Flags>(self)));
}

async function relaunch(file: string, flags: Flags): Promise<void> {
  const { home, genesisHash, json } = flags;
  const layout = resolveHome({ home });
  const { genesis, hash } = await withStoppedHome(layout, async () => {
    await finishMove(layout);
    const loaded = loadGenesisFile(file);
    if (genesisHash !== undefined) requireHash(loaded.hash, genesisHash);
    await review(layout, loaded, flags);
    await planMove(layout, file, loaded);
    await finishMove(layout);
    return loaded;
  });
  const made = { home: layout.home, network_id: genesis.networkId, genesis_sha256: hash };
  if (json) printJson(made);
  else print(formatFields(made, 14));
  const config = loadConfig(layout.home);
  const { signer, p2p } = config;
  if (signer.remote !== '') note('Run this command in the home of the remote signer too.');
  else note(describeRole(genesis, (await readKeyInfo(signer.key_file)).address, p2p.listen[0] ?? '', {}));
  await warnOfHeldFounder({ layout, config, genesis });
}

/** A return to an earlier launch chooses nothing. @throws as refuseHazards */
async function review(layout: HomeLayout, { genesis, hash }: LoadedGenesis, flags: Flags): Promise<void> {
  if (readHistory(layout).earlier.some(({ genesis_sha256 }) => genesis_sha256 === hash)) return;
  const present = readGenesis(loadConfig(layout.home).genesis_file).genesis;
  setTokenName(genesis.token);
  await refuseHazards(findRelaunchHazards(present, genesis), flags, genesis.addressPrefix);
}

/** @throws HOME_IN_USE, SIGNER_RECORD_LOCKED, RELAUNCH_REFUSED, EMBEDDED_BUSY */
async function withStoppedHome<T>(layout: HomeLayout, work: () => Promise<T>): Promise<T> {
  const { record_file } = loadConfig(layout.home).signer;
  if (process.getuid?.() === 0 && statSync(layout.config).uid !== 0)
    throw new CodedError('RELAUNCH_REFUSED', "the node could not use root's files", { foreign_path: layout.config });
  const releases = [await lockHome(layout)];
  try {
    // Another home may be configured with the same record.
    if (existsSync(record_file)) releases.push(takeLock(`${record_file}.lock`));
    const server = findOwnLocation(layout.home);
    if (server) await stopOrphanedServer(server, openNodeLog({ level: 'warn', file: '', format: 'text' }).log);
    return await work();
  } finally {
    for (const release of releases.reverse()) release();
  }
}
