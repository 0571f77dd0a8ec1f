import type { NodeStatus } from '#local-network/files.ts';
import { AdminClient } from '#nodes/admin.ts';
import { killActor, waitForRecovery } from '#nodes/kill-actor.ts';
import { LIMIT_MS } from '#test/support/command.ts';
import { NODE_EXITED } from './network.ts';
import type { Problem } from './sample.ts';
import type { Tally } from './tally.ts';

const RECOVERY = 'A recovery from a crash';
const EVERY_MS = 2_000;

/** Crashes every actor of the validators in turn, one at a time. */
export function keepCrashing(validators: readonly NodeStatus[], tally: Tally): Promise<void> {
  return tally.repeat(RECOVERY, EVERY_MS, async (turn) => {
    const admin = new AdminClient(validators[turn % validators.length]!.home);
    const actors = await admin.status();
    const { name } = actors[Math.floor(turn / validators.length) % actors.length]!;
    const { victim } = await killActor(admin, name, 'throw');
    await waitForRecovery(admin, victim, LIMIT_MS);
    tally.count('crashes');
  });
}

/** Restarts, warnings and failed requests follow from a crash. A node's exit and a failed recovery do not. */
export function isFaultDespiteCrashes({ what }: Problem): boolean {
  return what === NODE_EXITED || what.startsWith(RECOVERY);
}
