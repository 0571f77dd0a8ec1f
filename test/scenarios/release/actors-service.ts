/** The upload service of the actor library's guide, and the reference's recipes for its file. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { type IncomingMessage, request } from 'node:http';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { text } from 'node:stream/consumers';
import { gunzipSync } from 'node:zlib';
import { outputOf, until } from '#test/support/command.ts';
import { codeBlocks, pasteIntoShell } from '#test/support/pages.ts';
import { step } from '#test/support/step.ts';
import type { Project } from './project.ts';

const GUIDE = 'docs/develop/actors.md';
const REFERENCE = 'docs/reference/spawn.md';
const SAMPLE_BYTES = 3 << 20;
const MAX_UPLOAD_BYTES = 16 << 20;
const UUID = /[\da-f-]{36}/;

/** It reads the restored file with the reference's second version of the class. */
const READ_USAGE = `
import { spawnKeyed } from 'potoroo-actors';
await using quotas = await spawnKeyed(import.meta.resolve('./quota-2.ts'), { file: 'data/quotas.db' });
console.log(JSON.stringify(await Promise.all(['ada', 'eve'].map((user) => quotas.for(user).usage()))));
`;

async function startService(cwd: string) {
  const child = spawn(process.execPath, ['service.ts'], { cwd, env: { ...process.env, PORT: '0' } });
  const exited = once(child, 'close');
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (part) => (output += part));
  const stop = async (signal: NodeJS.Signals): Promise<unknown> => {
    child.kill(signal);
    return (await exited)[0];
  };
  const url = await until('the service listens', () => {
    assert.equal(child.exitCode, null, output);
    return /^Listening on (\S+)\n/.exec(output)?.[1];
  }).catch(async (error: unknown) => {
    await stop('SIGKILL');
    throw error;
  });
  return { url, stop, output: () => output, [Symbol.asyncDispose]: async () => void (await stop('SIGKILL')) };
}

/** Sends the headers, and resolves once the service has begun to handle them. */
async function beginUpload(url: string, user: string, size: number) {
  const headers = { 'x-user': user, 'content-length': size, expect: '100-continue' };
  const upload = request(url, { method: 'POST', headers, agent: false }).on('error', () => undefined);
  const response = new Promise<IncomingMessage>((resolve) => upload.once('response', resolve));
  await once(upload, 'continue');
  return { upload, response };
}

async function roundTrip(url: string): Promise<void> {
  const [response] = await once(request(url, { agent: false }).end(), 'response');
  await text(response);
}

/** Needs the files that `checkActorsGuide` has written. */
export async function checkActorsService({ directory, write }: Project): Promise<void> {
  const cwd = join(directory, 'guide/spawn');
  const data = join(cwd, 'data');
  const listUploads = (): string[] => readdirSync(data).filter((name) => name.endsWith('.gz'));
  const readUsage = (user: string): unknown => {
    using database = new DatabaseSync(join(data, 'quotas.db'), { readOnly: true, timeout: 5_000 });
    return database.prepare("SELECT fields ->> 'usedBytes' AS bytes FROM objects WHERE key = ?").get(user)?.bytes;
  };
  const recipes = codeBlocks(REFERENCE, 'sh');
  await using service = await startService(cwd);
  const { url } = service;

  await step("the guide's service runs uncompiled, reports progress, and is backed up meanwhile", async () => {
    const commands = codeBlocks(GUIDE, 'sh').get('Start and stop')!.replace('http://127.0.0.1:8080', url);
    const expected = codeBlocks(GUIDE, 'text').get('Start and stop')!;
    assert.equal((await pasteIntoShell(cwd, commands)).replace(UUID, ''), expected.replace(UUID, ''));
    assert.ok(gunzipSync(readFileSync(join(data, listUploads()[0]!))).equals(Buffer.alloc(SAMPLE_BYTES)));
    await pasteIntoShell(cwd, recipes.get('Backup')!);
  });

  await step('it refuses bad uploads, and a client that disconnects pays nothing', async () => {
    for (const [user, size, status] of [
      ['../eve', 1, 400],
      ['eve', MAX_UPLOAD_BYTES + 1, 413],
    ] as const) {
      const { upload, response } = await beginUpload(url, user, size);
      assert.equal((await response).statusCode, status);
      upload.destroy();
    }
    const countFailures = () => service.output().match(/^An upload failed/gm)?.length;
    (await beginUpload(url, 'bob', 1)).upload.destroy();
    await until('the unsent upload fails', () => countFailures() === 1);
    assert.equal(readUsage('bob'), undefined);

    // The lock holds this upload at its charge. Each round trip shows that the service has seen what came before it.
    const { upload } = await beginUpload(url, 'bob', 1);
    using database = new DatabaseSync(join(data, 'quotas.db'), { timeout: 5_000 });
    database.exec('BEGIN IMMEDIATE');
    await once(upload.end('x'), 'finish');
    await roundTrip(url);
    upload.destroy();
    await roundTrip(url);
    database.exec('ROLLBACK');
    await until('the abandoned upload ends', () => countFailures() === 2);
    assert.deepEqual([readUsage('bob'), listUploads().length], [0, 1]);
  });

  await step('SIGTERM lets a running upload finish', async () => {
    const { upload, response } = await beginUpload(url, 'eve', SAMPLE_BYTES);
    const stopped = service.stop('SIGTERM');
    const isRefused = () => fetch(url).then(({ status }) => status === 503, Boolean);
    await until('the service refuses requests', isRefused);
    upload.end(Buffer.alloc(SAMPLE_BYTES));
    assert.match(await text(await response), /^100%\nsaved /m);
    assert.equal(await stopped, 0, service.output());
    assert.equal(readUsage('eve'), SAMPLE_BYTES);
  });

  await step('the backup is restored, and its objects migrate', async () => {
    await pasteIntoShell(cwd, recipes.get('Restore')!);
    write('guide/spawn/read-usage.js', READ_USAGE);
    const usage = JSON.parse(await outputOf([process.execPath, 'read-usage.js'], { cwd }));
    assert.deepEqual(
      usage,
      [SAMPLE_BYTES, 0].map((bytes) => ({ bytes, files: 0 })),
    );
  });
}
