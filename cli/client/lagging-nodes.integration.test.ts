import assert from 'node:assert/strict';
import { createServer, request } from 'node:http';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { after, before, type TestContext, test } from 'node:test';
import { type TestServer, testServer } from '#actors/pocket/persistence/testing/harness.ts';
import { healthyPeers, startNode, type TestNode } from '#actors/pocket/rpc/testing/node.ts';
import { genesisText, NETWORK, testKey } from '#actors/pocket/utility/testing/fixtures.ts';
import { policyOf, propose, TestGroup } from '#actors/pocket/utility/testing/groups.ts';
import { Connection } from '#api/client/connection.ts';
import type { Transport } from '#api/client/transport.ts';
import { HEIGHT_HEADER } from '#api/routes/route.ts';
import type { Genesis } from '#chain/genesis/genesis.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { signTransaction } from '#chain/transactions/transaction.ts';
import { refusingPort } from '#runtime/testing/refusing-port.ts';
import { potoroo } from '#test/support/command.ts';
import { listenLocally } from '#test/support/http.ts';
import { RealLedger } from '#test/support/real-ledger.ts';
import { fetchActivationHeights } from '../commands/init/activation-heights.ts';
import { runCommand } from '../testing/in-process.ts';

const [VALIDATOR, ALICE, BOB] = [testKey(1), testKey(2), testKey(3)];
const WALLET = new TestGroup(ALICE, policyOf([ALICE, BOB], 2));
const GENESIS = genesisText([VALIDATOR], [[ALICE, 10n ** 9n]], { protocol_version: 4 });
const deposit: Message = { type: 'utility.MessageSend', from: ALICE.address, to: WALLET.address, amount: 500n };
/** The second block changes both the wallet's balance and its proposals. */
const BLOCKS = [
  [WALLET.creation, deposit],
  [deposit, propose(ALICE, WALLET.send(BOB.address, 7n))],
];

let server: TestServer;
const ledgers: RealLedger[] = [];
let behind: TestNode;
let ahead: TestNode;

async function startAt(height: number): Promise<TestNode> {
  const schema = `at_${height}`;
  const ledger = await RealLedger.start(server.url, { schema, genesis: GENESIS, snapshots: join(server.home, schema) });
  ledgers.push(ledger);
  for (const [block, messages] of BLOCKS.slice(0, height).entries()) {
    const common = { networkId: NETWORK, validUntilHeight: 2n };
    await ledger.advance(
      messages.map(
        (message, index) => signTransaction({ ...common, message, nonce: `${block}${index}` }, ALICE.seed).bytes,
      ),
    );
  }
  return startNode({ ...healthyPeers(), sharedTip: ledger.persistence.sharedTip }, {}, { url: server.url, schema });
}

before(async () => {
  server = await testServer();
  [behind, ahead] = [await startAt(1), await startAt(2)];
});
after(async () => {
  await Promise.all([behind, ahead].map((node) => node.behaviour.stop()));
  for (const ledger of ledgers) await ledger.stop();
  await server.stop();
});

/** A round-robin balancer. @param dropsHeight drops the header that names the height */
async function balancer(t: TestContext, nodes: TestNode[], dropsHeight = false) {
  const seen: { url: string; login: string | undefined }[] = [];
  const proxy = createServer((incoming, outgoing) => {
    const { method, url = '', headers } = incoming;
    const node = nodes[seen.length % nodes.length]!;
    seen.push({ url, login: headers.authorization });
    const forwarded = request(node.url + url, { method, headers, agent: false }, (response) => {
      if (dropsHeight) delete response.headers[HEIGHT_HEADER];
      response.pipe(outgoing.writeHead(response.statusCode!, response.headers));
    });
    incoming.pipe(forwarded);
  });
  t.after(() => proxy.close().closeAllConnections());
  return { host: new URL(await listenLocally(proxy)).host, seen };
}

/** The balance and the number of proposals, or the error code. */
async function showWallet(urls: string): Promise<string> {
  const { code, stdout, stderr } = await runCommand('group', 'show', WALLET.hex, '--json', '--node', urls);
  if (code !== 0) return /[A-Z_]{6,}/.exec(stderr)![0];
  const { balance, proposals } = JSON.parse(stdout);
  return `${balance} ${proposals.length}`;
}

test('a command that combines responses shows one height or fails, whichever nodes answer', async (t) => {
  const outcomes = [
    await balancer(t, [ahead, behind]),
    await balancer(t, [behind, ahead]),
    await balancer(t, [ahead, behind], true),
    await balancer(t, [behind, ahead], true),
  ].map(({ host }) => showWallet(`http://${host}`));
  assert.deepEqual(await Promise.all(outcomes), ['1000 1', '500 0', 'BLOCK_NOT_FOUND', '500 0']);
});

test('--node takes several URLs, whose logins and queries are sent and never printed', async (t) => {
  const { host, seen } = await balancer(t, [ahead]);
  const down = `127.0.0.1:${await refusingPort()}`;
  const secret = (at: string) => `http://user:hunter2@${at}/?key=a,s3cret`;
  const height = await runCommand('query', 'height', '--json', '--node', `http://${down},${secret(host)}`);
  assert.deepEqual([height.code, height.stdout], [0, '{"height":2}\n']);
  assert.deepEqual(seen.at(-1), { url: '/v1/query/height?key=a,s3cret', login: `Basic ${btoa('user:hunter2')}` });
  const failures = await Promise.all([
    potoroo('query', 'height', '--node', secret(down)),
    runCommand('query', 'height', '--node', secret('no host')),
    runCommand('query', 'height', '--node', secret(host).replace('http://', '')),
    runCommand('actor', 'list', '--node', secret(host)),
  ]);
  for (const { code, stdout, stderr } of failures) {
    assert.notEqual(code, 0);
    assert.doesNotMatch(stdout + stderr, /hunter2|s3cret/);
  }
});

test('`query tx` says up to which height a transaction is absent', async () => {
  const { stderr } = await runCommand('query', 'tx', 'ab'.repeat(32), '--node', behind.url);
  assert.match(stderr, /TX_NOT_FOUND.*up to height 1 /);
});

test('`init --join` does not take a node that is behind as proof that the rules never changed', async () => {
  // The first response comes from a node at height 9. The others come from one that is before the change at height 5.
  const transport: Transport = async ({ body }) => {
    const wanted = JSON.parse(String(body))?.height;
    const json =
      body === null ? { height: 9 } : { code: wanted > 3 ? 'BLOCK_NOT_FOUND' : 'PARAM_NOT_FOUND', message: '' };
    return { status: body === null ? 200 : 404, body: Readable.from([Buffer.from(JSON.stringify(json))]) };
  };
  const heights = fetchActivationHeights(new Connection('http://node.test', { transport }), {
    networkId: 'test',
  } as Genesis);
  await assert.rejects(heights, { code: 'BLOCK_NOT_FOUND' });
});
