/** Runs the first recipe of the gateway's guide. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { request as forward } from 'node:http';
import { join } from 'node:path';
import { until } from '../../support/command.ts';
import { codeBlocks, pasteIntoShell } from '../../support/pages.ts';
import { type Fixture, startBackend } from '../../support/relays/fixture.ts';
import { callEthereum } from '../clients.ts';
import type { LocalGateway } from './local-gateway.ts';
import { subscribe } from './subscriber.ts';

const [PAGE, HEADING] = ['docs/relays/gateway.md', 'Use your own URLs'];
const API_KEY = 'k3yOfTheProvider0123';
const READS = 20;

/** An endpoint of the node that has no WebSocket. */
async function startEndpoint(fixture: Fixture, nodeUrl: string, path: string) {
  const state = { calls: 0, isDown: false };
  const origin = await startBackend(fixture, (request, response) => {
    if (state.isDown) return void response.destroy();
    if (request.method !== 'POST' || request.url !== path) return void response.writeHead(405).end();
    state.calls++;
    const onward = forward(nodeUrl, { method: 'POST', headers: request.headers }, (answer) =>
      answer.pipe(response.writeHead(answer.statusCode!, answer.headers)),
    );
    request.pipe(onward).on('error', () => response.destroy());
  });
  return Object.assign(state, { origin });
}

export async function checkOwnUrls(fixture: Fixture, { nodeUrl, port, start }: LocalGateway): Promise<void> {
  const own = await startEndpoint(fixture, nodeUrl, '/');
  const provider = await startEndpoint(fixture, nodeUrl, `/v2/${API_KEY}`);
  const read = (language: string): string =>
    codeBlocks(PAGE, language)
      .get(HEADING)!
      .replace('http://127.0.0.1:8545', own.origin)
      .replace('ws://127.0.0.1:8546', nodeUrl.replace('http', 'ws'))
      .replace('https://eth.example.com', provider.origin)
      .replace('KEY', API_KEY)
      .replaceAll(':8800/', `:${port}/`);
  const [line, ...curl] = read('sh').split('\n');
  const { command, url } = await start(line!);
  assert.equal(command.output, read('text'));
  assert.equal(JSON.parse(await pasteIntoShell(fixture.directory, curl.join('\n'))).result, '0x0');

  const { socket, events } = await subscribe(url, 'newHeads');
  await callEthereum(nodeUrl, 'evm_mine');
  await until('a head from the port of the WebSocket', () => events.length > 0);
  socket.close();

  for (const [down, up] of [
    [provider, own],
    [own, provider],
  ] as const) {
    [down.isDown, up.isDown, up.calls] = [true, false, 0];
    for (let i = 0; i < READS; i++) {
      assert.equal(await callEthereum(url, 'eth_getBalance', `0x${'22'.repeat(20)}`, 'latest'), '0x0');
    }
    assert.ok(up.calls >= READS);
  }
  assert.equal(await command.end(), 0);
  const log = readFileSync(join(fixture.directory, 'local-gateway', 'node-1', 'logs', 'node.log'), 'utf8');
  assert.match(log, /backend request failed/);
  assert.ok(!`${command.output}${log}`.includes(API_KEY));
}
