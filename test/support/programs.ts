import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { cached, digestOf } from './cache.ts';

/** The path of the first of these programs that is on PATH. */
export function findProgram(...names: string[]): string | undefined {
  const directories = (process.env.PATH ?? '').split(delimiter);
  return names.flatMap((name) => directories.map((directory) => join(directory, name))).find(existsSync);
}

export function findChromium(): string | undefined {
  const { CHROMIUM } = process.env;
  if (CHROMIUM) return existsSync(CHROMIUM) ? CHROMIUM : undefined;
  return findProgram('chromium', 'chromium-browser', 'google-chrome', 'google-chrome-stable');
}

/** Builds a Go program into the cache, and returns its path. Debug information and C code would only slow the build. */
export function buildGo(name: string, module: string, ...args: string[]): string {
  const flags = ['-mod=readonly', '-buildvcs=false', '-gcflags=all=-dwarf=false', '-ldflags=-s -w'];
  const directory = cached(`${name}-${digestOf(module)}`, (into) => {
    const env = { ...process.env, CGO_ENABLED: '0' };
    execFileSync('go', ['build', ...flags, '-o', join(into, name), ...args], { cwd: module, env, stdio: 'inherit' });
  });
  return join(directory, name);
}
