import { setTimeout as sleep } from 'node:timers/promises';
import type { Logger } from 'pino';
import { hasCode, INTERNAL_ERROR, toErrorRecord } from '../runtime/errors.ts';
import { systemRandom } from '../runtime/random.ts';
import { backoffMs } from '../runtime/util/backoff.ts';
import { isWaiting, type Step } from './core/step.ts';
import type { Cluster } from './io/cluster.ts';
import { OVERTAKEN, reconcile } from './reconcile.ts';

/** The chain sends Kubernetes no events, so the operator polls. Nothing is cached, and nothing can be missed. */
const LIST_MS = 2_000;
const NEXT_STEP_MS = 50;
const WAITING_MS = 1_000;
const IDLE_MS = 10_000;
const MAX_BACKOFF_MS = 30_000;
/** A listing and its backoff take less than half of this. */
const STUCK_MS = 120_000;

interface Worker {
  generation: number;
  /** Ends the current wait. */
  wake: AbortController;
}

/** Runs one loop for each network, so that a slow network does not delay the others. */
export class Controller {
  readonly #cluster: Cluster;
  readonly #log: Logger;
  /** By name. A loop ends when its entry is removed. */
  readonly #workers = new Map<string, Worker>();
  #listedMs = performance.now();
  #isReady = false;

  constructor(cluster: Cluster, log: Logger) {
    this.#cluster = cluster;
    this.#log = log;
  }

  get isLive(): boolean {
    return performance.now() - this.#listedMs < STUCK_MS;
  }

  /** Whether the last attempt to list the networks succeeded. */
  get isReady(): boolean {
    return this.#isReady;
  }

  async run(): Promise<never> {
    for (let failures = 0; ;) {
      try {
        this.#follow(await this.#cluster.listNetworks());
        failures = 0;
      } catch (error) {
        logFailure(this.#log, error, ++failures);
      }
      this.#isReady = failures === 0;
      this.#listedMs = performance.now();
      await sleep(failures === 0 ? LIST_MS : retryMs(failures));
    }
  }

  #follow(networks: readonly { name: string; generation: number }[]): void {
    for (const name of this.#workers.keys()) {
      if (networks.some((network) => network.name === name)) continue;
      this.#workers.delete(name);
      this.#log.info({ network: name }, 'The resource was deleted. Its keys, genesis file and volumes are kept');
    }
    for (const { name, generation } of networks) {
      const worker = this.#workers.get(name) ?? { generation, wake: new AbortController() };
      if (worker.generation !== generation) worker.wake.abort();
      worker.generation = generation;
      if (this.#workers.has(name)) continue;
      this.#workers.set(name, worker);
      void this.#work(name, worker);
    }
  }

  async #work(name: string, worker: Worker): Promise<void> {
    const log = this.#log.child({ network: name });
    let failures = 0;
    let logged = '';
    while (this.#workers.get(name) === worker) {
      worker.wake = new AbortController();
      let delayMs: number;
      try {
        const step = await reconcile(this.#cluster, name, failures);
        const message = step?.message ?? 'The network is up to date';
        if (step === OVERTAKEN) {
          log.debug(message);
        } else if (message !== logged) {
          log[step?.isStalled ? 'warn' : 'info']({ reason: step?.reason }, message);
          logged = message;
        }
        [failures, delayMs] = [0, delayAfter(step)];
      } catch (error) {
        logFailure(log, error, ++failures);
        delayMs = retryMs(failures);
      }
      await sleep(delayMs, undefined, { signal: worker.wake.signal }).catch(() => undefined);
    }
  }
}

function delayAfter(step: Step | undefined): number {
  if (step === undefined || step.isStalled || step.reason === 'Suspended') return IDLE_MS;
  return isWaiting(step) || step.action?.kind === 'submit' ? WAITING_MS : NEXT_STEP_MS;
}

function retryMs(failures: number): number {
  return backoffMs(failures, systemRandom.fraction(), MAX_BACKOFF_MS);
}

/** A conflict is routine when another operator process takes the same step. */
function logFailure(log: Logger, error: unknown, failures: number): void {
  const { code, message } = toErrorRecord(error);
  const level = hasCode(error, 'OPERATOR_CONFLICT') && failures < 3 ? 'debug' : 'warn';
  const stack = code === INTERNAL_ERROR && error instanceof Error ? error.stack : undefined;
  log[level]({ code, failures, stack }, message);
}
