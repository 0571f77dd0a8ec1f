import type { PersistenceProtocol } from '#actors/pocket/persistence/protocol.ts';
import type { Params } from '#chain/governance/protocol-state.ts';
import type { Peer } from '#runtime/actor/actor.ts';
import { hasCode } from '#runtime/errors.ts';
import type { Reading } from './core/reads/read-state.ts';

/** The only file of utility that requests ledger state. `at` is the hash of the tip or a staged block, or null for the tip. */

type Persistence = Peer<PersistenceProtocol>;

/**
 * Makes the requests of a reading. Each later one names the block that answered the first, so a view is of one state.
 * @throws PARENT_UNKNOWN if that block is unknown, or a commit has replaced it as the tip
 */
export async function loadState<T>(
  persistence: Persistence,
  at: Uint8Array | null,
  reading: Reading<T>,
  trace = '',
): Promise<T> {
  let [pinned, step] = [at, reading.next()];
  while (!step.done) {
    const reply = await persistence.ask('read', { ...step.value, at: pinned }, { trace });
    pinned = reply.blockHash;
    step = reading.next(reply);
  }
  return step.value;
}

/** The parameters, from which the rules of a reading are derived. @throws PARENT_UNKNOWN */
export async function loadParams(
  persistence: Persistence,
  at: Uint8Array | null,
  trace = '',
): Promise<{ blockHash: Uint8Array; height: bigint; params: Params; stateBytes: number }> {
  const reply = await persistence.ask('params', { at }, { trace });
  return { ...reply, params: new Map(reply.params) };
}

/** Catches the failure of a load whose tip was replaced. The caller starts again, a limited number of times. */
export function nullIfTipMoved(error: unknown): null {
  if (hasCode(error, 'PARENT_UNKNOWN')) return null;
  throw error;
}
