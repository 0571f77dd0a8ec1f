import { isDeepStrictEqual } from 'node:util';
import type { Logger } from 'pino';
import type { BackendConfig } from '#actors/pocket/relay/backend/config.ts';
import type { ServicerMetrics } from '../metrics.ts';
import { Backend } from './backend.ts';

/** How often a replaced backend is checked for calls and streams that still use it. */
const RETIRE_POLL_MS = 1_000;

type Services = Readonly<Record<string, BackendConfig>>;

/** The backends of all services. */
export class Backends {
  readonly #byService = new Map<string, Backend>();
  readonly #retiring = new Map<Backend, NodeJS.Timeout>();
  readonly #metrics: ServicerMetrics;
  readonly #log: Logger;
  readonly #isPrivate: boolean;

  /** @param isPrivate as for `Backend` @throws BACKEND_CA_UNREADABLE */
  constructor(services: Services, metrics: ServicerMetrics, log: Logger, isPrivate = false) {
    this.#isPrivate = isPrivate;
    this.#metrics = metrics;
    this.#log = log;
    this.replace(services);
  }

  /** A live view: it follows `replace`. */
  get byService(): ReadonlyMap<string, Backend> {
    return this.#byService;
  }

  /**
   * Switches to a new configuration. Calls and streams in progress finish on their old backends.
   * @throws BACKEND_CA_UNREADABLE, in which case nothing has changed
   */
  replace(services: Services): void {
    const next = new Map(Object.entries(services).map(([id, config]) => [id, this.#backendFor(id, config)]));
    for (const [service, backend] of this.#byService) {
      if (next.get(service) === backend) continue;
      this.#byService.delete(service);
      this.#retire(backend);
    }
    for (const [service, backend] of next) {
      if (this.#byService.has(service)) continue;
      this.#byService.set(service, backend);
      void backend.watch();
    }
  }

  async close(): Promise<void> {
    for (const timer of this.#retiring.values()) clearInterval(timer);
    await Promise.all([...this.#byService.values(), ...this.#retiring.keys()].map((backend) => backend.close()));
  }

  /** An unchanged backend keeps its connections. One with a CA file is rebuilt, because the file may have changed. */
  #backendFor(service: string, config: BackendConfig): Backend {
    const current = this.#byService.get(service);
    if (current !== undefined && config.ca_file === '' && isDeepStrictEqual(current.config, config)) return current;
    return new Backend(
      config,
      {
        log: this.#log.child({ service }),
        joined: { inc: (calls) => this.#metrics.joined.inc({ service }, calls) },
        countFailure: (cause) => this.#metrics.backendFailures.inc({ service, cause }),
      },
      this.#isPrivate,
    );
  }

  #retire(backend: Backend): void {
    backend.unwatch();
    const timer = setInterval(() => {
      if (backend.calls + backend.streams > 0) return;
      clearInterval(timer);
      this.#retiring.delete(backend);
      void backend.close();
    }, RETIRE_POLL_MS);
    this.#retiring.set(backend, timer.unref());
  }
}
