import assert from 'node:assert/strict';
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { pathToFileURL } from 'node:url';
import { testKey } from '#actors/pocket/utility/testing/fixtures.ts';
import { Client, messages, signerFromKey, signTransaction, toHex } from '#sdk/client.ts';
import type * as Light from '#sdk/light-client.ts';
import { setConfig } from '#test/support/edit-config.ts';
import { postJson } from '#test/support/http.ts';
import type { TestNetwork } from '#test/support/networks/test-network.ts';
import { type Fixture, startBackend } from '#test/support/relays/fixture.ts';
import { sendAsText } from '#test/support/send-as-text.ts';
import { pay } from './commands.ts';
import { importClient } from './released-clients.ts';
import { RELEASED_NODE } from './released-validator.ts';

const [WALLET, PAYEE] = [signerFromKey(testKey(60).seed), testKey(61).hex];
const [AMOUNT, MEMO] = [5_000_000n, 'Invoice: 1042'];
const PAYMENT = messages.send({ from: WALLET.address, to: testKey(61).address, amount: AMOUNT });

/** Gives a stopped node the example extension of a release. The result fills with the hashes that it reports. */
export async function installWebhook(fixture: Fixture, network: TestNetwork, checkout: string): Promise<string[]> {
  const hashes: string[] = [];
  const url = await startBackend(fixture, async (request, response) => {
    hashes.push(((await json(request)) as { hash: string }).hash);
    response.end();
  });
  const [home, module] = [network.home(RELEASED_NODE), 'deposit-webhook.mjs'];
  cpSync(join(checkout, 'examples', module), join(home.home, module));
  setConfig(home, { extensions: [{ name: 'deposits', module, config: { url, addresses: [PAYEE] } }] });
  return hashes;
}

export async function fundWallet(network: TestNetwork): Promise<void> {
  await pay(network, WALLET.address, 10 * Number(AMOUNT));
}

/** Funds the wallet. Before version 6, every node refuses its payment, whatever its release. */
export async function assertTextRefused(network: TestNetwork): Promise<void> {
  await fundWallet(network);
  const client = new Client(network.node(1).rpc_url);
  const { bytes } = await signTransaction(
    { ...(await client.prepare(PAYMENT)), signsText: true },
    WALLET,
    await client.notation(),
  );
  for (const { number, rpc_url } of network.nodes) {
    const answer = await postJson(`${rpc_url}/v1/client/broadcast_tx_sync`, { raw_hex_bytes: toHex(bytes) });
    assert.match(await answer.text(), number === RELEASED_NODE ? /TX_NOT_CANONICAL/ : /TX_UNKNOWN_MESSAGE/);
  }
}

/** Pays and delegates with signed texts, which the libraries of a release then read. Returns the payment's hash. */
export async function readTextsWithRelease(network: TestNetwork, checkout: string): Promise<string> {
  const { rpc_url, address: validator } = network.node(1);
  const [current, released] = [new Client(rpc_url), new (await importClient(checkout)).Client(rpc_url)];
  const delegation = messages.delegateStake({ signer: WALLET.address, validator, amount: AMOUNT });
  const sent = await Promise.all([PAYMENT, delegation].map((message) => sendAsText(current, WALLET, message, MEMO)));
  for (const { hash, height } of sent) {
    assert.equal((await released.transaction(hash))?.memo, MEMO);
    assert.deepEqual(await released.block({ height }), await current.block({ height }));
    assert.ok((await released.blockTransactions({ height })).some((one) => one.hash === hash));
  }
  const { hash, height } = sent[0]!;
  assert.equal((await released.history(PAYEE).next()).value?.hash, hash);

  const light: typeof Light = await import(pathToFileURL(join(checkout, 'dist', 'threads', 'light-client.js')).href);
  const trust = light.trustGenesis(light.parseGenesis(readFileSync(network.home(1).genesis, 'utf8')));
  const proven = await new light.LightClient(rpc_url, trust).prove('account', {
    address: PAYEE,
    height: Number(height),
  });
  assert.deepEqual(
    [proven.header.header.height, proven.value?.tree === 'account' && proven.value.account.amount],
    [height, AMOUNT],
  );
  return hash;
}
