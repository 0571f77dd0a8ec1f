/** A local network of the installed package, with one validator and relays, for the programs of the manual. */
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import { join } from 'node:path';
import { type LocalnetLayout, localnetLayout, type NodeStatus, readStatus } from '#local-network/files.ts';
import { closeHttp } from '#runtime/io/http/listen.ts';
import { environmentOf, LARGE_MACHINE } from '#runtime/testing/machines.ts';
import { Client, messages, signerFromKey, signerFromMnemonic } from '#sdk/client.ts';
import { retryUntil } from '#test/support/command.ts';
import { listenLocally } from '#test/support/http.ts';
import { seedsIn } from '#test/support/networks/account-seeds.ts';
import { RunningProcess } from '#test/support/running-command.ts';
import type { ScenarioContext } from '#test/support/scenario.ts';
import type { Project } from './project.ts';

/** Its account is funded. */
export const MNEMONIC = `${'abandon '.repeat(11)}about`;
/** An actor that waits for the CPU has not stalled. */
export const NODE_ENVIRONMENT = { ...environmentOf(LARGE_MACHINE), POTOROO_SUPERVISION__STALL_TIMEOUT_MS: '60000' };
/** Unstaking must outlast a session. */
const UNSTAKING = ['app', 'servicer', 'fisherman', 'gateway'].map((actor) => [`${actor}_unstaking_blocks`, '3000']);
/** Few empty blocks, and no session ends during a relay. */
const GENESIS = {
  empty_block_interval_ms: 4_000,
  params: { blocks_per_session: '1000', ...Object.fromEntries(UNSTAKING) },
};
export const START_MS = 300_000;

export interface Network {
  readonly project: Project;
  readonly command: RunningProcess;
  readonly layout: LocalnetLayout;
  /** Of the first node. */
  readonly client: Client;
  readonly genesisHash: string;
  /** A server without a handler, whose pages may call the nodes. */
  readonly site: { readonly server: Server; readonly url: string };
}

export async function startNetwork(project: Project, { defer, onFailure }: ScenarioContext): Promise<Network> {
  const { directory, run, write } = project;
  // npx finds the Node.js that is installed beside potoroo before any other.
  const newest = JSON.parse(readFileSync(join(directory, 'node_modules/node/package.json'), 'utf8')).version;
  assert.equal(await run(['npx', 'node', '--version']), `v${newest}\n`);

  const server = createServer();
  const site = { server, url: await listenLocally(server) };
  defer(() => closeHttp(server));
  write('entries.json', JSON.stringify(GENESIS));
  const command = new RunningProcess(
    ['npx', 'potoroo', 'localnet', '--validators', '1', '--genesis', 'entries.json', '--json'],
    {
      cwd: directory,
      env: { ...process.env, ...NODE_ENVIRONMENT, POTOROO_RPC__CORS_ORIGINS: site.url },
      detached: true,
    },
  );
  defer(() => interrupt(command));
  onFailure(() => command.output);

  const layout = localnetLayout(join(directory, 'localnet'));
  const { rpc_url, home } = (await awaitFirstBlock(command, layout))[0]!;
  const client = new Client(rpc_url);
  const funder = signerFromKey(seedsIn(layout.accounts)[0]!);
  const to = signerFromMnemonic(MNEMONIC).address;
  await client.send(funder, messages.send({ from: funder.address, to, amount: 1_000_000n }), {
    // The mnemonic is a published one.
    allow: ['ADDRESS_UNSPENDABLE'],
  });
  const genesisHash = createHash('sha256')
    .update(readFileSync(join(home, 'genesis.json')))
    .digest('hex');
  return { project, command, layout, client, genesisHash, site };
}

/** Resolves with the nodes of a `localnet` command once each is ready and has a block. */
export async function awaitFirstBlock(command: RunningProcess, layout: LocalnetLayout): Promise<readonly NodeStatus[]> {
  const allRun = () => readStatus(layout).nodes.every(({ state }) => state === 'running');
  await retryUntil('all nodes run', allRun, START_MS, () => command.assertRunning());
  const { nodes } = readStatus(layout);
  for (const { rpc_url } of nodes) await awaitReady(command, rpc_url);
  return nodes;
}

export async function awaitReady(command: RunningProcess, url: string): Promise<void> {
  const client = new Client(url);
  const isReady = () => client.health().then(({ ready, height }) => ready && height > 0n);
  await retryUntil(`a block on ${url}`, isReady, START_MS, () => command.assertRunning());
}

export async function stopNetwork({ command }: Network): Promise<void> {
  await interrupt(command);
  assert.match(command.output, /^\s*npx potoroo /m, 'commands to try are called as this one was');
  const { validators, height, state_hashes_equal, actor_restarts, node_restarts } = JSON.parse(command.stdout);
  assert.deepEqual(
    { validators, state_hashes_equal, actor_restarts, node_restarts },
    { validators: 1, state_hashes_equal: true, actor_restarts: 0, node_restarts: 0 },
  );
  assert.ok(height >= 3);
}

/** Like Ctrl-C, it signals both npx and the network. */
function interrupt(command: RunningProcess): Promise<unknown> {
  if (!command.hasExited) process.kill(-command.pid, 'SIGINT');
  return command.exit;
}
