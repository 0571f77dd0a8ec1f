import { isSameOwner, type RecordOwner } from '#actors/pocket/signer/core/record.ts';
import { type FoundRecord, isNewRecord, RecordFile } from '#actors/pocket/signer/io/record-file.ts';
import { decodeQc } from '#chain/consensus/consensus.ts';
import { toHex } from '#chain/encoding/hex.ts';
import type { ProcessIdentity } from '#runtime/io/files/process-identity.ts';
import { formatProcess, remoteHostName } from '../../process/lock.ts';
import { formatFields } from '../../terminal/columns.ts';

/** `ready`, or the reason why the signer would not use the record as it is. */
type Verdict = 'ready' | 'new' | 'copied' | 'stale' | 'foreign' | 'exported' | 'incomplete';

/** The JSON output of `potoroo signer status`. */
export interface RecordStatus {
  readonly verdict: Verdict;
  readonly address: string;
  readonly network: string;
  readonly file: string;
  /** The process that is signing with the record. */
  readonly used_by: number | null;
  /** The host name of that process, if it runs in another container or on another machine. */
  readonly used_on: string | null;
  readonly height: bigint;
  readonly round: number;
  readonly step: number;
  /** The block that the key is locked on at that height. */
  readonly lock: { readonly round: number; readonly block: string } | null;
  readonly floor: bigint;
  readonly fresh: boolean;
  readonly stale: { readonly height: bigint; readonly round: number } | null;
  /** False for a record of an earlier version, until it is opened for signing. */
  readonly bound: boolean;
  readonly copied: 'machine' | 'file' | null;
}

/**
 * Inspects the safety record, which may be in use. Returns null if there is none.
 * @param user the process that is signing with it
 * @throws SIGNER_RECORD_CORRUPT, SIGNER_RECORD_IO
 */
export function recordStatus(
  file: string,
  owner: RecordOwner,
  user: ProcessIdentity | null = null,
): RecordStatus | null {
  const found = RecordFile.inspect(file);
  if (found === null) return null;
  const { stored, copied } = found;
  const { height, round, step, lockedQc } = stored.state;
  const { floor, fresh, stale } = stored.guard;
  const locked = lockedQc === null ? null : decodeQc(lockedQc);
  return {
    verdict: verdict(found, owner),
    address: toHex(stored.owner.address),
    network: stored.owner.networkId,
    file,
    used_by: user?.pid ?? null,
    used_on: user && remoteHostName(user),
    height,
    round,
    step,
    lock: locked === null ? null : { round: locked.round, block: toHex(locked.blockHash) },
    floor,
    fresh,
    stale,
    bound: stored.binding !== null,
    copied,
  };
}

function verdict(found: FoundRecord, owner: RecordOwner): Verdict {
  const { stored, copied } = found;
  const { guard } = stored;
  if (!isSameOwner(stored.owner, owner)) return 'foreign';
  if (copied !== null) return 'copied';
  if (guard.hold !== null) return guard.hold.reason === 'exported' ? 'exported' : 'incomplete';
  if (guard.stale !== null) return 'stale';
  return isNewRecord(found, owner) ? 'new' : 'ready';
}

const STEPS = ['none', 'NEWROUND', 'PREPARE', 'PRECOMMIT', 'COMMIT', 'DECIDE'];

/** Formats the status as text. */
export function formatRecordStatus(status: RecordStatus): string[] {
  const { height, round, step, lock, floor, used_by, used_on } = status;
  const heights = floor === 0n ? 'at any height that the safety rules allow' : `from height ${floor + 1n} on`;
  const fields = {
    validator: status.address,
    network: status.network,
    record: status.file,
    'used by': used_by === null ? 'nobody' : formatProcess(used_by, used_on),
    'last signed': height === 0n ? 'nothing' : `height ${height}, round ${round}, ${STEPS[step]}`,
    'locked on': lock === null ? 'nothing' : `block ${lock.block} of round ${lock.round}`,
    signs: ['ready', 'new'].includes(status.verdict) ? heights : 'nothing',
    verdict: VERDICTS[status.verdict](status),
  };
  return formatFields(fields, 11);
}

const VERDICTS: Record<Verdict, (status: RecordStatus) => string> = {
  ready: ({ bound }) => (bound ? 'ready' : 'ready; the next start binds it to this machine and file'),
  new: () => 'new: safe only if this key has never signed on this network',
  copied: ({ copied }) =>
    `refused: ${copied === 'machine' ? 'bound to another machine' : 'a copy, or restored from a backup'} (SIGNER_RECORD_COPIED)`,
  stale: ({ stale }) =>
    `refused: the key was seen to sign at height ${stale?.height}, round ${stale?.round} (SIGNER_RECORD_STALE)`,
  exported: () =>
    'refused: the record was exported to another home. `signer import` or `signer accept` undoes that (SIGNER_RECORD_EXPORTED)',
  incomplete: () =>
    'waiting: the key came without its record. It signs after `signer import` or `signer accept`, or if it is newly staked (SIGNER_RECORD_INCOMPLETE)',
  foreign: () => 'refused: it belongs to another key or network than this home (SIGNER_RECORD_FOREIGN)',
};
