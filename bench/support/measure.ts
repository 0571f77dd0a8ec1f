import { mkdirSync, writeFileSync } from 'node:fs';
import { arch, cpus, loadavg, platform, release, totalmem } from 'node:os';
import { join } from 'node:path';
import { buildCommit } from '#runtime/io/process/build-commit.ts';
import { version, versionWithCommit } from '#runtime/io/process/version.ts';

/** The repository root. */
export const ROOT = join(import.meta.dirname, '../..');

/** The machine that produced a result. Figures from different machines are not comparable. */
const MACHINE = {
  cpu: cpus()[0]?.model ?? 'unknown',
  cores: cpus().length,
  memory_gb: Math.round(totalmem() / 2 ** 30),
  system: `${platform()} ${release()} ${arch()}`,
  node: process.version,
  potoroo: version(),
  commit: buildCommit(),
  /** The one-minute load average before the measurement, which shows other activity on the machine. */
  load_before: Math.round((loadavg()[0] ?? 0) * 10) / 10,
};

export function describeMachine(): string {
  const { cores, cpu, memory_gb, system, node, load_before } = MACHINE;
  return `${cores} × ${cpu}, ${memory_gb} GB, ${system}, Node ${node}, Potoroo ${versionWithCommit()}, load average before: ${load_before}`;
}

export function today(): string {
  return new Date().toISOString().slice(0, 10);
}

/** The JSON text of a result, with its date and machine. */
export function resultJson(result: object): string {
  return `${JSON.stringify({ date: today(), machine: MACHINE, ...result }, null, 2)}\n`;
}

/** Writes `<directory>/<name>.json` and `.md`. */
export function saveResult(directory: string, name: string, result: object, text: string): void {
  mkdirSync(directory, { recursive: true });
  writeFileSync(join(directory, `${name}.json`), resultJson(result));
  writeFileSync(join(directory, `${name}.md`), text);
}

/** Saves a result, and prints its text. */
export function writeResult(directory: string, name: string, result: object, text: string): void {
  saveResult(directory, name, result, text);
  process.stdout.write(text);
}
