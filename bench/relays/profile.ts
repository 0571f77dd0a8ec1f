import { existsSync, readdirSync, readFileSync } from 'node:fs';
import type { Profiler, Runtime } from 'node:inspector';
import { SourceMap } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** Microseconds of the monotonic clock, which V8's profiles use too. */
export interface Period {
  readonly startUs: number;
  readonly endUs: number;
}

export interface ProfileRow {
  /** A source file, a package or a function of the runtime. */
  readonly source: string;
  readonly percent: number;
}

const sourceMaps = new Map<string, SourceMap | undefined>();

export function nowUs(): number {
  return Number(process.hrtime.bigint() / 1_000n);
}

/** Where all threads of a process were busy during a period, largest share first. @param directory of `--cpu-prof` */
export function summarizeProfiles(directory: string, { startUs, endUs }: Period): ProfileRow[] {
  const counts = new Map<string, number>();
  let total = 0;
  for (const name of readdirSync(directory)) {
    const {
      nodes,
      samples = [],
      timeDeltas = [],
      startTime,
    } = JSON.parse(readFileSync(join(directory, name), 'utf8')) as Profiler.Profile;
    const functionNames = new Map(nodes.map(({ id, callFrame }) => [id, functionNameOf(callFrame)]));
    let timeUs = startTime;
    for (const [i, id] of samples.entries()) {
      timeUs += timeDeltas[i]!;
      const source = functionNames.get(id)!;
      if (timeUs < startUs || timeUs > endUs || source === '(idle)') continue;
      counts.set(source, (counts.get(source) ?? 0) + 1);
      total++;
    }
  }
  return [...counts]
    .sort((a, b) => b[1] - a[1])
    .map(([source, count]) => ({ source, percent: Math.round((count / total) * 1_000) / 10 }));
}

function functionNameOf({ url, functionName, lineNumber, columnNumber }: Runtime.CallFrame): string {
  if (url.startsWith('wasm:')) return 'WebAssembly: signature checks and hashes';
  if (url === '')
    return /^(?:\(|$)/.test(functionName) ? functionName || '(native)' : `native ${functionName.slice(0, 40)}`;
  if (!url.startsWith('file:')) return url;
  const path = fileURLToPath(url);
  const entry = sourceMapOf(path)?.findEntry(lineNumber, columnNumber);
  const source = entry !== undefined && 'originalSource' in entry ? entry.originalSource : path;
  return /.*node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(source)?.[1] ?? source.split('/').slice(-2).join('/');
}

function sourceMapOf(path: string): SourceMap | undefined {
  const file = `${path}.map`;
  return sourceMaps.getOrInsertComputed(path, () =>
    existsSync(file) ? new SourceMap(JSON.parse(readFileSync(file, 'utf8'))) : undefined,
  );
}
