import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { arch, cpus, loadavg, platform, release, tmpdir, totalmem } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { version } from '../../cli/version.ts';
import { LocalNetwork } from '../../test/support/local-network.ts';

/** The repository root, relative to the compiled file. */
export const ROOT = dirname(dirname(dirname(dirname(fileURLToPath(import.meta.url)))));
/** The default directory for results. */
export const RESULTS = join(ROOT, 'bench', 'results');

/** The machine that produced a result. Figures from different machines are not comparable. */
export interface Machine {
  readonly cpu: string;
  readonly cores: number;
  readonly memory_gb: number;
  readonly system: string;
  readonly node: string;
  readonly potoroo: string;
  /** The one-minute load average before the measurement, which shows other activity on the machine. */
  readonly load_before: number;
}

const LOAD_BEFORE = Math.round((loadavg()[0] ?? 0) * 10) / 10;

export function machine(): Machine {
  return {
    cpu: cpus()[0]?.model ?? 'unknown',
    cores: cpus().length,
    memory_gb: Math.round(totalmem() / 2 ** 30),
    system: `${platform()} ${release()} ${arch()}`,
    node: process.version,
    potoroo: version(),
    load_before: LOAD_BEFORE,
  };
}

export function describeMachine({ cores, cpu, memory_gb, system, node, potoroo, load_before }: Machine): string {
  return `${cores} × ${cpu}, ${memory_gb} GB, ${system}, Node ${node}, Potoroo ${potoroo} (load average before: ${load_before})`;
}

/** Runs a measurement on a `potoroo localnet` in a temporary directory, and removes it afterwards. */
export async function withNetwork<T>(
  parameters: readonly string[],
  measure: (network: LocalNetwork) => Promise<T>,
): Promise<T> {
  const directory = mkdtempSync(join(tmpdir(), 'potoroo-bench-'));
  const network = new LocalNetwork(directory, ...parameters);
  try {
    return await measure(network);
  } finally {
    await network.end();
    rmSync(directory, { recursive: true, force: true });
  }
}

/** The final report of `localnet --json`, and its exit code. */
export async function readLocalnetReport(
  network: LocalNetwork,
): Promise<{ code: number; report: Record<string, unknown> }> {
  const code = (await network.exit) ?? 1;
  const line = network.stdout.trim().split('\n').at(-1) ?? '';
  if (line === '') throw new Error(`the local network ended with ${code} and without a report:\n${network.output}`);
  return { code, report: JSON.parse(line) as Record<string, unknown> };
}

export function today(): string {
  return new Date().toISOString().slice(0, 10);
}

/** Writes `<directory>/<name>.json` and `.md`, and prints the text. */
export function writeResult(directory: string, name: string, result: unknown, text: string): void {
  mkdirSync(directory, { recursive: true });
  writeFileSync(join(directory, `${name}.json`), `${JSON.stringify(result, null, 2)}\n`);
  writeFileSync(join(directory, `${name}.md`), text);
  process.stdout.write(text);
}
