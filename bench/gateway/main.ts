import { setTimeout as sleep } from 'node:timers/promises';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { type Figures, measureLoad, pickMedian } from '../relays/measure.ts';
import { Processes, type Server } from '../relays/servers.ts';
import { CONCURRENT, LOGS, SEQUENTIAL, UNJOINED } from '../relays/workloads.ts';
import { describeMachine, ROOT, writeResult } from '../support/measure.ts';
import { parseOptions, versionOfCheckout } from '../support/options.ts';
import { ProcessTable } from '../support/processes.ts';
import { pssMb } from '../support/resource-usage.ts';
import { table } from '../support/table.ts';
import { startGateway, startNginx } from './proxies.ts';

const {
  count,
  'warm-up': warmUp,
  rounds,
  baseline,
  out,
} = parseOptions({
  /** Calls per measurement. */
  count: 30_000,
  'warm-up': 40_000,
  rounds: 3,
  /** A built checkout, whose command is measured too. */
  baseline: undefined,
});

const OWN = 'gateway local';
const LOADS = [SEQUENTIAL, CONCURRENT, UNJOINED, LOGS];
/** A process collects the garbage of its start within this time. */
const SETTLE_MS = 15_000;
const CHECKOUTS = { [OWN]: ROOT, ...(baseline && { [`baseline ${versionOfCheckout(baseline)}`]: baseline }) };

const median = (values: number[]): number => values.toSorted((a, b) => a - b)[values.length >> 1]!;

/** The time to the first answer in a new directory and in a used one, and the memory when idle. One runs at a time. */
async function measureStart(processes: Processes, checkout: string, urls: string[]): Promise<number[]> {
  const [first, later]: [number[], number[]] = [[], []];
  let memoryMb = 0;
  for (let turn = 1; turn <= rounds; turn++) {
    const directory = temporaryDirectory();
    for (const times of [first, later]) {
      const { pid, firstAnswerMs, end } = await startGateway(processes, checkout, urls, directory);
      times.push(firstAnswerMs);
      if (turn === rounds && times === later) {
        await sleep(SETTLE_MS);
        memoryMb = [pid, ...new ProcessTable().descendants(pid)].reduce((sum, one) => sum + pssMb(one), 0);
      }
      await end();
    }
  }
  return [median(first), median(later), Math.round(memoryMb)];
}

/** For each load and server. The servers take turns, so a change in the machine's speed affects them all. */
async function measureCalls(servers: Record<string, Server>): Promise<Figures[][]> {
  const runs = LOADS.map(() => Object.keys(servers).map((): Figures[] => []));
  for (let turn = 0; turn <= rounds; turn++) {
    process.stderr.write(turn === 0 ? 'warming up\n' : `round ${turn} of ${rounds}\n`);
    for (const [i, { prepare }] of LOADS.entries()) {
      for (const [j, [name, { url, pid }]] of Object.entries(servers).entries()) {
        const { figures } = await measureLoad(name, prepare(url, turn === 0 ? warmUp : count), { [name]: pid });
        if (turn > 0) runs[i]![j]!.push(figures);
      }
    }
  }
  return runs.map((row) => row.map(pickMedian));
}

/** The first value is this build's. Each other is followed by the first divided by it. */
function withRatios([own, ...others]: number[]): string[] {
  return [String(own), ...others.map((other) => `${other} (${(own! / other).toFixed(2)})`)];
}

await using processes = new Processes();
const urls = [(await processes.startPlain()).url, (await processes.startPlain()).url];
const [starts, servers]: [number[][], Record<string, Server>] = [[], {}];
process.stderr.write('measuring starts\n');
for (const checkout of Object.values(CHECKOUTS)) starts.push(await measureStart(processes, checkout, urls));
for (const [name, checkout] of Object.entries(CHECKOUTS))
  servers[name] = await startGateway(processes, checkout, urls, temporaryDirectory());
servers['plain proxy'] = await processes.startPlain(urls[0]!);
const nginx = await startNginx(processes, urls);
if (nginx === undefined) process.stderr.write('nginx is left out, because it is not installed\n');
const calls = await measureCalls({ ...servers, ...(nginx && { nginx }) });
const tableOf = (title: string, read: (figures: Figures) => number): string =>
  table(
    [title, ...calls[0]!.map(({ name }) => name)],
    LOADS.map(({ name }, i) => [name, ...withRatios(calls[i]!.map(read))]),
  );
const startRows = ['First answer in a new directory, ms', 'First answer after a restart, ms', 'Idle memory (PSS), MB'];
const text = `# gateway local

\`npm run bench -- gateway${baseline === undefined ? '' : ' --baseline CHECKOUT'}\` on ${describeMachine()}

Each figure is the median of ${rounds} rounds. In brackets is that of \`${OWN}\` divided by it. The [method](../gateway/README.md) says what each proxy does.

${tableOf('CPU time per call, µs', ({ cpu_us }) => cpu_us)}
${tableOf('Calls per second', ({ per_second }) => per_second)}
${tableOf('Median latency, ms', ({ p50_ms }) => p50_ms)}
${table(
  ['', ...Object.keys(CHECKOUTS)],
  startRows.map((name, i) => [name, ...withRatios(starts.map((figures) => figures[i]!))]),
)}`;
writeResult(out, 'gateway', { calls, starts }, text);
