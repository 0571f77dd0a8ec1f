import { existsSync } from 'node:fs';
import { FRESH, HOLD_ADVICE } from '#actors/pocket/signer/core/guard.ts';
import type { RecordOwner } from '#actors/pocket/signer/core/record.ts';
import { isNewRecord, RecordFile } from '#actors/pocket/signer/io/record-file.ts';
import { eraseMark, inspectMark } from '#actors/pocket/signer/io/unused-key-mark.ts';
import { fromHex, toHex } from '#chain/encoding/hex.ts';
import type { Genesis } from '#chain/genesis/genesis.ts';
import { readKeyInfo } from '#keys/keystore.ts';
import { systemClock } from '#runtime/clock.ts';
import { attempt } from '#runtime/util/attempt.ts';
import type { HomeLayout } from './home-layout.ts';
import type { NodeConfig } from './schema.ts';

/** Invariant: a key signs without a safety record only in the home that created it, and only until it has one. */

/** The home of a node or of a standalone signer. */
export interface SignerHome {
  readonly layout: HomeLayout;
  readonly config: NodeConfig;
  readonly genesis: Genesis;
}

/**
 * True if this home created the key, and has not used it. A move to another file system looks like a restored backup,
 * so it is trusted only while the chain cannot have begun.
 */
export function isUnusedKey({ layout, genesis }: SignerHome, address: string): boolean {
  const state = inspectMark(layout.unusedKeyMark, address);
  return state === 'original' || (state === 'moved' && systemClock.now() < genesis.genesisTime_ms);
}

/**
 * Stops a home from signing with a key that may have a past which its record does not show. A new record takes the
 * first block that it sees for the end of the chain, and would sign again above it.
 * @returns false if the record has a history of its own, and is left as it is
 * @throws SIGNER_RECORD_*
 */
export function holdNewRecord(path: string, owner: RecordOwner): boolean {
  const found = RecordFile.inspect(path);
  if (found !== null && !isNewRecord(found, owner)) return false;
  const hold = { reason: 'unrecorded', sinceMs: BigInt(Math.floor(systemClock.now())) } as const;
  const { file } = RecordFile.open(path, owner, 'refuse', { ...FRESH, hold });
  try {
    file.hold(hold);
    return true;
  } finally {
    file.close();
  }
}

/**
 * Call it before a node or a signer starts. The signer creates the record of an unused key itself.
 * @throws SIGNER_RECORD_*, KEY_FILE_*
 */
export async function holdUnlessUnused(home: SignerHome): Promise<void> {
  const { remote, key_file, record_file } = home.config.signer;
  // A copy of the key may be on the remote signer.
  if (remote !== '') return eraseMark(home.layout.unusedKeyMark);
  if (existsSync(record_file)) return;
  const { address } = await readKeyInfo(key_file);
  if (!isUnusedKey(home, address))
    holdNewRecord(record_file, { address: fromHex(address), networkId: home.genesis.networkId });
}

/**
 * A warning if the key of a genesis validator will not sign in this home. Without it, a founder would find that out
 * only at the launch. It changes nothing. @throws KEY_FILE_*
 */
export async function findHeldFounder(home: SignerHome): Promise<string | null> {
  const { remote, key_file, record_file } = home.config.signer;
  if (remote !== '') return null;
  const { address } = await readKeyInfo(key_file);
  if (!home.genesis.validators.some((one) => toHex(one.address) === address)) return null;
  const isHeld = existsSync(record_file)
    ? attempt(() => RecordFile.inspect(record_file))?.stored.guard.hold?.reason === 'unrecorded'
    : !isUnusedKey(home, address);
  if (!isHeld) return null;
  return `this validator of the genesis file signs nothing, because its home cannot tell what the key has signed before (SIGNER_RECORD_INCOMPLETE). ${HOLD_ADVICE}`;
}
