/** The programs of the manual and the examples, run in the project against its network. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { addressToBech32, decodeTransaction, signerFromMnemonic } from '#sdk/client.ts';
import { followHttpGuide } from '#test/contracts/api/http-guide.ts';
import { shellBlocks } from '#test/support/pages.ts';
import { step } from '#test/support/step.ts';
import { MNEMONIC, type Network } from './network.ts';

export async function checkPrograms(network: Network): Promise<void> {
  const { client, genesisHash } = network;
  const { directory, shellEnv, run } = network.project;
  const runScript = (script: string) => run([process.execPath, '--input-type=module', '-e', script]);

  /** Runs the shell blocks of a page. */
  function runPage(page: string, setup: string): Promise<string> {
    const script = `set -e\n${setup}\n${shellBlocks(page).join('')}`;
    return run(['bash', '-c', script], { ...shellEnv, NODE: client.url });
  }

  await step('a program uses the light client', async () => {
    const script = `import { count, refused } from './program.js';
import { readFileSync } from 'node:fs';
console.log(count(readFileSync('localnet/node-1/genesis.json', 'utf8')), refused({}));`;
    assert.equal(await runScript(script), '1 true\n');
  });

  await step('a program sends a transfer and verifies the balance in Node.js', async () => {
    const script = `import { pay } from './manual-pay.js';
import { readFileSync } from 'node:fs';
const proto = readFileSync(new URL(import.meta.resolve('potoroo/proto/transaction.proto')), 'utf8');
console.log(await pay('${client.url}', '${genesisHash}', '${MNEMONIC}', '${addressToBech32('a1'.repeat(20))}'), proto.includes('message Transaction'));`;
    assert.equal(await runScript(script), '1000n true\n');
  });

  await step('the examples run as their page says', async () => {
    const output = await runPage('examples/README.md', 'ln -s node_modules/potoroo/examples examples');
    assert.match(output, /has 250 uPOKT\.\nBlock \d+: 250 uPOKT from \w+\nReceived 250 uPOKT\.\n/);
    assert.match(output, /^height,.*\n.*,250,upokt,\d+,0\n.*,1000000,upokt,\d+,0\n$/m);
  });

  await step('curl and the Python example work as the HTTP guide says', () =>
    followHttpGuide(directory, join(directory, 'node_modules/potoroo')),
  );

  await step('the node answers every typed query', () => checkQueries(network));
}

async function checkQueries({ client, genesisHash }: Network): Promise<void> {
  const { address } = signerFromMnemonic(MNEMONIC);
  const { value: last } = await client.history(address).next();
  const at = { height: last!.height };
  const amount = await client.balance(address, at);
  assert.deepEqual((await client.balanceHistory(address).next()).value, { ...at, amount });
  assert.deepEqual((await client.tokenBalances(address, at).next()).value, {
    denom: 'upokt',
    path: 'upokt',
    amount,
  });
  assert.deepEqual((await client.blockTransactions(at))[last!.index], last);
  const { message } = decodeTransaction((await client.block(at)).transactions[last!.index]!);
  assert.equal(await client.fee(message), last!.fee);
  const [application] = await client.actors('application');
  assert.deepEqual(await client.actor('application', application!.address), application);
  assert.equal(await client.actor('validator', address), null);
  assert.ok((await client.session(application!.address, '0001')).servicers.length > 0);
  assert.ok((await client.supply()).accounts > 0n);
  assert.ok((await client.governance()).parameters.some(({ name }) => name === 'message_send_fee'));
  assert.equal((await client.retention()).pruned, false);
  assert.deepEqual(await client.claims({ servicer: address }), []);
  assert.ok((await client.services()).every(({ computeUnits }) => computeUnits > 0n));
  const trust = await client.trustGenesis(genesisHash);
  await assert.rejects(client.verifiedBalance(address, trust, { minHeight: 1e9 }), { code: 'PROOF_STALE' });
  await assert.rejects(client.trustGenesis('00'.repeat(32)), { code: 'GENESIS_HASH' });
}
