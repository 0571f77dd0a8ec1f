/**
 * One sample in a fresh process: `node sample.js LIBRARY WORKLOAD CALLS`. It prints `null` if the library cannot run the
 * workload. It imports little, to preload nothing.
 */
import { type Bytes, type Echo, type Library, SMALL, type Stage, WORKLOADS } from './workloads.ts';

/** Of one call. */
export interface StageTime {
  /** CPU time of all threads. */
  readonly cpuUs: number;
  readonly elapsedUs: number;
}

export interface Sample {
  /** CPU time of all threads. */
  readonly startMs: number;
  readonly stages: readonly StageTime[];
}

const FILLERS_AT_ONCE = 64;

const LIBRARIES: Readonly<Record<string, () => Promise<Library>>> = {
  spawn: () => import('./spawn.ts'),
  supervise: () => import('./supervise.ts'),
  piscina: () => import('./piscina.ts'),
  tinypool: () => import('./tinypool.ts'),
  comlink: () => import('./comlink.ts'),
};

const [name, workloadName, calls] = process.argv.slice(2) as [string, string, string];
const workload = WORKLOADS[workloadName]!;
const isTransfer = workload.large === 'transferred';
let body = workload.body();

function cpuUsSince(before: NodeJS.CpuUsage): number {
  const { user, system } = process.cpuUsage(before);
  return user + system;
}

function atOnceOf({ isFiller }: Stage): number {
  return isFiller ? FILLERS_AT_ONCE : (workload.atOnce ?? 1);
}

async function runStage(echo: Echo, stage: Stage): Promise<StageTime> {
  const atOnce = atOnceOf(stage);
  const rounds = Math.ceil((Number(calls) * stage.share) / atOnce);
  const [before, startNs] = [process.cpuUsage(), process.hrtime.bigint()];
  const callers = Array.from({ length: atOnce }, async () => {
    for (let round = 0; round < rounds; round += 1) {
      const reply = await echo.call(stage.isFiller ? SMALL : body);
      // One buffer goes back and forth, so that no allocation is measured.
      if (isTransfer) body = reply as Bytes;
    }
  });
  await Promise.all(callers);
  const elapsedUs = Number(process.hrtime.bigint() - startNs) / 1_000;
  return { cpuUs: cpuUsSince(before) / (rounds * atOnce), elapsedUs: elapsedUs / (rounds * atOnce) };
}

async function checkEcho(echo: Echo): Promise<void> {
  const { isDeepStrictEqual } = await import('node:util');
  if (!isDeepStrictEqual(await echo.call(body), workload.body())) throw new Error(`${name} changed the body`);
  if (isTransfer && (body as Bytes).bytes.length > 0) throw new Error(`${name} copied the body`);
}

async function takeSample(): Promise<Sample | null> {
  const beforeImport = process.cpuUsage();
  const library = await LIBRARIES[name]!();
  const echo = await (isTransfer
    ? library.startTransfers()
    : library.start(Math.max(...workload.stages.map(atOnceOf))));
  if (echo === undefined) return null;
  await echo.call(isTransfer ? { bytes: new Uint8Array(1) } : SMALL);
  const startMs = cpuUsSince(beforeImport) / 1_000;
  const stages: StageTime[] = [];
  for (const stage of workload.stages) stages.push(await runStage(echo, stage));
  await checkEcho(echo);
  await echo.stop();
  return { startMs, stages };
}

process.stdout.write(`${JSON.stringify(await takeSample())}\n`);
