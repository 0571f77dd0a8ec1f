import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import type { TestServer } from '../../actors/pocket/persistence/testing/harness.ts';
import type { Localnet } from '../../local-network/localnet.ts';
import { BIN, potoroo, until } from '../support/command.ts';
import { databaseProcesses } from '../support/networks/database-processes.ts';
import { KEPT_BLOCKS, type PlannedFault } from './plan.ts';

/** New blocks are committed while the heights are being read. */
export const MAX_LAG_BLOCKS = 2;
const PRUNE_LIMIT_MS = 60_000;

/** False if the server has not restarted since the previous fault. */
function killServer(pidOf: () => number): boolean {
  try {
    return process.kill(pidOf(), 'SIGKILL');
  } catch {
    return false;
  }
}

export async function injectFault(network: Localnet, own: TestServer | null, fault: PlannedFault): Promise<void> {
  const { node } = network.member(fault.node);
  const { home } = node.status;
  if (fault.kind === 'server') {
    await until('a server to kill', () => killServer(() => own?.embedded.pid ?? databaseProcesses(home)[0]!));
  } else if (fault.kind === 'node') {
    await node.kill();
    await node.start();
  } else if (fault.kind === 'prune') {
    await interruptPruning(network, own, fault);
  } else if (fault.kind === 'rollback') {
    await node.stop();
    const height = Math.max(0, ...(await network.heights()).map((one) => one ?? 0));
    const blocks = String(Math.max(1, Math.min(fault.blocks, height - MAX_LAG_BLOCKS)));
    const { code, stderr } = await potoroo('rollback', '--home', home, '--blocks', blocks);
    if (code !== 0) throw new Error(`rollback of ${blocks} blocks on node ${fault.node}: ${stderr}`);
    await node.start();
  }
}

/** The command may fail, but must leave a valid chain. */
async function interruptPruning(
  network: Localnet,
  own: TestServer | null,
  fault: Extract<PlannedFault, { kind: 'prune' }>,
): Promise<void> {
  const { home } = network.member(fault.node).node.status;
  const command = spawn(process.execPath, [BIN, 'db', 'prune', '--home', home, '--keep', String(KEPT_BLOCKS)], {
    stdio: ['ignore', 'ignore', 'pipe'],
    timeout: PRUNE_LIMIT_MS,
  });
  const exited = once(command, 'exit');
  await Promise.race([once(command.stderr, 'data'), exited]);
  command.stderr.resume();
  await sleep(fault.killAfterMs);
  if (fault.victim === 'command') command.kill('SIGKILL');
  else await injectFault(network, own, { ...fault, kind: fault.victim });
  const [code, signal] = await exited;
  process.stderr.write(`   db prune: ${signal ?? `exit code ${code}`}\n`);
}

export function describeFault(fault: PlannedFault): string {
  const { kind, node } = fault;
  if (fault.kind === 'rollback') return `${kind} ${node} by ${fault.blocks} blocks`;
  return fault.kind === 'prune' ? `${kind} ${node}, killing the ${fault.victim}` : `${kind} ${node}`;
}
