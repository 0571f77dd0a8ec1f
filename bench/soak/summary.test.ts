import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ProcessSample } from '../long-run/process-sample.ts';
import { ZERO_USAGE } from '../support/resource-usage.ts';
import type { NodeSample, Sample } from './sample.ts';
import { summarize } from './summary.ts';

const EVERY_SECONDS = 10;
const STORM = 60;

function sampleOf(name: string, pid: number, ageSeconds: number, change: Partial<ProcessSample> = {}): ProcessSample {
  return { ...ZERO_USAGE, name, pid, age_s: ageSeconds, processes: 1, ...change };
}

function node(change: Partial<NodeSample>): NodeSample {
  const nothing = { crash_reports: 0, dead_letters: 0, logs_mb: 0, database_mb: 0 };
  return { node: 1, state: 'running', pid: 7, height: 0, actor_restarts: 0, ...nothing, ...change };
}

/** `count` samples, each computed from its time. */
function samples(count: number, at: (atSeconds: number, index: number) => Partial<Sample>): Sample[] {
  return Array.from({ length: count }, (_, index) => {
    const atSeconds = index * EVERY_SECONDS;
    return { at_s: atSeconds, processes: [], nodes: [], descendants: 0, stray_servers: 0, ...at(atSeconds, index) };
  });
}

test('a long-lived process is measured after its warm-up', () => {
  const hour = samples(361, (atSeconds) => {
    const rssMb = atSeconds < 1_200 ? atSeconds * 10 : 300 + atSeconds / 360;
    return { processes: [sampleOf('driver', 1, atSeconds, { rss_mb: rssMb, pss_mb: 1, threads: 12 })] };
  });
  const [driver] = summarize(hour, STORM).processes;
  assert.ok(Math.abs(driver!.slope!.slope - 10) < 1e-6, JSON.stringify(driver));
  assert.equal(driver?.lives, 1);
  assert.deepEqual(driver?.counts.threads, { begin: 12, end: 12, most: 12 });
});

test('early growth of the chain and memory spikes caused by chaos do not count as a slope', () => {
  const hour = samples(361, (atSeconds, index) => {
    const rssMb = index % 50 === 40 ? 2_000 + atSeconds : Math.min(500, 300 + atSeconds / 5);
    return { processes: [sampleOf('driver', 1, atSeconds, { rss_mb: rssMb })] };
  });
  const [driver] = summarize(hour, STORM).processes;
  assert.ok(Math.abs(driver!.slope!.slope) < 1e-6, JSON.stringify(driver));
  assert.ok(driver!.memory_mb.most > 2_000);
});

test('process runs are compared at equal uptime: low memory after each start is not a decline, and growth is detected', () => {
  const lifetimeSeconds = 100;
  const hour = (perHourMb: number): Sample[] =>
    samples(361, (atSeconds) => {
      const ageSeconds = atSeconds % lifetimeSeconds;
      const rssMb = 200 + ageSeconds + (perHourMb * atSeconds) / 3_600;
      return {
        processes: [sampleOf('node 1', Math.floor(atSeconds / lifetimeSeconds), ageSeconds, { rss_mb: rssMb })],
      };
    });
  const slope = (perHourMb: number) => summarize(hour(perHourMb), STORM).processes[0]!.slope!;
  assert.ok(Math.abs(slope(0).slope) < 3, JSON.stringify(slope(0)));
  assert.ok(Math.abs(slope(0).slope) < 2 * slope(0).error, JSON.stringify(slope(0)));
  assert.ok(Math.abs(slope(50).slope - slope(0).slope - 50) < 1e-6);
});

test('database memory is the proportional share of each of its processes', () => {
  const few = samples(20, (atSeconds) => ({
    processes: [sampleOf('database 1', 1, 100 + atSeconds, { rss_mb: 500, pss_mb: 40, processes: 12, ports: [1, 2] })],
  }));
  const [database] = summarize(few, STORM).processes;
  assert.equal(database?.memory_mb.end, 40);
  assert.equal(database?.counts.ports.end, 2);
});

test('restarts are summed across the runs of a node, and a restart storm is detected', () => {
  // Two restarts in a minute. Then a new process, whose counter starts again, has a hundred in its last minute.
  const restarts = [0, 1, 1, 2, 2, 2, 3, 3, null, 0, 1, 1, 1, 101];
  const sampleOf = samples(restarts.length, (_atSeconds, index) => ({
    nodes: [node({ actor_restarts: restarts[index]!, pid: index < 8 ? 7 : 8, height: index })],
  }));
  const summary = summarize(sampleOf, STORM);
  assert.equal(summary.restarts.actors, 3 + 101);
  assert.equal(summary.restarts.nodes, 1);
  assert.equal(summary.restarts.storms, 1);
  assert.equal(summary.restarts.most_in_a_minute, 100);
  assert.equal(summary.nodes[0]?.height.most, 13);
});

test('no samples give an empty summary', () => {
  const summary = summarize([], STORM);
  assert.deepEqual(summary.processes, []);
  assert.equal(summary.restarts.actors, 0);
});
