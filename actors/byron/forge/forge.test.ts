import assert from 'node:assert/strict';
import { rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { decodeBlock } from '#actors/byron/chain/block.ts';
import { record } from '#actors/byron/chain/cbor-writer.ts';
import { readGenesis } from '#actors/byron/chain/genesis.ts';
import { hashKey } from '#actors/byron/chain/hashes.ts';
import {
  addressOf,
  delegateOf,
  genesisText,
  genesisWith,
  K,
  MAKERS,
  pay,
  RICH,
  RICH_INPUT,
  transferItem,
} from '#actors/byron/chain/testing/fixtures.ts';
import storageActor from '#actors/byron/storage/index.ts';
import { ORIGIN, type StorageProtocol } from '#actors/byron/storage/protocol.ts';
import type { Behaviour, Envelope } from '#runtime/actor/actor.ts';
import type { Protocol } from '#runtime/messaging/protocol.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { VirtualClock } from '#runtime/testing/virtual-clock.ts';
import { startActor } from '#test/support/start-actor.ts';
import forgeActor from './index.ts';
import { formatKeyFile } from './io/keys.ts';

const genesis = genesisText();
const { startTimeSeconds, certificates } = readGenesis(genesis);
const ENVELOPE: Envelope = { from: 'test', trace: '', deadlineMs: Number.POSITIVE_INFINITY };
const MAKER = delegateOf(3);
/** The first slot of this producer. Genesis keys take turns in the order of their hashes. */
const TURN = [...certificates.keys()]
  .sort()
  .findIndex((name) => hashKey(certificates.get(name)!.delegate) === hashKey(MAKER.key));

function clockAt(slot: number): VirtualClock {
  return new VirtualClock((startTimeSeconds + slot) * 1000);
}

/** A block producer's directory, with its keys. */
function producerDirectory(): string {
  const directory = temporaryDirectory();
  writeFileSync(join(directory, 'key.json'), formatKeyFile(MAKER.seed, MAKER.key.subarray(32)), { mode: 0o600 });
  const name = [...certificates.keys()].sort()[TURN] as string;
  writeFileSync(join(directory, 'certificate.json'), JSON.stringify(JSON.parse(genesis).heavyDelegation[name]));
  return directory;
}

/** A producer with an empty chain. An earlier run may have left its record in the directory. */
class Producer {
  readonly storage: Behaviour<StorageProtocol>;
  readonly #clock: VirtualClock;

  private constructor(storage: Behaviour<StorageProtocol>, clock: VirtualClock) {
    this.storage = storage;
    this.#clock = clock;
  }

  static async start(t: TestContext, directory: string, clock: VirtualClock, text = genesis): Promise<Producer> {
    const database = temporaryDirectory();
    const storage = await startActor(storageActor, { database, genesis: text, signatureShare: 0.22 }, {}, clock);
    const start = {
      genesis: text,
      key_file: join(directory, 'key.json'),
      certificate_file: join(directory, 'certificate.json'),
      record_file: join(directory, 'record'),
      version: [0, 0, 0] as const,
      application: { name: 'test', version: 1 },
    };
    const forge = await startActor(forgeActor, start, { storage: storage as Behaviour<Protocol> }, clock);
    t.after(async () => {
      await forge.stop();
      await storage.stop();
    });
    return new Producer(storage, clock);
  }

  /** Runs it for this many slots. */
  async runSlots(slots: number): Promise<void> {
    for (let i = 0; i < slots; i++) {
      assert(this.#clock.step());
      while (this.#clock.next() === undefined) await turn();
    }
  }

  /** The blocks of its chain after the first, with their slots. */
  async blocks() {
    const { blocks } = await this.storage.ask.blocksAfter({ after: ORIGIN, limit: 1_000 }, ENVELOPE);
    return blocks.slice(1).map(({ point, bytes }) => ({ slot: Number(point.slot), block: decodeBlock(bytes) }));
  }

  async slots(): Promise<number[]> {
    return (await this.blocks()).map(({ slot }) => slot);
  }
}

test('a delegate forges a block from pending items in each of its slots, starting at network launch', async (t) => {
  const producer = await Producer.start(t, producerDirectory(), clockAt(-5));
  await producer.runSlots(MAKERS);
  assert.deepEqual(await producer.slots(), [TURN]);
  const outputs = [{ address: addressOf(RICH), lovelace: RICH_INPUT.lovelace - 200_000n }];
  const { bytes, witnesses } = pay({ inputs: [RICH_INPUT], outputs, signers: [RICH] });
  const items = [{ kind: 0, bytes: record(bytes, witnesses) }];
  const { verdicts } = await producer.storage.ask.submit({ items, wait: false }, ENVELOPE);
  assert.equal(verdicts[0]?.code, '');
  await producer.runSlots(MAKERS);
  const [, last] = await producer.blocks();
  assert.equal(last?.slot, TURN + MAKERS);
  assert(last?.block.kind === 'main');
  assert.deepEqual(
    last.block.transactions.map((one) => Buffer.from(one.bytes)),
    [Buffer.from(bytes)],
  );
  assert.equal((await producer.storage.ask.mempool({}, ENVELOPE)).count, 0);
});

test('a slot is never forged twice: after a restart, without the slot record, or when the clock moves backward', async (t) => {
  const directory = producerDirectory();
  const clock = clockAt(TURN);
  const first = await Producer.start(t, directory, clock);
  // Without a record, the current slot may already have been signed.
  await first.runSlots(MAKERS);
  assert.deepEqual(await first.slots(), [TURN + MAKERS]);

  const second = await Producer.start(t, directory, clockAt(TURN + MAKERS));
  await second.runSlots(MAKERS);
  assert.deepEqual(await second.slots(), [TURN + 2 * MAKERS]);

  const past = await Producer.start(t, directory, clockAt(0));
  await past.runSlots(MAKERS);
  assert.deepEqual(await past.slots(), [TURN + 3 * MAKERS]);

  rmSync(join(directory, 'record'));
  const forgetful = await Producer.start(t, directory, clockAt(TURN + 3 * MAKERS));
  await forgetful.runSlots(MAKERS - 1);
  assert.deepEqual(await forgetful.slots(), []);
});

for (const errorMs of [86_400_000, -86_400_000]) {
  test(`forging goes on after a clock error of ${errorMs} ms is corrected`, async (t) => {
    const clock = clockAt(-1);
    clock.adjust(errorMs);
    const producer = await Producer.start(t, producerDirectory(), clock);
    clock.adjust(-errorMs);
    await producer.runSlots(2 * MAKERS);
    const slots = await producer.slots();
    assert.ok(slots.length > 0 && slots.every((slot) => slot < 100), slots.join());
  });
}

test('the current slot is skipped if the slot record is truncated', async (t) => {
  const directory = producerDirectory();
  const first = await Producer.start(t, directory, clockAt(-1));
  await first.runSlots(2 * MAKERS);
  assert.deepEqual(await first.slots(), [TURN, TURN + MAKERS]);
  const path = join(directory, 'record');
  truncateSync(path, statSync(path).size - 10);
  const second = await Producer.start(t, directory, clockAt(TURN + MAKERS));
  await second.runSlots(MAKERS);
  assert.deepEqual(await second.slots(), [TURN + 2 * MAKERS]);
});

test('a lone block producer stops before it exceeds its signature threshold', async (t) => {
  const producer = await Producer.start(t, producerDirectory(), clockAt(-1));
  await producer.runSlots(15 * MAKERS);
  assert.equal((await producer.slots()).length, Math.floor(0.22 * K));
});

test('the items of a forged block that turns out invalid are dropped', async (t) => {
  const producer = await Producer.start(t, producerDirectory(), clockAt(-1), genesisWith({ maxHeaderSize: 100 }));
  const { verdicts } = await producer.storage.ask.submit({ items: [transferItem(1n)], wait: false }, ENVELOPE);
  assert.equal(verdicts[0]?.code, '');
  await producer.runSlots(MAKERS);
  assert.deepEqual(await producer.slots(), []);
  assert.equal((await producer.storage.ask.mempool({}, ENVELOPE)).count, 0);
});
