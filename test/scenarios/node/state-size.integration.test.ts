import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { connect, type TestServer, testServer } from '#actors/pocket/persistence/testing/harness.ts';
import { stakeOf } from '#actors/pocket/utility/testing/chain.ts';
import { SHORT_SESSIONS, testKey } from '#actors/pocket/utility/testing/fixtures.ts';
import {
  createClientOf,
  TRUSTING_MS,
  withChannel,
  withClients,
  withConnection,
} from '#actors/pocket/utility/testing/ibc/endpoint.ts';
import { ALICE, BOB, IbcChain, ibcGenesis, ibcOf, OWNER } from '#actors/pocket/utility/testing/ibc/ibc-chain.ts';
import { serviceOf } from '#actors/pocket/utility/testing/service-network.ts';
import { stateSpaceOf } from '#chain/state/state-size.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { signTransaction } from '#chain/transactions/transaction.ts';
import { checkAndRollBack, RealLedger } from '#test/support/real-ledger.ts';

const LIMIT = 60_000;
const SNAPSHOT_HEIGHT = 30;

let server: TestServer;
const ledgers = new Set<RealLedger>();
before(async () => {
  server = await testServer();
});
after(async () => {
  for (const ledger of ledgers) await ledger.stop();
  await server.stop();
});

/** A chain in memory that fills its state with everything, closes a packet and raises the limit. */
function buildChain(): IbcChain {
  const params = { ...SHORT_SESSIONS, acl_owner: OWNER.hex, max_state_bytes: String(LIMIT), state_byte_price: '1' };
  const chain = new IbcChain(ibcGenesis('a-1', { protocol_version: 4, allow_v1_transactions: true, params }));
  const [a, b] = withChannel(withConnection(withClients(chain)));
  const [late, incoming] = [a.send({ memo: 'x'.repeat(3_000) }), b.send()];
  a.must(a.update(), a.receive(incoming));
  const policy = { members: [BOB.address], threshold: 1, delayBlocks: 0n, votingBlocks: 10n };
  const grow = (n: number): Message[] => [
    { type: 'utility.MessageSend', from: ALICE.address, to: testKey(100 + n).address, amount: 1n },
    {
      ...stakeOf(testKey(150 + n), 15_000_000_000n, { output: BOB, signer: BOB }),
      actorType: 2,
      chains: ['0001'],
    } as Message,
    serviceOf(`s${100 + n}`, BOB),
    { type: 'utility.MessageGroupCreate', policy, salt: n, signer: BOB.address },
    ibcOf([createClientOf(a.seen)]),
    a.transferOf(),
  ];
  let round = 0;
  while (chain.do(...grow(round++)).includes('ok')) assert.ok(round < 20);
  chain.clock.nowMs += TRUSTING_MS / 2n;
  assert.deepEqual(chain.do(ibcOf([a.update(), a.timeOut(late)])), ['ok']);
  while (chain.height < SNAPSHOT_HEIGHT + 1) chain.do();
  chain.do({
    type: 'utility.MessageChangeParameter',
    name: 'max_state_bytes',
    value: String(4 * LIMIT),
    signer: OWNER.address,
  });
  assert.deepEqual(new Set(chain.do(...grow(round))), new Set(['ok']));
  return chain;
}

test('the size of a full state is the same when it is summed block by block, recounted, loaded, restored or rolled back', async () => {
  const chain = buildChain();
  const sizes = new Map<bigint, number>();
  const start = async (schema: string, interval = 0): Promise<RealLedger> => {
    const ledger = await RealLedger.start(server.url, { schema, genesis: chain.genesis, interval });
    ledgers.add(ledger);
    return ledger;
  };
  const sizeOf = async ({ persistence }: RealLedger) => (await persistence.ask.params({ at: null })).stateBytes;
  const proposer = await start('proposer', SNAPSHOT_HEIGHT);
  const sql = connect(server.url, 'proposer');
  const blocks: Uint8Array[] = [];
  for (const { transactions, timestamp_ms } of chain.blocks) {
    blocks.push(await proposer.advance(transactions, [], timestamp_ms));
    const { height, params, stateBytes } = await proposer.persistence.ask.params({ at: null });
    sizes.set(height, stateBytes);
    const [row] = await sql`select state_bytes, byte_price from v_state_size where height = ${String(height)}`;
    const { bytePrice } = stateSpaceOf(new Map(params), stateBytes)!;
    assert.deepEqual([row!.state_bytes, row!.byte_price].map(String), [stateBytes, bytePrice].map(String));
  }
  const results = await sql`select height, message_type, code from v_transactions order by height, index`;
  const refused = results.filter(({ code }) => code !== 0);
  assert.deepEqual(new Set(refused.map(({ code }) => code)), new Set([420]));
  assert.equal(new Set(refused.map(({ message_type }) => message_type)).size, 6);
  // The timeout, the new limit, and six messages that grow the state again.
  assert.ok(results.slice(-8).every(({ code }) => code === 0));
  // The chain's own checkpoints add a few bytes with each block.
  assert.ok(sizes.get(BigInt(SNAPSHOT_HEIGHT))! < LIMIT + 1_000);
  await sql.end();

  const joiner = await start('joiner');
  await joiner.restoreFrom(proposer, BigInt(SNAPSHOT_HEIGHT));
  assert.equal(await sizeOf(joiner), sizes.get(BigInt(SNAPSHOT_HEIGHT)));
  assert.equal(await joiner.executeRun(blocks.slice(SNAPSHOT_HEIGHT)), blocks.length - SNAPSHOT_HEIGHT);

  const message = { type: 'utility.MessageSend', from: ALICE.address, to: BOB.address, amount: 1n } as const;
  await proposer.advance([
    signTransaction({ message, nonce: 'x', networkId: '', validUntilHeight: 0n }, ALICE.seed).bytes,
  ]);
  await proposer.advance();
  assert.equal(await sizeOf(proposer), sizes.get(chain.height)! + 256);
  ledgers.delete(proposer);
  await proposer.stop();
  await checkAndRollBack(server.url, 'proposer', chain.genesis, 1n);
  assert.equal(await sizeOf(await start('proposer')), sizes.get(chain.height)! + 256);

  const damage = connect(server.url, 'joiner');
  await damage`update block set state_bytes = state_bytes + 1`;
  await damage.end();
  await assert.rejects(checkAndRollBack(server.url, 'joiner', chain.genesis, 0n), /but the rows add up to/);
});
