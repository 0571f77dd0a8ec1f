/** Runs the first recipe of the gateway's guide. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { potoroo, until } from '#test/support/command.ts';
import { codeBlocks, pasteIntoShell } from '#test/support/pages.ts';
import type { Fixture } from '#test/support/relays/fixture.ts';
import { callEthereum } from '../clients.ts';
import type { LocalGateway } from './local-gateway.ts';
import { startProvider } from './provider.ts';
import { subscribe } from './subscriber.ts';

const [PAGE, HEADING] = ['docs/relays/gateway.md', 'Use your own URLs'];
const API_KEY = 'k3yOfTheProvider0123';
const READS = 20;

export async function checkOwnUrls(fixture: Fixture, { nodeUrl, port, start }: LocalGateway): Promise<void> {
  const own = await startProvider(fixture, nodeUrl, '/');
  const provider = await startProvider(fixture, nodeUrl, `/v2/${API_KEY}`);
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
  assert.ok(
    !execFileSync('ps', ['-ww', '-o', 'args', '-p', String(command.pid)], { encoding: 'utf8' }).includes(API_KEY),
  );

  const home = join(fixture.directory, 'local-gateway', 'node-1');
  provider.fault = (_, response) => response.destroy();
  const { code, stdout } = await potoroo('status', '--home', home);
  assert.equal(code, 1, stdout);
  assert.match(stdout, /\/… +down /);
  provider.fault = undefined;
  await until('the recovery', async () => (await potoroo('status', '--home', home)).code === 0);

  const { socket, events } = await subscribe(url, 'newHeads');
  await callEthereum(nodeUrl, 'evm_mine');
  await until('a head from the port of the WebSocket', () => events.length > 0);
  socket.close();

  for (const [down, up] of [
    [provider, own],
    [own, provider],
  ] as const) {
    [down.fault, up.fault, up.requests.length] = [(_, response) => response.destroy(), undefined, 0];
    for (let i = 0; i < READS; i++) {
      assert.equal(await callEthereum(url, 'eth_getBalance', `0x${'22'.repeat(20)}`, 'latest'), '0x0');
    }
    assert.ok(up.requests.length >= READS);
  }
  assert.equal(await command.end(), 0);
  const log = readFileSync(join(home, 'logs', 'node.log'), 'utf8');
  assert.match(log, /backend request failed/);
  assert.ok(!`${command.output}${log}`.includes(API_KEY));
}
