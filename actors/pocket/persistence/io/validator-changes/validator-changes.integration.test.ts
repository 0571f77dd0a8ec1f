import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { before, describe, it } from 'node:test';
import { gunzipSync } from 'node:zlib';
import { ChangeBackfill } from '#actors/pocket/consensus/shell/change-backfill.ts';
import type { Peers } from '#actors/pocket/consensus/shell/requests.ts';
import { healthyPeers, startNode } from '#actors/pocket/rpc/testing/node.ts';
import { fetchTransportWith } from '#api/client/testing/scripted-transport.ts';
import { listValidatorChanges } from '#api/routes/proofs.ts';
import type { ResponseOf } from '#api/routes/route.ts';
import { decodeHeader } from '#chain/blocks/block.ts';
import { CHANGES_OFFSET } from '#chain/blocks/validator-changes.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { parseGenesis } from '#chain/genesis/parse-genesis.ts';
import { decodeSyncRequest, encodeSyncResponse } from '#chain/sync/sync.ts';
import { systemClock } from '#runtime/clock.ts';
import { orNull } from '#runtime/errors.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { Client, trustGenesis } from '#sdk/client.ts';
import { LightClient } from '#sdk/light-client.ts';
import { potoroo } from '#test/support/command.ts';
import type { StoredHeader } from '../../protocol.ts';
import { migrateSchema, withDatabase } from '../../testing/earlier-rows.ts';
import { comparable, download, pay, restore, untilSnapshot } from '../../testing/fixtures.ts';
import { advance, connect, qcOf, silent, type startActor, type TestActor, testGenesis } from '../../testing/harness.ts';
import { suiteDatabases } from '../../testing/suite.ts';
import { rollBack } from '../repair/rollback.ts';
import { createSnapshot, restoreFrom } from '../snapshots/snapshot-directory.ts';

const GENESIS = JSON.stringify({ ...JSON.parse(testGenesis()), vote_weight: 'stake' });
const genesis = parseGenesis(GENESIS);
const validator = genesis.validators[0]!;
/** The stake of the only validator from each height on. The set of height 7 is that of genesis again. */
const STAKES: [bigint, bigint][] = [
  [3n, 5n],
  [6n, validator.stakedAmount],
  [9n, 7n],
  [12n, 8n],
  [25n, 9n],
];
const CHANGES = STAKES.map(([height]) => height);
const SNAPSHOT = 12n;
const TIP = 26n;
/**
 * The table rows that release 0.5.0 wrote for the chain of `grow`: as an archive, pruned up to height 10, and restored
 * from the snapshot of height 12.
 */
const RELEASED = 'actors/pocket/persistence/testing/chains-f55cd62b.json.gz';
const RELEASED_VERSION = 20;

const databases = await suiteDatabases();
const start = (schema: string, options?: Parameters<typeof startActor>[1]) =>
  databases.startActor({ schema, genesis: GENESIS, ...options });
let origin: TestActor;

before(async () => {
  origin = await start('potoroo', { interval: Number(SNAPSHOT) });
  await grow(origin, SNAPSHOT + 1n);
  await untilSnapshot(origin, SNAPSHOT);
  await grow(origin, TIP);
  await untilSnapshot(origin, 2n * SNAPSHOT);
});

/** Every second block changes the validator's row, but not the set. */
async function grow(actor: TestActor, to: bigint): Promise<void> {
  for (let height = (await actor.ask.tip({})).height + 1n; height <= to; height++) {
    const stakedAmount = STAKES.findLast(([from]) => from <= height)?.[1] ?? validator.stakedAmount;
    const isTouched = CHANGES.includes(height) || height % 2n === 0n;
    await advance(actor, { actors: isTouched ? [{ ...validator, stakedAmount, missedBlocks: height }] : [] });
  }
}

/** As a peer requests them. */
async function changesOf(actor: TestActor): Promise<StoredHeader[]> {
  return (await actor.ask.headers({ from: CHANGES_OFFSET + 1n, count: 64 })).headers;
}

function heightsOf(headers: readonly StoredHeader[]): bigint[] {
  return headers.map(({ header }) => decodeHeader(header).height);
}

async function faultsOf(schema: string): Promise<string[]> {
  return (await databases.check(schema)).faults.map(({ from, message }) => `${from}: ${message}`);
}

async function query(schema: string, statement: string): Promise<string[]> {
  const sql = connect(databases.urlOf(schema), schema);
  const rows = await sql.unsafe(statement).finally(() => sql.end());
  return rows.map((row) => Object.values(row).join());
}

const recorded = (schema: string) => query(schema, 'select height from validator_change order by 1');

async function loadReleased(schema: string, name = schema): Promise<void> {
  const chains: Record<string, Record<string, string[]>> = JSON.parse(gunzipSync(readFileSync(RELEASED)).toString());
  await migrateSchema(await databases.createEmpty(schema), schema, RELEASED_VERSION);
  const sql = connect(databases.urlOf(schema), schema);
  for (const [table, rows] of Object.entries(chains[name]!)) {
    await sql`
      insert into ${sql(table)} overriding system value
      select (r.value::${sql(table)}).* from json_array_elements_text(${JSON.stringify(rows)}::text::json) r`;
  }
  await sql.end();
}

describe('the record of validator set changes', () => {
  it('is written at commit, follows a rollback, and is checked', async () => {
    const actor = await start('checked');
    await grow(actor, 10n);
    await actor.stop();
    await withDatabase(databases.urlOf('checked'), 'checked', (database) =>
      rollBack(database, { blocks: 2n, genesis }),
    );
    assert.deepEqual(await recorded('checked'), ['3', '6']);
    assert.deepEqual(await faultsOf('checked'), []);
    await query(
      'checked',
      'update validator_change set validators = (select validators from validator_change where height = 6)',
    );
    await query('checked', 'delete from validator_change where height = 6');
    assert.deepEqual(await faultsOf('checked'), [
      '3: the recorded validator set change does not match the block',
      '6: the validator set change is not recorded',
    ]);
  });

  it('lets a light client follow the validators, and no node can mislead it', async (t) => {
    const peers = healthyPeers();
    const node = await startNode(
      { ...peers, persistence: origin.packed as typeof peers.persistence },
      {},
      databases.url,
    );
    t.after(() => node.behaviour.stop());
    const address = toHex(validator.address);
    const client = new Client(node.url);
    let trust = trustGenesis(genesis);
    for (const height of [3n, 4n, 8n, 12n, 25n, TIP]) {
      assert.equal((await client.verifiedBalance(address, trustGenesis(genesis), { height })).height, height);
      ({ trust } = await client.verifiedBalance(address, trust, { height }));
    }
    const [proofFile, genesisFile] = [join(databases.home, 'proof.json'), join(databases.home, 'genesis.json')];
    writeFileSync(proofFile, await client.post('/v1/proof/account', { address }));
    writeFileSync(genesisFile, GENESIS);
    const verify = async (...options: string[]) =>
      (await potoroo('verify', proofFile, '--genesis', genesisFile, ...options)).code;
    assert.deepEqual(await Promise.all([verify(), verify('--node', node.url)]), [1, 0]);
    type Page = ResponseOf<typeof listValidatorChanges>;
    /** The node's pages of changes pass through `edit`. */
    const prove = (edit: (page: Page) => Page) => {
      const transport = fetchTransportWith(listValidatorChanges.path, edit);
      return new LightClient(node.url, trustGenesis(genesis), { transport, retries: 0 }).prove('account', { address });
    };
    const oneAtATime = (page: Page) => ({
      ...page,
      changes: page.changes.slice(0, 1),
      next: page.changes[0]!.height + 1,
    });
    assert.equal((await prove(oneAtATime)).header.header.height, TIP);
    const withGap = (page: Page) => ({ ...page, changes: page.changes.filter(({ height }) => height !== 12) });
    await assert.rejects(prove(withGap), { code: 'LIGHT_SET_CHANGED', message: /after height 9\. Use another node/ });
    const forged = (page: Page) => ({
      ...page,
      changes: page.changes.map((one) => ({ ...one, commit_qc: page.changes[0]!.commit_qc })),
    });
    await assert.rejects(prove(forged), { code: 'LIGHT_QC_FOREIGN' });
    const endless = (page: Page) => ({ ...page, changes: page.changes.slice(0, 1), next: 1 });
    await assert.rejects(prove(endless), { code: 'LIGHT_VALIDATORS_UNKNOWN' });
  });

  it('passes through generations of nodes that join from a snapshot', async () => {
    let parent = origin;
    for (const schema of ['second', 'third']) {
      const child = await start(schema, { interval: 1_000 });
      const changes = await changesOf(parent);
      // An abandoned attempt had come further.
      await child.ask.restoreChanges({ after: 0n, changes });
      await child.ask.restoreChanges({ after: 0n, changes: changes.slice(0, 1) });
      await child.ask.restoreChanges({ after: 3n, changes: changes.slice(1, 3) });
      await restore(parent, child, SNAPSHOT);
      assert.deepEqual(
        [heightsOf(await changesOf(child)), await child.ask.changeGap({})],
        [CHANGES.slice(0, 4), { gap: null }],
      );
      assert.deepEqual(await faultsOf(schema), []);
      parent = child;
    }
    assert.deepEqual(heightsOf((await parent.ask.headers({ from: 4n, count: 2 })).headers), [6n]);
  });

  it('travels with an exported snapshot, and is verified when that is restored', async () => {
    const directory = join(databases.home, 'exported');
    const snapshot = await withDatabase(databases.url, 'potoroo', (one) =>
      createSnapshot(one, directory, { height: 20n, genesis }),
    );
    const actor = await start('copied');
    await grow(actor, 4n);
    await actor.stop();
    const restoreCopy = () =>
      withDatabase(databases.urlOf('copied'), 'copied', (one) => restoreFrom(one, snapshot, { genesis, relays: null }));
    const file = join(directory, 'validator-changes-0');
    const intact = readFileSync(file);
    writeFileSync(file, encodeSyncResponse({ kind: 'headers', headers: forge(await changesOf(origin)) }));
    await assert.rejects(restoreCopy(), { code: 'LIGHT_QC_FOREIGN' });
    writeFileSync(file, intact);
    await restoreCopy();
    assert.deepEqual(await recorded('copied'), ['3', '6', '9', '12']);
    // The restore left no snapshot for peers, so the node makes one outside its schedule.
    const restarted = await start('copied', { interval: 1_000 });
    await grow(restarted, 22n);
    await untilSnapshot(restarted, 21n);
  });

  it('keeps a set that was replaced by its predecessor when an exported snapshot is restored', async () => {
    const directory = join(databases.home, 'early');
    const snapshot = await withDatabase(databases.url, 'potoroo', (one) =>
      createSnapshot(one, directory, { height: 8n, genesis }),
    );
    await (await start('early')).stop();
    await withDatabase(databases.urlOf('early'), 'early', (one) =>
      restoreFrom(one, snapshot, { genesis, relays: null }),
    );
    assert.deepEqual(await recorded('early'), ['3', '6']);
  });

  it('is built by the migration from what release 0.5.0 stored', async () => {
    const rows = `select height, md5(header || commit_qc || validators) from validator_change order by 1`;
    const all = await query('potoroo', rows);
    for (const [schema, expected] of Object.entries({ archive: all, pruned: all, joined: all.slice(3) })) {
      await loadReleased(schema);
      await migrateSchema(databases.urlOf(schema), schema);
      assert.deepEqual([await query(schema, rows), await faultsOf(schema)], [expected, []], schema);
    }
    assert.deepEqual(await query('pruned', 'select * from v_retention'), ['true,10,11,26,false']);
    assert.deepEqual(await query('joined', 'select * from v_retention'), ['true,12,13,26,true']);
    await assert.rejects(query('joined', 'select * from accounts_at(11)'), { code: 'PT410' });
  });

  it('is found by the migration behind many missed blocks', async () => {
    await loadReleased('missed', 'archive');
    await query(
      'missed',
      `
      update block set height = height + 60000 where height >= 25; update actor set height = height + 60000 where height >= 25;
      insert into actor (actor_type, address, height, public_key, chains, service_url, staked_amount, paused_height, unstaking_height, output_address)
      select actor_type, address, h, public_key, chains, service_url, staked_amount, -1, -1, output_address
      from actor, generate_series(25, 60000) h where height = 24`,
    );
    await migrateSchema(databases.urlOf('missed'), 'missed');
    assert.deepEqual(await recorded('missed'), CHANGES.map(String));
  });

  it('is completed from peers after a snapshot that skipped changes', async () => {
    const actor = await start('gapped');
    await restore(origin, actor, SNAPSHOT);
    assert.deepEqual(await actor.ask.changeGap({}), { gap: { after: 0n, before: SNAPSHOT } });
    const all = await changesOf(origin);
    // A released peer, one with the same gap, a forger, and an honest one.
    const served = [[], all.slice(3), forge(all), all];
    const accused: number[] = [];
    const p2p = {
      async ask(_: string, { to, request }: { to: Uint8Array; request: Uint8Array }) {
        const { from } = decodeSyncRequest(request) as { from: bigint };
        const later = served[to[0]!]!.filter(({ header }) => decodeHeader(header).height >= from - CHANGES_OFFSET);
        return { response: encodeSyncResponse({ kind: 'headers', headers: later.slice(0, 2) }) };
      },
      tell: (_: string, { address }: { address: Uint8Array }) => accused.push(address[0]!),
    };
    const persistence = { ask: (name: 'fillChangeGap', body: never) => actor.packed[name](body) };
    await new Promise<void>((onFilled) => {
      const peers = () => served.map((_, index) => Uint8Array.of(index));
      const actors = { p2p, persistence } as unknown as Peers;
      new ChangeBackfill({ ...actors, clock: systemClock, log: silent, peers, onFilled }).start();
    });
    assert.deepEqual([heightsOf(await changesOf(actor)), accused], [CHANGES.slice(0, 4), [2]]);
  });
});

describe('a node with a flipped bit', () => {
  /** A second call undoes it. */
  const flip = (
    sql: ReturnType<typeof connect>,
    [table, column]: readonly string[],
    height: bigint,
    position: number,
  ) => {
    const bit = `${position} % (8 * length(${column}))`;
    return sql.unsafe(
      `update ${table} set ${column} = set_bit(${column}, ${bit}, 1 - get_bit(${column}, ${bit})) where height = ${height}`,
    );
  };
  const positions = fc.noBias(fc.nat());
  const assertPrefix = (served: readonly object[], all: readonly object[], atLeast: number): void =>
    assert.equal(comparable(served), comparable(all.slice(0, Math.max(atLeast, served.length))));

  it('serves the blocks and headers before it, and reports it once', async () => {
    const actor = await start('rotten');
    for (let block = 1n; block <= 3n; block++)
      await advance(actor, { payments: [pay(2, block, 9n), pay(3, block, 9n)] });
    const sql = databases.connect('rotten');
    const [row] = await sql`select hash from block where height = 2`;
    const range = { from: 1n, count: 9, maxBytes: 1e6 };
    const serve = async () => ({
      ...(await actor.ask.blocks(range)),
      ...(await actor.ask.headers(range)),
      ...(await actor.ask.block({ blockHash: row!.hash })),
    });
    const intact = await serve();
    const columns = fc.constantFrom(['block', 'header'], ['block', 'commit_qc'], ['block_page', 'data']);
    await fc.assert(
      fc.property(columns, positions, async (column, position) => {
        await flip(sql, column, 2n, position);
        const { blocks, headers, block } = await serve();
        // The log sends the operator to `db check`, which must then name the rollback.
        const report = blocks.length < intact.blocks.length ? await databases.check('rotten') : null;
        await flip(sql, column, 2n, position);
        if (report !== null) assert.equal(report.soundTo, 1n);
        assertPrefix(blocks, intact.blocks, 1);
        assertPrefix(headers, intact.headers, 1);
        assert.deepEqual(block ?? intact.block, intact.block);
      }),
    );
    assert.deepEqual(await serve(), intact);
    assert.match(await actor.metrics.metrics(), /damaged_total.kind="block". 1\n/);
  });

  it("serves the changes before it, and replaces it with a peer's", async () => {
    const actor = await start('mended');
    const all = await changesOf(origin);
    await actor.ask.restoreChanges({ after: 0n, changes: all });
    await restore(origin, actor, SNAPSHOT);
    await grow(actor, TIP);
    const sql = databases.connect('mended');
    const columns = fc.constantFrom('header', 'commit_qc', 'validators');
    const isMended = async (heights: bigint[], column: string, position: number) => {
      for (const height of heights) await flip(sql, ['validator_change', column], height, position);
      for (const from of heights.toReversed()) {
        const page = await orNull(actor.ask.changes({ from }), 'VALIDATOR_CHANGE_DAMAGED');
        if (page !== null) assertPrefix(page.headers, all.slice(CHANGES.indexOf(from)), 1);
        for (let { gap } = await actor.ask.changeGap({}); gap !== null;)
          ({ gap } = await actor.ask.fillChangeGap({ gap, changes: all }));
      }
      assertPrefix(await changesOf(actor), all, all.length);
    };
    const heights = fc.subarray(CHANGES, { minLength: 1, maxLength: 2 });
    await fc.assert(fc.property(heights, columns, positions, isMended), { numRuns: 40, endOnFailure: true });
  });
});

/** Gives each change the certificate of another block. */
function forge(changes: readonly StoredHeader[]): StoredHeader[] {
  return changes.map((one) => ({ ...one, commitQc: qcOf(new Uint8Array(32), decodeHeader(one.header).height) }));
}

describe('sync', () => {
  it('cannot replace the blocks of an archive, even one that began at a snapshot', async () => {
    const actor = await start('kept');
    await grow(actor, 1n);
    await assert.rejects(download(origin, actor, SNAPSHOT), { code: 'SNAPSHOT_FORBIDDEN' });
    const joined = await start('kept_joined');
    await restore(origin, joined, SNAPSHOT);
    await grow(joined, SNAPSHOT + 1n);
    await assert.rejects(download(origin, joined, 2n * SNAPSHOT), { code: 'SNAPSHOT_FORBIDDEN' });
  });

  it('replaces the blocks that a new archive fetched during its download, also after a restart', async () => {
    const snapshots = join(databases.home, 'joining');
    let actor = await start('joining', { snapshots });
    await download(origin, actor, SNAPSHOT);
    await grow(actor, 4n);
    await actor.stop();
    actor = await start('joining', { snapshots, startFrom: 'genesis' });
    await assert.rejects(download(origin, actor, SNAPSHOT), { code: 'SNAPSHOT_FORBIDDEN' });
    await actor.stop();
    actor = await start('joining', { snapshots });
    await download(origin, actor, SNAPSHOT);
    assert.equal((await actor.ask.restoreEnd({})).height, SNAPSHOT);
    assert.deepEqual(heightsOf(await changesOf(actor)), [3n, SNAPSHOT]);
  });

  it('stops a restore if the archive has passed its first snapshot meanwhile', async () => {
    const actor = await start('passed');
    await download(origin, actor, SNAPSHOT);
    await grow(actor, 1n);
    await download(origin, actor, 2n * SNAPSHOT);
    await grow(actor, SNAPSHOT);
    await assert.rejects(actor.ask.restoreEnd({}), { code: 'SNAPSHOT_FORBIDDEN' });
  });
});
