import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { ByronLocalnet } from '#local-network/byron/network.ts';
import { seededRandom } from '#runtime/random.ts';
import { filesByKind, truncateFile } from './files.ts';
import { type Reporter, runNetwork } from './network.ts';
import type { FaultPlan } from './sync.ts';

const NODES = 5;
const SLOT_MS = 500;
/** The slots between two faults. Some nodes are still catching up at the next one. */
const PAUSE_SLOTS = 3;
/** The directories that a node writes in its home. */
const DATA = ['db', 'forge'];

/**
 * Kills and restarts the nodes in turn, each time cutting ten bytes off another kind of file. The others must continue,
 * and finally all must take their turns again, and have the same chain with every transfer.
 */
export async function runCrashTest(directory: string, { count, seed }: FaultPlan, report: Reporter): Promise<string[]> {
  const random = seededRandom(BigInt(seed));
  let fault = 0;
  const injectFault = async (network: ByronLocalnet): Promise<void> => {
    fault++;
    const { node } = network.member(1 + Math.floor(random.fraction() * NODES));
    const { home } = node.status;
    await node.kill();
    const files = DATA.filter((name) => existsSync(join(home, name))).flatMap((name) =>
      [...filesByKind(join(home, name)).values()].map((file) => join(name, file)),
    );
    const torn = files[fault % files.length];
    if (torn !== undefined) truncateFile(join(home, torn));
    report(`fault ${fault}: node ${node.number}, torn: ${torn ?? 'nothing'}`);
    await node.start();
  };
  const plan = { nodes: NODES, k: 20, slotMs: SLOT_MS, isLine: false, slots: (count + 5) * PAUSE_SLOTS };
  const { chain, violations } = await runNetwork(directory, plan, report, (network, slot) =>
    slot % PAUSE_SLOTS === 0 && fault < count && slot > 0 ? injectFault(network) : undefined,
  );
  report(`${fault} faults, ${chain.length} blocks up to slot ${chain.at(-1)?.slot}`);
  return violations;
}
