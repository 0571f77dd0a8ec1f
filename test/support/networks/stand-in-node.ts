/**
 * A stub node for tests of the processes that manage nodes. It accepts `start --home H`, serves the routes that a local
 * network uses, and reports the same empty block as every other stub each 100 ms. Its admin socket lists actors that
 * restart shortly after a kill. Files in the home change its behaviour: with `fail` it exits and reports the file's
 * text as the reason, with `crash` it throws that text, and with `stubborn` killed actors stay down.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { homeLayout } from '#config/home-layout.ts';
import { CHAOS_ACTORS } from '#local-network/chaos/plan.ts';
import { serveAdmin } from '#nodes/admin.ts';
import type { ActorStatus } from '#runtime/supervision/child-spec.ts';

const BLOCK_MS = 100;
const RECOVERY_MS = 20;

const home = process.argv[4]!;
const { rpc, telemetry } = JSON.parse(readFileSync(join(home, 'config.json'), 'utf8')) as {
  rpc: { port: number };
  telemetry: { port: number };
};
const crashing = join(home, 'crash');
if (existsSync(crashing)) throw new Error(readFileSync(crashing, 'utf8'));
const failing = join(home, 'fail');
if (existsSync(failing)) {
  const error = { code: 'PORT_BUSY', message: readFileSync(failing, 'utf8'), data: {} };
  process.send?.({ kind: 'failed', error }, () => process.exit(1));
} else serve();

function height(): number {
  const genesis = JSON.parse(readFileSync(join(home, 'genesis.json'), 'utf8')) as { genesis_time: string };
  return Math.floor((Date.now() - Date.parse(genesis.genesis_time)) / BLOCK_MS);
}

function answer(url: URL): unknown {
  if (url.pathname === '/v1/query/height') return { height: height() };
  if (url.pathname === '/v1/health') return { height: height(), peers: 3 };
  if (url.pathname === '/v1/consensus/state') return { height: height() + 1, round: 0, step: 1 };
  if (url.pathname === '/v1/query/unconfirmed_txs') return { total_txs: 0 };
  if (url.pathname === '/v1/query/tx_hashes') {
    const from = Number(url.searchParams.get('from'));
    const to = Math.min(Number(url.searchParams.get('to')), height());
    const heights = Array.from({ length: Math.max(0, to - from + 1) }, (_, index) => from + index);
    // A file named `fork` gives this node a different chain.
    const kind = existsSync(join(home, 'fork')) ? 'x' : 'h';
    return heights.map((at) => ({
      height: at,
      block_hash: `${kind}${at}`,
      state_hash: `s${at}`,
      timestamp_ms: at * BLOCK_MS,
      hashes: [],
    }));
  }
  return { code: 'ROUTE_NOT_FOUND', message: url.pathname };
}

class StandInActor {
  readonly name: string;
  #incarnation = 1;
  #up = true;

  constructor(name: string) {
    this.name = name;
  }

  kill(): void {
    this.#up = false;
    if (!existsSync(join(home, 'stubborn'))) setTimeout(() => this.#replace(), RECOVERY_MS);
  }

  #replace(): void {
    this.#incarnation++;
    this.#up = true;
  }

  get status(): ActorStatus {
    const figures = {
      delay_ms: null,
      waiting: 0,
      uptime_ms: null,
      silent_ms: null,
      cpu_s: null,
      heap_bytes: null,
      live_heap_bytes: null,
      external_bytes: null,
    };
    return {
      ...figures,
      name: this.name,
      group: 'all',
      dependents: [],
      phase: this.#up ? 'running' : 'waiting',
      up: this.#up,
      incarnation: this.#incarnation,
      restarts: this.#incarnation - 1,
      recovery_ms: this.#incarnation > 1 ? RECOVERY_MS : null,
      lastDeath: null,
    };
  }
}

async function administer(): Promise<void> {
  const layout = homeLayout(home);
  const actors = CHAOS_ACTORS.map((name) => new StandInActor(name));
  const kill = async (name: string): Promise<void> => actors.find((actor) => actor.name === name)?.kill();
  const { path } = await serveAdmin(layout.adminSocket, {
    status: () => actors.map(({ status }) => status),
    kill,
    restart: kill,
    profile: () => Promise.reject(new Error('A stand-in has no thread.')),
  });
  writeFileSync(layout.nodeFile, JSON.stringify({ admin_socket: path }));
}

function serve(): void {
  const server = createServer((request, response) => {
    request.resume();
    response.end(JSON.stringify(answer(new URL(request.url ?? '/', 'http://x'))));
  });
  const metrics = createServer((_request, response) => {
    response.end('process_resident_memory_bytes{actor="node"} 5e7\npotoroo_actor_restarts_total{actor="p2p"} 1\n');
  });
  metrics.listen(telemetry.port, '127.0.0.1', () =>
    server.listen(rpc.port, '127.0.0.1', async () => {
      await administer();
      process.send?.({ kind: 'ready' });
    }),
  );
  process.on('SIGINT', () => undefined);
  process.on('message', () => process.exit(0));
  process.on('disconnect', () => process.exit(0));
}
