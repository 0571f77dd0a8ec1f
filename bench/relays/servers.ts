import { join } from 'node:path';
import { MALLOC_SETTINGS } from '#nodes/malloc.ts';
import { RunningProcess } from '#test/support/running-command.ts';

const PLAIN = join(import.meta.dirname, 'plain.ts');

export interface Server {
  readonly url: string;
  readonly pid: number;
}

/** The processes of one measurement. */
export class Processes {
  readonly #children: RunningProcess[] = [];

  run(...command: string[]): RunningProcess {
    const env = { ...MALLOC_SETTINGS, ...process.env };
    this.#children.unshift(new RunningProcess(command, { env, stdio: ['ignore', 'pipe', 'inherit'] }));
    return this.#children[0]!;
  }

  /** Starts a backend, or the plain proxy in front of one. */
  async startPlain(...backend: string[]): Promise<Server> {
    const server = this.run(process.execPath, PLAIN, ...backend);
    return { url: (await server.waitForOutput(/^(\S+)\n/))[1]!, pid: server.pid };
  }

  async end(): Promise<void> {
    for (const child of this.#children) await child.end();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.end();
  }
}
