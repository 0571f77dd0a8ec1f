import assert from 'node:assert/strict';
import { afterEach, describe, it } from 'node:test';
import { blockHash, decodeBlock, decodeHeader, encodeHeader } from '#chain/blocks/block.ts';
import { heightTraceId } from '#chain/blocks/trace.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { POOL_DAO } from '#chain/state/pools.ts';
import { hasCode } from '#runtime/errors.ts';
import { recordLog } from '#test/support/recorded-log.ts';
import { sha3_256 } from '#wasm/hash/hash.ts';
import { damageBalance } from './testing/damage.ts';
import { commit, comparable, pay } from './testing/fixtures.ts';
import { address, advance, connect, draft, qcOf, type TestActor, testGenesis } from './testing/harness.ts';
import { suiteDatabases } from './testing/suite.ts';

const databases = await suiteDatabases();

describe('persistence', () => {
  let schemas = 0;
  const running: TestActor[] = [];
  // The server has too few connections for the actors of all tests.
  afterEach(() => Promise.all(running.splice(0).map((actor) => actor.stop())));
  const start: typeof databases.startActor = async (options) => {
    const actor = await databases.startActor({ schema: `test_${schemas}`, ...options });
    running.push(actor);
    return actor;
  };
  const startFresh: typeof start = (options) => {
    schemas += 1;
    return start(options);
  };

  it('starts with the genesis state as block 0', async () => {
    const actor = await startFresh();
    const tip = await actor.ask.tip({});
    assert.equal(tip.height, 0n);
    assert.equal(tip.commitQc, null);
    const read = await actor.ask.read({ accounts: [address(1), address(77)], pools: [POOL_DAO] });
    assert.deepEqual(comparable(read.accounts), comparable([{ address: address(1), amount: 1_000_000n }]));
    assert.equal(read.pools[0]?.amount, 0n);
    assert.deepEqual((await actor.ask.blocks({ from: 0n, count: 10, maxBytes: 1_000 })).blocks, []);
    const { block } = await actor.ask.block({ blockHash: tip.blockHash });
    assert.equal(decodeBlock(block as Uint8Array).header.height, 0n);
  });

  it('finds nothing at heights beyond the range of the database', async () => {
    const actor = await startFresh();
    for (const from of [2n ** 63n - 1n, 2n ** 63n, 2n ** 64n - 1n]) {
      assert.deepEqual((await actor.ask.blocks({ from, count: 10, maxBytes: 1_000 })).blocks, []);
      assert.deepEqual((await actor.ask.headers({ from, count: 10 })).headers, []);
    }
  });

  it('completes a draft header, and returns the same hash for the complete header', async () => {
    const actor = await startFresh();
    const proposed = draft(await actor.ask.tip({}), { payments: [pay(2, 5n)] });
    const { header, blockHash: hash } = await actor.ask.stage(proposed);
    const complete = decodeHeader(header);
    assert.equal(complete.stateHash.length, 32);
    assert.equal(complete.stateTreeHashes.length, 10);
    assert.deepEqual(blockHash(complete), hash);
    assert.deepEqual((await actor.ask.stage({ ...proposed, header })).blockHash, hash);
    const wrong = encodeHeader({ ...complete, stateHash: sha3_256(hash) });
    await assert.rejects(actor.ask.stage({ ...proposed, header: wrong }), { code: 'STATE_HASH_MISMATCH' });
    const other = encodeHeader({ ...complete, prevStateHash: sha3_256(hash) });
    await assert.rejects(actor.ask.stage({ ...proposed, header: other }), { code: 'HEADER_INVALID' });
    const orphan = encodeHeader({ ...complete, parentHash: sha3_256(hash), stateHash: new Uint8Array() });
    await assert.rejects(actor.ask.stage({ ...proposed, header: orphan }), { code: 'PARENT_UNKNOWN' });
    assert.equal((await actor.ask.tip({})).height, 0n);
  });

  it('reads a staged block through its branch, and drops the other branch on commit', async () => {
    const actor = await startFresh();
    const genesis = await actor.ask.tip({});
    const a = await actor.ask.stage(draft(genesis, { payments: [pay(2, 7n)], tag: 'a' }));
    const b = await actor.ask.stage(draft(genesis, { payments: [pay(2, 9n)], tag: 'b', time: 1_900_000_000_000n }));
    const child = await actor.ask.stage(draft({ height: 1n, blockHash: a.blockHash }, { payments: [pay(3, 1n)] }));
    const at = (hash: Uint8Array | null) => actor.ask.read({ at: hash, accounts: [address(2), address(3)] });
    const amounts = async (hash: Uint8Array | null) =>
      new Map((await at(hash)).accounts.map((row) => [toHex(row.address), row.amount])).get(toHex(address(2)));
    assert.equal(await amounts(a.blockHash), 7n);
    assert.equal(await amounts(child.blockHash), 7n);
    assert.equal(await amounts(b.blockHash), 9n);
    assert.equal(await amounts(null), 1_000_000n);
    assert.equal((await at(child.blockHash)).height, 2n);
    await commit(actor, a);
    assert.equal(await amounts(null), 7n);
    await assert.rejects(at(b.blockHash), { code: 'PARENT_UNKNOWN' });
    await assert.rejects(commit(actor, b), { code: 'BLOCK_NOT_STAGED' });
    await commit(actor, child);
    assert.deepEqual(actor.committed, [1n, 2n]);
    const again = await commit(actor, child);
    assert.equal(again.height, 2n);
    // The validator set that follows an older block is not retained, because no commit arrives that late.
    const late = commit(actor, a);
    await assert.rejects(late, { code: 'BLOCK_NOT_STAGED' });
    assert.deepEqual(actor.committed, [1n, 2n]);
  });

  it('commits a whole branch with the QCs that its headers carry, and logs each block with its own trace id', async () => {
    const { log, lines } = recordLog();
    const actor = await startFresh({ log });
    const one = await actor.ask.stage(draft(await actor.ask.tip({})));
    const two = await actor.ask.stage(draft({ height: 1n, blockHash: one.blockHash }, { payments: [pay(1, 3n)] }));
    await commit(actor, two);
    assert.deepEqual(
      lines.filter(({ msg }) => msg === 'block committed').map(({ trace }) => trace),
      [heightTraceId('test', 1n), heightTraceId('test', 2n)],
    );
    const { blocks } = await actor.ask.blocks({ from: 1n, count: 10, maxBytes: 1_000_000 });
    assert.deepEqual(
      blocks.map(({ commitQc }) => toHex(commitQc)),
      [toHex(qcOf(one.blockHash)), toHex(qcOf(two.blockHash))],
    );
    assert.deepEqual(
      blocks.map(({ block }) => toHex(blockHash(decodeBlock(block).header))),
      [toHex(one.blockHash), toHex(two.blockHash)],
    );
    assert.equal((await actor.ask.blocks({ from: 1n, count: 10, maxBytes: 1 })).blocks.length, 1);
    assert.equal((await actor.ask.blocks({ from: 3n, count: 10, maxBytes: 1 })).blocks.length, 0);
  });

  it('serves reads and executes during a commit; decided but uncommitted blocks do not survive a restart', async () => {
    const actor = await startFresh();
    const accounts = [1, 2, 3, 77].map((index) => address(index));
    const amounts = new Map(accounts.slice(0, 3).map((one) => [toHex(one), 1_000_000n]));
    const commits: Promise<unknown>[] = [];
    let parent: { height: bigint; blockHash: Uint8Array } = await actor.ask.tip({});
    for (let height = 1n; height <= 30n; height++) {
      const index = 1 + Number(height % 3n);
      amounts.set(toHex(address(index)), height);
      const body = draft(parent, { payments: [pay(index, height, height + 2n)] });
      const { blockHash: hash } = await actor.ask.stage({ ...body, skipsSave: true });
      commits.push(commit(actor, { blockHash: hash }));
      // Sixteen may be staged.
      if (height % 15n === 0n) await Promise.all(commits);
      const read = await actor.ask.read({ at: hash, accounts });
      assert.deepEqual(new Map(read.accounts.map((row) => [toHex(row.address), row.amount])), amounts);
      parent = { height, blockHash: hash };
    }
    await Promise.all(commits);
    assert.deepEqual(
      actor.committed,
      Array.from({ length: 30 }, (_, index) => BigInt(index + 1)),
    );
    const decided = await actor.ask.stage({ ...draft(parent, { payments: [pay(1, 1n, 31n)] }), skipsSave: true });
    const voted = await actor.ask.stage(draft(parent, { payments: [pay(1, 2n, 31n)] }));
    await actor.stop();
    const restarted = await start();
    await assert.rejects(commit(restarted, decided), { code: 'BLOCK_NOT_STAGED' });
    await commit(restarted, voted);
  });

  it('rebuilds the same state after a restart, staged blocks included', async () => {
    const genesis = testGenesis({ accounts: 40, window: 5 });
    const actor = await startFresh({ genesis });
    for (let height = 1; height <= 12; height++) {
      await advance(actor, {
        payments: [
          pay(height, BigInt(height), BigInt(height + (height % 5))),
          pay(41, 2n ** 128n - BigInt(height), 0n),
        ],
      });
    }
    const tip = await actor.ask.tip({});
    const staged = await actor.ask.stage(draft(tip, { payments: [pay(2, 2n ** 127n, 15n)] }));
    const child = await actor.ask.stage(draft({ height: 13n, blockHash: staged.blockHash }));
    await actor.stop();
    const restarted = await start({ genesis });
    assert.deepEqual(comparable(await restarted.ask.tip({})), comparable(tip));
    const read = await restarted.ask.read({ at: child.blockHash, accounts: [address(2)] });
    assert.equal(read.accounts[0]?.amount, 2n ** 127n);
    await commit(restarted, staged);
    // The child was staged before the restart, and must give the same result after it.
    await commit(restarted, child);
    assert.equal((await restarted.ask.tip({})).height, 14n);
  });

  it('stores a large proposal once, however often it is staged, and commits it after a restart', async () => {
    const actor = await startFresh();
    const to = address(2);
    const payments = Array.from({ length: 600 }, (_, index) => ({ to, balance: 5n, validUntil: index % 2 ? 9n : 0n }));
    const rows = draft(await actor.ask.tip({}), { payments });
    const block = { ...rows, changes: { ...rows.changes, accounts: [{ address: to, amount: 5n }] } };
    const [{ blockHash }] = await Promise.all([actor.ask.stage(block), actor.ask.stage(block)]);
    await actor.stop();
    const restarted = await start();
    await restarted.ask.commit({ blockHash, commitQc: qcOf(blockHash) });
    const stored = await restarted.ask.block({ blockHash });
    assert.deepEqual(decodeBlock(stored.block!).transactions.map(toHex), rows.transactions.map(toHex));
  });

  it('keeps a block that skipped its save across a restart only after `save`, or a `stage` that saves', async () => {
    const actor = await startFresh();
    const tip = await actor.ask.tip({});
    const propose = async (tag: string) => {
      const block = draft(tip, { payments: [pay(2, 5n)], tag });
      return { ...block, ...(await actor.ask.stage({ ...block, skipsSave: true })) };
    };
    const [lost, saved, restaged] = [await propose('a'), await propose('b'), await propose('c')];
    await actor.ask.save(saved);
    await actor.ask.stage(restaged);
    await actor.stop();
    const restarted = await start();
    await assert.rejects(restarted.ask.save(lost), { code: 'BLOCK_NOT_STAGED' });
    await restarted.ask.save(restaged);
    await Promise.all([restarted.ask.save(saved), commit(restarted, saved)]);
    await restarted.ask.save(saved);
    assert.deepEqual((await databases.check(`test_${schemas}`)).faults, []);
  });

  it('stores nothing of a proposal with a wrong state hash, although its pages are sent first', async () => {
    const leader = await startFresh();
    const replica = await startFresh();
    const sql = databases.connect(`test_${schemas}`);
    const payments = new Array(600).fill(pay(2, 5n));
    const rows = draft(await leader.ask.tip({}), { payments });
    const block = { ...rows, changes: { ...rows.changes, accounts: rows.changes.accounts.slice(0, 1) } };
    const { header, blockHash: hash } = await leader.ask.stage({ ...block, skipsSave: true });
    const wrong = encodeHeader({ ...decodeHeader(header), stateHash: hash });
    await assert.rejects(replica.ask.stage({ ...block, header: wrong }), { code: 'STATE_HASH_MISMATCH' });
    assert.equal((await sql`select from proposal union all select from block_page`).length, 0);
    await replica.ask.stage({ ...block, header });
    await replica.stop();
    await commit(await start(), { blockHash: hash });
    assert.deepEqual((await databases.check(`test_${schemas}`)).faults, []);
  });

  it('remembers a replay key exactly as long as its transaction could be committed', async () => {
    const actor = await startFresh();
    const tip = await actor.ask.tip({});
    const body = draft(tip, { payments: [pay(1, 1n, 1n), pay(2, 2n, 3n), pay(3, 3n, 0n)] });
    const keys = body.receipts.map(({ replayKey }) => replayKey);
    const remembered = async (at: Uint8Array | null) => {
      const { replayed } = await actor.ask.read({ at, replayKeys: Buffer.concat(keys) });
      return keys.map((key) => replayed.some((found) => toHex(found) === toHex(key)));
    };
    const { blockHash: hash } = await actor.ask.stage(body);
    assert.deepEqual(await remembered(null), [false, false, false]);
    assert.deepEqual(await remembered(hash), [true, true, true]);
    // Two more on top, still staged: the window moves with the branch.
    const two = await actor.ask.stage(draft({ height: 1n, blockHash: hash }));
    assert.deepEqual(await remembered(two.blockHash), [false, true, true]);
    for (const block of [hash, two.blockHash]) await actor.ask.commit({ blockHash: block, commitQc: qcOf(block) });
    await advance(actor);
    assert.deepEqual(await remembered(null), [false, true, true]);
    await advance(actor);
    assert.deepEqual(await remembered(null), [false, false, true]);
    await actor.stop();
    const restarted = await start();
    const { replayed } = await restarted.ask.read({ replayKeys: Buffer.concat(keys) });
    assert.deepEqual(replayed.map(toHex), [toHex(keys[2] as Uint8Array)]);
  });

  it('rejects a different genesis, and reports modified rows as corruption', async () => {
    const actor = await startFresh();
    await advance(actor, { payments: [pay(2, 4n)] });
    await actor.stop();
    await assert.rejects(start({ genesis: testGenesis({ window: 11 }) }), { code: 'GENESIS_MISMATCH' });
    await damageBalance(databases.connect(`test_${schemas}`), 1);
    await assert.rejects(start(), (error: Error & { data?: { trees?: string[] } }) => {
      assert.deepEqual(error.data?.trees, ['account']);
      return hasCode(error, 'STATE_CORRUPT');
    });
  });

  it('exposes balances at two heights to psql', async (t) => {
    const actor = await startFresh();
    const at1 = await advance(actor, { payments: [pay(2, 11n)] });
    await advance(actor, { payments: [{ ...pay(2, 22n), code: 41 }] });
    const sql = connect(databases.urlOf(`test_${schemas}`), 'public');
    t.after(() => sql.end());
    const schema = sql(`test_${schemas}`);
    const account = toHex(address(2));
    const rows = await sql`
      select h, a.amount from generate_series(0, 2) h, ${schema}.account_at(${account}, h) a order by h`;
    assert.deepEqual(
      rows.map(({ amount }) => amount),
      ['1000000', '11', '22'],
    );
    assert.equal((await sql`select * from ${schema}.v_accounts where address = ${account}`)[0]?.amount, '22');
    assert.equal((await sql`select * from ${schema}.pools_at(1) where name = 'DAO'`)[0]?.amount, '10');
    assert.equal((await sql`select * from ${schema}.v_pools`).length, 6);
    assert.equal((await sql`select * from ${schema}.v_blocks`).length, 3);
    assert.equal((await sql`select * from ${schema}.block_by_hash(${toHex(at1.blockHash)})`)[0]?.height, '1');
    const sent = await sql`select * from ${schema}.transactions_of(${account}) order by height desc limit 1`;
    assert.equal(sent[0]?.code, 41);
    const found = await sql`select height from ${schema}.transaction_by_hash(${sent[0]?.hash})`;
    assert.equal(found[0]?.height, '2');
    assert.equal((await sql`select * from ${schema}.v_actors`).length, 2);
    assert.equal((await sql`select value from ${schema}.v_params where name = 'message_send_fee'`)[0]?.value, '10000');
  });

  it('evicts the least used block when too many are staged, and rejects a branch that is too deep', async () => {
    const actor = await startFresh();
    const tip = await actor.ask.tip({});
    const hashes: Uint8Array[] = [];
    for (let index = 0; index < 257; index++) {
      // The first stays in use.
      if (index > 0) await actor.ask.block({ blockHash: hashes[0] as Uint8Array });
      const block = draft(tip, { time: 2_000_000_000_000n + BigInt(index) });
      hashes.push((await actor.ask.stage({ ...block, skipsSave: index > 2 })).blockHash);
    }
    const block = async (index: number) => (await actor.ask.block({ blockHash: hashes[index] as Uint8Array })).block;
    assert.notEqual(await block(0), null);
    assert.equal(await block(1), null);
    assert.notEqual(await block(2), null);
    let parent = { height: 1n, blockHash: hashes[0] as Uint8Array };
    while (parent.height < 128n) {
      const { blockHash } = await actor.ask.stage({ ...draft(parent), skipsSave: true });
      parent = { height: parent.height + 1n, blockHash };
    }
    await assert.rejects(actor.ask.stage(draft(parent)), { code: 'STAGING_FULL' });
  });
});
