import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { BIN, potorooOrThrow } from '#test/support/command.ts';
import type { StormNetwork } from './network.ts';
import { KEPT_BLOCKS, type PlannedFault } from './plan.ts';

const PRUNE_LIMIT_MS = 60_000;

/** Injects each fault while its node commits transfers that it has just acknowledged. */
export async function injectFaults(storm: StormNetwork, faults: readonly PlannedFault[]): Promise<void> {
  for (const [index, fault] of faults.entries()) {
    console.log(`${index + 1}: ${describeFault(fault)}`);
    if (fault.kind === 'rollback' || fault.kind === 'prune') {
      // These need blocks to remove, which the other nodes must have. Kills may overlap with a recovery.
      await storm.network.advanceTo(fault.kind === 'prune' ? KEPT_BLOCKS + 1 : fault.blocks);
      await storm.advanceAll(1);
    }
    await storm.submit(fault.node);
    await sleep(fault.afterMs);
    await injectFault(storm, fault);
  }
  await storm.advanceAll(1);
}

async function injectFault(storm: StormNetwork, fault: PlannedFault): Promise<void> {
  if (fault.kind === 'server') return storm.killServer(fault.node);
  if (fault.kind === 'prune') return interruptPruning(storm, fault);
  const node = storm.network.process(fault.node);
  if (fault.kind === 'rollback') {
    await node.stop();
    await potorooOrThrow('rollback', '--home', node.status.home, '--blocks', String(fault.blocks), '--yes');
  } else await node.kill();
  await node.start();
}

/** The command may fail, but must leave a valid chain. */
async function interruptPruning(storm: StormNetwork, fault: Extract<PlannedFault, { kind: 'prune' }>): Promise<void> {
  const { home } = storm.network.node(fault.node);
  const command = spawn(process.execPath, [BIN, 'db', 'prune', '--home', home, '--keep', String(KEPT_BLOCKS)], {
    stdio: ['ignore', 'ignore', 'pipe'],
    timeout: PRUNE_LIMIT_MS,
  });
  const exited = once(command, 'exit');
  await Promise.race([once(command.stderr, 'data'), exited]);
  command.stderr.resume();
  await sleep(fault.killAfterMs);
  if (fault.victim === 'command') command.kill('SIGKILL');
  else await injectFault(storm, { ...fault, kind: fault.victim });
  const [code, signal] = await exited;
  console.log(`   db prune: ${signal ?? `exit code ${code}`}`);
}

function describeFault(fault: PlannedFault): string {
  const { kind, node } = fault;
  if (fault.kind === 'rollback') return `${kind} ${node} by ${fault.blocks} blocks`;
  return fault.kind === 'prune' ? `${kind} ${node}, killing the ${fault.victim}` : `${kind} ${node}`;
}
