import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';

/** Runs statements in a process with a heap of its own, and returns what they print. */
function run(statements: string): unknown {
  const program = `import { getHeapStatistics } from 'node:v8';
import { Collector, collectDuringStart, compactAfterStart } from ${JSON.stringify(import.meta.resolve('./collector.ts'))};
import { createRecorderMemory, FlightRecorder, readThreadStats } from ${JSON.stringify(import.meta.resolve('./flight-recorder.ts'))};
import { timers } from ${JSON.stringify(import.meta.resolve('../../timers.ts'))};
const hold = (mb) => { globalThis.held = Array.from({ length: mb }, () => new Array(2 ** 17).fill(0)); };
${statements}`;
  return JSON.parse(String(execFileSync(process.execPath, ['--expose-gc', '--input-type=module', '-e', program])));
}

test('dead buffers do not pile up during a start, and are left to V8 afterwards', () => {
  const areFew = run(`let check;
globalThis.setInterval = (task) => ((check = task), { unref() {} });
globalThis.clearInterval = () => (check = undefined);
function areFew() {
  const before = getHeapStatistics().external_memory;
  for (let step = 0; step < 32; step++) {
    globalThis.held = new Uint8Array(2 ** 19);
    check?.();
  }
  return getHeapStatistics().external_memory - before < 8e6;
}
const stop = collectDuringStart();
console.log(JSON.stringify([areFew(), (stop(), areFew())]));`);
  assert.deepEqual(areFew, [true, false]);
});

test('the garbage of a large start is collected', () => {
  const isSmall = run(`hold(100);
gc();
hold(0);
timers.setTimeout = (task) => (task(), { unref() {} });
compactAfterStart();
console.log(getHeapStatistics().used_heap_size < 32e6);`);
  assert.equal(isSmall, true);
});

test('a process under load is compacted only once it is quiet', () => {
  const areSmall = run(`hold(40);
gc();
hold(0);
const tasks = [];
timers.setTimeout = (task) => (tasks.push(task), { unref() {} });
compactAfterStart();
console.log(JSON.stringify([5e6, 5e6, 5e6, 1e6].map((user) => {
  process.cpuUsage = () => ({ user, system: 0 });
  tasks.shift()();
  return getHeapStatistics().used_heap_size < 32e6;
})));`);
  assert.deepEqual(areSmall, [false, false, false, true]);
});

test('far below its limit, a heap is collected only after it has grown, and at most every two minutes', () => {
  const collections = run(`const memory = createRecorderMemory();
const box = new FlightRecorder(memory, [], 1024);
const collector = new Collector(box, 1024, 0);
console.log(JSON.stringify([[2, 10], [4, null], [60, null], [61, 20], [62, 30], [63, null]].map(([minute, mb]) => {
  if (mb !== null) hold(mb);
  box.recordLiveHeap(0);
  collector.check(minute * 60_000, () => undefined);
  return readThreadStats(memory).liveHeapBytes > 0;
})));`);
  assert.deepEqual(collections, [true, false, false, true, false, true]);
});

test('only a full collection records the live heap', () => {
  const areRecorded = run(`const memory = createRecorderMemory();
const box = new FlightRecorder(memory, [], 1024);
globalThis.collector = new Collector(box, 1024, 0);
const results = [];
for (const collect of [() => gc({ type: 'minor' }), gc, () => gc({ type: 'minor' }), gc]) {
  box.recordLiveHeap(0);
  collect();
  // Finalizers run in a later turn of the event loop.
  for (let turn = 0; turn < 10; turn++) await new Promise(setImmediate);
  results.push(readThreadStats(memory).liveHeapBytes > 0);
}
console.log(JSON.stringify(results));`);
  assert.deepEqual(areRecorded, [false, true, false, true]);
});
