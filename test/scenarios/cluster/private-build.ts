import { cpSync, readdirSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { BUILT } from '#runtime/built.ts';
import { ODD_NAME } from '#runtime/testing/odd-paths.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';

const ROOT = fileURLToPath(new URL('../', BUILT));
const LINKED = ['package.json', 'node_modules', 'wasm', 'dist/page'];

/** A copy of the built product. V8's code cache lies beside the bundles, so no other test can change this one's. */
export class PrivateBuild {
  readonly #root = join(temporaryDirectory(), ODD_NAME);
  readonly script = join(this.#root, 'bin', 'potoroo');

  constructor() {
    const filter = (path: string): boolean => !/(\/compiled|\.map)$/.test(path);
    for (const name of ['bin', 'dist/threads']) {
      cpSync(join(ROOT, name), join(this.#root, name), { recursive: true, filter });
    }
    for (const name of LINKED) symlinkSync(join(ROOT, name), join(this.#root, name));
  }

  /** Replaces one entry point with that of another build, as an upgrade that is under way would. */
  upgrade(entry: string): void {
    const file = join(this.#root, 'dist/threads', `${entry}.js`);
    writeFileSync(file, readFileSync(file, 'utf8').replace(/build \w+/, 'build other'));
  }

  /** The modification time of each complete file of the code cache. */
  readCacheTimes(): Map<string, number> {
    const directory = this.#cacheDirectory;
    const files = readdirSync(directory).filter((file) => file.endsWith(process.arch));
    return new Map(files.map((file) => [file, statSync(join(directory, file)).mtimeMs]));
  }

  removeCache(actor: string): void {
    const files = readdirSync(this.#cacheDirectory).filter((file) => file.startsWith(`${actor}-`));
    for (const file of files) rmSync(join(this.#cacheDirectory, file));
  }

  get #cacheDirectory(): string {
    return join(this.#root, 'dist/threads/compiled');
  }
}
