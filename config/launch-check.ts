import { existsSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { RecordFile } from '#actors/pocket/signer/io/record-file.ts';
import { CodedError, toErrorRecord } from '#runtime/errors.ts';
import { attempt } from '#runtime/util/attempt.ts';
import type { PinnedGenesis } from './genesis-file.ts';
import type { HomeLayout } from './home-layout.ts';
import { mayBeFileOf, readHistory, setAsidePath, writeHistory } from './launch-history.ts';
import { loadConfig } from './load.ts';
import { pinGenesisApart } from './pin-genesis-apart.ts';
import type { NodeConfig } from './schema.ts';

interface LaunchCheck {
  readonly file: PinnedGenesis;
  /** Set if the home has run another genesis file with this ID. The safety record still holds, so it may start. */
  readonly warning: string | null;
  /** Call it once the database and the signer have accepted the file. It never fails, not even on a full disk. */
  remember(): Promise<void>;
}

/**
 * Reads the genesis file of a home, and compares it with what the home has signed. It changes nothing.
 * @throws RELAUNCH_NEEDED, SIGNER_RECORD_FOREIGN, GENESIS_*
 */
export async function checkLaunch(layout: HomeLayout, { genesis_file, signer }: NodeConfig): Promise<LaunchCheck> {
  const history = readHistory(layout);
  if (history.pending)
    throw new CodedError('RELAUNCH_NEEDED', '`potoroo genesis relaunch` was interrupted in this home. Run it again');
  const file = await pinGenesisApart(genesis_file);
  const { networkId } = file.genesis;
  const fix = `Run \`potoroo genesis relaunch\` with the genesis file that this home should have`;
  // A new record would sign the same heights again.
  if (existsSync(setAsidePath(signer.record_file, networkId)))
    throw new CodedError(
      'RELAUNCH_NEEDED',
      `the safety record of ${networkId} is set aside for a later launch. ${fix}`,
    );
  // The signer explains a damaged record.
  const record = signer.remote === '' ? attempt(() => RecordFile.inspect(signer.record_file))?.stored : undefined;
  if (record && record.owner.networkId !== networkId) {
    const problem = `${signer.record_file} is the safety record of network ${record.owner.networkId}, but the genesis file has the chain_id ${networkId}`;
    throw new CodedError('SIGNER_RECORD_FOREIGN', `${problem}. ${fix}`);
  }
  const { current } = history;
  const height = record && Number(record.state.height);
  // A key that has signed on since then follows the new file.
  const hasSignedOn = height === 0 || (height ?? 0) > (current?.replaced_at ?? Infinity);
  // Only a remote signer's own home can tell that, so its node warns at one start.
  const isSettled = signer.remote === '' ? hasSignedOn : current?.replaced_at !== undefined;
  const isReplaced = current?.network_id === networkId && !isSettled && !mayBeFileOf(current, file);
  const next = isReplaced
    ? { replaced_at: height ?? 0, ...current, has_run: true }
    : { network_id: networkId, genesis_sha256: file.source.sha256, has_run: true };
  return {
    file,
    warning: isReplaced
      ? `this home has run another genesis file with the chain_id ${networkId}. Its key must not sign the same heights again, and the old payments are valid on both chains. A second launch needs a new chain_id, and \`potoroo genesis relaunch\``
      : null,
    async remember() {
      if (!isDeepStrictEqual(next, current))
        await writeHistory(layout, { ...history, current: next }).catch(() => undefined);
    },
  };
}

/** What `checkLaunch` finds, as text. Null also if the home cannot be read. */
export async function findLaunchProblem(layout: HomeLayout): Promise<string | null> {
  try {
    return (await checkLaunch(layout, loadConfig(layout.home))).warning;
  } catch (error) {
    const { code, message } = toErrorRecord(error);
    return code === 'RELAUNCH_NEEDED' || code === 'SIGNER_RECORD_FOREIGN' ? `${code}: ${message}` : null;
  }
}
