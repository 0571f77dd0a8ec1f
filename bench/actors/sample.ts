/** One sample in a fresh process: `node sample.js LIBRARY WORKLOAD CALLS`. It imports little, to preload nothing. */
import { type Echo, SMALL, WORKLOADS } from './workloads.ts';

/** CPU time of all threads. */
export interface Sample {
  readonly startMs: number;
  readonly callUs: number;
}

const LIBRARIES: Readonly<Record<string, () => Promise<{ start(atOnce: number): Echo | Promise<Echo> }>>> = {
  potoroo: () => import('./potoroo.ts'),
  piscina: () => import('./piscina.ts'),
  comlink: () => import('./comlink.ts'),
};

const [library, workload, calls] = process.argv.slice(2) as [string, string, string];
const { body, atOnce, share } = WORKLOADS[workload]!;
const rounds = Math.ceil((Number(calls) * share) / atOnce);

function cpuUsSince(before: NodeJS.CpuUsage): number {
  const { user, system } = process.cpuUsage(before);
  return user + system;
}

async function cpuUsPerCall(echo: Echo): Promise<number> {
  const before = process.cpuUsage();
  const callers = Array.from({ length: atOnce }, async () => {
    for (let round = 0; round < rounds; round += 1) await echo.call(body);
  });
  await Promise.all(callers);
  return cpuUsSince(before) / (rounds * atOnce);
}

const beforeImport = process.cpuUsage();
const echo = await (await LIBRARIES[library]!()).start(atOnce);
await echo.call(SMALL);
const startMs = cpuUsSince(beforeImport) / 1_000;
// The first pass is the warm-up.
await cpuUsPerCall(echo);
const sample: Sample = { startMs, callUs: await cpuUsPerCall(echo) };
if (JSON.stringify(await echo.call(body)) !== JSON.stringify(body)) throw new Error(`${library} changed the body`);
await echo.stop();
process.stdout.write(`${JSON.stringify(sample)}\n`);
