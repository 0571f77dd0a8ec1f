import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { outputOf, potorooJson, potorooOrThrow } from '#test/support/command.ts';
import { TestNetwork } from '#test/support/networks/test-network.ts';
import { ROOT, readPage } from '#test/support/pages.ts';
import { followClientGuides } from './client-guides.ts';
import { post } from './requests.ts';

/** A client that trusts only the genesis file can verify a node's proofs. */

const directory = temporaryDirectory();
let network: TestNetwork;
let genesis: string;
let account: string;

before(async () => {
  // One test kills an actor.
  network = await TestNetwork.start(join(directory, 'localnet'), { mode: 'product' });
  genesis = network.home(1).genesis;
  account = network.accounts[0]!;
});
after(() => network?.stop());

/** Requests a proof from the node, and saves it to a file. */
async function save(route: string, request: object): Promise<string> {
  const { status, body } = await post(network.node(1), `/v1/proof/${route}`, request);
  assert.equal(status, 200, JSON.stringify(body));
  const path = join(directory, 'proof.json');
  writeFileSync(path, JSON.stringify(body));
  return path;
}

describe('a proof from a running node', () => {
  it('is verified offline against the genesis file, and against the hash from another route', async () => {
    const { validators } = JSON.parse(readFileSync(genesis, 'utf8'));
    const requests: [string, object][] = [
      ['account', { address: account }],
      ['account', { address: '00'.repeat(20) }],
      ['actor', { actor_type: 'validator', address: validators[0].address }],
      ['param', { param_name: 'message_send_fee', height: await network.height(1) }],
    ];
    for (const [route, request] of requests) {
      const path = await save(route, request);
      const { height, decoded, block_hash } = await potorooJson('verify', path, '--genesis', genesis);
      const answer = await post(network.node(1), '/v1/query/block', { height });
      const { block } = answer.body as { block: { block_header: { block_hash: string } } };
      assert.equal(block.block_header.block_hash, block_hash);
      if (route === 'account' && 'address' in request) {
        const query = await post(network.node(1), '/v1/query/account', { ...request, height });
        const coins = query.body.coins as { amount: string }[];
        assert.equal(decoded?.amount ?? '0', coins[0]?.amount);
      }
      await potorooOrThrow('verify', path, '--trusted-hash', block_hash);
    }
  });

  it('is available for past heights, but not for those before a restart', async () => {
    await network.advance(2);
    const before = await network.height(1);
    await save('account', { address: account, height: before - 1 });
    await potorooOrThrow('actor', 'kill', 'persistence', '--by', 'throw', '--wait', '--home', network.node(1).home);
    const restarted = await network.height(1);
    await network.advance(2);
    const gone = await post(network.node(1), '/v1/proof/account', { address: account, height: before - 1 });
    assert.deepEqual([gone.status, gone.body.code], [410, 'PROOF_PRUNED']);
    const path = await save('account', { address: account, height: restarted + 1 });
    await potorooOrThrow('verify', path, '--genesis', genesis);
  });

  it('is verified by the example program in the documentation, which passes the type check', async () => {
    const [, program] = /```js\n([\s\S]*?)```/.exec(readPage('docs/protocol/proofs.md')) ?? [];
    // Inside the checkout, where the package resolves by its name.
    const dir = mkdtempSync(join(ROOT, 'dist', 'light-client-'));
    try {
      const path = join(dir, 'balance.mjs');
      writeFileSync(path, program ?? '');
      const stdout = await outputOf([process.execPath, path, network.node(1).rpc_url, genesis, account]);
      const { amount } = JSON.parse(readFileSync(genesis, 'utf8')).accounts.find(
        (one: { address: string }) => one.address === account,
      );
      assert.match(stdout, new RegExp(`^(height \\d+: ${amount} uPOKT\\n){3}$`));
      const tsc = join(ROOT, 'node_modules', 'typescript', 'bin', 'tsc');
      const options = ['--allowJs', '--checkJs', '--strict', '--module', 'nodenext', '--target', 'es2023', '--noEmit'];
      await outputOf([process.execPath, tsc, ...options, '--types', 'node', '--ignoreConfig', path], { cwd: ROOT });
    } finally {
      rmSync(dir, { recursive: true });
    }
  });
});

it('the guides for clients and exchanges print what they show', () => followClientGuides(directory));
