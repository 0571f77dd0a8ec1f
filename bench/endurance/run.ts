import { cpus } from 'node:os';
import { EthereumBackend } from '#actors/pocket/gateway/testing/ethereum-backend.ts';
import { homeLayout } from '#config/home-layout.ts';
import type { NodeStatus } from '#local-network/files.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { ProcessTable } from '../support/processes.ts';
import { isFaultDespiteCrashes, keepCrashing } from './crashes.ts';
import { LogWatcher } from './logs.ts';
import { withPlainNetwork, withRelayNetwork } from './network.ts';
import { NodeLoad } from './node-load.ts';
import { Probe } from './probe.ts';
import { keepRejoining } from './rejoin.ts';
import { RelayLoad } from './relay-load.ts';
import { progressOf, type Sample, type Settings, type Work } from './sample.ts';
import { recordSamples } from './sample-file.ts';
import { Tally } from './tally.ts';

/** A run ends early once a node has had no block for this long. */
const STALL_SECONDS = 300;

/** Samples `nodes` until the run ends, and then waits for the loads. */
type Watch = (
  nodes: readonly NodeStatus[],
  logs: readonly LogWatcher[],
  loads: readonly Promise<void>[],
) => Promise<void>;

/** Runs the network under load, and records samples until the run is finished or `stop` aborts. */
export function runEndurance(
  settings: Settings,
  file: string,
  stop: AbortController,
  onSample: (sample: Sample) => void,
): Promise<void> {
  const tally = new Tally(stop.signal);
  const watch: Watch = async (nodes, logs, loads) => {
    const probes = nodes.map((node) => new Probe(node));
    let advanced = { blocks: 0, atSeconds: 0 };
    try {
      await recordSamples(file, settings.every, stop.signal, async (atSeconds) => {
        for (const watcher of logs) tally.report(...watcher.read());
        const measured = await measure(probes, tally);
        const problems = tally.takeProblems().filter((one) => !settings.crashes || isFaultDespiteCrashes(one));
        const sample = { settings, at_s: atSeconds, ...measured, problems };
        const { blocks = 0 } = sample.work;
        if (blocks > advanced.blocks) advanced = { blocks, atSeconds };
        if (progressOf(sample) >= 1 || atSeconds - advanced.atSeconds > STALL_SECONDS) stop.abort();
        onSample(sample);
        return sample;
      });
    } finally {
      stop.abort();
      await Promise.all([...loads, ...probes.map((probe) => probe.close())]);
    }
  };
  return (settings.blocks ? runPlain : runMixed)(settings, tally, watch);
}

async function runMixed(settings: Settings, tally: Tally, watch: Watch): Promise<void> {
  const deferred: (() => unknown)[] = [];
  const backend = await new EthereumBackend().start({
    directory: temporaryDirectory(),
    defer: (close) => void deferred.push(close),
  });
  try {
    await withRelayNetwork(settings, backend.url, tally, (network, layout) => {
      const { status } = network;
      const validators = status.nodes.slice(0, settings.validators);
      const logs = status.nodes.map(watchLogs);
      return watch(validators, logs, [
        new NodeLoad(validators, layout, tally).run(),
        new RelayLoad(status, backend, tally).run(),
        keepRejoining(network, logs.at(-1)!, tally),
        ...(settings.crashes ? [keepCrashing(validators, tally)] : []),
      ]);
    });
  } finally {
    await Promise.all(deferred.map((close) => close()));
  }
}

function runPlain(settings: Settings, tally: Tally, watch: Watch): Promise<void> {
  return withPlainNetwork(settings, tally, ({ status: { nodes } }, layout) =>
    watch(nodes, nodes.map(watchLogs), [new NodeLoad(nodes, layout, tally).runWithFixedAccounts()]),
  );
}

function watchLogs({ number, home }: NodeStatus): LogWatcher {
  return new LogWatcher(`node ${number}`, homeLayout(home).logs);
}

async function measure(
  probes: readonly Probe[],
  tally: Tally,
): Promise<Omit<Sample, 'settings' | 'at_s' | 'problems'>> {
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
  };
}
