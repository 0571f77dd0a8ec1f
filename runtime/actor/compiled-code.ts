import { mkdirSync, readFileSync, statSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Script } from 'node:vm';
import { crc32 } from 'node:zlib';
import { writeFileAtomically } from '../util/atomic-write.ts';

/** Size of the CRC-32 that follows the cached code. */
const SUM_BYTES = 4;

/**
 * Runs an actor's bundled script, using V8's code cache from an earlier thread or process. Compiling takes a fifth of a
 * node's start-up time. V8 rejects a cache that was made by another version or with other flags.
 * @param url the script: ASCII text without import(). It can use `require`, `importModule`, `moduleUrl` (its own URL)
 * and `keepCode`, which it calls once the actor has started.
 */
export function runCompiled(url: URL): void {
  const file = fileURLToPath(url);
  const require = createRequire(url);
  const importModule = (specifier: string): Promise<unknown> => import(specifier);
  if (process.sourceMapsEnabled) {
    // Node applies source maps only to files that its own loaders have read.
    Object.assign(globalThis, { importModule, moduleUrl: url.href, keepCode: () => undefined });
    require(file);
    return;
  }
  const kept = join(dirname(file), 'compiled', `${basename(file)}.${process.version}-${process.arch}`);
  const { script, wasCached } = compile(file, kept);
  script.runInThisContext()(require, importModule, url.href, () => {
    // When several nodes start together, only the first one writes the cache.
    const isKept = wasCached ? !script.cachedDataRejected : readKept(kept) !== undefined;
    if (!isKept) keep(kept, script);
  });
}

/** A function of its own, so that no closure keeps the cached code in memory. */
function compile(file: string, kept: string): { script: Script; wasCached: boolean } {
  const cachedData = readKept(kept);
  const script = new Script(
    `(function (require, importModule, moduleUrl, keepCode) {${readFileSync(file, 'latin1')}\n})`,
    {
      filename: file,
      ...(cachedData && { cachedData }),
    },
  );
  return { script, wasCached: cachedData !== undefined };
}

/** Returns the cached code if its checksum matches. V8 would execute corrupt bytes and crash the process. */
function readKept(path: string): Buffer | undefined {
  try {
    const bytes = readFileSync(path);
    const code = bytes.subarray(0, -SUM_BYTES);
    return crc32(code) === bytes.readUInt32BE(code.length) ? code : undefined;
  } catch {
    return undefined;
  }
}

function keep(path: string, script: Script): void {
  const directory = dirname(path);
  try {
    // The owner of the installation could not delete files that root leaves there.
    if (process.getuid !== undefined && process.getuid() !== statSync(dirname(directory)).uid) return;
    mkdirSync(directory, { recursive: true });
    const code = script.createCachedData();
    const sum = Buffer.alloc(SUM_BYTES);
    sum.writeUInt32BE(crc32(code));
    writeFileAtomically(path, Buffer.concat([code, sum]));
  } catch {
    // The cache is optional. On a read-only file system, every start compiles the script.
  }
}
