import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import { CodedError } from '../../../../../runtime/errors.ts';
import { toHex } from '../../../chain/encoding/hex.ts';
import { sessionId } from '../../../chain/relays/session.ts';
import { ACTOR_APP, ACTOR_SERVICER } from '../../../chain/state/actor.ts';
import { POOL_APP_STAKE, POOL_DAO, POOL_PROPOSER_REWARD, POOL_SERVICER_STAKE } from '../../../chain/state/pools.ts';
import type { Message } from '../../../chain/transactions/messages.ts';
import { RelaySource } from '../../../persistence/testing/relay-source.ts';
import { TestChain } from '../../testing/chain.ts';
import { genesisText, type TestKey, testKey } from '../../testing/fixtures.ts';
import { PlainRelays, type Verdict } from '../../testing/relay-model.ts';
import { claimOf, type Served, serve } from '../../testing/relays.ts';
import type { PreparedTransaction } from '../prepared-transaction.ts';

const BALANCE = 30_000_000n;
const SERVICES = ['0001', '0002'];
const [validator, ...keys] = [1, 2, 3, 4, 5, 6].map(testKey) as [TestKey, ...TestKey[]];
/** Sessions of four blocks, claims in the two after them, proofs three blocks later; every fine is twice the amount. */
const TIMES = {
  blocks_per_session: '4',
  session_grace: '0',
  claim_window_open_offset: '0',
  claim_window_close_offset: '1',
  proof_window_open_offset: '2',
  proof_window_close_offset: '1',
  app_unstaking_blocks: '10',
  servicer_unstaking_blocks: '10',
  app_minimum_pause_blocks: '1',
  servicer_minimum_pause_blocks: '1',
  app_max_pause_blocks: '3',
  servicer_max_pause_blocks: '3',
};
const GENESIS = genesisText(
  [validator],
  keys.map((key): [TestKey, bigint] => [key, BALANCE]),
  {
    relays_from_height: 0,
    params: {
      ...TIMES,
      servicers_per_session: '2',
      app_minimum_stake: '1000000',
      servicer_minimum_stake: '1000000',
      app_max_gateways: '1',
      proof_requirement_threshold: '100000',
      proof_missing_penalty: '200000',
      proof_request_probability_ppm: '400000',
    },
  },
);

const who = fc.nat(keys.length - 1);
const type = fc.constantFrom(ACTOR_APP, ACTOR_SERVICER);
const chains = fc.subarray(SERVICES, { minLength: 1 });
const amount = fc.constantFrom(999_999n, 1_000_000n, 3_000_000n, 9_000_000n);
const orders = ['Unstake', 'Pause', 'Unpause'] as const;
const gateways = ['Delegate', 'Undelegate'] as const;
const anyAction = fc.oneof(
  { weight: 6, arbitrary: fc.record({ do: fc.constant('stake' as const), who, type, amount, chains, output: who }) },
  { weight: 2, arbitrary: fc.record({ do: fc.constant('edit' as const), who, type, amount, chains }) },
  {
    weight: 2,
    arbitrary: fc.record({ do: fc.constantFrom(...orders), who, type, signer: fc.option(who, { freq: 3 }) }),
  },
  { weight: 1, arbitrary: fc.record({ do: fc.constantFrom(...gateways), who, gateway: who }) },
  { weight: 1, arbitrary: fc.record({ do: fc.constant('send' as const), who, to: who, amount }) },
  {
    weight: 14,
    arbitrary: fc.record({
      do: fc.constant('claim' as const),
      // Mostly those that BEGINNING stakes.
      ...{ who: fc.constantFrom(0, 2, 3, 4, 2, 3, 4), application: fc.constantFrom(0, 1, 0, 1, 4) },
      service: fc.constantFrom(...SERVICES),
      units: fc.constantFrom(1n, 2_000n, 900_000n),
      late: fc.constantFrom(0n, 0n, 0n, 0n, 4n),
      isHonest: fc.constantFrom(true, true, false),
    }),
  },
  { weight: 10, arbitrary: fc.record({ do: fc.constant('prove' as const), which: fc.nat(7) }) },
);
type Action = typeof anyAction extends fc.Arbitrary<infer T> ? T : never;

interface Made {
  readonly served: Served;
  readonly isHonest: boolean;
  readonly by: TestKey;
}

/** The real ledger and the model, side by side. */
class Pair {
  readonly source = new RelaySource(GENESIS);
  readonly chain = new TestChain(GENESIS, this.source);
  readonly plain = new PlainRelays(keys, BALANCE, this.chain.rules);
  /** The claims that were made, and whether their records are valid. */
  readonly #made: Made[] = [];

  /** Executes one block with the actions that it may contain. */
  next(actions: readonly Action[], seen: Map<string, number>): void {
    const height = this.chain.height + 1n;
    this.plain.begin(height, this.chain.hashOf(height - 1n));
    const chosen: PreparedTransaction[] = [];
    for (const action of actions) {
      const { message, by, isSound, made } = this.#messageOf(action, height);
      const one = this.chain.sign(message, by, height);
      const verdict = this.#try([...chosen, one]);
      assert.equal(verdict, this.plain.apply(message, by, isSound), `${message.type} at ${height}`);
      if (verdict !== 'invalid') chosen.push(one);
      if (verdict === 'done' && made !== undefined) this.#made.push(made);
      const kind = `${message.type.slice('utility.Message'.length)} ${verdict}`;
      seen.set(kind, (seen.get(kind) ?? 0) + 1);
    }
    this.chain.next({ transactions: chosen });
    this.plain.end(validator.hex);
    this.#compare();
  }

  #try(transactions: readonly PreparedTransaction[]): Verdict {
    try {
      const { receipts } = this.chain.execute({ transactions }).result;
      return receipts.at(-1)!.code === 0 ? 'done' : 'failed';
    } catch (error) {
      assert.ok(error instanceof CodedError, String(error));
      return 'invalid';
    }
  }

  #compare(): void {
    const { view } = this.chain;
    for (const { hex } of [...keys, validator])
      assert.equal(view.accounts.get(hex) ?? 0n, this.plain.accounts.get(hex) ?? 0n);
    const pool = (address: Uint8Array) => view.pools.get(toHex(address)) ?? 0n;
    const { app, servicer, dao, reward } = this.plain.pools;
    const pools = [POOL_APP_STAKE, POOL_SERVICER_STAKE, POOL_DAO, POOL_PROPOSER_REWARD].map(pool);
    assert.deepEqual(pools, [app, servicer, dao, reward]);
    const {
      actors,
      records: { claim: claims },
    } = this.source.state;
    const stakes = [...actors].map(([name, one]) => `${name} ${one.stakedAmount} ${one.unstakingHeight}`);
    const plain = [...this.plain.actors].map(([name, one]) => `${name} ${one.stake} ${one.leaves ?? -1n}`);
    assert.deepEqual(stakes.sort(), plain.sort());
    assert.equal(claims.size, this.plain.claims.size);
    const open = [...claims.values()].reduce((sum, claim) => sum + claim.amount, 0n);
    const staked = [...actors.values()].filter((one) => one.type === ACTOR_APP);
    assert.equal(
      app,
      staked.reduce((sum, { stakedAmount }) => sum + stakedAmount, open),
      'stakes and open claims',
    );
    assert.equal(this.chain.supply, SUPPLY - this.plain.burned, 'only a missing proof burns');
  }

  #messageOf(action: Action, height: bigint): { message: Message; by: TestKey; isSound: boolean; made?: Made } {
    const of = (message: Message, by: TestKey, isSound = true) => ({ message, by, isSound });
    if (action.do === 'prove') {
      // Those of the session whose proofs are due, and of the one after it.
      const due = this.#made.filter(({ served }) => served.place.sessionHeight + 9n > height);
      const made = due[action.which % Math.max(1, due.length)];
      if (made === undefined) return this.#messageOf({ do: 'send', who: 0, to: 1, amount: 1_000_000n }, height);
      const seed = this.chain.hashOf(made.served.place.sessionHeight + 6n);
      return of(made.served.prove(seed, made.by), made.by, made.isHonest);
    }
    const key = keys[action.who]!;
    const signer = key.address;
    switch (action.do) {
      case 'claim': {
        const application = keys[action.application]!;
        const sessionHeight = ((height > 4n ? height - 4n : 0n) / 4n) * 4n + action.late;
        const seed = this.plain.sessions.get(sessionHeight)?.seed ?? new Uint8Array(32);
        const id = sessionId({ height: sessionHeight, seed }, action.service, application.publicKey);
        const place = { application: application.address, service: action.service, sessionHeight, sessionId: id };
        // Relays that the application has not signed.
        const gateway = action.isHonest ? application : validator;
        const served = serve(place, { servicer: key, gateway }, [action.units, 1n]);
        return { ...of(claimOf(served, key), key), made: { served, isHonest: action.isHonest, by: key } };
      }
      case 'stake': {
        const serviceUrl = action.type === ACTOR_APP ? '' : 'localhost:1';
        const rest = { chains: action.chains, amount: action.amount, serviceUrl, output: keys[action.output]!.address };
        return of(
          { type: 'utility.MessageStake', actorType: action.type, publicKey: key.publicKey, ...rest, signer },
          key,
        );
      }
      case 'edit': {
        const rest = { chains: action.chains, amount: action.amount, serviceUrl: 'localhost:2' };
        return of({ type: 'utility.MessageEditStake', actorType: action.type, address: signer, ...rest, signer }, key);
      }
      case 'send':
        return of(
          { type: 'utility.MessageSend', from: signer, to: keys[action.to]!.address, amount: action.amount },
          key,
        );
      case 'Delegate':
      case 'Undelegate': {
        const gateway = keys[action.gateway]!.address;
        return of({ type: `utility.Message${action.do}`, application: signer, gateway, signer }, key);
      }
      default: {
        const by = keys[action.signer ?? action.who]!;
        const on = { actorType: action.type, address: signer, signer: by.address };
        return of({ type: `utility.Message${action.do}`, ...on }, by);
      }
    }
  }
}

/** Two applications and three servicers of both services. */
const BEGINNING = keys.map((_, i): Action => {
  return {
    do: 'stake',
    who: i,
    type: i < 2 ? ACTOR_APP : ACTOR_SERVICER,
    amount: 9_000_000n,
    chains: SERVICES,
    output: 4 - i,
  };
});
const SUPPLY = new TestChain(GENESIS, new RelaySource(GENESIS)).supply;

test('the ledger matches a simple model for any actions of applications and servicers, in any order', () => {
  const seen = new Map<string, number>();
  fc.assert(
    fc.property(
      fc.array(fc.array(anyAction, { minLength: 2, maxLength: 8 }), { minLength: 30, maxLength: 45 }),
      (blocks) => {
        const pair = new Pair();
        pair.next(BEGINNING, seen);
        for (const actions of blocks) pair.next(actions, seen);
      },
    ),
    { numRuns: 14, seed: 14 },
  );
  const found = JSON.stringify(Object.fromEntries([...seen].sort()));
  for (const kind of ['Stake done', 'Stake failed', 'Claim done', 'Claim invalid', 'Proof done', 'Proof invalid']) {
    assert.ok((seen.get(kind) ?? 0) > 20, `${kind}: ${found}`);
  }
});
