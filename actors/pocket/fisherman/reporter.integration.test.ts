import assert from 'node:assert/strict';
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { Registry } from 'prom-client';
import { silent, testServer } from '#actors/pocket/persistence/testing/harness.ts';
import { NodeApi } from '#actors/pocket/relay/chain/node-api.ts';
import { healthyPeers, startNode } from '#actors/pocket/rpc/testing/node.ts';
import { serve } from '#actors/pocket/utility/testing/relays.ts';
import { APP, FISHERMAN, SERVICERS, STAKE, serviceGenesis } from '#actors/pocket/utility/testing/service-network.ts';
import { submitReply, submitted } from '#actors/pocket/utility/testing/submit.ts';
import { parseGenesis } from '#chain/genesis/parse-genesis.ts';
import { RealLedger } from '#test/support/real-ledger.ts';
import { LaggingBalancer } from '#test/support/relays/lagging-balancer.ts';
import { readHistory } from './io/history-file.ts';
import { SampleStore } from './io/sample-store.ts';
import { fishermanMetrics } from './metrics.ts';
import { Reporter } from './reporter.ts';

/** Reports go into blocks 11 to 15, and proofs into blocks 17 to 21. Every report needs a proof. */
const GENESIS = serviceGenesis({ message_report_fee: '0', message_report_proof_fee: '0' });
const ID = { fisherman: FISHERMAN.hex, application: APP.hex, service: '0001', session_height: '0' };

async function startChain(t: TestContext) {
  const server = await testServer();
  const ledger = await RealLedger.start(server.url, { genesis: GENESIS });
  const pending: Uint8Array[] = [];
  const peers = healthyPeers();
  peers.utility.submit = async (body) => {
    pending.push(...submitted(body));
    return submitReply([{ code: 0, message: '', hash: '' }]);
  };
  Object.assign(peers.persistence, { session: ledger.persistence.ask.session });
  const node = await startNode(peers, {}, server.url, '', parseGenesis(GENESIS).networkId);
  t.after(async () => {
    await node.behaviour.stop();
    await ledger.stop();
    await server.stop();
  });
  return { server, ledger, pending, node };
}

test('a report survives a restart at every block, and the history agrees with the chain although a node is behind', async (t) => {
  const [{ server, ledger, pending, node }, lagging] = await Promise.all([startChain(t), startChain(t)]);
  const balancer = await LaggingBalancer.start(node.url, lagging.node.url);
  const api = new NodeApi({ url: balancer.url, address_file: '' });
  t.after(() => Promise.all([api.close(), balancer.stop()]));
  const seat = { application: APP.address, service: '0001' };
  const { id: sessionId } = await ledger.persistence.ask.session({ ...seat, height: 0n });
  // Each directory has the samples of one servicer: two answers, of which one is correct, and one failure.
  const [restarted, downForProof, downForReport] = SERVICERS.map((servicer) => {
    const directory = join(server.home, servicer.hex);
    const session = new SampleStore(directory, silent).open(ID);
    const { records } = serve({ ...seat, sessionHeight: 0n, sessionId }, { servicer, gateway: APP }, [1n, 1n]);
    for (const [i, record] of [...records, null].entries()) {
      assert.ok(session.add(new Map([[servicer.hex, { record, isCorrect: i === 0, latencyMs: 1.5 }]])));
    }
    return directory;
  }) as [string, string, string];
  writeFileSync(join(restarted, 'corrupt.samples.json'), '{');

  const { params } = parseGenesis(GENESIS);
  const runOnce = (directory: string, height: bigint): Promise<void> =>
    new Reporter({
      api,
      directory,
      store: new SampleStore(directory, silent),
      log: silent,
      keys: new Map([[FISHERMAN.hex, FISHERMAN.seed]]),
      metrics: fishermanMetrics(new Registry()),
    }).follow({ height, params });
  for (let height = 1n; height <= 22n; height++) {
    await ledger.advance(pending.splice(0));
    if (height <= 10n) await lagging.ledger.advance([]);
    await runOnce(restarted, height);
    if (height <= 12n || height === 22n) await runOnce(downForProof, height);
    if (height === 22n) await runOnce(downForReport, height);
    if (height !== 10n) continue;
    const late = new Map([[SERVICERS[0].hex, { record: null, isCorrect: false, latencyMs: 0 }]]);
    assert.equal(new SampleStore(restarted, silent).open(ID).add(late), false, 'a reported session is closed');
  }

  const { body: account } = await node.post('/v1/query/balance', { address: FISHERMAN.hex });
  const { body: actor } = await node.post('/v1/query/fisherman', { address: FISHERMAN.hex });
  const fine = STAKE - BigInt(actor.staked_amount);
  assert.deepEqual([BigInt(account.balance) - 10n * STAKE, fine > 0n], [20_000n, true]);
  assert.deepEqual(
    [restarted, downForProof, downForReport].flatMap((one) =>
      readHistory(one).finished.map(({ state, upokt }) => `${state} ${upokt}`),
    ),
    ['paid 20000', `fined ${fine}`, 'missed 0'],
  );
  assert.deepEqual(readHistory(restarted).totals, { reports: 1, samples: 3, correct: 1, paid: '20000', fined: '0' });
  assert.deepEqual(readdirSync(downForProof), ['history.json']);
});
