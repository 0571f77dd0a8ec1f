/** The directory that release 1.0.0 made starts as it is. The later steps of the group go on with it. */
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { callOf } from '#actors/pocket/gateway/testing/three-servicers.ts';
import { homeLayout } from '#config/home-layout.ts';
import { shellWord } from '#runtime/formats/shell.ts';
import { potoroo, potorooJson } from '#test/support/command.ts';
import { editConfig } from '#test/support/edit-config.ts';
import { postJson } from '#test/support/http.ts';
import type { Fixture } from '#test/support/relays/fixture.ts';
import type { LocalGateway } from './local-gateway.ts';

const API_KEY = 'k3yOfTheFirstCustomer';

export async function checkReleasedDirectory(
  fixture: Fixture,
  { nodeUrl, port, start }: LocalGateway,
  { release }: { release: string | undefined },
): Promise<void> {
  assert.ok(release, 'This part needs --release, a built checkout of release 1.0.0.');
  const directory = join(fixture.directory, 'local-gateway');
  const home = homeLayout(join(directory, 'node-1'));
  rmSync(directory, { recursive: true, force: true });
  const released = await start(`${shellWord(join(release, 'bin', 'potoroo'))} gateway local ${nodeUrl} --port ${port}`);
  const { url } = released;
  const call = async (headers = {}) => (await postJson(url, callOf('eth_chainId'), headers)).status;
  const readReady = async () => (await (await fetch(new URL('/v1/ready', url))).json()).services['0021'];
  assert.equal(await call(), 200);
  const [servicer] = Object.keys((await readReady()).servicers);
  assert.equal(await released.command.end(), 0);
  editConfig(home, (config) => {
    const { applications } = config.gateway!;
    applications!.push({ ...applications![0]!, api_keys: [API_KEY], budget_units: 1 });
    return config;
  });

  const upgraded = await start('potoroo gateway local');
  assert.equal(upgraded.url, url);
  assert.deepEqual([await call({ 'relay-servicer': servicer }), await call({ 'x-api-key': API_KEY })], [200, 200]);
  assert.notEqual(await call({ 'x-api-key': API_KEY }), 200);
  assert.equal((await potoroo('status', '--dir', directory)).code, 0);
  assert.equal(await upgraded.command.end(), 0);
  const { accounts } = await potorooJson('gateway', 'usage', '--home', home.home, '--from', '2026-01-01');
  assert.equal(accounts.find(({ account }: { account: string }) => account === 'anonymous').calls, 2);

  const [, unused] = /^unused +in local-gateway: ([^,\n]*)/m.exec(upgraded.command.output)!;
  assert.match(unused!, /node-1\/database/);
  for (const file of unused!.split(' ')) rmSync(join(directory, file), { recursive: true });
  const cleaned = await start('potoroo gateway local');
  assert.doesNotMatch(cleaned.command.output, /^unused/m);
  assert.equal(await call(), 200);
  assert.equal(await cleaned.command.end(), 0);
}
