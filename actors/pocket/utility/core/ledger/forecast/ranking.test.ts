import assert from 'node:assert/strict';
import { test } from 'node:test';
import { activeValidators } from '#chain/consensus/validators.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { ACTOR_VALIDATOR, type Actor, NEW_ACTOR } from '#chain/state/actor.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { Ranking } from './ranking.ts';

test('after any changes, a ranking has the votes of the set that the ledger chooses', async () => {
  const change = fc.tuple(fc.nat(7), fc.option(fc.bigInt(0n, 4n)));
  const weights = fc.constantFrom('stake' as const, 'validator' as const);
  const property = fc.property(
    weights,
    fc.integer({ min: 1, max: 5 }),
    fc.array(change, { minLength: 12 }),
    (weight, limit, changes) => {
      const ranking = new Ranking(weight, limit);
      const actors = new Map<number, Actor>();
      for (const [id, stake] of changes) {
        const address = Uint8Array.of(id);
        ranking.remove(toHex(address));
        actors.delete(id);
        if (stake !== null) {
          ranking.add({ address: toHex(address), stake, isAbsent: id % 3 === 0 });
          const fields = { address, publicKey: address, output: address, chains: [], serviceUrl: '' };
          actors.set(id, { ...NEW_ACTOR, ...fields, type: ACTOR_VALIDATOR, stakedAmount: stake });
        }
        const set = activeValidators(actors.values(), weight, limit);
        const powerOf = (members: typeof set) => members.reduce((sum, { power }) => sum + power, 0n);
        const signing = powerOf(set.filter((member) => member.address[0]! % 3 !== 0));
        assert.deepEqual(ranking.votes, { signing, total: powerOf(set) });
      }
    },
  );
  await fc.assert(property);
});
