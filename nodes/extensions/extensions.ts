import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import type { SharedTip } from '#actors/pocket/persistence/shared-tip.ts';
import type { ExtensionConfig } from '#config/extensions.ts';
import { homeLayout } from '#config/home-layout.ts';
import type { NodeConfig } from '#config/schema.ts';
import { BUILT } from '#runtime/built.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import type { GroupSpec } from '#runtime/supervision/child-spec.ts';
import type { Supervisor } from '#runtime/supervision/supervisor.ts';
import { backoffGroup, threadLimits } from '../child-specs.ts';
import type { ProcessContext } from '../supervisor.ts';
import { createCursor, firstStartPath } from './cursor-files.ts';

const START_TIMEOUT_MS = 30_000;
const SHUTDOWN_MS = 2_000;
/** A stop has this many steps that may each take the shutdown time: the `stop` hook and the termination. */
const STOP_STEPS = 2;

/** The tip is hidden while a block is written. */
const TIP_POLL_MS = 10;
const MAX_TIP_POLLS = 1_000;

/** The start parameters of an extension's thread, whose code is in sdk/extension/. */
export interface ExtensionStart extends ExtensionConfig {
  readonly home: string;
  readonly rpc: Pick<NodeConfig['rpc'], 'host' | 'port' | 'address_file'>;
  readonly token: string;
}

type Options = ProcessContext & { readonly config: NodeConfig };

/** The user's actors in a node. They start after it, so that a failed first start is an ordinary crash. */
export class Extensions {
  /** The API recognizes their subscriptions by this secret. */
  readonly token = randomUUID();
  readonly #options: Options;
  readonly #running: Map<string, ExtensionConfig>;

  constructor(options: Options) {
    this.#options = options;
    this.#running = new Map(options.config.extensions?.map((extension) => [extension.name, extension]));
  }

  /** The longest time that they add to the node's stop. */
  get stopMs(): number {
    return this.#running.size === 0 ? 0 : STOP_STEPS * SHUTDOWN_MS;
  }

  /** These must be the node's last groups, because no actor waits for one of a later group. */
  groups(): GroupSpec[] {
    const { config } = this.#options;
    return [...this.#running.values()].map((extension) =>
      backoffGroup(config, `extension:${extension.name}`, [
        {
          name: extension.name,
          module: extension.module,
          bundle: new URL('threads/extension-worker.js', BUILT).href,
          config: this.#toStart(extension),
          restart: 'permanent',
          isOnDemand: true,
          isGuest: true,
          dependents: [],
          startTimeoutMs: START_TIMEOUT_MS,
          shutdownMs: SHUTDOWN_MS,
          limits: threadLimits(config.supervision),
        },
      ]),
    );
  }

  /** Records the height of a first start before any of their code can fail, and starts them without waiting. */
  async start(supervisor: Supervisor, tip: SharedTip): Promise<void> {
    if (this.#running.size === 0) return;
    const { home, log } = this.#options;
    const height = await readHeight(tip);
    for (const name of this.#running.keys()) {
      await createCursor(firstStartPath(homeLayout(home).extension(name)), height, home).catch((error: unknown) =>
        log.error({ child: name, error: toErrorRecord(error) }, 'could not write to the directory of an extension'),
      );
      supervisor.setActive(name, true);
    }
  }

  /** Restarts those whose entry has changed, and stops those that were removed, without waiting. */
  reload(supervisor: Supervisor, { extensions = [] }: NodeConfig): void {
    const { log } = this.#options;
    for (const [name, previous] of this.#running) {
      const next = extensions.find((extension) => extension.name === name);
      if (next === undefined) {
        log.info({ child: name }, 'extension removed; stopping it');
        this.#running.delete(name);
        supervisor.setActive(name, false);
      } else if (!isDeepStrictEqual(next, previous)) {
        log.info({ child: name }, 'extension changed; restarting it');
        this.#running.set(name, next);
        // The supervisor reports a failed start, and tries again.
        supervisor.restart(name, this.#toStart(next)).catch(() => undefined);
      }
    }
    const added = extensions.map(({ name }) => name).filter((name) => !this.#running.has(name));
    if (added.length > 0) log.warn({ extensions: added }, 'new extensions run from the next start of the node');
  }

  #toStart(extension: ExtensionConfig): ExtensionStart {
    const { home, config } = this.#options;
    return { ...extension, home, rpc: config.rpc, token: this.token };
  }
}

/** If the height stays unknown, or the node has no chain yet, returns 0, from which no event can be missed. */
async function readHeight(tip: SharedTip): Promise<number> {
  for (let polls = 0; polls < MAX_TIP_POLLS && !tip.isPending; polls++) {
    const { height } = tip;
    if (height !== null) return Number(height);
    await sleep(TIP_POLL_MS);
  }
  return 0;
}
