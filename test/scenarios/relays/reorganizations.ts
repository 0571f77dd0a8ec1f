/**
 * `npm run test:e2e -- reorganizations -- [--steps 60] [--seed S]`
 *
 * Three anvil nodes build the same chain, each with its own lag and faults. viem and ethers follow it through two
 * gateways: see README.md.
 */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { chooseAdditionalPorts } from '#local-network/ports.ts';
import { seededRandom } from '#runtime/random.ts';
import { postJson } from '#test/support/http.ts';
import { RelayWorld } from '#test/support/relays/relay-world.ts';
import { runScenario } from '#test/support/scenario.ts';
import { anvil, callEthereum, installJavaScriptClients, startClient } from './clients.ts';
import { ManagedProcess } from './managed-process.ts';

const CONTRACT = `0x${'c'.repeat(40)}`;
/** PUSH1 1, PUSH0, PUSH0, LOG1: emits one log for every call. */
const CODE = '0x60015f5fa1';
const GENESIS_S = 1_700_000_000;
/** The pause after each step. Nodes answer only between steps, so it must not shrink on a slow machine. */
const STEP_MS = 250;
const MAX_LAG = 3;
const MAX_START_STEPS = 200;

const { values: flags } = parseArgs({
  options: {
    steps: { type: 'string', default: '60' },
    seed: { type: 'string', default: String(Math.floor(Math.random() * 1e6)) },
  },
});
const random = seededRandom(BigInt(flags.seed));
const below = (limit: number): number => Math.floor(random.fraction() * limit);

/** Replaces the latest blocks with a branch that is one block longer. It has the number of logs in each new block. */
type Step = readonly number[];

interface RpcCall {
  readonly id: unknown;
  readonly method: string;
  readonly params: [{ readonly fromBlock?: string; readonly toBlock?: string }];
}

/** An anvil node, and the proxy that gives it a provider's limits and faults. */
class Backend {
  fault: 'down' | 'quota' | undefined;
  readonly url: string;
  readonly #maxRange: number;
  #applied = 0;
  #timeS = GENESIS_S;
  /** A real node changes its branch at once, so calls wait while anvil does it block by block. */
  #changing: Promise<void> = Promise.resolve();

  constructor(port: number, maxRange: number) {
    this.url = `http://127.0.0.1:${port}`;
    this.#maxRange = maxRange;
  }

  async start(world: RelayWorld, number: number): Promise<void> {
    const command = [anvil(), '--port', new URL(this.url).port, '--no-mining', '--timestamp', String(GENESIS_S)];
    const log = join(world.directory, `anvil-${number}.log`);
    await new ManagedProcess(world, command, { log, url: this.url }).start();
    await this.call('anvil_setCode', CONTRACT, CODE);
    const url = await world.backend((request, response) => {
      text(request)
        .then((body) => this.#answer(JSON.parse(body)))
        .then((body) => response.setHeader('content-type', 'application/json').end(body))
        .catch(() => response.writeHead(502).end());
    });
    const ws_url = this.url.replace('http', 'ws');
    await world.servicer(number, url, { services: { '0021': { url, ws_url, backend_batch: 1 } } });
  }

  call(method: string, ...params: unknown[]) {
    return callEthereum(this.url, method, ...params);
  }

  follow(steps: readonly Step[], lag: number): Promise<void> {
    this.#changing = this.#apply(steps.slice(this.#applied, Math.max(0, steps.length - lag)));
    return this.#changing;
  }

  /** Equal steps give equal hashes on every node. */
  async #apply(steps: readonly Step[]): Promise<void> {
    const [from] = await this.call('eth_accounts');
    for (const step of steps) {
      if (step.length > 1) await this.call('anvil_rollback', step.length - 1);
      for (const logs of step) {
        const fees = { gas: '0x10000', gasPrice: '0x100000000', data: `0x${(++this.#timeS).toString(16)}` };
        for (let i = 0; i < logs; i++) await this.call('eth_sendTransaction', { from, to: CONTRACT, ...fees });
        await this.call('evm_mine', this.#timeS);
      }
      this.#applied++;
    }
  }

  async #answer(call: RpcCall | RpcCall[]): Promise<string> {
    if (Array.isArray(call)) return `[${await Promise.all(call.map((one) => this.#answer(one)))}]`;
    const { id, method, params } = call;
    const refuse = (message: string): string =>
      JSON.stringify({ jsonrpc: '2.0', id, error: { code: -32_005, message } });
    if (this.fault === 'down') throw new Error('The node is down.');
    if (this.fault === 'quota') return refuse('daily request limit exceeded');
    if (method === 'eth_getLogs' && Number(params[0].toBlock) - Number(params[0].fromBlock) >= this.#maxRange)
      return refuse(`the block range is limited to ${this.#maxRange}`);
    for (;;) {
      const changing = this.#changing;
      await changing;
      const answer = await (await postJson(this.url, call)).text();
      if (changing === this.#changing) return answer;
    }
  }
}

console.log(`seed ${flags.seed}`);
installJavaScriptClients();
await runScenario('reorganizations', async ({ defer }) => {
  const world = await RelayWorld.start();
  defer(() => world.stop());
  const backends = (await chooseAdditionalPorts([], 3)).map((port, i) => new Backend(port, [2, 4, 50][i]!));
  await Promise.all(backends.map((backend, i) => backend.start(world, i + 1)));
  const steps: Step[] = [];
  const follow = (lags: readonly number[]) => Promise.all(backends.map((one, i) => one.follow(steps, lags[i] ?? 0)));
  const listLogs = async (): Promise<string[]> => {
    const logs: { blockHash: string; logIndex: string }[] = await backends[0]!.call('eth_getLogs', {
      fromBlock: '0x0',
    });
    return logs.map(({ blockHash, logIndex }) => `${blockHash} ${Number(logIndex)}`);
  };
  const urls: string[] = [];
  for (const cache of [false, true]) {
    const service = { cache, cache_tip_ms: 10_000, finality_depth: 10, subscription_check_ms: 3_000 };
    urls.push(`${await world.gateway({ services: { '0021': service } })}/v1/0021`);
  }
  const clients = startClient(world, [process.execPath, 'reorganizations.js', CONTRACT, ...urls]);
  clients.child.stdout!.pipe(process.stdout);
  while (clients.stdout === '') {
    assert.ok(steps.push([1]) < MAX_START_STEPS, 'the clients got no logs');
    await follow([]);
    await sleep(STEP_MS);
  }
  const earlier = await listLogs();

  let lags = [0, 0, 0];
  let reorganizations = 0;
  for (let step = 0; step < Number(flags.steps); step++) {
    const replaced = below(4) === 0 ? Math.min(step, 1 + below(3)) : 0;
    reorganizations += Math.sign(replaced);
    steps.push(Array.from({ length: replaced + 1 }, () => below(3)));
    // The last node is always behind.
    lags = lags.map((lag, i) => Math.min(lag + 1, i === lags.length - 1 ? MAX_LAG : below(MAX_LAG + 1)));
    const [faulty, fault] = [below(3), (['down', 'quota'] as const)[below(6)]];
    for (const [i, backend] of backends.entries()) backend.fault = i === faulty ? fault : undefined;
    await follow(lags);
    await sleep(STEP_MS);
  }
  for (const backend of backends) backend.fault = undefined;
  await follow([]);
  const heads = await Promise.all(backends.map((backend) => backend.call('eth_getBlockByNumber', 'latest', false)));
  assert.equal(new Set(heads.map(({ hash }) => hash)).size, 1, 'the nodes have built different chains');
  console.log(`${flags.steps} blocks, ${reorganizations} reorganizations`);
  clients.child.stdin!.end(JSON.stringify({ earlier, expected: (await listLogs()).slice(earlier.length) }));
  // ethers polls its filter only after a new block.
  while ((await Promise.race([clients.exit, sleep(STEP_MS, 'running')])) === 'running') {
    steps.push([0]);
    await follow([]);
  }
  assert.equal(await clients.exit, 0);
});
