import assert from 'node:assert/strict';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { listBlocks } from '../../actors/pocket/api/routes/blocks.ts';
import { PREVIOUS_VERSION } from '../e2e/releases.ts';
import { wipeHome } from '../support/edit-config.ts';
import { MovedSigner } from '../support/faults/moved-signer.ts';
import type { TestNetwork } from '../support/networks/test-network.ts';
import { RunningProcess } from '../support/running-command.ts';

/** The node without a relay role. */
export const RELEASED_NODE = 4;
/** Two rotations of the earlier schedule. */
const RECENT_BLOCKS = 8;
/** The API's largest page. */
const PAGE_BLOCKS = 100;

/** A validator that runs an older release until PREVIOUS_VERSION begins. Its signer keeps that release for longer. */
export class ReleasedValidator {
  readonly #network: TestNetwork;
  readonly #bin: string;
  #node: RunningProcess | undefined;
  #signer: MovedSigner | undefined;

  constructor(network: TestNetwork, checkout: string) {
    this.#network = network;
    this.#bin = join(checkout, 'bin', 'potoroo');
  }

  /** Takes over a node of the network. The release cannot open a migrated database, so it syncs from its peers. */
  async start(): Promise<void> {
    const network = this.#network;
    const layout = network.home(RELEASED_NODE);
    await network.control('stop', RELEASED_NODE);
    wipeHome(layout.home);
    this.#signer = await MovedSigner.from(layout, join(network.directory, 'signer'), this.#bin);
    this.#node = new RunningProcess([process.execPath, this.#bin, 'start', '--home', layout.home]);
    await this.#node.waitForOutput(/node .*: rpc http/);
    await network.reaches(await network.advance());
  }

  /** Waits until the release stops at the switch, and continues its home with the current code. */
  async upgradeAtSwitch(): Promise<void> {
    const [network, node] = [this.#network, this.#node!];
    await node.exit;
    const needed = new RegExp(`UPGRADE_NEEDED: Block (\\d+) needs protocol version ${PREVIOUS_VERSION}`);
    const height = Number(needed.exec(node.output)?.[1] ?? assert.fail(node.output));
    assert.ok(
      await hasProposedAbove(network, height - 1 - RECENT_BLOCKS),
      'the release took no part before the switch',
    );
    await network.control('start', RELEASED_NODE);
    await network.until('a block through the released signer', () => hasProposedAbove(network, height));
    console.log(`${this.#bin} validated until height ${height}, and its signer goes on`);
  }

  /** A released signer cannot vote in a round of two phases. */
  async upgradeSigner(): Promise<void> {
    await this.#signer!.upgrade();
  }

  /** Stops both processes, and returns the key to the node's home. */
  async end(): Promise<void> {
    await Promise.all([this.#node?.end(), this.#signer?.process.end()]);
    if (this.#signer) cpSync(this.#signer.home.validatorKey, this.#network.home(RELEASED_NODE).validatorKey);
  }
}

export async function hasProposedAbove(network: TestNetwork, least: number): Promise<boolean> {
  const { blocks } = await network.client(1).call(listBlocks, { per_page: PAGE_BLOCKS, sort: 'desc' });
  return blocks.some(({ height, proposer }) => height > least && proposer === network.node(RELEASED_NODE).address);
}

/** Advances the chain until RELEASED_NODE has proposed a new block. */
export async function awaitProposal(network: TestNetwork): Promise<void> {
  const height = await network.height(1);
  await network.advanceUntil('a block of the last node', () => hasProposedAbove(network, height));
}
