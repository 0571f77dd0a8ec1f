import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { existsSync, mkdtempSync, readFileSync, rmdirSync, rmSync, statfsSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { advance, connect, silent, startActor, testGenesis } from '#actors/pocket/persistence/testing/harness.ts';
import { createHome } from '#config/home.ts';
import { homeLayout } from '#config/home-layout.ts';
import { localnetLayout } from '#local-network/files.ts';
import { prepareNetwork } from '#local-network/setup/network.ts';
import { startEmbedded } from '#runtime/io/postgres/embedded/embedded.ts';
import { potorooWithin, until } from '#test/support/command.ts';
import { editConfig } from '#test/support/edit-config.ts';
import { RunningCommand } from '#test/support/running-command.ts';

/** Fills the volume of a node with the embedded server. It is a tmpfs that only this process and its children see. */

const MIB = 2 ** 20;
const VOLUME_MIB = 500;
/** What the node leaves free on such a volume, and the part of that in its reserve file. */
const [FLOOR_MIB, RESERVE_MIB] = [64, 48];
const COMMAND_LIMIT_MS = 180_000;

if (process.argv[2] !== 'inside') {
  const { status } = spawnSync('unshare', ['--mount', process.execPath, process.argv[1]!, 'inside'], {
    stdio: 'inherit',
  });
  process.exit(status ?? 1);
}

const volume = mkdtempSync(join(tmpdir(), 'potoroo-full-disk-'));
const filler = join(volume, 'filler');

function freeBytes(): number {
  const { bavail, bsize } = statfsSync(volume);
  return bavail * bsize;
}

/** Another program takes all but this much. */
function fill(leftMib: number): void {
  const bytes = Buffer.alloc(freeBytes() - leftMib * MIB + (leftMib === 0 ? MIB : 0));
  const write = () => writeFileSync(filler, bytes);
  if (leftMib === 0) assert.throws(write, { code: 'ENOSPC' });
  else write();
}

async function db(home: string, ...parameters: string[]) {
  const command = ['db', ...parameters, '--home', home, '--json'];
  const { code, stdout, stderr } = await potorooWithin(COMMAND_LIMIT_MS, command);
  assert.equal(code, 0, stdout + stderr);
  return JSON.parse(stdout);
}

/** Deleting this chain writes several times more write-ahead log than the disk has room for. */
async function pruneLargeChain(): Promise<void> {
  const home = join(volume, 'large');
  createHome(home, { config: {}, genesis: testGenesis() });
  const server = await startEmbedded({ home, log: silent });
  const [actor, sql] = [await startActor(server.url, { proofHeights: 0, timeoutMs: 60_000 }), connect(server.url)];
  while (freeBytes() > FLOOR_MIB * MIB) {
    const ibc = Array.from({ length: 40 }, (_, key) => ({
      tree: 'ibc' as const,
      key: `${key}`,
      value: randomBytes(50_000),
    }));
    await advance(actor, { ibc });
    // A chain that grows slowly has a short log.
    await sql`checkpoint`;
  }
  await Promise.all([actor.stop(), sql.end()]);
  await server.stop();
  await db(home, 'prune', '--keep', '16');
  assert.ok(freeBytes() > (VOLUME_MIB / 2) * MIB);
  assert.equal((await db(home, 'check')).sound, true);
  rmSync(home, { recursive: true });
  console.log('a chain that had filled its disk was pruned');
}

async function fillBesideNode(): Promise<void> {
  const layout = localnetLayout(join(volume, 'net'));
  const { nodes } = await prepareNetwork(layout, { validators: 1, databaseUrl: undefined, relays: false });
  const { home, rpc_url: url } = nodes[0]!;
  const files = homeLayout(home);
  const genesis = JSON.parse(readFileSync(files.genesis, 'utf8'));
  writeFileSync(files.genesis, JSON.stringify({ ...genesis, block_interval_ms: 100, empty_block_interval_ms: 100 }));
  const reserve = join(home, 'database', 'server', 'reserve');
  const get = (path: string) => fetch(url + path).then((response) => response.text(), String);
  const height = async () => Number(/"height":(\d+)/.exec(await get('/v1/query/height'))?.[1] ?? -1);
  const commits = async (blocks: number): Promise<void> => {
    const goal = (await until('a height', async () => (await height()) >= 0 && height())) + blocks;
    await until(`height ${goal}`, async () => (await height()) >= goal);
    await until('the reserve', () => statSync(reserve, { throwIfNoEntry: false })?.size === RESERVE_MIB * MIB);
  };
  const reportsFullDisk = () =>
    until('the health reason', async () => /DISK_FULL.*Free at least/.test(await get('/v1/health')));
  const start = (retention: number | 'archive'): RunningCommand => {
    editConfig(files, (config) => ({ ...config, database: { proof_heights: 0, retention } }));
    return new RunningCommand('start', '--home', home);
  };

  let node = start('archive');
  try {
    await commits(20);
    fill(8);
    await reportsFullDisk();
    await sleep(1_000);
    const stoppedAt = await height();
    await sleep(2_000);
    assert.deepEqual([await height(), stoppedAt > 0], [stoppedAt, true]);
    rmSync(filler);
    await commits(3);
    assert.doesNotMatch(await get('/v1/health'), /DISK_FULL/);
    console.log('the node stopped before its disk was full, answered queries, and resumed');

    fill(0);
    await reportsFullDisk();
    assert.ok((await db(home, 'prune', '--keep', '16')).removed_blocks > 0);
    rmSync(filler);
    await commits(3);
    console.log('with no byte left, the running node was pruned, and resumed');

    await node.end('SIGTERM');
    fill(0);
    const refused = await potorooWithin(COMMAND_LIMIT_MS, ['start', '--home', home]);
    assert.match(refused.stderr, /error DISK_FULL.*Free at least/);
    await db(home, 'prune', '--keep', '16');
    rmSync(filler);
    console.log('with no byte left, the node refused to start, and was pruned');

    node = start(16);
    await commits(3);
    fill(8);
    await until('the node uses its reserve to prune', () => !existsSync(reserve));
    rmSync(filler);
    await commits(3);
    assert.equal((await db(home, 'check')).sound, true);
    console.log('a node with a retention pruned by itself');
  } catch (error) {
    console.error(node.output);
    throw error;
  } finally {
    await node.end('SIGTERM');
  }
}

execFileSync('mount', ['-t', 'tmpfs', '-o', `size=${VOLUME_MIB}m,mode=755`, 'none', volume]);
try {
  await pruneLargeChain();
  await fillBesideNode();
} finally {
  execFileSync('umount', ['--lazy', volume]);
  rmdirSync(volume);
}
