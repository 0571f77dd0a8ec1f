import type { Peer } from '../../../runtime/actor/actor.ts';
import { viewOf } from '../../../wasm/slices.ts';
import { hashAt } from '../chain/encoding/hash-list.ts';
import { AMOUNT_BYTES, amountAt } from '../chain/state/balance-list.ts';
import type { PersistenceProtocol } from '../persistence/protocol.ts';
import type { TouchedKeys } from './core/state-view.ts';

/** Reads balances and replay keys at the tip (`at` is null) or a staged block. */
export async function readState(
  persistence: Peer<PersistenceProtocol>,
  keys: TouchedKeys & { at: Uint8Array | null },
  options: { trace?: string } = {},
) {
  const read = await persistence.ask('read', { ...keys, accounts: Buffer.concat(keys.accounts) }, options);
  const amounts = viewOf(read.amounts);
  return {
    ...read,
    accounts: keys.accounts.map((address, i) => ({ address, amount: amountAt(amounts, i * AMOUNT_BYTES) })),
    replayed: read.replayed.map((place) => hashAt(keys.replayKeys, place)),
  };
}
