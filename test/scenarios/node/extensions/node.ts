import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { AdminClient, findActor } from '#nodes/admin.ts';
import type { ActorStatus } from '#runtime/supervision/child-spec.ts';
import { Client, type CommittedTransaction, messages, signerFromKey } from '#sdk/client.ts';
import { seedsIn } from '#test/support/networks/account-seeds.ts';
import type { TestNetwork } from '#test/support/networks/test-network.ts';

/** The running node of the extensions' tests. */
export class ExtendedNode {
  readonly network: TestNetwork;
  readonly admin: AdminClient;
  readonly #client: Client;

  constructor(network: TestNetwork) {
    this.network = network;
    this.admin = new AdminClient(network.home(1).home);
    this.#client = new Client(network.node(1).rpc_url);
  }

  async actor(name: string): Promise<ActorStatus> {
    return findActor(await this.admin.status(), name);
  }

  untilActor(name: string, isWanted: (actor: ActorStatus) => boolean): Promise<ActorStatus> {
    return this.network.until(`${name}: ${isWanted}`, async () => {
      const actor = await this.actor(name);
      if (!isWanted(actor)) throw new Error(JSON.stringify(actor));
      return actor;
    });
  }

  /** A file in an extension's directory. */
  read(name: string, file: string): string {
    return readFileSync(join(this.network.home(1).extension(name), 'data', file), 'utf8');
  }

  /** Commits a transfer, or a batch of several. With `isFailing`, the batch ends with a message that fails. */
  async pay(to: string, amounts: bigint[], isFailing = false): Promise<CommittedTransaction> {
    const signer = signerFromKey(seedsIn(this.network.layout.accounts)[0]!);
    const list = amounts.map((amount) => messages.send({ from: signer.address, to, amount }));
    if (isFailing) list.push(messages.undelegateStake({ signer: signer.address, validator: to, amount: 'all' }));
    const message = list.length === 1 ? list[0]! : messages.batch({ signer: signer.address, messages: list });
    return this.#client.submit(
      await this.#client.sign(signer, message, { memo: 'customer', allow: ['ADDRESS_UNKNOWN', 'TX_REFUSED'] }),
    );
  }
}
