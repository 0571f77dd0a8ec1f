import { homeLayout } from '../../../actors/home-layout.ts';
import type { RelayRules } from '../../../actors/pocket/chain/relays/relay-rules.ts';
import { canDelayClaim, sessionWindows } from '../../../actors/pocket/chain/relays/windows.ts';
import { readEarnings } from '../../../cli/relays/earnings-command.ts';
import type { TestNetwork } from '../networks/test-network.ts';

/** Drives a chain on which every claim needs a proof, and leaves each window open until the real miners have used it. */
export class MinerPace {
  readonly #network: TestNetwork;
  readonly #homes: readonly string[];
  readonly #rules: RelayRules;
  readonly #sessionBlocks: bigint;

  constructor(network: TestNetwork, homes: readonly string[], rules: RelayRules, sessionBlocks: number) {
    this.#network = network;
    this.#homes = homes;
    this.#rules = rules;
    this.#sessionBlocks = BigInt(sessionBlocks);
  }

  get earnings() {
    return this.#homes.map((home) => readEarnings(homeLayout(home).relays));
  }

  async advanceTo(goal: number): Promise<void> {
    for (let height = await this.#network.height(1); height < goal; height = await this.#network.advance()) {
      await this.#network.until(`the claims and proofs of height ${height}`, async () => {
        const due = this.#countDue(height);
        return due === 0 || (await this.#network.pending(1)) >= due;
      });
    }
  }

  /** The claims and proofs that the miners must have submitted by now, and have not seen in a block. */
  #countDue(height: number): number {
    return this.earnings
      .flatMap(({ sessions }) => sessions)
      .filter(({ state, session_height }) => {
        const session = { height: BigInt(session_height), blocks: this.#sessionBlocks };
        const windows = sessionWindows(session, this.#rules.offsets);
        // In the first half of the window, a miner may wait for another block.
        if (state === 'served') return !canDelayClaim(BigInt(height), windows);
        return state === 'claimed' && height >= windows.proofOpen;
      }).length;
  }
}
