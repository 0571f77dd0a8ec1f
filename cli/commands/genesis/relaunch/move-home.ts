import { existsSync, mkdirSync } from 'node:fs';
import { isSoundRecord, RecordFile } from '#actors/pocket/signer/io/record-file.ts';
import { writeMark } from '#actors/pocket/signer/io/unused-key-mark.ts';
import { fromHex } from '#chain/encoding/hex.ts';
import { note } from '#cli/terminal/terminal.ts';
import { type PinnedGenesis, pinGenesis } from '#config/genesis-file.ts';
import type { HomeLayout } from '#config/home-layout.ts';
import {
  type Launch,
  type LaunchHistory,
  mayBeFileOf,
  readHistory,
  setAsidePath,
  writeHistory,
} from '#config/launch-history.ts';
import { loadConfig } from '#config/load.ts';
import type { NodeConfig } from '#config/schema.ts';
import { readKeyInfo } from '#keys/keystore.ts';
import { CodedError } from '#runtime/errors.ts';
import { syncDirectory, writeFileAtomically } from '#runtime/util/atomic-write.ts';
import { attempt } from '#runtime/util/attempt.ts';
import type { LoadedGenesis } from '../../init/genesis.ts';
import { installCheckedState } from '../../init/genesis-state.ts';
import { archiveOf, bringIn, hasRun, needsSchema, renameStrayGenesis, requireMovable, setAside } from './files.ts';
import { applySettings, chainSettings, followGenesis, newChainSettings } from './settings.ts';

/**
 * Moves a locked home to another genesis file. `planMove` records the move, and `finishMove` carries it out, also after
 * an interruption. Nothing starts in between.
 *
 * Invariant: a home has at most one safety record for each network ID, and never deletes it.
 */

/** @throws RELAUNCH_REFUSED, GENESIS_*, SIGNER_RECORD_* */
export async function planMove(
  layout: HomeLayout,
  file: string,
  { text, genesis, hash }: LoadedGenesis,
): Promise<void> {
  const config = loadConfig(layout.home);
  const history = readHistory(layout);
  const installed = pinGenesis(config.genesis_file);
  const from = findCurrentLaunch(config, history, installed);
  const { networkId } = genesis;
  const isLeaving = from.network_id !== networkId;
  const returning = history.earlier.find(({ network_id }) => network_id === networkId);
  // Deleting the data does not take back what the key has signed.
  const hasStarted = (from === history.current && history.current.has_run) || hasRun(layout, config, from.network_id);
  const namesake = !isLeaving && hasStarted ? from : returning;
  if (namesake && !mayBeFileOf(namesake, pinGenesis(file))) {
    const problem = `this home has had another genesis file with the chain_id ${networkId}, whose votes and payments would be valid on the new chain`;
    throw new CodedError('RELAUNCH_REFUSED', `${problem}. Change chain_id in the network file, and build it again`);
  }
  // Recording this file would assign the data to it, which may be that of another chain.
  if (!isLeaving && hasStarted && history.current === undefined && installed.source.sha256 === hash) {
    note(
      'warning: nothing was moved, because the home already has this genesis file. If it was replaced by hand, the data is still that of the old chain: put the old file back, and run this command with the new one.',
    );
    return;
  }
  if (isLeaving && returning?.has_run) requireRecord(config, networkId);
  if (isLeaving) requireUnexported(config);
  if (isLeaving) requireMovable(layout, config, from.network_id);
  const isReplaced = isLeaving && (installed.genesis.networkId !== from.network_id || !mayBeFileOf(from, installed));
  if (isReplaced)
    note(
      `warning: the genesis file of ${from.network_id} was replaced by hand, so p2p.peers and p2p.announce may still be those of that chain. Check them in config.json.`,
    );
  const stray = isReplaced &&
    config.genesis_file === layout.genesis && { stray_suffix: installed.source.sha256.slice(0, 8) };
  const settings = {
    genesis_file: null,
    ...(isLeaving && (returning?.settings ?? newChainSettings(layout, config, networkId))),
    ...(await followGenesis(layout, config, installed.genesis, genesis)),
  };
  const archive = archiveOf(layout, networkId);
  await installCheckedState(archive, genesis, { file });
  mkdirSync(archive.home, { recursive: true });
  writeFileAtomically(archive.genesis, text);
  for (const directory of [archive.home, layout.launches]) await syncDirectory(directory);
  if (isLeaving && !returning?.has_run) await markIfOwnKey(layout, config, from.network_id);
  const others = history.earlier.filter(({ network_id }) => network_id !== networkId && network_id !== from.network_id);
  await writeHistory(layout, {
    current: {
      network_id: networkId,
      genesis_sha256: hash,
      has_run: isLeaving ? returning?.has_run === true : hasStarted,
    },
    earlier: isLeaving
      ? [...others, { ...from, has_run: hasStarted, settings: chainSettings(layout, config) }]
      : others,
    pending: { ...(isLeaving && { leaving: from.network_id }), ...stray, settings },
  });
}

/** The home that could sign on the old chain may begin the new one. A restored copy of it may not: the original may have. */
async function markIfOwnKey(layout: HomeLayout, { signer }: NodeConfig, networkId: string): Promise<void> {
  const found = signer.remote === '' ? RecordFile.inspect(signer.record_file) : null;
  if (found === null) return;
  const { address } = await readKeyInfo(signer.key_file);
  if (isSoundRecord(found, { address: fromHex(address), networkId })) writeMark(layout.unusedKeyMark, address);
}

/** The new chain gets a new record, with which this home would sign beside the key's new home. */
function requireUnexported({ signer }: NodeConfig): void {
  const record = signer.remote === '' ? attempt(() => RecordFile.inspect(signer.record_file)) : null;
  if (record?.stored.guard.hold?.reason !== 'exported') return;
  throw new CodedError(
    'RELAUNCH_REFUSED',
    'the safety record of this home was exported. Run the command in the home that imported it. If there is none, run `potoroo signer accept --sole-signer` here first',
  );
}

/** The key may have moved to or from a remote signer since, without the record of the launch to return to. */
function requireRecord({ signer }: NodeConfig, networkId: string): void {
  const record = setAsidePath(signer.record_file, networkId);
  const isLocal = signer.remote === '';
  if (existsSync(record) === isLocal) return;
  const problem = isLocal
    ? 'is missing. Put it back'
    : "is not with the remote signer. Never overwrite a record there. If that signer has signed on this network, its own record is newer: move this one to a backup directory. Only if it has not, move this one beside that signer's record";
  throw new CodedError(
    'RELAUNCH_REFUSED',
    `the key could sign twice on ${networkId}: its safety record ${record} ${problem}`,
  );
}

/** The launch that the data belongs to. The genesis file may have been replaced by hand, so it is asked last. */
function findCurrentLaunch({ signer }: NodeConfig, { current }: LaunchHistory, installed: PinnedGenesis): Launch {
  const ofFile = { network_id: installed.genesis.networkId, genesis_sha256: installed.source.sha256 };
  const signedId = signer.remote === '' ? RecordFile.inspect(signer.record_file)?.stored.owner.networkId : undefined;
  const networkId = signedId ?? (current ?? ofFile).network_id;
  return [current, ofFile].find((one) => one?.network_id === networkId) ?? { network_id: networkId };
}

/** Does nothing unless a move is recorded. @throws RELAUNCH_REFUSED */
export async function finishMove(layout: HomeLayout): Promise<void> {
  const { pending, ...history } = readHistory(layout);
  if (pending === undefined) return;
  const { leaving, stray_suffix, settings } = pending;
  const config = loadConfig(layout.home);
  if (stray_suffix !== undefined) {
    await renameStrayGenesis(layout, stray_suffix);
    note(
      `The file that was put in by hand is kept as ${layout.genesis}.${stray_suffix}. A return to ${leaving} needs the original.`,
    );
  }
  if (leaving !== undefined) {
    await setAside(layout, config, leaving);
    await writeHistory(layout, { ...history, pending: { settings } });
    const schema = needsSchema(layout, config) ? `, and in the database schema ${config.database.schema}` : '';
    note(`The data of ${leaving} is kept in ${archiveOf(layout, leaving).home}${schema}.`);
  }
  applySettings(layout, settings);
  await bringIn(layout, config, history.current!.network_id);
  await writeHistory(layout, history);
}
