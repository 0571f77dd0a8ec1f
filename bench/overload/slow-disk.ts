import { execFileSync } from 'node:child_process';
import { chmodSync, cpSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { silent } from '#actors/pocket/persistence/testing/harness.ts';
import { findBinaries } from '#runtime/io/postgres/embedded/binaries.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { ROOT } from '../support/measure.ts';

/** Delays the flushes of nodes and their databases. It needs Linux and a C compiler. */
export class SlowDisk {
  /** The words that run the command after them on this disk. */
  readonly enter: readonly string[];
  /** For `database.programs`, because the embedded server does not inherit the node's environment. */
  readonly programs: string;
  readonly #switch: string;

  constructor(delayMs: number) {
    const directory = temporaryDirectory();
    // Under root the databases run as another user.
    chmodSync(directory, 0o755);
    const library = join(directory, 'slow-flush.so');
    this.#switch = join(directory, 'is-slow');
    this.enter = ['env', `LD_PRELOAD=${library}`];
    this.programs = join(directory, 'bin');
    const source = join(ROOT, 'bench', 'overload', 'slow-flush.c');
    const constants = [`-DSWITCH=${JSON.stringify(this.#switch)}`, `-DDELAY_MS=${delayMs}`];
    execFileSync('cc', ['-shared', '-fPIC', ...constants, '-o', library, source, '-ldl']);

    const packaged = findBinaries(undefined, directory, silent).directory;
    for (const part of ['bin', 'lib', 'share']) {
      cpSync(join(packaged, part), join(directory, part), { recursive: true, verbatimSymlinks: true });
    }
    const server = join(this.programs, 'postgres');
    renameSync(server, `${server}-real`);
    writeFileSync(server, '#!/bin/sh\nLD_PRELOAD="$(dirname "$0")/../slow-flush.so" exec "$0-real" "$@"\n', {
      mode: 0o755,
    });
  }

  slowDown(): void {
    writeFileSync(this.#switch, '');
  }

  recover(): void {
    rmSync(this.#switch, { force: true });
  }
}
