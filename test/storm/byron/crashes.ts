import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { ByronLocalnet } from '../../../cli/commands/byron/localnet/network.ts';
import { seededRandom } from '../../../runtime/random.ts';
import { filesByKind, truncateFile } from './files.ts';
import { type Reporter, runNetwork } from './network.ts';
import type { RandomSource } from './sync.ts';

const NODES = 5;
const SLOT_MS = 500;
/** Slots between two blows: some nodes are still catching up when the next one falls. */
const PAUSE_SLOTS = 3;
/** Of the home of a node, what it writes itself. */
const DATA = ['db', 'forge'];

/**
 * One node after the other of a network is killed with SIGKILL and started again, and each time another kind of its files has lost its last ten
 * bytes. The others must go on, and in the end all have the same chain with every payment.
 */
export async function runCrashTest(
  folder: string,
  { blows: count, seed }: RandomSource,
  say: Reporter,
): Promise<string[]> {
  const random = seededRandom(BigInt(seed));
  let blow = 0;
  const strike = async (network: ByronLocalnet): Promise<void> => {
    blow++;
    const { node } = network.member(1 + Math.floor(random.fraction() * NODES));
    const { home } = node.status;
    await node.kill();
    const files = DATA.filter((name) => existsSync(join(home, name))).flatMap((name) =>
      filesByKind(join(home, name)).map((file) => join(name, file)),
    );
    const torn = files[blow % files.length];
    if (torn !== undefined) truncateFile(join(home, torn));
    say(`blow ${blow}: node ${node.number}, torn: ${torn ?? 'nothing'}`);
    await node.start();
  };
  const plan = { nodes: NODES, k: 20, slotMs: SLOT_MS, isLine: false, slots: (count + 5) * PAUSE_SLOTS };
  const { chain, broken } = await runNetwork(folder, plan, say, (network, slot) =>
    slot % PAUSE_SLOTS === 0 && blow < count && slot > 0 ? strike(network) : undefined,
  );
  say(`${blow} blows, ${chain.length} blocks up to slot ${chain.at(-1)?.slot}`);
  return broken;
}
