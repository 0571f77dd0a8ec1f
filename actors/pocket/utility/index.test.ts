import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { afterEach, test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { create } from '@bufbuild/protobuf';
import { bodyRoot, decodeBlock, encodeBlock } from '#chain/blocks/block.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { MsgUpdateClientSchema } from '#chain/gen/ibc/client_pb.ts';
import { POOL_DAO } from '#chain/state/pools.ts';
import { decodeTransaction, transactionHash } from '#chain/transactions/transaction.ts';
import { doubleSign } from './testing/chain.ts';
import { genesisText, send, signedAgain, signMessage, testKeys } from './testing/fixtures.ts';
import { World } from './testing/world.ts';

const [alice, bob, carol, leader] = testKeys(1, 2, 3, 4);
const FEE = 10_000n;
const GENESIS = genesisText(
  [leader],
  [
    [alice, 1_000_000n],
    [bob, 1_000_000n],
  ],
);
const hashOf = (bytes: Uint8Array): string => toHex(transactionHash(bytes));

/** Messages signed by one validator but attributed to another. */
function forgedBy(signer: typeof alice, offender: typeof alice): Uint8Array {
  return doubleSign({ ...offender, seed: signer.seed }, 1n, 8n);
}

const running: World[] = [];
afterEach(async () => {
  for (const { host } of running.splice(0)) await host.stop();
});

async function world(settings: object = {}, genesis = GENESIS, haltHeight?: number): Promise<World> {
  const made = new World(genesis, settings, haltHeight);
  running.push(made);
  await made.host.start();
  await made.host.advance(1_000);
  return made;
}

/** The first block of another node, to which these transactions were submitted. */
async function otherBlock(...transactions: Uint8Array[]): Promise<Uint8Array> {
  const other = await world();
  await other.submit(...transactions);
  return (await other.propose(leader.address)).block;
}

/** A block with its transactions replaced. */
function withBody(block: Uint8Array, transactions: Uint8Array[]): Uint8Array {
  return encodeBlock({ header: { ...decodeBlock(block).header, bodyRoot: bodyRoot(transactions) }, transactions });
}

test('from submission to commit', async () => {
  const w = await world();
  const tx = send(alice, carol.address, 7n, 'a');
  assert.deepEqual(await w.submit(tx), [0]);
  assert.deepEqual(w.gossiped, [hashOf(tx)]);
  assert.deepEqual(w.reportedSizes, [1]);
  assert.deepEqual(await w.submit(tx), [35]);

  const { block, blockHash } = await w.propose(leader.address);
  const { header, transactions } = decodeBlock(block);
  assert.deepEqual(transactions.map(hashOf), [hashOf(tx)]);
  assert.equal(header.height, 1n);
  assert.deepEqual(await w.pendingHashes(), [hashOf(tx)], 'it stays until it is committed');

  await w.commit(blockHash);
  assert.equal(w.balance(carol.hex), 7n);
  assert.equal(w.balance(alice.hex), 1_000_000n - 7n - FEE);
  assert.equal(w.balance(leader.hex), 1_000n);
  assert.deepEqual(await w.pendingHashes(), []);
  assert.deepEqual(w.reportedSizes, [1, 0]);
  assert.deepEqual(await w.submit(tx), [95]);
});

test('every rejection has its error code and changes nothing', async () => {
  const w = await world();
  const good = send(alice, carol.address, 7n, 'a');
  const cases: [number, Uint8Array][] = [
    [3, send({ ...alice, seed: bob.seed }, carol.address, 1n, 'a')],
    [41, send(alice, carol.address, 990_001n, 'a')],
    [41, send(carol, alice.address, 1n, 'a')],
    [201, send(alice, carol.address, 1n, 'a', { networkId: 'other' })],
    [203, send(alice, carol.address, 1n, 'a', { validUntilHeight: 22n })],
    [204, new Uint8Array(20_000)],
    [205, new Uint8Array([255])],
    [210, send(alice, carol.address, 1n, 'a', { networkId: '', validUntilHeight: 0n })],
    [211, send(alice, POOL_DAO, 1n, 'a')],
    [0, good],
  ];
  assert.deepEqual(
    await w.submit(...cases.map(([, bytes]) => bytes)),
    cases.map(([code]) => code),
  );
  assert.deepEqual(await w.pendingHashes(), [hashOf(good)]);
  assert.deepEqual(await w.restored(), [hashOf(good)]);
});

test('an invalid signature is rejected at admission and in a block', async () => {
  const w = await world();
  const good = send(alice, carol.address, 7n, 'a');
  const at = Buffer.from(good).indexOf(decodeTransaction(good).signature);
  const damaged = Uint8Array.from(good);
  damaged[at + 40] = damaged[at + 40]! ^ 1;
  assert.deepEqual(await w.submit(damaged), [10]);

  await w.submit(good);
  const { block } = await w.propose(leader.address);
  const forged = withBody(block, [damaged]);
  await assert.rejects(w.execute(forged), { code: 'BLOCK_INVALID', message: /TX_SIGNATURE_INVALID/ });
});

test('another node executes the block to the same hash; a modified block is rejected with the reason', async () => {
  const a = await world();
  const b = await world();
  await a.submit(send(alice, carol.address, 7n, 'a'), send(bob, bob.address, 7n, 'a'));
  const { block, blockHash } = await a.propose(leader.address);
  const executed = await b.execute(block);
  assert.deepEqual(Buffer.from(executed.blockHash), Buffer.from(blockHash));

  const { header, transactions } = decodeBlock(block);
  const variants: [RegExp, object][] = [
    [/STATE_HASH_MISMATCH/, { stateHash: new Uint8Array(32).fill(9) }],
    [/previous state hash/, { prevStateHash: new Uint8Array(32).fill(9) }],
    [/not an active validator/, { proposerAddress: alice.address }],
    [/time/, { timestamp_ms: 0n }],
    [/network/, { networkId: 'other' }],
    [/parent has height/, { height: 2n, quorumCertificate: new Uint8Array([1]) }],
  ];
  for (const [message, change] of variants) {
    const changed = encodeBlock({ header: { ...header, ...change }, transactions });
    await assert.rejects(b.execute(changed), { code: 'BLOCK_INVALID', message });
  }
  const orphan = encodeBlock({ header: { ...header, parentHash: new Uint8Array(32).fill(9) }, transactions });
  await assert.rejects(b.execute(orphan), { code: 'PARENT_UNKNOWN' });
  await assert.rejects(b.execute(new Uint8Array([1, 2, 3])), { code: 'BLOCK_INVALID' });
});

test('a block above the halt height is not executed', async () => {
  const halted = await world({}, GENESIS, 0);
  await assert.rejects(halted.execute(await otherBlock()), { code: 'HALT_HEIGHT_REACHED' });
});

test('a run has priority over admission, and ends before a block with an invalid signature', async () => {
  const [w, source] = [await world(), await world()];
  const blocks: Uint8Array[] = [];
  for (const nonce of 'abcde') {
    await source.submit(send(alice, carol.address, 1n, nonce));
    const { block, blockHash } = await source.propose(leader.address);
    await source.commit(blockHash);
    blocks.push(block);
  }
  // The state of the model does not cover signatures, so only their verification can refuse this block.
  const last = blocks.pop()!;
  const forged = decodeBlock(last).transactions.map((bytes) => bytes.with(-20, bytes.at(-20)! ^ 1));
  blocks.push(withBody(last, forged));
  const read = w.store.read.bind(w.store);
  let submitted: Promise<unknown> | undefined;
  let stagedAtAdmission = 0;
  w.store.read = (request) => {
    if (request.at === null) stagedAtAdmission = w.store.states.size - 1;
    submitted ??= w.send(send(bob, carol.address, 1n, 'a'));
    return read(request);
  };
  assert.deepEqual(await w.settle(w.utility.ask('executeRun', { blocks })), { executed: 4 });
  await submitted;
  assert.equal(stagedAtAdmission, 4);
});

test('a paused or unstaking validator does not propose, and its blocks are not executed', async () => {
  const genesis = genesisText([leader, bob], []);
  const a = await world({}, genesis);
  const { block } = await a.propose(bob.address);
  for (const change of [{ pausedHeight: 1n }, { unstakingHeight: 9n }]) {
    const b = await world({}, genesis);
    const at = b.store.validators.findIndex(({ address }) => toHex(address) === bob.hex);
    b.store.validators[at] = { ...b.store.validators[at]!, ...change };
    await assert.rejects(b.propose(bob.address), { code: 'PROPOSAL_INVALID', message: /not an active validator/ });
    await assert.rejects(b.execute(block), { code: 'BLOCK_INVALID', message: /not an active validator/ });
    await b.propose(leader.address);
  }
});

test('accepted transactions survive an actor crash and are rebroadcast', async () => {
  const w = await world();
  const accepted = [0, 1, 2].map((n) => send(alice, carol.address, 1n, `${n}`));
  assert.deepEqual(await w.submit(...accepted), [0, 0, 0]);
  w.gossiped.length = 0;
  await w.restart();
  assert.deepEqual(await w.pendingHashes(), accepted.map(hashOf));
  assert.deepEqual(w.gossiped, accepted.map(hashOf));
  assert.deepEqual(w.reportedSizes.at(-1), 3);
});

test('accepted transactions that are currently unfunded also survive an actor crash', async () => {
  const w = await world();
  const tx = send(alice, carol.address, 490_000n, 'a');
  assert.deepEqual(await w.submit(tx), [0]);
  await w.follow(await otherBlock(send(alice, carol.address, 900_000n, 'elsewhere')));
  assert.deepEqual(await w.pendingHashes(), [hashOf(tx)], 'it waits for funds');
  await w.restart();
  assert.deepEqual(await w.pendingHashes(), [hashOf(tx)]);
});

test('blocks shrink to the share that consensus allows, but not below 100 transactions', async () => {
  const w = await world({ max_proposed_transactions: 440 });
  for (const from of [alice, bob])
    await w.submit(...Array.from({ length: 60 }, (_, n) => send(from, carol.address, 1n, `${n}`)));
  const sizes = [];
  for (const share of [undefined, 1, 1 / 4, 1 / 16, 0])
    sizes.push(decodeBlock((await w.propose(leader.address, { share })).block).transactions.length);
  assert.deepEqual(sizes, [120, 120, 110, 100, 100]);
});

test('slow hashing shrinks the next block, and a slow flush does not', async () => {
  const w = await world({ max_proposed_transactions: 440 });
  for (const from of [alice, bob])
    await w.submit(...Array.from({ length: 60 }, (_, n) => send(from, carol.address, 1n, `${n}`)));
  const { block } = await w.propose(leader.address);
  const sizeAfterExecution = async (): Promise<number> => {
    await w.execute(block);
    return decodeBlock((await w.propose(leader.address)).block).transactions.length;
  };
  w.store.flushMs = 1_500;
  assert.equal(await sizeAfterExecution(), 120);
  w.store.hashMs = 1_500;
  assert.equal(await sizeAfterExecution(), 100);
});

test('transfers that an account can no longer fund do not keep other senders out of blocks', async () => {
  const w = await world({ max_proposed_transactions: 10 });
  const stuck = Array.from({ length: 20 }, (_, n) => send(alice, carol.address, 39_000n, `${n}`));
  assert.deepEqual(new Set(await w.submit(...stuck)), new Set([0]));
  // Alice spends it elsewhere. The remaining 35,000 cover three fees but no transfer.
  await w.follow(await otherBlock(send(alice, carol.address, 955_000n, 'elsewhere')));
  assert.deepEqual(await w.pendingHashes(), stuck.slice(0, 3).map(hashOf));
  assert.deepEqual(await w.restored(), stuck.slice(0, 3).map(hashOf), 'the dropped ones stay dropped');
  assert.equal(w.reportedSizes.at(-1), 0, 'there is nothing to make blocks of');
  const tx = send(bob, carol.address, 1n, 'a');
  await w.submit(tx);
  assert.ok(w.reportedSizes.at(-1)! > 0);
  const next = await w.propose(leader.address);
  assert.deepEqual(decodeBlock(next.block).transactions.map(hashOf), [hashOf(tx)]);
});

test('for a transaction signed twice, one copy is kept durably and nothing is left behind in the journal', async () => {
  const w = await world();
  const one = send(alice, carol.address, 1n, 'a');
  const two = signedAgain(one, alice);
  w.emitGossip([one]);
  await w.host.advance(3_000);
  const results = await w.settle(w.send(two));
  assert.deepEqual([results[0]?.code, results[0]?.hash], [35, hashOf(one)]);
  assert.deepEqual(await w.restored(), [hashOf(one)], 'what 35 promises');
  await w.follow(await otherBlock(two));
  assert.deepEqual(await w.pendingHashes(), []);
  assert.deepEqual(await w.restored(), []);
});

test('a transaction that leaves the mempool while being journaled also leaves the journal', async () => {
  const w = await world();
  const { blockHash } = await w.execute(await otherBlock());
  let answer = (): void => undefined;
  const flushed = new Promise<void>((resolve) => {
    answer = resolve;
  });
  w.disk.onFlush = () => flushed;
  const transactions = [send(alice, carol.address, 1n, 'a', { validUntilHeight: 1n })];
  const submitted = w.send(...transactions);
  await w.host.advance(100);
  await w.commit(blockHash);
  answer();
  const results = await w.settle(submitted);
  assert.equal(results[0]?.code, 0);
  assert.deepEqual(await w.restored(), []);
});

test('rows of table journal move to the file, and one of two signatures of a transaction is kept', async () => {
  const w = await world();
  const one = send(alice, carol.address, 1n, 'a');
  const two = signedAgain(one, alice);
  w.store.write([one, two]);
  await w.restart();
  assert.deepEqual(await w.pendingHashes(), [hashOf(one)]);
  assert.equal(w.store.journal.size, 0);
  assert.deepEqual(await w.restored(), [hashOf(one)]);
});

test('after a database failover, a transaction waits until the chain has the block that funded it again', async () => {
  const w = await world();
  const older = w.store.tip;
  await w.submit(send(alice, carol.address, 500_000n, 'funds'));
  const { block, blockHash } = await w.propose(leader.address);
  await w.commit(blockHash);
  const tx = send(carol, bob.address, 1n, 'a');
  assert.deepEqual(await w.submit(tx), [0]);
  w.store.tip = older;
  assert.ok(!(await w.restored()).includes(hashOf(tx)));
  assert.deepEqual(await w.submit(send(bob, alice.address, 1n, 'rewrites the file')), [0]);
  assert.ok(!(await w.restored()).includes(hashOf(tx)));
  await w.follow(block);
  assert.ok((await w.pendingHashes()).includes(hashOf(tx)));
});

test('consensus is notified that gossip-only transactions were lost in an actor crash', async () => {
  const w = await world();
  w.emitGossip([send(alice, carol.address, 1n, 'a')]);
  await w.host.advance(100);
  assert.equal(w.reportedSizes.at(-1), 1);
  await w.restart();
  assert.equal(w.reportedSizes.at(-1), 0);
});

test('a transaction is not accepted if its journal write fails, and the retry is durable', async () => {
  const w = await world();
  const tx = send(alice, carol.address, 1n, 'a');
  w.disk.fill();
  await assert.rejects(w.submit(tx), { code: 'JOURNAL_IO' });
  await assert.rejects(w.submit(tx), { code: 'JOURNAL_IO' }, 'code 35 would promise that it is durable');
  assert.deepEqual(w.gossiped, []);
  w.disk.onFlush = () => undefined;
  assert.deepEqual(await w.submit(tx), [35]);
  assert.deepEqual(w.gossiped, [hashOf(tx)]);
  assert.deepEqual(await w.restored(), [hashOf(tx)]);
});

test('only admitted transactions from an observer are forwarded, and the observer is reported for invalid ones', async () => {
  const w = await world();
  const [good, unpaid] = [send(alice, carol.address, 1n, 'a'), send(carol, alice.address, 1n, 'b')];
  w.emitGossip([good, unpaid], 'other');
  await w.host.advance(100);
  assert.deepEqual(w.gossiped, [hashOf(good)]);
  assert.deepEqual(w.penalized, [], 'the sender may have funds at another height');
  const forged = Uint8Array.from(send(alice, carol.address, 1n, 'c'));
  forged[forged.length - 1]! ^= 1;
  w.emitGossip([forged, new Uint8Array([1]), good], 'other');
  await w.host.advance(100);
  assert.deepEqual(w.gossiped, [hashOf(good)], 'once');
  assert.deepEqual(w.penalized, ['other']);
});

test('a gossiped transaction is not journaled until its sender submits it to this node', async () => {
  const w = await world();
  const tx = send(alice, carol.address, 1n, 'a');
  w.emitGossip([tx, new Uint8Array([1]), send(carol, alice.address, 1n, 'b')]);
  await w.host.advance(100);
  assert.deepEqual(await w.pendingHashes(), [hashOf(tx)]);
  assert.equal(existsSync(w.disk.path), false);
  assert.deepEqual(w.gossiped, [], 'p2p forwards gossip itself');
  assert.deepEqual(await w.submit(tx), [35]);
  assert.deepEqual(await w.restored(), [hashOf(tx)]);
});

test("a validator's transfers are verified once, when they are proposed or executed", async () => {
  const w = await world();
  const [first, second] = ['a', 'b'].map((nonce) => send(alice, carol.address, 1n, nonce)) as [Uint8Array, Uint8Array];
  const terms = {
    parent: w.store.tip.hash,
    height: 1n,
    timestamp_ms: 1n,
    proposer: leader.address,
    quorumCertificate: new Uint8Array(),
  };
  const block = await otherBlock(first);
  const reads = w.store.reads;
  w.emitGossip([first, second]);
  await w.host.advance(100);
  assert.equal(w.store.reads, reads, 'nothing is admitted yet');
  assert.equal(w.reportedSizes.at(-1), 2, 'but they are worth a block');
  const proposal = await w.settle(w.utility.ask('propose', terms));
  assert.deepEqual(decodeBlock(proposal.block).transactions.map(hashOf), [first, second].map(hashOf));
  await w.follow(block);
  assert.deepEqual(await w.pendingHashes(), [hashOf(second)]);
});

test("a validator's forged copy changes neither a client's answer nor a proposal, and does not make a block valid", async () => {
  const w = await world();
  const good = send(alice, carol.address, 1n, 'a');
  const forged = good.with(-20, good.at(-20)! ^ 1);
  const block = withBody((await w.propose(leader.address)).block, [forged]);
  w.emitGossip([forged]);
  await w.host.advance(100);

  const executed = assert.rejects(w.utility.ask('execute', { block }), { message: /TX_SIGNATURE_INVALID/ });
  const answers = w.send(forged, good);
  await w.host.advance(100);
  await executed;
  assert.deepEqual(
    (await answers).map(({ code }) => code),
    [10, 0],
  );
  w.emitGossip([send(bob, carol.address, 1n, 'b').with(-20, 0).with(-21, 0)]);
  await w.host.advance(100);
  assert.deepEqual(decodeBlock((await w.propose(leader.address)).block).transactions.map(hashOf), [hashOf(good)]);
  assert.deepEqual(w.penalized, [], 'a validator may only have forwarded it');
});

test('deferred transfers are admitted if their block is executed and not committed', async () => {
  const w = await world();
  const tx = send(alice, carol.address, 1n, 'a');
  const block = await otherBlock(tx);
  w.emitGossip([tx]);
  await w.execute(block);
  await w.host.advance(1_000);
  assert.deepEqual(await w.pendingHashes(), [hashOf(tx)]);
});

test('with worker threads, a burst of gossip is admitted when it arrives, and a proposal waits for it', async () => {
  const w = await world({ verify_threads: 1 }, genesisText([leader], [[alice, 10n ** 9n]]));
  const transfers = Array.from({ length: 400 }, (_, n) => send(alice, carol.address, 1n, `${n}`));
  // Workers run in real time. Virtual time stands still meanwhile, so nothing becomes due.
  const until = async (isDone: () => boolean): Promise<void> => {
    while (!isDone()) await delay(5).then(() => w.host.advance(0));
  };
  const reads = w.store.reads;
  w.emitGossip(transfers.slice(0, 2));
  await w.host.advance(100);
  assert.equal(w.store.reads, reads, 'a trickle is still deferred');
  w.emitGossip(transfers.slice(2, 200));
  await until(() => w.store.reads > reads);
  assert.equal((await w.pendingHashes()).length, 200);

  w.emitGossip(transfers.slice(200));
  await w.host.advance(0);
  let isProposed = false;
  const proposal = w.propose(leader.address).finally(() => {
    isProposed = true;
  });
  await until(() => isProposed);
  assert.deepEqual(decodeBlock((await proposal).block).transactions.map(hashOf), transfers.map(hashOf));
});

test('a validator whose gossip has wasted the time of a proposal is not waited for again', async () => {
  const w = await world();
  const good = send(alice, carol.address, 1n, 'a');
  w.emitGossip([...Array.from({ length: 300 }, (_, n) => send(carol, alice.address, 1n, `${n}`)), good]);
  await w.host.advance(100);
  assert.deepEqual(decodeBlock((await w.propose(leader.address)).block).transactions.map(hashOf), [hashOf(good)]);
  const reads = w.store.reads;
  w.emitGossip([send(alice, carol.address, 1n, 'b')]);
  await w.host.advance(100);
  assert.equal(w.store.reads, reads + 1, 'its gossip is admitted at once, in the background');
});

test('clients that share a batch each get their own results', async () => {
  const w = await world();
  const [good, other] = ['a', 'b'].map((nonce) => send(alice, carol.address, 1n, nonce)) as [Uint8Array, Uint8Array];
  const requests = [[Uint8Array.of(255), good], [], [other, good, new Uint8Array(1_100_000)]];
  const results = await w.settle(Promise.all(requests.map((transactions) => w.send(...transactions))));
  assert.deepEqual(
    results.map((own) => own.map(({ code }) => code)),
    [[205, 0], [], [0, 35, 204]],
  );
  assert.deepEqual(
    results.map((own) => own.map(({ hash }) => hash)),
    requests.map((own) => own.map(hashOf)),
  );
});

test('many clients share a read and a journal write', async () => {
  const w = await world();
  const asks = Array.from({ length: 40 }, (_, n) => w.send(send(alice, carol.address, 1n, `${n}`)));
  const before = w.store.reads;
  await w.settle(Promise.all(asks));
  assert.ok(w.disk.flushes <= 5, `${w.disk.flushes} flushes, two of them for directories`);
  assert.ok(w.store.reads - before <= 3);
  assert.equal((await w.restored()).length, 40);
});

test('pending transfers count against the balance', async () => {
  const w = await world();
  const half = send(alice, carol.address, 490_000n, 'a');
  const rest = send(alice, carol.address, 490_000n, 'b');
  const more = send(alice, carol.address, 1n, 'c');
  assert.deepEqual(await w.submit(half, rest, more), [0, 0, 41]);
});

test('limits reject new transactions, and accepted ones stay', async () => {
  const w = await world({ max_transactions: 3, max_per_sender: 2 });
  const txs = ['a', 'b', 'c'].map((nonce) => send(alice, carol.address, 1n, nonce));
  assert.deepEqual(await w.submit(...txs), [0, 0, 213]);
  assert.deepEqual(await w.submit(send(bob, carol.address, 1n, 'a')), [0]);
  assert.deepEqual(await w.submit(send(bob, carol.address, 1n, 'b')), [212]);
  assert.equal((await w.pendingHashes()).length, 3);
});

test('a block respects the genesis byte limit', async () => {
  const small = genesisText([leader], [[alice, 10n ** 9n]], { max_block_bytes: 32_000 });
  const w = await world({}, small);
  const txs = Array.from({ length: 100 }, (_, n) => send(alice, carol.address, 1n, `${n}`.padEnd(64, 'x')));
  await w.submit(...txs);
  const { block, blockHash } = await w.propose(leader.address);
  assert.ok(block.length <= 32_000 && block.length > 27_000, `${block.length} bytes`);
  const { transactions } = decodeBlock(block);
  assert.deepEqual(transactions.map(hashOf), txs.slice(0, transactions.length).map(hashOf));
  await w.commit(blockHash);
  assert.equal((await w.pendingHashes()).length, 100 - transactions.length);
});

test('expired transactions are removed from the mempool and the journal', async () => {
  const w = await world();
  await w.submit(send(alice, carol.address, 1n, 'a', { validUntilHeight: 1n }));
  await w.follow(await otherBlock());
  assert.deepEqual(await w.pendingHashes(), []);
  assert.deepEqual(await w.restored(), []);
});

test('a transfer counts once if the new balance arrives before the news of its block', async () => {
  const w = await world();
  await w.submit(send(alice, carol.address, 490_000n, 'a'));
  const { blockHash } = await w.propose(leader.address);
  w.store.commit(blockHash);
  const results = w.send(send(alice, carol.address, 490_000n, 'b'));
  await w.host.advance(10);
  await w.commit(blockHash);
  assert.equal((await results)[0]!.code, 0);
});

test('a missed commit is detected when persistence recovers', async () => {
  const w = await world();
  await w.submit(send(alice, carol.address, 1n, 'a'));
  const { blockHash } = await w.propose(leader.address);
  await w.host.kill('persistence');
  w.store.commit(blockHash);
  w.store.failing.add('read');
  await w.host.restart('persistence');
  await w.host.advance(2_000);
  assert.deepEqual(await w.pendingHashes(), []);
  assert.deepEqual(w.reportedSizes.at(-1), 0);
});

test('evidence is admitted once per offence, journaled, gossiped, and placed first in a block', async () => {
  const genesis = genesisText([leader, bob], [[alice, 10n ** 9n]]);
  const w = await world({ max_transactions: 1 }, genesis);
  const payment = send(alice, carol.address, 1n, 'a');
  assert.deepEqual(await w.submit(payment), [0]);
  const evidence = doubleSign(bob, 1n, 8n);
  assert.deepEqual(await w.submit(forgedBy(alice, bob)), [220]);
  assert.deepEqual(await w.submit(evidence), [0], 'a full mempool keeps nobody from being punished');
  assert.ok((await w.restored()).includes(hashOf(evidence)));
  assert.ok(w.gossiped.includes(hashOf(evidence)));
  const refusals: [number, Uint8Array][] = [
    [35, evidence],
    [213, doubleSign(bob, 1n, 8n, 1)],
    [217, doubleSign(bob, 2n, 8n)],
    [217, doubleSign(bob, 1n, 9n)],
    [218, doubleSign(carol, 1n, 8n)],
  ];
  for (const [code, bytes] of refusals) assert.deepEqual(await w.submit(bytes), [code], `${code}`);

  const { block, blockHash } = await w.propose(leader.address);
  assert.deepEqual(decodeBlock(block).transactions.map(hashOf), [evidence, payment].map(hashOf));
  const other = await world({}, genesis);
  const executed = await other.execute(block);
  assert.deepEqual(Buffer.from(executed.blockHash), Buffer.from(blockHash));
  const { actors } = w.store.states.get(toHex(blockHash))!.staged!.changes;
  assert.deepEqual(
    actors.map(({ address, pausedHeight }) => [toHex(address), pausedHeight]),
    [[bob.hex, 1n]],
  );
  await w.commit(blockHash);
  assert.deepEqual(await w.pendingHashes(), []);
});

test('a block with evidence that proves nothing is invalid', async () => {
  const genesis = genesisText([leader, bob], []);
  const w = await world({}, genesis);
  const { block } = await w.propose(leader.address);
  for (const [message, evidence] of [
    [/EVIDENCE_SIGNATURE_INVALID/, forgedBy(alice, bob)],
    [/EVIDENCE_OFFENDER_UNKNOWN/, doubleSign(alice, 1n, 8n)],
  ] as const) {
    await assert.rejects(w.execute(withBody(block, [evidence])), { code: 'BLOCK_INVALID', message });
  }
});

test('out-of-range requests give coded errors', async () => {
  const w = await world();
  await assert.rejects(w.settle(w.utility.ask('pending', { page: 0, perPage: 10 })), { code: 'PAGE_INVALID' });
  await assert.rejects(w.propose(leader.address, { height: 7n }), { code: 'PROPOSAL_INVALID' });
  await assert.rejects(w.propose(leader.address, { timestamp_ms: 0n }), { code: 'PROPOSAL_INVALID' });
  await assert.rejects(w.propose(alice.address), { code: 'PROPOSAL_INVALID', message: /not an active validator/ });
  await assert.rejects(w.propose(leader.address, { parent: new Uint8Array(32) }), { code: 'PARENT_UNKNOWN' });
  await assert.rejects(w.propose(leader.address, { quorumCertificate: new Uint8Array([1]) }), {
    code: 'PROPOSAL_INVALID',
    message: /certificate/,
  });
  await assert.rejects(w.submit(...Array.from({ length: 4_001 }, () => new Uint8Array())), { code: 'SUBMIT_TOO_MANY' });
});

test('a page of the mempool holds at most 8 MB of IBC transactions', async () => {
  const settings = { max_block_bytes: 2_000_000, protocol_version: 3, features: ['ibc'] };
  const w = await world(
    { max_transactions: 1e6, max_per_sender: 1e6 },
    genesisText([leader], [[alice, 10n ** 12n]], settings),
  );
  const clientMessage = { typeUrl: '/padding', value: new Uint8Array(260_000) };
  const messages = [create(MsgUpdateClientSchema, { clientId: '07-tendermint-0', clientMessage })];
  const message = { type: 'utility.MessageIbc' as const, messages, signer: alice.address };
  for (let nonce = 0; nonce < 31; nonce++) {
    assert.deepEqual(await w.submit(signMessage(message, alice, { nonce: String(nonce) })), [0]);
  }
  await assert.rejects(w.settle(w.utility.ask('pending', { page: 1, perPage: 31 })), { code: 'PAGE_TOO_LARGE' });
  assert.equal((await w.settle(w.utility.ask('pending', { page: 1, perPage: 30 }))).transactions.length, 30);
});
