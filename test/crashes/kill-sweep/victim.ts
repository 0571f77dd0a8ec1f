import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, existsSync, mkdirSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { writeFileAtomically } from '#runtime/util/atomic-write.ts';
import { BIN } from '#test/support/command.ts';
import { KILL_HOME, KILL_POINT, POINT_FILES, type Point } from './point.ts';
import type { VictimFiles } from './power-loss.ts';

const PRELOAD = new URL('./kill-point.ts', import.meta.url).href;
/** Log lines shown if the victim exits unexpectedly. */
const LAST_LINES = 12;

/** The validator that is killed: a `potoroo start` process, restarted in the same home. */
export class Victim {
  readonly files: VictimFiles;
  starts = 0;
  readonly #home: string;
  readonly #log: string;
  #child: ChildProcess | null = null;
  #ended: Promise<string> = Promise.resolve('');

  /** @param control the directory shared with the sweep, which is created here */
  constructor(home: string, log: string, control: string) {
    this.#home = home;
    this.#log = log;
    mkdirSync(control, { recursive: true });
    mkdirSync(dirname(log), { recursive: true });
    this.files = { record: join(home, 'signer', 'record'), journal: join(home, 'consensus', 'journal'), control };
  }

  get runs(): boolean {
    return this.#child !== null;
  }

  /** Makes the disk ignore syncs. */
  lie(): void {
    writeFileSync(join(this.files.control, POINT_FILES.lying), '');
  }

  /** Starts the process, without waiting until it is ready. */
  start(): void {
    this.starts++;
    const log = openSync(this.#log, 'a');
    const environment = {
      ...process.env,
      NODE_OPTIONS: `--import ${PRELOAD}`,
      [KILL_POINT]: this.files.control,
      [KILL_HOME]: this.#home,
    };
    const child = spawn(process.execPath, [BIN, 'start', '--home', this.#home], {
      stdio: ['ignore', log, log, 'ipc'],
      env: environment,
    });
    closeSync(log);
    this.#child = child;
    this.#ended = once(child, 'exit').then(([code, signal]) => {
      this.#child = null;
      return (signal ?? `exit code ${code}`) as string;
    });
  }

  arm(point: Point): void {
    writeFileAtomically(join(this.files.control, POINT_FILES.armed), JSON.stringify(point));
  }

  disarm(): void {
    rmSync(join(this.files.control, POINT_FILES.armed), { force: true });
  }

  /** Resolves when it has died at the point. False on timeout. @throws if it exits for another reason */
  async diesAt(point: Point, limitMs: number): Promise<boolean> {
    const how = await Promise.race([this.#ended, sleep(limitMs, null, { ref: false })]);
    if (how === null) return false;
    const mark = join(this.files.control, POINT_FILES.died);
    const reached = existsSync(mark) && readFileSync(mark, 'utf8') === String(point.id);
    if (how !== 'SIGKILL' || !reached)
      throw new Error(`the victim ended otherwise than it should: ${how}\n${this.lastLogLines()}`);
    this.disarm();
    return true;
  }

  /** Shuts it down gracefully. */
  async stop(): Promise<void> {
    this.#child?.send({ kind: 'stop' }, () => undefined);
    await this.#ended;
  }

  async kill(): Promise<void> {
    this.#child?.kill('SIGKILL');
    await this.#ended;
  }

  lastLogLines(): string {
    return readFileSync(this.#log, 'utf8').trimEnd().split('\n').slice(-LAST_LINES).join('\n');
  }
}
