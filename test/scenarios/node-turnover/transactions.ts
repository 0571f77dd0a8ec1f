import { listUnconfirmedTxs } from '#api/routes/transactions/transactions.ts';
import { listKeys, loadKey } from '#keys/keystore.ts';
import { Client, type LocalSigner, type Message, messages, signerFromKey } from '#sdk/client.ts';
import { ChainDriver } from '#test/support/networks/chain-driver.ts';
import type { Generation } from './generation.ts';
import type { Member } from './member.ts';
import type { Network } from './network.ts';

/** The stake of the genesis validators. */
const STAKE_UPOKT = 15_000_000_000n;
const FEES_UPOKT = 1_000_000n;

/** Sends everything through one entry node at a time: the transfers that drive the chain, and validator set changes. */
export class Transactions {
  readonly #network: Network;
  #driver: ChainDriver | undefined;
  /** The step in progress, which all that wait for blocks share. */
  #step: Promise<number> | undefined;
  #entry: Member | undefined;

  constructor(network: Network) {
    this.#network = network;
  }

  /** The hashes of the transfers that a node has acknowledged. */
  get acknowledged(): string[] {
    return this.#driver?.accepted ?? [];
  }

  /** Sends everything through this node from now on. */
  enterAt(entry: Member): void {
    this.#driver ??= new ChainDriver(this.#network.layout);
    this.#entry = entry;
  }

  /** Resolves when the node has acknowledged transfers, without waiting for a block. */
  async submit(member = this.#entry!): Promise<void> {
    await this.#driver!.submit(member.client, this.#network.size.transfersPerBlock);
  }

  /** Commits transfers, and returns the height of the entry node. */
  advance(): Promise<number> {
    this.#step ??= this.#driver!.commit(this.#entry!.client, this.#network.size.transfersPerBlock).finally(() => {
      this.#step = undefined;
    });
    return this.#step;
  }

  /** Advances the chain until these nodes, or all, have the height. */
  async advanceTo(goal: number, members?: readonly Member[]): Promise<void> {
    for (let height = await this.#entry!.height(); height < goal;) height = await this.advance();
    await this.#network.reach(goal, members);
  }

  /** Resolves when the entry node has nothing left to deliver. */
  async drain(): Promise<void> {
    await this.#network.until('the commit of every acknowledged transfer', async () => {
      const { total_txs } = await this.#entry!.client.call(listUnconfirmedTxs, { per_page: 1 });
      return total_txs === 0;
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
    await this.advanceTo(height + 1, [this.#entry!]);
    return height;
  }

  /** Sends transfers with it, and returns the height of its commit. */
  async #send(signer: LocalSigner, message: Message): Promise<number> {
    await this.submit();
    return Number((await new Client(this.#entry!.client.url).send(signer, message)).height);
  }
}
