import { closeSync, fstatSync, mkdirSync, openSync, readSync, statSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { cachedDataVersionTag } from 'node:v8';
import { Script } from 'node:vm';
import { crc32 } from 'node:zlib';
import { writeFileAtomically } from '../util/atomic-write.ts';

/** Size of the CRC-32 that follows the cached code. */
const SUM_BYTES = 4;

/**
 * Runs a bundled script, using V8's code cache from an earlier thread or process. Compiling takes a fifth of a
 * node's start-up time. V8 rejects a cache that was made by another version or with other flags.
 * @param url the script: ASCII text without import(). It can use `require`, `importModule`, `moduleUrl` (its own URL)
 * and `keepCode`, which it calls once its usual code has run.
 * @param use names a cache of its own, for a script whose uses run different code
 */
export function runCompiled(url: URL, use?: string): void {
  const file = fileURLToPath(url);
  const require = createRequire(url);
  const importModule = (specifier: string): Promise<unknown> => import(specifier);
  if (process.sourceMapsEnabled) {
    // Node applies source maps only to files that its own loaders have read.
    Object.assign(globalThis, { importModule, moduleUrl: url.href, keepCode: () => undefined });
    require(file);
    return;
  }
  const name = use === undefined ? basename(file) : `${basename(file)}.${use}`;
  // Processes with different flags share an installation, and would otherwise overwrite each other's cache.
  const kept = join(dirname(file), 'compiled', `${name}.${cachedDataVersionTag()}.${process.version}-${process.arch}`);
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
  const source = readIntoPages(file, '(function (require, importModule, moduleUrl, keepCode) {', '\n})');
  const script = new Script(source.toString('latin1'), {
    filename: file,
    ...(cachedData && { cachedData }),
  });
  return { script, wasCached: cachedData !== undefined };
}

/**
 * Reads a file, between two ASCII texts. A resizable buffer has pages of its own, which return to the system. The
 * allocator would keep those of an ordinary buffer, and all threads read their megabytes at the same time.
 */
function readIntoPages(path: string, before = '', after = ''): Buffer {
  const descriptor = openSync(path, 'r');
  try {
    const end = before.length + fstatSync(descriptor).size;
    const length = end + after.length;
    const bytes = Buffer.from(new ArrayBuffer(length, { maxByteLength: length }));
    for (let at = bytes.write(before); at < end; ) {
      const count = readSync(descriptor, bytes, at, end - at, null);
      if (count === 0) throw new Error(`${path} was truncated while it was read`);
      at += count;
    }
    bytes.write(after, end);
    return bytes;
  } finally {
    closeSync(descriptor);
  }
}

/** Returns the cached code if its checksum matches. V8 would execute corrupt bytes and crash the process. */
function readKept(path: string): Buffer | undefined {
  try {
    const bytes = readIntoPages(path);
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
