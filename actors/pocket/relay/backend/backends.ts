import { isDeepStrictEqual } from 'node:util';
import type { Backend } from './backend.ts';
import type { BackendConfig } from './config.ts';

/** How often a replaced backend is checked for calls and streams that still use it. */
const RETIRE_POLL_MS = 1_000;

type Services = Readonly<Record<string, BackendConfig>>;

/** The backends of a process, each under its key in `servicer.services`. */
export class Backends {
  readonly #byService = new Map<string, Backend>();
  readonly #retiring = new Map<Backend, NodeJS.Timeout>();
  readonly #open: (key: string, config: BackendConfig) => Backend;

  constructor(open: (key: string, config: BackendConfig) => Backend) {
    this.#open = open;
  }

  /** A live view: it follows `replace`. */
  get byService(): ReadonlyMap<string, Backend> {
    return this.#byService;
  }

  /**
   * Switches to a new configuration. Calls and streams in progress finish on their old backends.
   * @returns the new backends, whose health checks have not started
   * @throws BACKEND_CA_UNREADABLE, in which case nothing has changed
   */
  replace(services: Services): Backend[] {
    const next = new Map(Object.entries(services).map(([id, config]) => [id, this.#backendFor(id, config)]));
    for (const [service, backend] of this.#byService) {
      if (next.get(service) === backend) continue;
      this.#byService.delete(service);
      this.#retire(backend);
    }
    const added = [...next].filter(([service]) => !this.#byService.has(service));
    for (const [service, backend] of added) this.#byService.set(service, backend);
    return added.map(([, backend]) => backend);
  }

  async close(): Promise<void> {
    for (const timer of this.#retiring.values()) clearInterval(timer);
    await Promise.all([...this.#byService.values(), ...this.#retiring.keys()].map((backend) => backend.close()));
  }

  /** An unchanged backend keeps its connections. One with a CA file is rebuilt, because the file may have changed. */
  #backendFor(service: string, config: BackendConfig): Backend {
    const current = this.#byService.get(service);
    if (current !== undefined && config.ca_file === '' && isDeepStrictEqual(current.config, config)) return current;
    return this.#open(service, config);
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
