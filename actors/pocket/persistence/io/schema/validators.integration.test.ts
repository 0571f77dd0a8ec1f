import assert from 'node:assert/strict';
import { test } from 'node:test';
import { genesisText, testKey } from '#actors/pocket/utility/testing/fixtures.ts';
import { firstEpoch } from '#chain/consensus/epochs.ts';
import { activeValidators, type VoteWeight } from '#chain/consensus/validators.ts';
import { VOTE_WEIGHT_IN_FORCE } from '#chain/consensus/voting-rules.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { MAX_TRANSACTION_BYTES } from '#chain/encoding/sizes.ts';
import { genesisJson, HEADER_BYTES, HEADER_BYTES_PER_VALIDATOR, maxValidators } from '#chain/genesis/genesis.ts';
import { parseGenesis } from '#chain/genesis/parse-genesis.ts';
import type { Actor } from '#chain/state/actor.ts';
import { emptyBond, SLASH_COVER_BLOCKS } from '#chain/state/bond.ts';
import { EPOCH_KEY } from '#chain/state/epoch.ts';
import { bondJson, epochJson } from '#chain/state/record-json.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { suiteDatabases } from '../../testing/suite.ts';

const GENESIS = parseGenesis(genesisText([1, 2, 3, 4, 5].map(testKey), []));
const databases = await suiteDatabases();
const sql = databases.connect();

async function reset(actors: readonly Actor[]): Promise<void> {
  await sql.unsafe('delete from genesis; delete from param; delete from actor; delete from state_value');
  for (const { type, address, stakedAmount, pausedHeight, unstakingHeight } of actors) {
    await sql`insert into actor values (${type}, ${address}, 0, '', '{}', '', ${Number(stakedAmount)}, ${Number(pausedHeight)}, ${Number(unstakingHeight)}, '')`;
  }
}

async function insertValue(tree: string, key: Uint8Array, height: number, facts: object): Promise<void> {
  await sql`insert into state_value values (${tree}, ${key}, ${height}, '', ${JSON.stringify(facts)}::text::json, 1e18)`;
}

test('SQL selects the same set as the ledger, with ties, empty stakes, delegations and a full set', async () => {
  const amount = fc.constantFrom(0n, 0n, 0n, 2n, 10n);
  const height = fc.constantFrom(-1n, -1n, -1n, 3n);
  const weight = fc.constantFrom<VoteWeight>('stake', 'validator');
  const validator = fc.record({ stakedAmount: amount, weight: amount, pausedHeight: height, unstakingHeight: height });
  const room = fc.integer({ min: HEADER_BYTES_PER_VALIDATOR, max: 5 * HEADER_BYTES_PER_VALIDATOR });
  const validators = fc.array(validator, { minLength: 1, maxLength: GENESIS.validators.length });
  const property = fc.property(
    validators,
    room,
    weight,
    fc.option(weight, { freq: 2 }),
    async (given, bytes, voteWeight, inForce) => {
      const genesis = { ...GENESIS, voteWeight, maxBlockBytes: MAX_TRANSACTION_BYTES + HEADER_BYTES + bytes };
      const actors = given.map((fields, index) => ({ ...GENESIS.validators[index]!, ...fields }));
      const delegated = actors.filter((actor) => actor.weight > 0n);
      await reset(actors);
      await sql`insert into genesis (hash, json) values ('', ${genesisJson(genesis)})`;
      if (inForce !== null) await sql`insert into param values (${VOTE_WEIGHT_IN_FORCE}, 0, ${inForce})`;
      await insertValue('epoch', EPOCH_KEY, 0, epochJson({ ...firstEpoch(1n, []), delegated }));

      const rows = await sql`select address, voting_power from validators_at(5) where voting_power > 0`;
      const set = activeValidators(actors, inForce ?? voteWeight, maxValidators(genesis), delegated);
      assert.deepEqual(
        new Map(rows.map(({ address, voting_power }) => [address, BigInt(voting_power)])),
        new Map(set.filter(({ power }) => power > 0n).map(({ address, power }) => [toHex(address), power])),
      );
    },
  );
  await fc.assert(property, { numRuns: 100 });
});

test('the latest slash is shown while it bars the next block', async () => {
  const actor = GENESIS.validators[0]!;
  await reset([actor]);
  await insertValue('bond', actor.address, 9, bondJson({ ...emptyBond(actor.address), slashes: [1n, 9n] }));
  const last = 9n + SLASH_COVER_BLOCKS;
  const at = async (height: bigint) =>
    (await sql`select slashed_until::text from validators_at(${Number(height)})`)[0]!.slashed_until;
  assert.deepEqual([await at(last - 1n), await at(last)], [String(last), null]);
});

test('an epoch whose record is written again has one row', async () => {
  await reset([]);
  for (const [height, number, last_height] of [
    [4, 1, 8],
    [6, 1, 8],
    [8, 2, 12],
  ] as const) {
    await insertValue('epoch', EPOCH_KEY, height, { number, last_height });
  }
  const rows = await sql`select first_height::integer from v_epochs order by height`;
  assert.deepEqual(
    rows.map(({ first_height }) => first_height),
    [5, 9],
  );
});
