import { randomInt, randomUUID } from 'node:crypto';
import { chmodSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { sendOf } from '#actors/pocket/utility/testing/fixtures.ts';
import { fromHex, toHex } from '#chain/encoding/hex.ts';
import { LARGEST_STATE_BYTES } from '#chain/encoding/sizes.ts';
import { LATEST_VERSION } from '#chain/governance/versions.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { signTransaction } from '#chain/transactions/transaction.ts';
import { nodeConfigSchema } from '#config/schema.ts';
import { loadAccounts } from '#load/generator/accounts.ts';
import { AdminClient } from '#nodes/admin.ts';
import { killActor, waitForRecovery } from '#nodes/kill-actor.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { loadKeysOf } from '#test/support/checks/load.ts';
import { until } from '#test/support/command.ts';
import { enlargeGenesis, holderAddress, type StateSize } from '#test/support/networks/large-genesis.ts';
import { TestNetwork } from '#test/support/networks/test-network.ts';
import { submit } from '../../cluster/submit.ts';
import { ROOT } from '../../support/measure.ts';
import { ownCpuUs, ProcessTable } from '../../support/processes.ts';

export const STEP_LIMIT_MS = 1_800_000;
/** After all other blocks of a measurement. */
export const SNAPSHOT_HEIGHT = 150;
/** Background work has ended when the nodes and databases use less than this for so long. */
const IDLE_CORES = 0.08;
const IDLE_MS = 1_000;
/** One load account in so many delegates, and the others pay. */
const DELEGATING_EVERY = 10;
const DELEGATION_UPOKT = 1_000_000n;

export interface Cost {
  readonly wall_s: number;
  /** Of all nodes, databases and commands, until they are idle again. */
  readonly cpu_s: number;
}

/** A stopped validator with that state, and a full node. The chain makes no empty blocks. */
export async function withLargeChain<T>(size: StateSize, use: (network: TestNetwork) => Promise<T>): Promise<T> {
  const directory = temporaryDirectory();
  // Under root the databases run as another user.
  chmodSync(directory, 0o711);
  const network = await TestNetwork.create(directory, {
    mode: { script: join(ROOT, 'bin', 'potoroo') },
    fullNodes: 1,
    genesis: { protocol_version: LATEST_VERSION, params: { max_state_bytes: String(LARGEST_STATE_BYTES) } },
    config: {
      supervision: { stall_timeout_ms: nodeConfigSchema.parse({ version: 1 }).supervision.stall_timeout_ms },
      database: { snapshot_interval_blocks: SNAPSHOT_HEIGHT },
      consensus: { snapshot_threshold_blocks: SNAPSHOT_HEIGHT / 2 },
    },
  });
  try {
    enlargeGenesis(network.home(1).genesis, size);
    return await use(network);
  } finally {
    await network.stop();
    rmSync(directory, { recursive: true });
  }
}

export async function costOf(work: () => Promise<unknown>): Promise<Cost> {
  const [before, beganMs] = [childrenCpuSeconds(), performance.now()];
  await work();
  const wall_s = (performance.now() - beganMs) / 1_000;
  await until('the end of background work', isIdle, STEP_LIMIT_MS);
  return { wall_s, cpu_s: childrenCpuSeconds() - before };
}

/** Crashes an actor of the validator, and waits until all actors run. */
export async function restartActor(network: TestNetwork, name: string): Promise<void> {
  const admin = new AdminClient(network.node(1).home);
  const { victim } = await killActor(admin, name, 'throw');
  await waitForRecovery(admin, victim, STEP_LIMIT_MS);
  await network.until('all actors run', async () => (await admin.status()).every(({ up }) => up));
}

/** In each block, every load account pays a random holder or delegates to the validator. */
export async function commitBlocks(network: TestNetwork, holders: number, blocks: number): Promise<void> {
  const { seed, networkId, txWindowBlocks } = loadKeysOf(network.layout);
  const [payers, client, validator] = [loadAccounts(seed), network.client(1), fromHex(network.node(1).address)];
  for (let block = 0; block < blocks; block++) {
    const transactions = payers.map((payer, index) => {
      const message: Message =
        index % DELEGATING_EVERY === 0
          ? { type: 'utility.MessageStakeDelegate', signer: payer.address, validator, amount: DELEGATION_UPOKT }
          : sendOf(payer, fromHex(holderAddress(randomInt(holders))));
      const terms = { nonce: randomUUID(), networkId, validUntilHeight: BigInt(txWindowBlocks) };
      const { bytes, hash } = signTransaction({ message, ...terms }, payer.seed);
      return { bytes: toHex(bytes), hash: toHex(hash) };
    });
    const height = await network.height(1);
    await submit(client, transactions);
    await network.reaches(height + 1, [1]);
    await network.until('an empty mempool', async () => (await network.pending(1)) === 0);
  }
}

async function isIdle(): Promise<boolean> {
  const before = childrenCpuSeconds();
  await sleep(IDLE_MS);
  return childrenCpuSeconds() - before < (IDLE_CORES * IDLE_MS) / 1_000;
}

function childrenCpuSeconds(): number {
  return new ProcessTable().cpuOfTree(process.pid) - ownCpuUs() / 1e6;
}
