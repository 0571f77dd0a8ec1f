import assert from 'node:assert/strict';
import { it } from 'node:test';
import { BLOCK_VERSION, blockHash, bodyRoot, type Header } from '#chain/blocks/block.ts';
import { MAX_AMOUNT } from '#chain/encoding/amounts.ts';
import { joinHashes } from '#chain/encoding/hash-list.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { encodeAccount } from '#chain/state/account.ts';
import type { Actor } from '#chain/state/actor.ts';
import { packAmounts, packBalances } from '#chain/state/balance-list.ts';
import { encodeParam } from '#chain/state/params.ts';
import { decodeReplayGroup, MAX_GROUP_KEYS } from '#chain/state/replay-group.ts';
import { testValidators } from '#chain/testing/fixtures.ts';
import { packReceipts } from '#chain/transactions/receipts.ts';
import { CodedError } from '#runtime/errors.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { sha3_256, sha256 } from '#wasm/hash/hash.ts';
import { TrieKernel } from '#wasm/trie/trie.ts';
import type { AccountRow, ValueChange } from '../protocol.ts';
import { ChainState } from './chain-state.ts';
import { packWindowEntries } from './replay-changes.ts';
import { isInWindow, type WindowEntry } from './replay-window.ts';
import type { StagedBlock } from './staging.ts';
import { StateIndex } from './state-index.ts';
import { StateTries } from './tries.ts';
import { Validators } from './validators.ts';

const none = new Uint8Array();
const validators = Validators.of({ weight: 'validator', limit: 4 }, testValidators(1));
const ACCOUNTS = 400;

function headerOn(parent: Header | null, tries?: StateTries): Header {
  return {
    height: parent === null ? 0n : parent.height + 1n,
    networkId: 'test',
    stateHash: tries?.stateHash ?? none,
    prevStateHash: none,
    proposerAddress: none,
    quorumCertificate: none,
    timestamp_ms: 0n,
    stateTreeHashes: tries?.treeHashes ?? [],
    valSetHash: none,
    nextValSetHash: none,
    version: BLOCK_VERSION,
    parentHash: parent === null ? none : blockHash(parent),
    bodyRoot: bodyRoot([]),
  };
}

function chainIn(memory: TrieKernel | undefined, heights: number, memoryBytes = 2 ** 30): ChainState {
  const tries = StateTries.empty(memory);
  const header = headerOn(null, tries);
  const tip = {
    header,
    hash: blockHash(header),
    commitQc: null,
    tries,
    validators,
    voters: validators.active,
    params: new Map(),
    stateBytes: 0,
  };
  return new ChainState(tip, new StateIndex(), { heights, memoryBytes });
}

/** Every block sets all accounts, so no trie node is shared with the previous state. */
function advance(chain: ChainState, actors: Actor[] = []): void {
  const accounts = Array.from({ length: ACCOUNTS }, (_, number) => ({
    address: new Uint8Array(20).fill(number & 255).fill(number >> 8, 0, 4),
    amount: chain.tip.header.height,
  }));
  const changes = { pools: [], actors, removedActors: [], values: [] };
  const header = headerOn(chain.tip.header);
  const block = chain.execute({
    header,
    body: none,
    receipts: packReceipts([]),
    balances: packBalances(accounts),
    changes,
  });
  chain.stage(block);
  chain.commit(block, none);
}

it('serves proofs only for the most recent heights, including the tip', () => {
  const chain = chainIn(undefined, 3);
  assert.equal(chain.proofHeights, 1);
  for (let height = 1; height <= 6; height++) advance(chain);
  assert.equal(chain.proofHeights, 3);
  for (const height of [4n, 5n, 6n]) {
    const { header, tries } = chain.provable(height);
    assert.equal(header.height, height);
    assert.deepEqual(tries.stateHash, header.stateHash);
  }
  assert.equal(chain.provable(0n).header.height, 6n);
  assert.throws(() => chain.provable(3n), { code: 'PROOF_PRUNED', data: { height: 3n, oldest: 4n } });
  assert.throws(() => chain.provable(7n), { code: 'BLOCK_NOT_FOUND', data: { height: 7n, latest: 6n } });
});

it('retains only the tip when one proof height is configured, and serves no proofs when zero are', () => {
  const one = chainIn(undefined, 1);
  const off = chainIn(undefined, 0);
  for (const chain of [one, off]) for (let height = 1; height <= 3; height++) advance(chain);
  assert.equal(one.provable(0n).header.height, 3n);
  assert.throws(() => one.provable(2n), { code: 'PROOF_PRUNED' });
  assert.equal(off.proofHeights, 0);
  for (const height of [0n, 3n]) assert.throws(() => off.provable(height), { code: 'PROOF_PRUNED' });
});

it('evicts states retained for proofs instead of failing a block when memory runs out', () => {
  // Room for about ten such states.
  const memory = new TrieKernel({}, { maxBytes: 2_000_000 });
  const chain = chainIn(memory, 1_000);
  let most = 0;
  for (let height = 1; height <= 60; height++) {
    advance(chain);
    most = Math.max(most, chain.proofHeights);
  }
  assert.equal(chain.tip.header.height, 60n);
  assert.ok(most > 3 && most < 50, `${most} heights at most`);
  const oldest = 60n - BigInt(chain.proofHeights - 1);
  assert.deepEqual(chain.provable(oldest).tries.stateHash, chain.provable(oldest).header.stateHash);
  assert.throws(() => chain.provable(oldest - 1n), { code: 'PROOF_PRUNED' });
});

it('retains fewer heights when their states would exceed the memory limit', () => {
  const chain = chainIn(new TrieKernel(), 1_000, 500_000);
  for (let height = 1; height <= 60; height++) {
    advance(chain);
    const { tries } = chain.tip;
    assert.ok(tries.othersBytes <= 500_000, `${tries.othersBytes} bytes`);
  }
  // All leaves and branches of 400 accounts, for each height.
  const each = ACCOUNTS * (104 + 64);
  assert.ok(Math.abs(chain.proofHeights - 500_000 / each) <= 2, `${chain.proofHeights} heights`);
});

it('does not retain a message in memory through an actor that it carried', () => {
  const chain = chainIn(undefined, 1);
  const newcomer = testValidators(2)[1]!;
  const message = new Uint8Array(1_000_000);
  message.set(newcomer.publicKey);
  advance(chain, [{ ...newcomer, publicKey: message.subarray(0, newcomer.publicKey.length) }]);
  const { actors } = chain.tip.validators;
  assert.equal(actors.length, 2);
  for (const { publicKey } of actors) assert.ok(publicKey.buffer.byteLength <= Buffer.poolSize);
});

function stageOn(
  chain: ChainState,
  parent: Header,
  block: { added: WindowEntry[]; accounts?: AccountRow[]; isActivation: boolean },
): StagedBlock {
  const { added, accounts = [] } = block;
  const header = headerOn(parent);
  const version = { name: 'protocol_version', value: '3', height: header.height };
  const activation: ValueChange = {
    tree: 'params',
    key: sha3_256(Buffer.from(version.name)),
    value: encodeParam(version),
  };
  const { body, receipts } = packWindowEntries(added);
  const executed = chain.execute({
    header,
    body,
    receipts: { ...packReceipts([]), ...receipts, hashes: receipts.replayKeys },
    balances: packBalances(accounts),
    changes: { pools: [], actors: [], removedActors: [], values: block.isActivation ? [activation] : [] },
  });
  if (chain.staged(executed.hash) === undefined) chain.stage(executed);
  return chain.staged(executed.hash)!;
}

function transaction(number: number, validUntilHeight: bigint): WindowEntry {
  const bytes = Buffer.from(`transaction ${number}`);
  return { replayKey: sha256(bytes), validUntilHeight, bytes };
}

/** A state as plain lists. */
interface Model {
  readonly header: Header;
  readonly amounts: readonly (bigint | undefined)[];
  readonly window: readonly (WindowEntry & { height: bigint })[];
}

const ADDRESSES = [1, 2, 3, 4, 5].map((number) => new Uint8Array(20).fill(number));

/** The roots that the protocol specifies, computed from nothing but the model. */
function rootsOf({ amounts, window }: Model, activation: bigint): string[] {
  const groups = new Map<string, Uint8Array[]>();
  for (const { replayKey, validUntilHeight, height } of window.filter((entry) => entry.height >= activation)) {
    const key = `${[validUntilHeight, height].map((value) => value.toString(16).padStart(16, '0')).join('')}00000000`;
    groups.set(key, [...(groups.get(key) ?? [Buffer.from(key, 'hex')]), replayKey]);
  }
  const tries = StateTries.empty().update({
    account: ADDRESSES.flatMap((address, index) => {
      const amount = amounts[index];
      return amount === undefined ? [] : { key: address, value: encodeAccount({ address, amount }) };
    }),
    replay: [...groups.values()].map((parts) => ({ key: parts[0]!, value: Buffer.concat(parts) })),
    transactions: window
      .filter(({ height }) => height < activation)
      .map(({ replayKey, bytes }) => ({ key: replayKey, value: bytes })),
  });
  return namedRoots(tries.treeHashes);
}

function namedRoots(trees: Header['stateTreeHashes']): string[] {
  return trees.filter(({ name }) => name !== 'params').map(({ name, root }) => `${name} ${toHex(root)}`);
}

it('on every branch, has the balances and replay keys of a plain model, before and after version 3 begins', async () => {
  const step = fc.record({
    /** Counted back from the newest state. */
    parent: fc.constantFrom(0, 0, 0, 1, 2),
    /** How far ahead each transaction is valid; null if it never expires. */
    aheads: fc.array(fc.option(fc.bigInt(0n, 4n)), { maxLength: 5 }),
    amounts: fc.array(fc.option(fc.bigInt(0n, MAX_AMOUNT), { nil: undefined, freq: 2 }), { maxLength: 5 }),
    commits: fc.constantFrom(false, false, true),
  });
  const property = fc.property(fc.bigInt(1n, 12n), fc.array(step, { minLength: 20 }), (activation, steps) => {
    const chain = chainIn(undefined, 1);
    let models: Model[] = [{ header: chain.tip.header, amounts: [], window: [] }];
    const keys: Uint8Array[] = [];
    for (const { parent: back, aheads, amounts: changed, commits } of steps) {
      const parent = models.at(-1 - back) ?? models[0]!;
      const height = parent.header.height + 1n;
      const added = aheads.map((ahead, at) => transaction(keys.length + at, ahead === null ? 0n : height + ahead));
      keys.push(...added.map(({ replayKey }) => replayKey));
      const accounts = changed.flatMap((amount, at) =>
        amount === undefined ? [] : { address: ADDRESSES[at]!, amount },
      );
      const block = stageOn(chain, parent.header, { added, accounts, isActivation: height === activation });
      const model = {
        header: block.header,
        amounts: ADDRESSES.map((_, at) => changed[at] ?? parent.amounts[at]),
        window: [
          ...parent.window.filter((one) => isInWindow(one, height)),
          ...added.map((one) => ({ ...one, height })),
        ],
      };
      assert.deepEqual(namedRoots(block.header.stateTreeHashes), rootsOf(model, activation));
      models.push(model);
      if (commits) {
        chain.commit(chain.pathTo(block.hash)[0]!, none);
        const isAlive = (hash: Uint8Array) => chain.staged(hash) !== undefined || toHex(hash) === toHex(chain.tip.hash);
        models = models.filter(({ header }) => isAlive(blockHash(header)));
        assert.equal(chain.replayKeys, models[0]!.window.length);
      }
      chain.checkInvariants();
      for (const { header, amounts, window } of [models[0]!, ...models.slice(-2)]) {
        const request = { accounts: Buffer.concat(ADDRESSES), pools: [], replayKeys: joinHashes(keys) };
        const found = chain.lookUp(chain.view(blockHash(header)), request);
        assert.deepEqual(found.amounts, packAmounts(ADDRESSES.map((_, at) => amounts[at] ?? 0n)));
        assert.deepEqual(
          found.replayed,
          window.map(({ replayKey }) => keys.indexOf(replayKey)),
        );
      }
    }
  });
  await fc.assert(property, { numRuns: 20 });
});

it('splits the keys of a large block into leaves that fit a snapshot, and refuses an expired transaction', () => {
  const chain = chainIn(undefined, 1);
  const added = Array.from({ length: MAX_GROUP_KEYS + 1 }, (_, number) => transaction(number, 1n));
  const full = stageOn(chain, chain.tip.header, { added, isActivation: true });
  const groups = full.values.map(({ value }) => decodeReplayGroup(value));
  assert.deepEqual(
    groups.map(({ part, keys }) => [part, keys.length / 32]),
    [
      [0, MAX_GROUP_KEYS],
      [1, 1],
    ],
  );
  assert.equal(stageOn(chain, full.header, { added: [], isActivation: false }).tries.size('replay'), 0);
  const late = { added: [transaction(-1, 1n)], isActivation: false };
  assert.throws(() => stageOn(chain, full.header, late), { code: 'HEADER_INVALID' });
});

function executeEmpty(chain: ChainState, header: Header): StagedBlock {
  const changes = { pools: [], actors: [], removedActors: [], values: [] };
  return chain.execute({ header, body: none, receipts: packReceipts([]), balances: none, changes });
}

it('keeps its invariants when headers lie, and when saves end late, twice or after a rival is committed', async () => {
  const wrong = sha256(none);
  const lie = fc.constantFrom<Partial<Header>>(
    { height: 0n },
    { height: 2n ** 64n - 1n },
    { parentHash: wrong },
    { prevStateHash: wrong },
    { stateHash: wrong },
    { networkId: 'other' },
  );
  const step = fc.record({ do: fc.constantFrom('execute', 'execute', 'save', 'save', 'commit'), pick: fc.nat(), lie });
  const property = fc.property(fc.array(step, { minLength: 40 }), (steps) => {
    const chain = chainIn(undefined, 3);
    const saving: StagedBlock[] = [];
    for (const { do: action, pick, lie } of steps) {
      const { header, hash } = [chain.tip, ...chain.stagedList][pick % (chain.stagedBlocks + 1)]!;
      if (action === 'execute') {
        const block = executeEmpty(chain, { ...headerOn(header), timestamp_ms: BigInt(pick % 5) });
        assert.throws(() => executeEmpty(chain, { ...block.header, ...lie }), CodedError);
        saving.push(block);
      } else if (action === 'save') {
        for (const block of saving.splice(pick % 3, 1)) if (chain.canStage(block)) chain.stage(block);
      } else {
        for (const block of chain.pathTo(hash)) chain.commit(block, none);
      }
      chain.checkInvariants();
    }
  });
  await fc.assert(property, { numRuns: 15 });
});

it('stops a caller that stages a block twice or without its parent, or commits out of order', () => {
  const chain = chainIn(undefined, 1);
  const parent = stageOn(chain, chain.tip.header, { added: [], isActivation: false });
  const child = executeEmpty(chain, headerOn(parent.header));
  assert.throws(() => chain.stage(parent), /staged once/);
  assert.throws(() => chain.commit(child, none), /child of the tip/);
  advance(chain);
  assert.throws(() => chain.stage(child), /on the tip or on a staged block/);
  chain.checkInvariants();
});

it('reaches the same states, and keeps no more memory, whatever was hashed in advance', async () => {
  const rowsOf = (number: number): AccountRow[] => [{ address: new Uint8Array(20).fill(number), amount: 1n }];
  const memories = [new TrieKernel(), new TrieKernel()];
  const step = fc.tuple(fc.constantFrom('prehash', 'onTip', 'onStaged', 'commit'), fc.nat(2));
  const property = fc.property(fc.array(step, { size: 'medium' }), (steps) => {
    const [plain, prehashing] = [false, true].map((isPrehashing) => {
      const chain = chainIn(memories[Number(isPrehashing)], 1);
      const hashes = steps.map(([action, number], at) => {
        const last = chain.stagedList.at(-1);
        if (action === 'prehash' && isPrehashing) chain.prehash(packBalances(rowsOf(number)));
        if (action === 'commit' && last) chain.commit(chain.pathTo(last.hash)[0]!, none);
        if (action === 'prehash' || action === 'commit') return null;
        const { header } = action === 'onStaged' && last ? last : chain.tip;
        return stageOn(chain, header, { added: [transaction(at, 0n)], accounts: rowsOf(number), isActivation: false })
          .hash;
      });
      chain.release();
      return hashes;
    });
    assert.deepEqual(prehashing, plain);
  });
  await fc.assert(property, { seed: 1, numRuns: 30 });
  const [plainBytes, prehashingBytes] = memories.map((memory) => StateTries.empty(memory).othersBytes);
  assert.equal(prehashingBytes, plainBytes);
});
