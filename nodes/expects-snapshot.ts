import { isQuorumOf } from '#chain/consensus/validators.ts';
import { fromHex } from '#chain/encoding/hex.ts';
import { type Genesis, genesisValidators } from '#chain/genesis/genesis.ts';
import type { NodeConfig } from '#config/schema.ts';

/** A smaller state file is imported in about a second. */
export const LARGE_STATE_FILE_BYTES = 2 ** 22;

/**
 * Whether a new node will probably start from a snapshot, and would save time by not storing genesis. It must guess
 * before it has met a peer. A wrong guess costs only time.
 * @param address of the node's key, in hex. Null with a remote signer
 */
export function expectsSnapshot(
  genesis: Genesis,
  { consensus, database }: Pick<NodeConfig, 'consensus' | 'database'>,
  { address, nowMs }: { address: string | null; nowMs: number },
): boolean {
  const threshold = consensus.snapshot_threshold_blocks;
  if (database.start_from === 'genesis' || threshold === 0) return false;
  if ((genesis.stateFile?.bytes ?? 0) < LARGE_STATE_FILE_BYTES) return false;
  const canBeLong = nowMs - Number(genesis.genesisTime_ms) > threshold * genesis.blockInterval_ms;
  const decidesAlone = address !== null && isQuorumOf(genesisValidators(genesis), [{ address: fromHex(address) }]);
  return canBeLong && !decidesAlone;
}
