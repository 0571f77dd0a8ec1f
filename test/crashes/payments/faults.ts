import { readFileSync } from 'node:fs';
import { SerialQueue } from '#runtime/util/serial-queue.ts';
import { editConfig } from '#test/support/edit-config.ts';
import type { TestNetwork } from '#test/support/networks/test-network.ts';

export const [VALIDATOR, PRUNING] = [1, 2];
const LAGGING = 3;
const VICTIMS = [LAGGING, PRUNING, VALIDATOR];
/** More than the lifetime of the program's transactions. */
const EXPIRY_BLOCKS = 12;
const CUT_OFF = { listen: ['/ip4/127.0.0.1/tcp/0'], peers: [], peers_file: '' };

/** Injects faults into the network, one at a time. */
export class Faults {
  readonly #network: TestNetwork;
  readonly #signal: AbortSignal;
  readonly #queue = new SerialQueue();
  /** The lagging node's own `p2p` section. */
  readonly #connected: object;
  #kills = 0;
  #isCutOff = false;

  /** @param signal cancels the faults that have not begun */
  constructor(network: TestNetwork, signal: AbortSignal) {
    this.#network = network;
    this.#signal = signal;
    this.#connected = JSON.parse(readFileSync(network.home(LAGGING).config, 'utf8')).p2p;
  }

  /** Kills and restarts each node in turn. The lagging node is alternately cut off and connected. */
  killNextNode(): Promise<void> {
    return this.#run(async () => {
      const number = VICTIMS[this.#kills++ % VICTIMS.length]!;
      console.error(`killing node ${number}`);
      await this.#network.control('kill', number);
      if (number === LAGGING) {
        this.#isCutOff = !this.#isCutOff;
        const p2p = { ...this.#connected, ...(this.#isCutOff && CUT_OFF) };
        editConfig(this.#network.home(LAGGING), (config) => ({ ...config, p2p }));
      }
      await this.#network.control('start', number);
    });
  }

  /** Advances the chain until every transaction that is signed by now has expired, and returns its height. */
  expireTransactions(): Promise<number> {
    return this.advance(EXPIRY_BLOCKS);
  }

  /** Advances the chain between two faults, when the validator is up. */
  advance(blocks: number): Promise<number> {
    return this.#run(() => this.#network.advance(blocks, { via: VALIDATOR }));
  }

  settled(): Promise<unknown> {
    return this.#queue.settled();
  }

  #run<T>(fault: () => Promise<T>): Promise<T> {
    return this.#queue.run(() => {
      this.#signal.throwIfAborted();
      return fault();
    });
  }
}
