import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { testKey } from '#actors/pocket/utility/testing/fixtures.ts';
import { loadKey } from '#keys/keystore.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { Client, messages, signerFromKey, signTransaction, toTransactionFile } from '#sdk/client.ts';
import { potoroo, potorooJson } from '#test/support/command.ts';
import { TestNetwork } from '#test/support/networks/test-network.ts';
import { sendAsText } from '#test/support/send-as-text.ts';

const directory = temporaryDirectory();

test('on a network with its own token, signed texts pass through the client, files, the API and the database', async (t) => {
  const network = await TestNetwork.start(join(directory, 'net'), {
    genesis: { address_prefix: 'acme', token: 'ACME' },
  });
  t.after(() => network.stop());
  const client = new Client(network.node(1).rpc_url);
  const notation = await client.notation();
  assert.deepEqual(notation, { addressPrefix: 'acme', token: 'ACME' });

  const [signer, to] = [signerFromKey((await loadKey(network.layout.ownerKey)).seed), testKey(1).hex];
  const message = messages.send({ from: signer.address, to: testKey(1).address, amount: 7n });
  const { hash } = await sendAsText(client, signer, message, 'Invoice: 1');
  const { value: change } = await client.balanceChanges({ address: to }).next();
  assert.deepEqual([change?.hash, change?.amount, change?.memo], [hash, 7n, 'Invoice: 1']);
  assert.equal((await client.history(to).next()).value?.signsText, true);
  assert.equal('signsText' in (await client.send(signer, message)), false);

  const [file, unsigned] = [join(directory, 'tx.json'), { ...(await client.prepare(message)), signsText: true }];
  await assert.rejects(signTransaction(unsigned, signer), { code: 'ARGUMENT_INVALID', message: /notation/ });
  assert.equal((await client.dryRun(unsigned)).resultCode, 0);
  assert.equal(toTransactionFile(unsigned).signs_text, true);
  writeFileSync(file, JSON.stringify(toTransactionFile(unsigned)));
  assert.match((await potoroo('tx', 'sign', file, network.layout.ownerKey, '--yes')).stderr, /is for a wallet/);
  const signed = await signTransaction(unsigned, signer, notation);
  writeFileSync(file, JSON.stringify(toTransactionFile(signed)));
  await network.json('tx', 'broadcast', file, '--wait');
  assert.deepEqual((await client.tokenBalances(to).next()).value, { denom: 'upokt', path: 'uacme', amount: 21n });

  await network.control('stop', 1);
  assert.equal((await potorooJson('db', 'check', '--home', network.node(1).home)).sound, true);
  await network.control('start', 1);
  const again = { raw_hex_bytes: toTransactionFile(signed).bytes };
  assert.equal((await network.query<{ code: number }>(1, '/v1/client/broadcast_tx_sync', again)).code, 95);
});
