import { randomInt, randomUUID } from 'node:crypto';
import { chmodSync, copyFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { sendOf } from '#actors/pocket/utility/testing/fixtures.ts';
import { fromHex, toHex } from '#chain/encoding/hex.ts';
import { LARGEST_STATE_BYTES } from '#chain/encoding/sizes.ts';
import { LATEST_VERSION } from '#chain/governance/versions.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { signTransaction } from '#chain/transactions/transaction.ts';
import { genesisStatePath } from '#config/home-layout.ts';
import { nodeConfigSchema } from '#config/schema.ts';
import { loadAccounts } from '#load/generator/accounts.ts';
import { AdminClient } from '#nodes/admin.ts';
import { killActor, waitForRecovery } from '#nodes/kill-actor.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { loadKeysOf } from '#test/support/checks/load.ts';
import { enlargeGenesis, holderAddress, type StateSize } from '#test/support/networks/large-genesis.ts';
import { TestNetwork } from '#test/support/networks/test-network.ts';
import { submit } from '../../cluster/submit.ts';
import { STEP_LIMIT_MS } from './cost.ts';

/** After the measured blocks and restarts. */
export const SNAPSHOT_HEIGHT = 150;
/** One load account in so many delegates, and the others pay. */
const DELEGATING_EVERY = 10;
const DELEGATION_UPOKT = 1_000_000n;
const BLOCK_TRANSFERS = 2_000;

/** The validator is node 1. The others are full nodes, which stay empty until a step fills them. */
export const NODES = { joining: 2, joiningBaseline: 3, restored: 4 } as const;

interface ChainOptions {
  /** The checkout that the nodes run. */
  readonly checkout: string;
  /** The checkout of the node `joiningBaseline`. */
  readonly baseline?: string | undefined;
  /** Whether the state file is ordered by address. */
  readonly isSorted: boolean;
}

export interface LargeChain extends AsyncDisposable {
  readonly network: TestNetwork;
}

/** A stopped network whose validator has that state. It makes no empty blocks. Disposing of it deletes it. */
export async function createLargeChain(size: StateSize, options: ChainOptions): Promise<LargeChain> {
  const { checkout, baseline = checkout, isSorted } = options;
  await using cleanup = new AsyncDisposableStack();
  const directory = cleanup.adopt(temporaryDirectory(), (path) => rmSync(path, { recursive: true }));
  // Under root the databases run as another user.
  chmodSync(directory, 0o711);
  const network = await TestNetwork.create(directory, {
    mode: (number) => ({ script: join(number === NODES.joiningBaseline ? baseline : checkout, 'bin', 'potoroo') }),
    fullNodes: Object.keys(NODES).length,
    genesis: { protocol_version: LATEST_VERSION, params: { max_state_bytes: String(LARGEST_STATE_BYTES) } },
    config: {
      supervision: { stall_timeout_ms: nodeConfigSchema.parse({ version: 1 }).supervision.stall_timeout_ms },
      database: { snapshot_interval_blocks: SNAPSHOT_HEIGHT },
      consensus: { snapshot_threshold_blocks: SNAPSHOT_HEIGHT / 2 },
    },
  });
  cleanup.use(network);
  enlargeGenesis(network.home(1).genesis, size, isSorted);
  const kept = cleanup.move();
  return { network, [Symbol.asyncDispose]: () => kept.disposeAsync() };
}

/** Gives a full node the validator's genesis file and state file. */
export function copyGenesis(network: TestNetwork, number: number): void {
  const [from, to] = [network.home(1).genesis, network.home(number).genesis];
  copyFileSync(from, to);
  copyFileSync(genesisStatePath(from), genesisStatePath(to));
}

export async function assertNoRestarts(network: TestNetwork, number: number): Promise<void> {
  const crashed = (await new AdminClient(network.node(number).home).status()).find(({ restarts }) => restarts > 0);
  if (crashed) throw new Error(`${crashed.name} of node ${number} was restarted: ${crashed.lastDeath?.message}`);
  if (network.exits.length > 0) throw new Error(network.output);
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
  const [payers, validator] = [payersOf(network), fromHex(network.node(1).address)];
  for (let block = 0; block < blocks; block++) {
    const drafts = payers.map((payer, index): Draft => {
      if (index % DELEGATING_EVERY !== 0) return draftTransfer(payer, holders);
      const signer = payer.address;
      return { payer, message: { type: 'utility.MessageStakeDelegate', signer, validator, amount: DELEGATION_UPOKT } };
    });
    await commit(network, drafts);
  }
}

/** Commits transfers to random holders in large blocks. Only the first has the memo. */
export async function commitTransfers(
  network: TestNetwork,
  { holders, transfers, memo }: { holders: number; transfers: number; memo: string },
): Promise<void> {
  const payers = payersOf(network);
  for (let first = 0; first < transfers; first += BLOCK_TRANSFERS) {
    const drafts = Array.from({ length: Math.min(BLOCK_TRANSFERS, transfers - first) }, (_, index) => ({
      ...draftTransfer(payers[index % payers.length]!, holders),
      ...(first + index === 0 && { memo }),
    }));
    await commit(network, drafts);
  }
}

type Payer = ReturnType<typeof loadAccounts>[number];

interface Draft {
  readonly payer: Payer;
  readonly message: Message;
  readonly memo?: string;
}

function payersOf(network: TestNetwork): readonly Payer[] {
  return loadAccounts(loadKeysOf(network.layout).seed);
}

function draftTransfer(payer: Payer, holders: number): Draft {
  return { payer, message: sendOf(payer, fromHex(holderAddress(randomInt(holders)))) };
}

async function commit(network: TestNetwork, drafts: readonly Draft[]): Promise<void> {
  const { networkId, txWindowBlocks } = loadKeysOf(network.layout);
  const height = await network.height(1);
  const terms = { networkId, validUntilHeight: BigInt(height + txWindowBlocks) };
  const transactions = drafts.map(({ payer, ...fields }) => {
    const { bytes, hash } = signTransaction({ ...fields, ...terms, nonce: randomUUID() }, payer.seed);
    return { bytes: toHex(bytes), hash: toHex(hash) };
  });
  await submit(network.client(1), transactions);
  await network.reaches(height + 1, [1]);
  await network.until('an empty mempool', async () => (await network.pending(1)) === 0);
}
