import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, fstatSync, openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { localnetLayout } from '#local-network/files.ts';
import { prepareNetwork } from '#local-network/setup/network.ts';
import { refusingPort } from '#runtime/testing/refusing-port.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { BIN, until } from '#test/support/command.ts';

type Stream = 'stdout' | 'stderr';

/** Runs Node.js with its output in two files, of which `JOURNAL_STREAM` names one. @param last ends the process */
async function run(journal: Stream, args: readonly string[], last?: RegExp): Promise<Record<Stream, string>> {
  const directory = temporaryDirectory();
  const read = (stream: Stream): string => readFileSync(join(directory, stream), 'utf8');
  const files = { stdout: openSync(join(directory, 'stdout'), 'a'), stderr: openSync(join(directory, 'stderr'), 'a') };
  const { dev, ino } = fstatSync(files[journal], { bigint: true });
  const env = { ...process.env, JOURNAL_STREAM: `${dev}:${ino}` };
  const child = spawn(process.execPath, args, { env, stdio: ['ignore', files.stdout, files.stderr] });
  const exit = once(child, 'exit');
  for (const file of Object.values(files)) closeSync(file);
  if (last) await until(String(last), () => last.test(read('stderr'))).finally(() => child.kill());
  await exit;
  return { stdout: read('stdout'), stderr: read('stderr') };
}

test('an error that ends a command has its priority only on the stream that is the journal', async () => {
  const failures = [
    [BIN, 'servicer', 'start', '--home', '/missing\n<0>forged'],
    [BIN, 'signer', 'serve', '--no\n<0>forged'],
    ['--jitless', BIN],
  ];
  for (const args of failures) {
    const [inJournal, redirected] = await Promise.all([run('stderr', args), run('stdout', args)]);
    assert.match(inJournal.stderr, /^<3>error [A-Z_]+: /m);
    assert.doesNotMatch(inJournal.stderr, /^<0>/m);
    assert.match(redirected.stderr, /^error [A-Z_]+: /m);
    assert.equal(inJournal.stderr.replace(/^<3>/gm, ''), redirected.stderr);
  }
  assert.match((await run('stdout', [BIN, 'version'])).stdout, /^(<6>.*\n)+$/);
  assert.doesNotMatch((await run('stderr', [BIN, 'version'])).stdout, /<6>/);
});

for (const format of ['json', 'text']) {
  test(`the lines of all threads have their priority in the ${format} format`, async () => {
    const databaseUrl = `postgresql://nobody@127.0.0.1:${await refusingPort()}/none`;
    const { nodes } = await prepareNetwork(localnetLayout(temporaryDirectory()), { validators: 1, databaseUrl });
    const args = [BIN, 'start', '--home', nodes[0]!.home, '--log-format', format];
    const { stderr } = await run('stderr', args, /the database does not answer/);
    assert.match(stderr, /^(<[346]>.*\n)+$/);
    assert.match(stderr, /^<6>.*starting/m);
    assert.match(stderr, /^<4>.*persistence.*the database does not answer/m);
  });
}
