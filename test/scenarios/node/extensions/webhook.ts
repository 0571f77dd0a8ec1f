import assert from 'node:assert/strict';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { closeHttp } from '#runtime/io/http/listen.ts';
import { listenLocally } from '#test/support/http.ts';
import type { ExtendedNode } from './node.ts';

const CRASHES = 10;
const FAULTS = ['throw', 'exit', 'reject'] as const;

type Delivery = Record<'id' | 'amount' | 'hash' | 'memo', string>;

/** The server of an exchange. */
export class Receiver {
  readonly deliveries: Delivery[] = [];
  readonly acknowledged: Delivery[] = [];
  /** The statuses of the next responses. Null sends none. After them, it is 204. */
  readonly script: (number | null)[] = [];
  readonly #server = createServer(async (request, response) => {
    // The sender may be killed at any time.
    const delivery = (await json(request).catch(() => null)) as Delivery | null;
    if (delivery === null) return;
    assert.equal(request.headers['idempotency-key'], delivery.id);
    assert.equal(request.headers.authorization, 'Bearer secret');
    this.deliveries.push(delivery);
    const [status = 204] = this.script.splice(0, 1);
    if (status === 204) this.acknowledged.push(delivery);
    if (status !== null) response.writeHead(status, { location: '/' }).end();
  });

  listen(): Promise<string> {
    return listenLocally(this.#server);
  }

  close(): Promise<void> {
    return closeHttp(this.#server);
  }
}

/** Every crash interrupts a delivery in the middle of a block, and more deposits arrive meanwhile. */
export async function testWebhook(node: ExtendedNode, receiver: Receiver, address: string): Promise<void> {
  const { network, admin } = node;
  const { deliveries, acknowledged, script } = receiver;
  const describe = ({ hash, amount, memo }: Delivery): string => `${hash} ${amount} ${memo}`;
  const credited = (): Delivery[] => [...new Map(acknowledged.map((one) => [one.id, one])).values()];
  const expected = credited().map(describe);
  const deposit = async (...amounts: bigint[]): Promise<void> => {
    const { hash } = await node.pay(address, amounts);
    expected.push(...amounts.map((amount) => `${hash} ${amount} customer`));
  };
  const allCredited = () => network.until('all deposits', () => credited().length >= expected.length);
  const interrupt = async (fault: () => Promise<unknown>): Promise<void> => {
    script.push(204, null);
    await deposit(5n, 5n, 6n);
    await network.until('an unanswered delivery', () => script.length === 0);
    await fault();
    await deposit(BigInt(expected.length));
    await allCredited();
  };

  for (let crash = 0; crash < CRASHES; crash++) {
    await interrupt(async () => {
      const before = await node.untilActor('deposits', ({ up }) => up);
      await admin.kill('deposits', FAULTS[crash % FAULTS.length]!);
      await node.untilActor('deposits', ({ lastDeath }) => lastDeath?.report !== before.lastDeath?.report);
    });
    // In the middle, because a new process has shorter backoffs.
    if (crash === 3)
      await interrupt(() =>
        network
          .control('kill', 1)
          .then(() => network.control('start', 1))
          .then(() => network.allRunning()),
      );
  }

  const { incarnation } = await node.actor('deposits');
  await admin.restart('rpc');
  assert.notEqual((await node.pay(address, [999n], true)).resultCode, 0);
  script.push(500, 302);
  await deposit(8n);
  await allCredited();
  assert.equal((await node.actor('deposits')).incarnation, incarnation);

  assert.deepEqual(credited().map(describe), expected);
  const total = credited().reduce((sum, { amount }) => sum + BigInt(amount), 0n);
  assert.equal(total, await network.client(1).balance(address));
  assert.ok(deliveries.length >= expected.length + CRASHES + 3);
  for (const delivery of deliveries)
    assert.deepEqual(
      delivery,
      credited().find(({ id }) => id === delivery.id),
    );
}
