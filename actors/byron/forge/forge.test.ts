import assert from 'node:assert/strict';
import { rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import type { Behaviour, Envelope } from '../../../runtime/actor/actor.ts';
import type { Protocol } from '../../../runtime/messaging/protocol.ts';
import { temporaryDirectory } from '../../../runtime/testing/temporary-directory.ts';
import { VirtualClock } from '../../../runtime/testing/virtual-clock.ts';
import { startActor } from '../../../test/support/start-actor.ts';
import { decodeBlock } from '../chain/block.ts';
import { record } from '../chain/cbor-writer.ts';
import { readGenesis } from '../chain/genesis.ts';
import { hashKey } from '../chain/hashes.ts';
import { addressOf, delegateOf, genesisText, K, MAKERS, pay, RICH, RICH_INPUT } from '../chain/testing/fixtures.ts';
import storageActor from '../storage/index.ts';
import type { StorageProtocol } from '../storage/protocol.ts';
import forgeActor from './index.ts';
import { formatKeyFile } from './io/keys.ts';

const genesis = genesisText();
const { startTimeSeconds, certificates } = readGenesis(genesis);
const ORIGIN = { slot: 0n, hash: new Uint8Array() };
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
function makerFolder(): string {
  const folder = temporaryDirectory();
  writeFileSync(join(folder, 'key.json'), formatKeyFile(MAKER.seed, MAKER.key.subarray(32)));
  const name = [...certificates.keys()].sort()[TURN] as string;
  writeFileSync(join(folder, 'certificate.json'), JSON.stringify(JSON.parse(genesis).heavyDelegation[name]));
  return folder;
}

/** A producer with an empty chain. An earlier run may have left its record in the directory. */
class Maker {
  readonly storage: Behaviour<StorageProtocol>;
  readonly #clock: VirtualClock;

  private constructor(storage: Behaviour<StorageProtocol>, clock: VirtualClock) {
    this.storage = storage;
    this.#clock = clock;
  }

  static async start(t: TestContext, folder: string, clock: VirtualClock): Promise<Maker> {
    const database = temporaryDirectory();
    const storage = await startActor(storageActor, { database, genesis, signatureShare: 0.22 }, {}, clock);
    const start = {
      genesis,
      key_file: join(folder, 'key.json'),
      certificate_file: join(folder, 'certificate.json'),
      record_file: join(folder, 'record'),
      version: [0, 0, 0] as const,
      application: { name: 'test', version: 1 },
    };
    const forge = await startActor(forgeActor, start, { storage: storage as Behaviour<Protocol> }, clock);
    t.after(async () => {
      await forge.stop();
      await storage.stop();
    });
    return new Maker(storage, clock);
  }

  /** Runs it for this many slots. */
  async look(slots: number): Promise<void> {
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
  const maker = await Maker.start(t, makerFolder(), clockAt(-5));
  await maker.look(MAKERS);
  assert.deepEqual(await maker.slots(), [TURN]);
  const outputs = [{ address: addressOf(RICH), lovelace: RICH_INPUT.lovelace - 200_000n }];
  const { bytes, witnesses } = pay({ inputs: [RICH_INPUT], outputs, signers: [RICH] });
  const items = [{ kind: 0, bytes: record(bytes, witnesses) }];
  const { verdicts } = await maker.storage.ask.submit({ items, wait: false }, ENVELOPE);
  assert.equal(verdicts[0]?.code, '');
  await maker.look(MAKERS);
  const [, last] = await maker.blocks();
  assert.equal(last?.slot, TURN + MAKERS);
  assert(last?.block.kind === 'main');
  assert.deepEqual(
    last.block.transactions.map((one) => Buffer.from(one.bytes)),
    [Buffer.from(bytes)],
  );
  assert.equal((await maker.storage.ask.mempool({}, ENVELOPE)).count, 0);
});

test('a slot is never forged twice: after a restart, without the slot record, or when the clock moves backward', async (t) => {
  const folder = makerFolder();
  const clock = clockAt(TURN);
  const first = await Maker.start(t, folder, clock);
  // Without a record, the current slot may already have been signed.
  await first.look(MAKERS);
  assert.deepEqual(await first.slots(), [TURN + MAKERS]);

  const second = await Maker.start(t, folder, clockAt(TURN + MAKERS));
  await second.look(MAKERS);
  assert.deepEqual(await second.slots(), [TURN + 2 * MAKERS]);

  const past = await Maker.start(t, folder, clockAt(0));
  await past.look(MAKERS);
  assert.deepEqual(await past.slots(), [TURN + 3 * MAKERS]);

  rmSync(join(folder, 'record'));
  const forgetful = await Maker.start(t, folder, clockAt(TURN + 3 * MAKERS));
  await forgetful.look(MAKERS - 1);
  assert.deepEqual(await forgetful.slots(), []);
});

test('the current slot is skipped if the slot record is truncated', async (t) => {
  const folder = makerFolder();
  const first = await Maker.start(t, folder, clockAt(-1));
  await first.look(2 * MAKERS);
  assert.deepEqual(await first.slots(), [TURN, TURN + MAKERS]);
  const path = join(folder, 'record');
  truncateSync(path, statSync(path).size - 10);
  const second = await Maker.start(t, folder, clockAt(TURN + MAKERS));
  await second.look(MAKERS);
  assert.deepEqual(await second.slots(), [TURN + 2 * MAKERS]);
});

test('a lone block producer stops before it exceeds its signature threshold', async (t) => {
  const maker = await Maker.start(t, makerFolder(), clockAt(-1));
  await maker.look(15 * MAKERS);
  assert.equal((await maker.slots()).length, Math.floor(0.22 * K));
});
