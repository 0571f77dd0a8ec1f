/**
 * Measures a servicer's cost per relay, singly and in batches, compared with a plain HTTP proxy in front of the same
 * backend. Reports latency, and relays per second and core based on the CPU time of its threads.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { signBatch } from '../actors/pocket/chain/relays/batch-signature.ts';
import {
  decodeRelayAnswers,
  encodeHttpRequest,
  encodeRelayBatch,
  encodeRelayMeta,
} from '../actors/pocket/chain/relays/relay.ts';
import { createKey } from '../actors/pocket/keys/keystore.ts';
import { percentile } from '../cli/commands/localnet/report.ts';
import { homeLayout } from '../runtime/files/home-layout.ts';
import { HttpClient } from '../runtime/http/client.ts';
import { BIN, until } from '../test/support/command.ts';
import { StandInNode, testKey } from '../test/support/relay-node.ts';
import { sha256 } from '../wasm/hash/hash.ts';
import { parseExposition } from './exposition.ts';
import { describeMachine, machine, RESULTS, writeResult } from './measure.ts';
import { ProcessTable } from './processes.ts';

const { values: flags } = parseArgs({
  options: {
    /** Calls per measurement. Batched measurements make more. */
    count: { type: 'string', default: '50000' },
    out: { type: 'string', default: RESULTS },
  },
});

/** Concurrent requests, typical of a moderately loaded gateway. */
const AT_ONCE = 32;
const BATCH = 32;
/** Calls before measuring, so that the code is optimized as in a long-running servicer. */
const WARM_UP = 20_000;
const CALL = Buffer.from('{"jsonrpc":"2.0","id":1,"method":"eth_getBalance","params":["0x5e9c4ab5ae2e2d4f","latest"]}');

interface Figures {
  readonly name: string;
  /** CPU time per relay. */
  readonly cpu_us: number;
  /** Relays per second and core. */
  readonly per_core: number;
  /** Actual throughput on this machine, which also runs the client and the backend. */
  readonly per_second: number;
  readonly p50_ms: number;
  readonly p99_ms: number;
}

const children: ChildProcess[] = [];
const folder = mkdtempSync(join(tmpdir(), 'potoroo-bench-'));
const node = await StandInNode.start();
// Keep the node's only block from becoming stale.
node.ageMs = -3_600_000;
const servicer = testKey(1);

async function child(script: string, ...parameters: string[]): Promise<ChildProcess> {
  const one = spawn(process.execPath, [script, ...parameters], { stdio: ['ignore', 'pipe', 'inherit'] });
  children.push(one);
  return one;
}

async function plain(...parameters: string[]): Promise<{ url: string; pid: number }> {
  const one = await child(fileURLToPath(new URL('./relays/plain.js', import.meta.url)), ...parameters);
  const [line] = (await once(one.stdout!, 'data')) as [Buffer];
  return { url: line.toString().trim(), pid: one.pid! };
}

/** Starts the real servicer command, as a separate process from the node. */
async function startServicer(backend: string): Promise<{ url: string; metrics: string }> {
  const layout = homeLayout(join(folder, 'servicer'));
  await createKey(layout.servicerKeys, { seed: servicer.seed, unencrypted: true });
  mkdirSync(layout.run, { recursive: true });
  const section = { port: 0, node_url: node.url, services: { '0021': { url: backend } } };
  writeFileSync(layout.config, JSON.stringify({ log: { level: 'error' }, servicer: section }));
  await child(BIN, 'servicer', 'start', '--home', layout.home);
  const read = (path: string) => until(path, () => addressIn(path));
  const url = await read(layout.relaysAddress);
  node.stake_servicer(servicer, url);
  return { url, metrics: await read(layout.partMetricsAddress('servicer')) };
}

function addressIn(file: string): string | undefined {
  return existsSync(file) ? readFileSync(file, 'utf8').trim() : undefined;
}

/** @returns the latency of each request in ms, and the total duration in seconds */
async function load(url: string, path: string, bodies: readonly Uint8Array[], check: (body: Uint8Array) => void) {
  const origin = new HttpClient(url, { connections: AT_ONCE, maxBytes: 2 ** 24 });
  const took: number[] = [];
  let next = 0;
  const client = async (): Promise<void> => {
    while (next < bodies.length) {
      const body = bodies[next++]!;
      const begun = performance.now();
      const answer = await origin.call({ method: 'POST', path, headers: [], body, timeoutMs: 30_000 });
      took.push(performance.now() - begun);
      if (answer.status !== 200) throw new Error(`status ${answer.status}: ${Buffer.from(answer.body)}`);
      check(answer.body);
    }
  };
  const begun = performance.now();
  await Promise.all(Array.from({ length: AT_ONCE }, client));
  const allSeconds = (performance.now() - begun) / 1e3;
  await origin.close();
  return { took: took.sort((a, b) => a - b), allSeconds };
}

function figures(
  name: string,
  relays: number,
  cpuSeconds: number,
  { took, allSeconds }: { took: number[]; allSeconds: number },
): Figures {
  const round = (value: number, digits: number): number => Number(value.toFixed(digits));
  return {
    ...{ name, cpu_us: round((cpuSeconds / relays) * 1e6, 1), per_core: Math.round(relays / cpuSeconds) },
    ...{ per_second: Math.round(relays / allSeconds), p50_ms: round(percentile(took, 50), 2) },
    p99_ms: round(percentile(took, 99), 2),
  };
}

function batches(count: number, size: number): Uint8Array[] {
  const payload = encodeHttpRequest({ method: 'POST', path: '/', headers: [], body: CALL });
  const payloadHash = sha256(payload);
  const { application, delegate } = node;
  const who = { servicer: servicer.address, signer: delegate.publicKey };
  const about = { id: 1n, application: application.address, service: '0021', sessionHeight: 20n, ...who };
  return Array.from({ length: count }, () => {
    const relays = Array.from({ length: size }, () => ({ computeUnits: 1n, nonce: randomBytes(16), payload }));
    const metas = relays.map(({ nonce, computeUnits }) =>
      encodeRelayMeta({ sessionId: node.sessionId(20), ...who, computeUnits, nonce, payloadHash }),
    );
    const { signature } = signBatch('request', delegate.seed, metas);
    return encodeRelayBatch({ ...about, signature, relays });
  });
}

/** CPU time of the threads that serve and record relays. */
async function relayCpuSeconds(metrics: string): Promise<number> {
  const samples = parseExposition(await (await fetch(`${metrics}/metrics`)).text());
  const own = samples.filter(
    ({ name, labels }) => name === 'potoroo_thread_cpu_seconds' && /servicer|miner/.test(labels.actor!),
  );
  return own.reduce((sum, { value }) => sum + value, 0);
}

try {
  const count = Number(flags.count);
  const backend = await plain();
  const proxy = await plain(backend.url);
  const serving = await startServicer(backend.url);
  const results: Figures[] = [];
  const calls = (length: number): Uint8Array[] => Array.from({ length }, () => CALL);
  await load(proxy.url, '/', calls(WARM_UP), () => undefined);
  const before = new ProcessTable().cpuOf(proxy.pid);
  const plainly = await load(proxy.url, '/', calls(count), () => undefined);
  results.push(figures('plain proxy', count, new ProcessTable().cpuOf(proxy.pid) - before, plainly));
  for (const size of [1, BATCH]) {
    const served = (body: Uint8Array): void => {
      const { answers } = decodeRelayAnswers(body);
      if (answers.length !== size || answers.some(({ code }) => code !== 0))
        throw new Error('not all relays were served');
    };
    await load(serving.url, '/v1/relays', batches(Math.ceil(WARM_UP / size), size), served);
    const bodies = batches(Math.ceil(count / size), size);
    const began = await relayCpuSeconds(serving.metrics);
    const run = await load(serving.url, '/v1/relays', bodies, served);
    const cpuSeconds = (await relayCpuSeconds(serving.metrics)) - began;
    results.push(
      figures(size === 1 ? 'relays, one by one' : `relays, ${size} in a batch`, bodies.length * size, cpuSeconds, run),
    );
  }
  const on = machine();
  const rows = results.map(
    (one) => `| ${one.name} | ${one.cpu_us} | ${one.per_core} | ${one.per_second} | ${one.p50_ms} | ${one.p99_ms} |`,
  );
  const text = `# Relays

\`npm run bench -- relays\` on ${describeMachine(on)}

|     | CPU time per request, µs | requests/s per core | requests/s measured | p50, ms | p99, ms |
| --- | ------------------------- | ------------------------- | -------------------- | ------- | ------- |
${rows.join('\n')}

${AT_ONCE} requests are in flight at a time, and a batch takes as long as its slowest relay. The client, the backend and the servicer share
the machine, so the rate per core is calculated from CPU time. For the proxy, that is the time of its process. For the servicer, it is
the time of the two threads that check, forward, sign and record each relay.
`;
  writeResult(flags.out, 'relays', { machine: on, results }, text);
} finally {
  for (const one of children) one.kill();
  await node.stop();
  rmSync(folder, { recursive: true, force: true });
}
