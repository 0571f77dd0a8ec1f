import { listKeys, loadKey } from '../../actors/pocket/keys/keystore.ts';
import type { LoadDriver } from '../../local-network/load/driver.ts';
import { isSettled } from '../../local-network/load/transaction-tracker.ts';
import { Client, type LocalSigner, type Message, messages, signerFromKey } from '../../sdk/client.ts';
import { loadOn } from '../support/checks/load.ts';
import type { Generation } from './generation.ts';
import type { Member } from './member.ts';
import type { Network } from './network.ts';

/** The stake of the genesis validators. */
const STAKE_UPOKT = 15_000_000_000n;
const FEES_UPOKT = 1_000_000n;

/** Sends everything through one entry node at a time: a steady load of transfers, and validator set changes. */
export class Transactions {
  readonly #network: Network;
  /** The last one is running. */
  readonly #loads: LoadDriver[] = [];
  #entry: Member | undefined;

  constructor(network: Network) {
    this.#network = network;
  }

  /** The hashes of the transfers that a node has acknowledged. */
  get acknowledged(): string[] {
    return this.#loads.flatMap((load) => load.acceptedHashes());
  }

  /** Moves the load to this node. Resolves when the previous one has committed all that it acknowledged. */
  async enterAt(entry: Member): Promise<void> {
    const previous = this.#loads.at(-1);
    const load = loadOn(this.#network.layout, [entry.client.url], this.#network.size.transfersPerSecond);
    this.#loads.push(load);
    this.#entry = entry;
    await load.start();
    if (previous) await this.#drain(previous);
  }

  /** Ends the load, and waits until all of it is committed. */
  finish(): Promise<void> {
    return this.#drain(this.#loads.at(-1)!);
  }

  close(): void {
    for (const load of this.#loads) load.close();
  }

  describe(): string[] {
    return this.#loads.map((load, index) => {
      const { submitted, committed, unanswered, refused } = load.figures();
      return `entry node ${index + 1}: ${JSON.stringify({ submitted, committed, unanswered, refused })}`;
    });
  }

  /** Gives each validator of a generation a stake and its fees. */
  async fund({ validators, hidden }: Generation): Promise<void> {
    const { keys } = await listKeys(this.#network.layout.accounts);
    const payer = signerFromKey((await loadKey(keys[0]!.path)).seed);
    const pay = ({ signer }: Member) =>
      this.#send(payer, messages.send({ from: payer.address, to: signer.address, amount: STAKE_UPOKT + FEES_UPOKT }));
    await Promise.all([...validators, hidden].map(pay));
  }

  /** @param front the node whose address is published: the validator itself, or one of its sentries */
  async stake(validator: Member, front: Member): Promise<void> {
    const { signer } = validator;
    const stake = { signer: signer.address, publicKey: signer.publicKey, amount: STAKE_UPOKT };
    const serviceUrl = `127.0.0.1:${front.link.port}`;
    await this.#send(signer, messages.stake({ ...stake, actorType: 'validator', serviceUrl }));
  }

  /** Resolves when the validator is no longer needed for a quorum, with the height of the transaction. */
  async unstake(validator: Member): Promise<number> {
    const { signer } = validator;
    const height = await this.#send(signer, messages.unstake({ signer: signer.address, actorType: 'validator' }));
    await this.#network.reach(height + 1, [this.#entry!]);
    return height;
  }

  async #drain(load: LoadDriver): Promise<void> {
    load.halt();
    await this.#network.until('the commit of every acknowledged transfer', () => isSettled(load.figures()));
    load.close();
  }

  /** Returns the height of the commit. */
  async #send(signer: LocalSigner, message: Message): Promise<number> {
    return Number((await new Client(this.#entry!.client.url).send(signer, message)).height);
  }
}
