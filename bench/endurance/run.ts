import { cpus } from 'node:os';
import { homeLayout } from '../../actors/home-layout.ts';
import { EthereumBackend } from '../../actors/pocket/gateway/testing/ethereum-backend.ts';
import { temporaryDirectory } from '../../runtime/testing/temporary-directory.ts';
import { until } from '../../test/support/command.ts';
import { recordSamples } from '../long-run/sample-file.ts';
import { ProcessTable } from '../support/processes.ts';
import { MixedLoad } from './load.ts';
import { LogWatcher } from './logs.ts';
import { withNetwork } from './network.ts';
import { Probe } from './probe.ts';
import { keepRejoining } from './rejoin.ts';
import type { Sample, Settings, Work } from './sample.ts';
import { Tally } from './tally.ts';

/** The load begins at this height, when every role has a session. */
const FIRST_HEIGHT = 5;

/** Runs the network under load, and records samples until the time is up or `stop` aborts. */
export async function runEndurance(
  settings: Settings,
  file: string,
  stop: AbortController,
  onSample: (sample: Sample) => void,
): Promise<void> {
  const tally = new Tally(stop.signal);
  const deferred: (() => unknown)[] = [];
  const backend = await new EthereumBackend().start({
    directory: temporaryDirectory(),
    defer: (close) => void deferred.push(close),
  });
  const onExit = (detail: string): void => tally.report({ what: 'A node exited', detail });
  try {
    await withNetwork(settings, backend.url, onExit, async (network, layout) => {
      await until('the first blocks', async () => (await network.topHeight()) >= FIRST_HEIGHT);
      const { status } = network;
      const logs = status.nodes.map(({ number, home }) => new LogWatcher(`node ${number}`, homeLayout(home).logs));
      const probes = status.nodes.slice(0, settings.validators).map((node) => new Probe(node));
      const loads = [new MixedLoad(status, layout, backend, tally).run(), keepRejoining(network, logs.at(-1)!, tally)];
      try {
        await recordSamples(file, settings.every, stop.signal, async (atSeconds) => {
          for (const watcher of logs) tally.report(...watcher.read());
          const sample = { settings, at_s: atSeconds, ...(await measure(probes, tally)) };
          if (atSeconds >= settings.seconds) stop.abort();
          onSample(sample);
          return sample;
        });
      } finally {
        stop.abort();
        await Promise.all([...loads, ...probes.map((probe) => probe.close())]);
      }
    });
  } finally {
    await Promise.all(deferred.map((close) => close()));
  }
}

async function measure(probes: readonly Probe[], tally: Tally): Promise<Omit<Sample, 'settings' | 'at_s'>> {
  const table = new ProcessTable();
  const readings = await Promise.all(probes.map((probe) => probe.read(table))).catch((error: unknown) => {
    tally.report({ what: 'A sample failed', detail: `${error}` });
    return [];
  });
  const lowest = new Map<Work, number>();
  for (const { work, problems } of readings) {
    tally.report(...problems);
    for (const [part, value] of work) lowest.set(part, Math.min(value, lowest.get(part) ?? value));
  }
  // A sample that failed keeps the previous totals.
  Object.assign(tally.work, Object.fromEntries(lowest));
  return {
    cpu_s: table.cpuOfTree(process.pid),
    machine_cpu_s: cpus().reduce((sum, { times }) => sum + times.user + times.nice + times.sys, 0) / 1_000,
    work: { ...tally.work },
    validators: readings.map(({ gauges }) => gauges),
    problems: tally.takeProblems(),
  };
}
