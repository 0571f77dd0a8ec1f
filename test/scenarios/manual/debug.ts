import assert from 'node:assert/strict';
import { readFileSync, rmSync } from 'node:fs';
import { potoroo, potorooJson } from '#test/support/command.ts';
import { listKeySecrets, unpackDump } from '#test/support/dump.ts';
import { eventually } from '#test/support/eventually.ts';
import type { LocalNetwork } from '#test/support/networks/local-network.ts';
import { Payer } from '../bench/running-network.ts';
import { Reader } from './reader.ts';

const PAGE = 'docs/operate/debug.md';

/** Profiles, traces and dumps the first node. None of its actors restarts. */
export async function lookInside(network: LocalNetwork): Promise<void> {
  const layout = network.home(1);
  const home = ['--home', layout.home];
  const reader = new Reader(network, 'debugger', PAGE, { POTOROO_HOME: layout.home });
  const incarnations = async (): Promise<number[]> =>
    (await potorooJson('actor', 'list', ...home)).map(({ incarnation }: { incarnation: number }) => incarnation);
  const before = await incarnations();

  const payer = await Payer.of(network);
  const load = payer.start('profiled', '--yes', '--rate', '200', '--seconds', '300');
  try {
    await load.waitForOutput(/^at 200 per second/m);
    await eventually(network, "a profile shows the ledger's functions", async () => {
      rmSync(payer.path('utility.cpuprofile'), { force: true });
      const printed = await reader.paste(reader.code('Profile an actor').replace('--seconds 10', '--seconds 3'));
      assert.match(printed, /^self % +self ms +total ms +function +location$/m);
      const profile = readFileSync(payer.path('utility.cpuprofile'), 'utf8');
      assert.match(profile, /"functionName":"\w{4,}",[^}]*"url":"actors\/pocket\/utility\/core\/ledger\//);
    });
  } finally {
    await load.end('SIGINT');
  }
  assert.match((await potoroo('debug', 'profile', 'signer', ...home)).stderr, /PROFILE_FAILED.*never profiled/);

  assert.match(await reader.follow('Trace a block or a transaction'), /^Tracing is on for 100 %/);
  // As log rotation does.
  process.kill(network.node(1).pid!, 'SIGHUP');
  const [sender, recipient] = network.accounts as [string, string];
  const { hash, height } = await network.json('account', 'send', sender, recipient, '1upokt', '--wait', '--node', '1');
  await eventually(network, 'the trace of the height is complete', async () =>
    assert.match((await potoroo('trace', String(height), ...home)).stdout, RegExp(`height +height ${height},`)),
  );
  const traces = await new Reader(network, 'debugger', PAGE, {
    POTOROO_HOME: layout.home,
    HEIGHT: String(height),
    HASH: hash,
  }).follow('Read a trace');
  assert.match(traces, /rpc submitted.*^Tracing is off/ms);
  assert.match((await potoroo('trace', '1', ...home)).stderr, /TRACES_OFF/);

  await reader.paste(reader.code('Collect a bug report').replace('--out', '--seconds 1 --out'));
  const files = await unpackDump(payer.path('dump.tar.gz'));
  assert.deepEqual(JSON.parse(files.get('missing.json')!), {});
  assert.deepEqual([files.has('consensus.cpuprofile'), files.has('signer.cpuprofile')], [true, false]);
  assert.match(files.get('node.log')!, /tracing is off/);
  const secrets = listKeySecrets(layout);
  assert.ok(secrets.length >= 4);
  for (const [name, text] of files) assert.ok(!secrets.some((secret) => text.includes(secret)), `${name} has a key`);
  assert.deepEqual(await incarnations(), before);
}
