import { setTimeout as sleep } from 'node:timers/promises';
import { AdminClient } from '#nodes/admin.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import { type CommonFlags, resolveHome, withNode } from '../../client/resolve-node.ts';
import { Command } from '../../command.ts';
import { noteOnce, print, printJson } from '../../terminal/terminal.ts';

/** Enough for a standby that has just restarted to migrate a small database, and to catch up. */
const WAIT_MS = 600_000;
const RETRY_MS = 500;
/** These pass once a standby, the signer or this node's consensus actor is back. */
const TEMPORARY_CODES: ReadonlySet<string> = new Set([
  'SIGNER_STANDBY_NOT_READY',
  'SIGNER_NO_ACTIVE_NODE',
  'SIGNER_UNREACHABLE',
  'CONSENSUS_STARTING',
  'ACTOR_RESTARTED',
]);

export function handoverCommand(): Command {
  return withNode(new Command('handover'))
    .description('Make a running node a standby: another node of its remote signer takes over between two blocks')
    .option('--wait', 'wait up to 10 minutes for a standby to be ready', false)
    .jsonOption()
    .notes(`
The command succeeds once another node signs for the validator, so this one can be stopped without missing a block.
On a node that is already a standby, it changes nothing.
`)
    .examples('potoroo signer handover --home ./node', 'potoroo signer handover --home ./node --wait')
    .action(async (flags: CommonFlags & { wait: boolean }) => {
      const height = await handOver(new AdminClient(resolveHome(flags).home), flags.wait ? WAIT_MS : 0);
      if (flags.json) printJson({ role: 'standby', handed_over_at: height });
      else if (height === null) print('This node is already a standby, and another one is active.');
      else print(`Handed over at height ${height}. This node is now a standby.`);
    });
}

async function handOver(admin: AdminClient, waitMs: number): Promise<bigint | null> {
  for (const endMs = performance.now() + waitMs; ; await sleep(RETRY_MS)) {
    try {
      return await admin.handOver();
    } catch (error) {
      const { code, message } = toErrorRecord(error);
      if (!TEMPORARY_CODES.has(code) || performance.now() >= endMs) throw error;
      noteOnce(`waiting: ${message}`);
    }
  }
}
