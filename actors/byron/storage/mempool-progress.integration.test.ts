import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Registry } from 'prom-client';
import { encodeAddress, magicAttributes } from '#actors/byron/chain/address.ts';
import { decodeBlock } from '#actors/byron/chain/block.ts';
import { record, uint } from '#actors/byron/chain/cbor-writer.ts';
import { checkBlocks } from '#actors/byron/chain/checked-block.ts';
import { type Genesis, readGenesis } from '#actors/byron/chain/genesis.ts';
import { hashKey } from '#actors/byron/chain/hashes.ts';
import { flatFee } from '#actors/byron/chain/testing/alter.ts';
import {
  addressOf,
  boundaryBlock,
  certificate,
  customProposal,
  delegateOf,
  genesisWith,
  MAGIC,
  MAKERS,
  mainBlock,
  pay,
  RICH,
  RICH_INPUT,
  voteFor,
} from '#actors/byron/chain/testing/fixtures.ts';
import { leaderAt } from '#actors/byron/ledger/core/delegation.ts';
import { DeviationFinder } from '#actors/byron/ledger/core/deviations.ts';
import { Ledger, type Undo } from '#actors/byron/ledger/core/ledger.ts';
import { utxoKey } from '#actors/byron/ledger/core/utxo.ts';
import { systemClock } from '#runtime/clock.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import type { Item } from './core/mempool-item.ts';
import { MempoolAdmission } from './mempool-admission.ts';
import { storageMetrics } from './metrics.ts';
import type { MempoolItem } from './protocol.ts';

/** Short epochs, so that a run activates certificates and adopts updates. */
const K = 2;
const DELEGATES = Array.from({ length: MAKERS + 2 }, (_, i) => delegateOf(i));

const network = fc.record({
  maxBlockSize: fc.integer({ min: 1_500, max: 5_000 }),
  maxTxSize: fc.integer({ min: 300, max: 5_000 }),
  maxProposalSize: fc.integer({ min: 200, max: 3_000 }),
  updateImplicit: fc.nat(40),
  softforkRule: fc.nat(5).map((tenths) => ({ initThd: 0, minThd: tenths * 1e14, thdDecrement: 0 })),
  txFeePolicy: fc.record({ summand: fc.integer({ min: 0, max: 1e13 }), multiplier: fc.nat() }),
});
const rarely = fc.nat(7).map((value) => value === 7);
const step = fc.record({
  action: fc.constantFrom(
    'pay',
    'pay',
    'delegate',
    'propose',
    'propose',
    'vote',
    'vote',
    'vote',
    'forge',
    'forge',
    'rollBack',
  ),
  key: fc.nat(DELEGATES.length - 1),
  choice: fc.nat(999),
  size: fc.oneof(fc.constant(0), fc.nat(20)),
  isOdd: rarely,
  isDamaged: rarely,
});
type Step = typeof step extends fc.Arbitrary<infer T> ? T : never;

/** A ledger and its mempool, with the keys of every slot leader. */
class Producer {
  readonly ledger: Ledger;
  readonly admission: MempoolAdmission;
  readonly #forged: { bytes: Uint8Array; undo: Undo }[] = [];
  readonly #inputs = [RICH_INPUT];
  /** The block by which an item must have left the mempool. */
  readonly #deadlines = new Map<Item, bigint>();
  readonly #seen: Set<string>;

  constructor(genesis: Genesis, seen: Set<string>) {
    this.#seen = seen;
    this.ledger = new Ledger(genesis, undefined, 1);
    this.#apply(boundaryBlock(genesis.hash, 0n, 0n).bytes);
    const metrics = storageMetrics(new Registry());
    this.admission = new MempoolAdmission({ genesis, draft: this.ledger.draft(1n), clock: systemClock, metrics });
  }

  async run(one: Step): Promise<void> {
    if (one.action === 'forge') return this.forge(one.size);
    if (one.action === 'rollBack') return one.choice % 2 === 0 ? this.#rollBack() : this.forge(0);
    const { kind, bytes } = this.#item(one);
    const at = one.choice % bytes.length;
    const item = { kind, bytes: one.isDamaged ? bytes.with(at, bytes[at]! ^ 1) : bytes };
    const [verdict] = await this.admission.submit([item], false);
    this.#seen.add(verdict!.code);
    this.#setDeadlines();
  }

  /** One block for each pending item, and one for a proposal that is valid again after an update discards it. */
  #setDeadlines(): void {
    const { mempool } = this.admission;
    const deadline = this.ledger.state.tip!.number + BigInt(mempool.count) + 1n;
    for (const { item } of mempool.after(0n, mempool.count))
      if (!this.#deadlines.has(item)) this.#deadlines.set(item, deadline);
  }

  forge(skippedSlots: number): void {
    const { mempool } = this.admission;
    const { hash: previous, slot: last, number } = this.ledger.state.tip!;
    const slot = last + 1n + BigInt(skippedSlots);
    const draft = this.ledger.draft(slot);
    const maker = DELEGATES.find(({ key }) => hashKey(key) === leaderAt(draft.delegation, slot).delegate)!;
    const items = mempool.select(draft);
    const bytesOf = (kind: number): Uint8Array[] => items.filter((one) => one.kind === kind).map(({ bytes }) => bytes);
    const { bytes } = mainBlock({
      previous,
      slot,
      maker,
      slots: BigInt(10 * K),
      number: number + 1n,
      version: [0, draft.updates.version[1] + 1, 0],
      transactions: items.flatMap((one) =>
        one.kind === 0 ? [{ bytes: one.transaction.bytes, witnesses: one.transaction.witnessBytes, hash: one.id }] : [],
      ),
      certificates: bytesOf(1),
      ...(bytesOf(2)[0] && { proposal: bytesOf(2)[0]! }),
      votes: bytesOf(3),
    });
    this.#forged.push({ bytes, undo: this.#apply(bytes) });
    this.admission.follow(this.ledger.draft(slot + 1n), []);
    for (const { item } of mempool.after(0n, mempool.count))
      assert(number + 1n < this.#deadlines.get(item)!, `an item of kind ${item.kind} waits too long`);
    for (const { kind } of items) this.#seen.add(`kind ${kind}`);
    if (draft.updates.version[1] > 0) this.#seen.add('adoption');
  }

  #apply(bytes: Uint8Array): Undo {
    const [checked] = checkBlocks([decodeBlock(bytes)], MAGIC, true);
    assert.ifError(new DeviationFinder(this.ledger).find(checked!));
    return this.ledger.apply(checked!);
  }

  #rollBack(): void {
    const last = this.#forged.pop();
    if (last === undefined) return;
    this.ledger.undo(last.undo);
    this.admission.follow(this.ledger.draft(this.ledger.state.tip!.slot + 1n), [last.bytes]);
    // The returned transactions go first.
    this.#deadlines.clear();
    this.#setDeadlines();
  }

  #item(one: Step): MempoolItem {
    const { action, key, choice } = one;
    const { slot, updates } = this.admission.mempool.draft;
    if (action === 'pay') return { kind: 0, bytes: this.#payment(one) };
    if (action === 'propose') return { kind: 2, bytes: this.#proposal(one) };
    if (action === 'delegate')
      return {
        kind: 1,
        bytes: certificate(choice % MAKERS, DELEGATES[key]!, slot / BigInt(10 * K) + BigInt(choice % 3)),
      };
    const id = updates.proposals[choice % updates.proposals.length]?.id ?? '00'.repeat(32);
    return { kind: 3, bytes: voteFor(Buffer.from(id, 'hex'), DELEGATES[key]!) };
  }

  #payment({ choice, size, isOdd }: Step): Uint8Array {
    const { outputs: utxo } = this.admission.mempool.draft;
    const input = this.#inputs.find(({ transaction }) => choice % 9 === 0 || utxo.get(utxoKey(transaction, 0)))!;
    const lovelace = input.lovelace - 50n * BigInt(choice);
    const other = { address: encodeAddress(new Uint8Array(28), magicAttributes(MAGIC), isOdd ? 1 : 0), lovelace: 0n };
    const outputs = [{ address: addressOf(RICH), lovelace }, ...Array(3 * size).fill(other)];
    const { bytes, witnesses, hash } = pay({ inputs: [input], outputs, signers: [RICH] });
    this.#inputs.push({ transaction: hash, index: 0, lovelace });
    return record(bytes, witnesses);
  }

  #proposal({ key, choice, size, isOdd }: Step): Uint8Array {
    const { version, applications } = this.ledger.state.updates;
    const name = choice % 5 === 0 ? 'node' : 'wallet';
    const systems = Array.from({ length: size }, (_, i) => `os${isOdd ? 99 - i : 10 + i}`);
    const changes = {
      2: uint(1_700 + 2 * choice),
      4: uint(300 + choice),
      ...flatFee(BigInt(choice) * 20_300_000_000n),
    };
    return customProposal({
      proposer: DELEGATES[key]!,
      name,
      systems,
      number: (applications[name] ?? 0) + (choice % 3 === 0 ? 2 : 1),
      ...(choice % 2 === 0 && { version: [0, version[1] + 1, 0], changes }),
    }).bytes;
  }
}

test('whatever is submitted, every forged block is valid and every accepted item soon leaves the mempool', async () => {
  const seen = new Set<string>();
  const property = fc.property(network, fc.array(step, { maxLength: 150, size: 'max' }), async (parameters, steps) => {
    const producer = new Producer(readGenesis(genesisWith(parameters, K)), seen);
    for (const one of steps) await producer.run(one);
    while (producer.admission.mempool.count > 0) producer.forge(0);
  });
  await fc.assert(property, { numRuns: 40, plugins: [fc.unbiased()] });
  for (const event of ['kind 0', 'kind 1', 'kind 2', 'kind 3', 'adoption', 'BYRON_SIZE', 'BYRON_MEMPOOL_FULL'])
    assert(seen.has(event), `no run had ${event}`);
});
