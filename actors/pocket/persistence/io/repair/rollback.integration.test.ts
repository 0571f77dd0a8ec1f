import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type postgres from 'postgres';
import { proveBeacon } from '#chain/blocks/beacon.ts';
import { decodeHeader, encodeHeader } from '#chain/blocks/block.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { parseGenesis } from '#chain/genesis/parse-genesis.ts';
import { ACTOR_APP, ACTOR_VALIDATOR } from '#chain/state/actor.ts';
import { damageBalance } from '../../testing/damage.ts';
import { withDatabase } from '../../testing/earlier-rows.ts';
import { comparable, pay, staked } from '../../testing/fixtures.ts';
import { address, advance, type draft, seedOf, testGenesis, VALIDATOR } from '../../testing/harness.ts';
import { ATOM, IBC_HISTORY } from '../../testing/ibc-history.ts';
import { suiteDatabases } from '../../testing/suite.ts';
import { HOLDER_TABLES } from '../delegation/holder-rows.ts';
import { STATE_TABLES } from '../state-tables.ts';
import { type RollbackResult, rollBack } from './rollback.ts';

const GENESIS = testGenesis({ window: 6 });

/** The contents of each height: transfers with every kind of validity, and actors that stake and unstake. */
const BLOCKS: Parameters<typeof draft>[1][] = [
  { payments: [pay(2, 5n, 3n), pay(7, 1n, 0n)], removedActors: [{ type: ACTOR_APP, address: address(99) }] },
  { payments: [pay(2, 7n, 4n), pay(3, 1n, 8n)], actors: [staked(50)] },
  { payments: [pay(2, 8n, 7n)] },
  { payments: [pay(3, 2n, 4n), pay(5, 2n, 9n)], removedActors: [{ type: ACTOR_VALIDATOR, address: address(50) }] },
  { payments: [pay(2, 3n, 6n), pay(4, 2n, 5n), pay(6, 1n, 0n)] },
  {},
  { payments: [pay(6, 4n, 12n)] },
];
const LAST = BigInt(BLOCKS.length);

const databases = await suiteDatabases();

describe('a stopped chain', () => {
  let sql: postgres.Sql;
  let schema = '';
  let chains = 0;

  /** A separate chain, stopped at a height. */
  const chainOf = async (height: bigint): Promise<string[]> => {
    chains += 1;
    schema = `chain_${chains}`;
    sql = databases.connect(schema);
    return growTo(height);
  };
  /** Commits blocks up to a height and returns the state hash of each. */
  const growTo = async (height: bigint): Promise<string[]> => {
    const actor = await databases.startActor({ schema, genesis: GENESIS });
    const hashes: string[] = [];
    for (let tip = await actor.ask.tip({}); tip.height < height;) {
      tip = await advance(actor, { ...BLOCKS[Number(tip.height)], ...IBC_HISTORY[Number(tip.height)] });
      hashes.push(toHex(tip.stateHash));
    }
    await actor.stop();
    return hashes;
  };
  const back = (blocks: bigint): Promise<RollbackResult> =>
    withDatabase(databases.urlOf(schema), schema, (database) =>
      rollBack(database, { blocks, genesis: parseGenesis(GENESIS) }),
    );
  const check = () => databases.check(schema);
  /** All rows, except pending data, schema metadata, known addresses, and the index, which `check` compares. */
  const rows = async (): Promise<Record<string, string[]>> => {
    const tables = await sql<{ name: string }[]>`
      select table_name as name from information_schema.tables
      where table_schema = ${schema} and table_type = 'BASE TABLE' and table_name not in ('journal', 'migration')
        and table_name not like 'index%' and table_name not like 'address%'`;
    const entries = tables.map(async ({ name }) => {
      const found = await sql<{ row: string }[]>`select t::text as row from ${sql(name)} t order by 1`;
      return [name, found.map(({ row }) => row)] as const;
    });
    return Object.fromEntries(await Promise.all(entries));
  };
  const waiting = () => sql<{ hash: string }[]>`select encode(hash, 'hex') as hash from journal order by id`;

  for (const blocks of [1n, 4n, LAST]) {
    it(`returns to its earlier state after ${blocks} blocks are rolled back, and then reaches the same states again`, async () => {
      const height = LAST - blocks;
      const before = await chainOf(height);
      const then = await rows();
      const taken = await growTo(LAST);
      const { header, removedBlocks } = await back(blocks);
      assert.equal(removedBlocks, blocks);
      assert.equal(header.height, height);
      assert.deepEqual(await rows(), then);
      assert.deepEqual((await check()).faults, []);
      assert.deepEqual(await growTo(LAST), taken);
      assert.equal(before.length + taken.length, Number(LAST));
    });
  }

  it('returns transactions that are still valid to the mempool journal, in order', async () => {
    await chainOf(LAST);
    const removed = await sql<{ hash: string; last: bigint }[]>`
      select hash, valid_until_height as last from v_transactions where height > 3 order by height, index`;
    const { journaled, dropped } = await back(LAST - 3n);
    const expected = removed.filter(({ last }) => Number(last) === 0 || Number(last) > 3).map(({ hash }) => ({ hash }));
    assert.deepEqual([...(await waiting())], expected);
    assert.deepEqual({ journaled, dropped }, { journaled: expected.length, dropped: 0 });
  });

  it('is not rolled back past genesis, or to a state that its rows do not reproduce', async () => {
    await chainOf(4n);
    await assert.rejects(back(5n), { code: 'ROLLBACK_BEYOND_GENESIS' });
    await damageBalance(sql, 3);
    const then = await rows();
    await assert.rejects(back(1n), { code: 'STATE_CORRUPT' });
    assert.deepEqual(await rows(), then);
    assert.equal((await back(3n)).header.height, 1n);
  });

  it('is rolled back in every table that has heights', async () => {
    await chainOf(0n);
    const found = await sql<{ name: string }[]>`
      select table_name as name from information_schema.columns join information_schema.tables using (table_schema, table_name)
      where table_schema = ${schema} and column_name = 'height' and table_type = 'BASE TABLE'`;
    const known = [
      ...STATE_TABLES.map(({ name }) => name),
      'block_page',
      'checkpoint',
      'checkpoint_page',
      'index_tail',
      'balance_change',
      'account_total',
      'packet_event',
      'voucher_change',
      ...HOLDER_TABLES,
      'tx_row',
      'payee_row',
      'account_row',
      'ibc_checkpoint',
      'block',
      'proposal',
      'beginning',
      'validator_change',
      // Verified on the way to a snapshot, and not part of the chain yet.
      'incoming_validator_change',
    ];
    assert.deepEqual(found.map(({ name }) => name).sort(), known.sort());
  });

  /** Each with the fault that it causes. A damaged balance lasts until the next transfer to the account. */
  const damages: [what: string, part: string, from: bigint, to: bigint, damage: () => Promise<unknown>][] = [
    ['a balance', 'state', 2n, 2n, () => damageBalance(sql, 2)],
    ['an actor', 'state', 2n, 3n, () => sql`delete from actor where height = 2`],
    [
      'an IBC commitment',
      'state',
      2n,
      3n,
      () => sql`update ibc_value set value = '\\x07' where tree = 'ibc' and key like 'commitments/%/1' and height = 2`,
    ],
    ['the list of IBC keys', 'index', LAST, LAST, () => sql`delete from ibc_key where key like 'receipts/%'`],
    [
      'a transaction hash',
      'index',
      5n,
      5n,
      () => sql`update block_page set data = set_byte(data, 9, get_byte(data, 9) # 1) where height = 5 and kind = 0`,
    ],
    [
      'the index',
      'index',
      7n,
      7n,
      () =>
        sql.unsafe(
          'delete from index_tail where height = 7; update index_segment set last_height = 6 where last_height = 7',
        ),
    ],
    ['a body', 'blocks', 3n, 3n, () => sql`delete from block_page where height = 3 and kind = 0`],
    [
      'a header',
      'blocks',
      4n,
      4n,
      () => sql`update block set header = (select header from block where height = 6) where height = 4`,
    ],
    ['blocks', 'blocks', 4n, 5n, () => sql`delete from block where height in (4, 5)`],
    ['the last block', 'state', 7n, 7n, () => sql`delete from block where height = 7`],
    [
      'a parameter',
      'state',
      0n,
      LAST,
      () => sql`update param set value = value || '1' where name = 'message_send_fee'`,
    ],
  ];
  it('can be rolled back to the last height that passes the check, and continues from there', async () => {
    const hashes = await chainOf(LAST);
    for (const [what, part, from, to, damage] of damages) {
      assert.deepEqual((await check()).faults, [], `before ${what}`);
      await damage();
      const { faults, soundTo } = await check();
      const found = faults.some((fault) => fault.part === part && fault.from === from && fault.to === to);
      assert.ok(found, `${what}: ${comparable(faults)}`);
      assert.equal(soundTo, from === 0n ? null : from - 1n, what);
      if (soundTo === null) continue;
      const { latest } = (await sql<{ latest: string }[]>`select latest from v_extent`)[0]!;
      await back(BigInt(latest) > soundTo ? BigInt(latest) - soundTo : 1n);
      const rest = await growTo(LAST);
      assert.deepEqual(rest, hashes.slice(-rest.length), what);
    }
  });

  it('is found unsound if IBC tokens lack their backing, even though every state hash matches', async () => {
    await chainOf(LAST);
    const actor = await databases.startActor({ schema, genesis: GENESIS });
    for (const key of [`balance/${toHex(address(3))}/${ATOM}`, 'escrow/channel-1/upokt']) {
      await advance(actor, { ibc: [{ tree: 'token', key, value: Buffer.from('1') }] });
    }
    await actor.stop();
    assert.deepEqual(
      (await check()).faults.map(({ from, message }) => [from - LAST, message]),
      [
        [1n, `the balances, escrows and open packets of ${ATOM} do not add up to its supply`],
        [2n, 'the escrows of the IBC channels do not add up to the pool IbcEscrow'],
      ],
    );
  });

  it('with a beacon accepts only valid proofs, shows it in SQL, and is found damaged with a wrong proof', async () => {
    await chainOf(1n);
    const actor = await databases.startActor({ schema, genesis: GENESIS });
    const proved = (height: bigint, previous: Uint8Array, prover = VALIDATOR) => ({
      beacon: { previous, proof: proveBeacon(seedOf(prover), { networkId: 'test', height, previous }) },
    });
    let tip = await actor.ask.tip({});
    tip = await advance(actor, proved(2n, tip.blockHash));
    for (const wrong of [{}, proved(3n, tip.blockHash), proved(4n, tip.beacon!), proved(3n, tip.beacon!, 1)]) {
      await assert.rejects(advance(actor, wrong), { code: 'HEADER_INVALID', message: /beacon/ });
    }
    tip = await advance(actor, proved(3n, tip.beacon!));
    await actor.stop();
    const [last] = await sql`select header, beacon from block_by_hash(${toHex(tip.blockHash)})`;
    assert.equal(last!.beacon, toHex(tip.beacon!));
    assert.deepEqual((await check()).faults, []);

    const header = decodeHeader(last!.header);
    const forged = encodeHeader({ ...header, ...proved(3n, header.beacon!.previous, 1) });
    await sql`update block set header = ${forged} where height = 3`;
    const { faults, soundTo } = await check();
    assert.ok(faults.some(({ message }) => message === 'the beacon proof is invalid'));
    assert.equal(soundTo, 2n);
  });
});
