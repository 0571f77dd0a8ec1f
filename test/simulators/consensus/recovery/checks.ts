import type { State } from '#actors/pocket/consensus/core/state.ts';
import { Violation } from '../invariants.ts';

/** The longest backoff that the troubles of a run can cause, plus the two minutes for which it is remembered. */
export const FORGOTTEN_MS = 300_000;

/** @throws Violation */
export function checkRecovery(holds: boolean, otherwise: string) {
  if (!holds) throw new Violation('recovery', otherwise);
}

/** The node must hold nothing against any peer. @throws Violation */
export function checkPeersForgiven(name: string, { sync, nowMs }: State) {
  for (const { hex, lies, failures, letDowns, misses, restUntilMs } of sync.peers.values()) {
    const record = { lies, failures, letDowns, misses, backoffMs: restUntilMs - nowMs };
    for (const [what, count] of Object.entries(record)) {
      checkRecovery(count <= 0, `${name} still has ${what} = ${count} for peer ${hex.slice(0, 6)}`);
    }
  }
}
