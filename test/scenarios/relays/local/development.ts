/** A developer's session with anvil gives the same results through `gateway local` as directly. */
import assert from 'node:assert/strict';
import { callOf } from '#actors/pocket/gateway/testing/three-servicers.ts';
import { until } from '#test/support/command.ts';
import { postJson } from '#test/support/http.ts';
import type { Fixture } from '#test/support/relays/fixture.ts';
import { callEthereum } from '../clients.ts';
import type { LocalGateway } from './local-gateway.ts';
import { subscribe } from './subscriber.ts';

const CONTRACT = `0x${'33'.repeat(20)}`;
/** Emits an empty log. */
const CODE = '0x60006000a0';

/** Returns every response and event, from a restart of the node until it is killed. IDs are random, and left out. */
async function recordSession(url: string, { node, nodeUrl }: LocalGateway): Promise<unknown[]> {
  const seen: unknown[] = [];
  const record = async (method: string, ...params: unknown[]) => {
    const response = await postJson(url, callOf(method, params));
    const body = await response.json();
    seen.push({ method, status: response.status, body });
    return body.result;
  };
  await node.start();
  // Block hashes then repeat in every session.
  await record('anvil_setBlockTimestampInterval', 1);
  await record('anvil_setCode', CONTRACT, CODE);
  const [from] = await record('eth_accounts');
  const filters = [
    await callEthereum(url, 'eth_newBlockFilter'),
    await callEthereum(url, 'eth_newFilter', { address: CONTRACT }),
  ];
  const subscribers = [await subscribe(url, 'newHeads'), await subscribe(url, 'logs', { address: CONTRACT })];
  const recordState = async (): Promise<void> => {
    await record('eth_getBalance', CONTRACT, 'latest');
    await record('eth_blockNumber');
    await record('eth_getTransactionCount', from, 'pending');
    await record('eth_getBlockByNumber', '0x3', false);
    await record('eth_getBalance', CONTRACT, '0x3');
    await record('eth_getLogs', { fromBlock: '0x0', toBlock: 'latest' });
    for (const id of filters) await record('eth_getFilterChanges', id);
  };
  let payments = 0;
  const pay = async (via: string): Promise<string> => {
    const hash = await callEthereum(via, 'eth_sendTransaction', { from, to: CONTRACT, value: `0x${++payments}` });
    await until('the events of a payment', () => subscribers.every(({ events }) => events.length >= payments));
    await record('eth_getTransactionReceipt', hash);
    await recordState();
    return hash;
  };

  await recordState();
  await pay(url);
  const snapshot = await record('evm_snapshot');
  await pay(nodeUrl);
  const reverted = await pay(url);
  assert.equal(await record('evm_revert', snapshot), true);
  await recordState();
  assert.equal(await record('eth_getTransactionReceipt', reverted), null);
  await pay(url);
  for (const id of filters) await record('eth_uninstallFilter', id);
  await recordState();

  await node.end('SIGKILL');
  await until('the end of the WebSockets', () =>
    subscribers.every(({ socket }) => socket.readyState === socket.CLOSED),
  );
  await assert.rejects(callEthereum(url, 'eth_blockNumber'));
  return [...seen, ...subscribers.map(({ events }) => events)];
}

export async function checkDevelopmentNode(_fixture: Fixture, gateway: LocalGateway): Promise<void> {
  const { node, nodeUrl, port, start } = gateway;
  await node.end('SIGKILL');
  const direct = await recordSession(nodeUrl, gateway);
  const { command, url } = await start(
    `potoroo gateway local ${nodeUrl} --allow-methods 'eth_sendTransaction,anvil_*,evm_*'`,
  );
  assert.equal(url, `http://127.0.0.1:${port}/v1/0021`);
  assert.match(command.output, /down: ECONNREFUSED/);
  assert.match(command.output, /^allowed +eth_sendTransaction, anvil_\*, evm_\*$/m);
  assert.match((await (await postJson(url, callOf('eth_sign'))).json()).message, /--allow-methods/);
  assert.deepEqual(await recordSession(url, gateway), direct);
  // The gateway has now seen the blocks that the restarted node lacks.
  assert.deepEqual(await recordSession(url, gateway), direct);
  assert.equal(await command.end(), 0);
}
