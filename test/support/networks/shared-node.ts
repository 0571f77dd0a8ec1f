import { type ChildProcess, fork } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { dirname } from 'node:path';
import type { LocalNodeOptions, ManagedNode } from '#local-network/local-node.ts';
import { ONE_THREAD_BIN } from '../command.ts';
import type { HostNotice, HostRequest } from '../one-thread/host.ts';

/** One process runs the shared nodes of all networks, so that they share its compiled code. It ends with this one. */
let host: ChildProcess | undefined;
/** The listeners of the nodes that it runs, by home. */
const listeners = new Map<string, (notice: HostNotice) => void>();

function forkHost(): ChildProcess {
  const child = fork(ONE_THREAD_BIN, ['host'], { execArgv: [], detached: true, stdio: ['ignore', 2, 2, 'ipc'] });
  child.on('message', (notice: HostNotice) => listeners.get(notice.home)?.(notice));
  return child.on('exit', (code, signal) => {
    host = undefined;
    const failure = `the process of the shared nodes exited (${signal ?? code})`;
    for (const [home, listener] of listeners) listener({ event: 'ended', home, failure });
  });
}

/** A host without nodes does not keep this process alive. */
function updateReference(): void {
  for (const handle of [host, host?.channel]) handle?.[listeners.size > 0 ? 'ref' : 'unref']();
}

/** Like a `LocalNode`, but on one thread with all other shared nodes. It is not restarted if it fails. */
export class SharedNode<Status extends ManagedNode> {
  status: Status;
  readonly #options: Omit<LocalNodeOptions<Status>, 'script'>;
  #ended: Promise<void> | undefined;

  constructor(options: Omit<LocalNodeOptions<Status>, 'script'>) {
    this.#options = options;
    this.status = options.status;
  }

  async start(): Promise<void> {
    if (this.#ended !== undefined) return;
    const { home, log, number } = this.status;
    mkdirSync(dirname(log), { recursive: true });
    host ??= forkHost();
    this.#set({ state: 'starting', pid: host.pid! });
    await new Promise<void>((ready, fail) => {
      this.#ended = new Promise((ended) => {
        listeners.set(home, ({ event, failure }) => {
          if (event === 'ready') return ready();
          this.#onEnd(failure);
          fail(new Error(`node ${number} did not start: ${failure ?? 'it was stopped'}`));
          ended();
        });
      });
      updateReference();
      this.#send('start');
    });
    this.#set({ ...this.#options.published?.(this.status), state: 'running' });
  }

  async stop(): Promise<void> {
    this.#send('stop');
    await this.#ended;
  }

  async kill(): Promise<void> {
    this.signal();
  }

  signal(): never {
    throw new Error(`A signal would reach every shared node. Start node ${this.status.number} in the mode 'process'.`);
  }

  #onEnd(failure: string | undefined): void {
    listeners.delete(this.status.home);
    updateReference();
    this.#ended = undefined;
    this.#set({ state: 'stopped', pid: null });
    if (failure !== undefined) this.#options.note(`node ${this.status.number} exited (${failure})`);
  }

  #send(action: HostRequest['action']): void {
    const { home, log } = this.status;
    // If the host has died, its exit is reported.
    host?.send({ action, home, log } satisfies HostRequest, () => undefined);
  }

  #set(change: Partial<Status> | Partial<ManagedNode>): void {
    this.status = { ...this.status, ...change };
    this.#options.changed();
  }
}
