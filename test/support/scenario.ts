import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

export interface ScenarioContext {
  /** For homes and logs. It is kept after a failure. */
  readonly directory: string;
  /** Adds a clean-up, which also runs after a failure or a signal. The last one runs first. */
  defer(cleanUp: () => unknown): void;
  /** Adds a report that is printed after a failure or a signal, before the clean-up. */
  onFailure(report: () => string | Promise<string>): void;
}

/** The main function of a scenario. It ends the process, because other steps may still be waiting after a failure. */
export async function runScenario(name: string, run: (context: ScenarioContext) => Promise<unknown>): Promise<never> {
  const directory = mkdtempSync(join(tmpdir(), `potoroo-${name}-`));
  // Under root, embedded databases and pods run as another user.
  chmodSync(directory, 0o755);
  console.log(`Homes and logs are in ${directory}, which is removed if the scenario passes.`);
  const cleanUps: (() => unknown)[] = [];
  const reports: (() => string | Promise<string>)[] = [];
  const context: ScenarioContext = {
    directory,
    defer: (cleanUp) => cleanUps.unshift(cleanUp),
    onFailure: (report) => reports.push(report),
  };
  const interrupted = new Promise<never>((_, reject) => {
    for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => reject(new Error(`stopped by ${signal}`)));
  });
  let hasFailed = false;
  const attempt = async (work: () => unknown): Promise<void> => {
    try {
      await work();
    } catch (error) {
      hasFailed = true;
      console.error(error);
    }
  };

  await attempt(() => Promise.race([run(context), interrupted]));
  if (hasFailed) for (const report of reports) await attempt(async () => console.error(await report()));
  for (const cleanUp of cleanUps) await attempt(cleanUp);
  if (!hasFailed) rmSync(directory, { recursive: true, force: true });
  console.log(hasFailed ? `Failed. The logs are in ${directory}.` : 'Passed.');
  process.exit(hasFailed ? 1 : 0);
}

/** The parts that the command line names, or all if it names none. An unknown name ends the process with code 2. */
export function chooseParts(all: readonly string[], named = process.argv.slice(2)): readonly string[] {
  const unknown = named.find((name) => !all.includes(name));
  if (unknown === undefined) return named.length > 0 ? named : all;
  console.error(`"${unknown}" is not one of ${all.join(', ')}.`);
  process.exit(2);
}
