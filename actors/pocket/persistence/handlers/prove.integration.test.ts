import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { toHex } from '#chain/encoding/hex.ts';
import { parseGenesis } from '#chain/genesis/parse-genesis.ts';
import { parseStateProof } from '#chain/proofs/parse-state-proof.ts';
import { type Proven, trustGenesis, verifyStateProof } from '#chain/proofs/state-proof.ts';
import { stateProofJson } from '#chain/proofs/state-proof-json.ts';
import { ACTOR_SERVICER, type Actor } from '#chain/state/actor.ts';
import type { ProvableTree, StateValue } from '#chain/state/state-values.ts';
import type { ProofParts } from '../protocol.ts';
import { SharedTip } from '../shared-tip.ts';
import { damageBalance } from '../testing/damage.ts';
import { staked } from '../testing/fixtures.ts';
import { address, decide, type TestActor, testGenesis, VALIDATOR } from '../testing/harness.ts';
import { suiteDatabases } from '../testing/suite.ts';

const databases = await suiteDatabases();
const genesis = testGenesis({ accounts: 200 });
const trust = trustGenesis(parseGenesis(genesis));

/** Two of the accounts change with every block. */
const pay = (height: bigint) => ({
  accounts: [
    { address: address(1), amount: height },
    { address: address(10 + Number(height)), amount: height * 10n ** 20n },
  ],
});

function servicer(stakedAmount: bigint): Actor {
  const chains = ['0001', '0021'];
  return staked(7, { type: ACTOR_SERVICER, chains, stakedAmount, unstakingHeight: 2n ** 40n, output: address(8) });
}

describe('a state proof', () => {
  let schemas = 0;
  const start = (proofHeights = 100) => databases.startActor({ schema: `proof_${schemas}`, genesis, proofHeights });
  const startFresh = (proofHeights?: number): Promise<TestActor> => {
    schemas += 1;
    return start(proofHeights);
  };
  /** Requests a proof, round-trips it through JSON, and verifies it against the genesis alone. */
  const prove = async (actor: TestActor, tree: ProvableTree, key: Uint8Array, height = 0n): Promise<Proven> =>
    verify(tree, key, await actor.ask.prove({ height, tree, key }));
  const verify = (tree: ProvableTree, key: Uint8Array, parts: ProofParts): Proven =>
    verifyStateProof(parseStateProof(JSON.parse(JSON.stringify(stateProofJson({ tree, key, ...parts })))), trust);
  const amountOf = (value: StateValue | null) => (value !== null && 'account' in value ? value.account.amount : value);
  const stakeOf = (value: StateValue | null) => (value !== null && 'actor' in value ? value.actor.stakedAmount : value);
  const name = (text: string) => new TextEncoder().encode(text);

  it('waits for the commit of its height, which SQL may already show', async () => {
    const actor = await startFresh();
    const tip = new SharedTip(actor.sharedTip);
    const decided = decide(actor, pay(1n));
    while (tip.height === 0n) await setImmediate();
    assert.equal(tip.height, null);
    const [proven] = await Promise.all([
      prove(actor, 'account', address(1), 1n),
      assert.rejects(actor.ask.proveIbc({ height: 1n, keys: ['a'] }), { code: 'IBC_STATE_EMPTY' }),
      assert.rejects(prove(actor, 'account', address(1), 2n), { code: 'BLOCK_NOT_FOUND' }),
      decided,
    ]);
    assert.equal(amountOf(proven.value), 1n);
  });

  it('and so does the session that begins after that height', async () => {
    const actor = await databases.startActor({ schema: 'session', genesis, relaysFrom: 60 });
    const next = 120n;
    for (let height = 1n; height < next - 1n; height++) await decide(actor, pay(height));
    const tip = new SharedTip(actor.sharedTip);
    const decided = decide(actor, pay(next - 1n));
    while (tip.height === next - 2n) await setImmediate();
    assert.equal(tip.height, null);
    const [watched] = await Promise.all([
      actor.ask.fishermanSessions({ fisherman: address(1), height: next, offset: 0, limit: 1 }),
      assert.rejects(actor.ask.session({ application: address(1), service: '0001', height: next }), {
        code: 'SESSION_APPLICATION_UNKNOWN',
      }),
      decided,
    ]);
    assert.equal(watched.height, next);
  });

  it('proves accounts as of each height, and the absence of an account not yet created', async () => {
    const actor = await startFresh();
    const late = address(201);
    for (let height = 1n; height <= 12n; height++) {
      const { accounts } = pay(height);
      await decide(actor, { accounts: height < 9n ? accounts : [...accounts, { address: late, amount: 1n }] });
    }
    for (let height = 1n; height <= 12n; height++) {
      const proven = await prove(actor, 'account', address(1), height);
      assert.equal(amountOf(proven.value), height);
      assert.equal(proven.header.header.height, height);
      assert.equal(amountOf((await prove(actor, 'account', late, height)).value), height < 9n ? null : 1n);
      const other = await prove(actor, 'account', address(15), height);
      assert.equal(amountOf(other.value), height < 5n ? 1_000_000n : 5n * 10n ** 20n);
    }
    const tip = await actor.ask.tip({});
    assert.deepEqual((await prove(actor, 'account', address(1))).header.hash, Uint8Array.from(tip.blockHash));
  });

  it('proves actors while they are staked, and parameters', async () => {
    const actor = await startFresh();
    await decide(actor, pay(1n));
    await decide(actor, { actors: [servicer(5n)] });
    await decide(actor, { actors: [servicer(6n)] });
    await decide(actor, { removedActors: [{ type: ACTOR_SERVICER, address: address(7) }] });
    await decide(actor, { actors: [servicer(2n ** 100n)] });
    for (const [height, stake] of [null, 5n, 6n, null, 2n ** 100n].entries()) {
      const { value } = await prove(actor, 'servicer', address(7), BigInt(height + 1));
      assert.equal(stakeOf(value), stake, `height ${height + 1}`);
    }
    assert.equal(stakeOf((await prove(actor, 'val', address(VALIDATOR))).value), 1_000_000_000_000n);
    assert.equal(stakeOf((await prove(actor, 'app', address(VALIDATOR), 1n)).value), 5n);
    assert.equal(stakeOf((await prove(actor, 'fish', address(VALIDATOR))).value), null);
    const { value } = await prove(actor, 'params', name('message_send_fee'));
    assert.deepEqual(value, { tree: 'params', param: { name: 'message_send_fee', value: '10000', height: 0n } });
    assert.equal((await prove(actor, 'params', name('no_such_fee'))).value, null);
  });

  it('is refused for pruned and future heights', async () => {
    const actor = await startFresh(4);
    for (let height = 1n; height <= 9n; height++) await decide(actor, pay(height));
    const ask = (height: bigint) => actor.ask.prove({ height, tree: 'account', key: address(1) });
    await assert.rejects(ask(5n), { code: 'PROOF_PRUNED', data: { height: 5n, oldest: 6n } });
    await assert.rejects(ask(10n), { code: 'BLOCK_NOT_FOUND', data: { height: 10n, latest: 9n } });
    for (let height = 6n; height <= 9n; height++) {
      assert.equal(amountOf((await prove(actor, 'account', address(1), height)).value), height);
    }
    assert.match(await actor.metrics.metrics(), /potoroo_persistence_proof_heights 4\n/);
  });

  it('is unavailable for the oldest heights once their states exceed proof_memory_mb', async () => {
    const actor = await databases.startActor({ schema: 'proof_memory', genesis, database: { proof_memory_mb: 1 } });
    const addresses = Array.from({ length: 2_000 }, (_, number) => name(String(number).padStart(20)));
    for (let amount = 1n; amount <= 8n; amount++) {
      await decide(actor, { accounts: addresses.map((one) => ({ address: one, amount })) });
    }
    await assert.rejects(prove(actor, 'account', addresses[0]!, 1n), { code: 'PROOF_PRUNED' });
    assert.equal(amountOf((await prove(actor, 'account', addresses[0]!, 7n)).value), 7n);
  });

  it('is available after a restart for the tip and for blocks committed later', async () => {
    const actor = await startFresh();
    for (let height = 1n; height <= 3n; height++) await decide(actor, pay(height));
    await actor.stop();
    const restarted = await start();
    assert.equal(amountOf((await prove(restarted, 'account', address(1), 3n)).value), 3n);
    await assert.rejects(restarted.ask.prove({ height: 2n, tree: 'account', key: address(1) }), {
      code: 'PROOF_PRUNED',
      data: { height: 2n, oldest: 3n },
    });
    await decide(restarted, pay(4n));
    for (const height of [3n, 4n]) {
      assert.equal(amountOf((await prove(restarted, 'account', address(1), height)).value), height);
    }
  });

  it('reflects a single state, even if blocks are committed while it is built', async () => {
    const actor = await startFresh(2);
    await decide(actor, pay(1n));
    for (let height = 2n; height <= 12n; height++) {
      const oldest = height - 1n;
      // The commit releases the state of `oldest - 1`, and the next that of `oldest`, while responses are in flight.
      const asked = [0n, oldest].map((at) => actor.ask.prove({ height: at, tree: 'account', key: address(1) }));
      const committing = decide(actor, pay(height));
      for (const parts of await Promise.all(asked)) {
        assert.equal(amountOf(verify('account', address(1), parts).value), oldest);
      }
      await committing;
    }
  });

  it('is not built from rows that were modified outside the node', async () => {
    const actor = await startFresh();
    await decide(actor, pay(1n));
    await damageBalance(databases.connect(`proof_${schemas}`), 1);
    await assert.rejects(actor.ask.prove({ height: 0n, tree: 'account', key: address(1) }), {
      code: 'STATE_CORRUPT',
      data: { height: 1n, tree: 'account', key: toHex(address(1)) },
    });
    assert.equal(amountOf((await prove(actor, 'account', address(2))).value), 1_000_000n);
  });
});
