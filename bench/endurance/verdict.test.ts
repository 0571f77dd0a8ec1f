import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '#runtime/random.ts';
import { formatReport } from './markdown.ts';
import { rulesOf } from './rules.ts';
import { type Gauges, KINDS, type Kind, type Sample, WORK } from './sample.ts';
import { judge } from './verdict.ts';

const SETTINGS = { seconds: 3_600, validators: 2, interval: 100, every: 10 };
const NOTHING = Object.fromEntries(Object.keys(KINDS).map((kind) => [kind, {}])) as Gauges;
const ACCOUNTS_PER_SECOND = 50;

/** An hour in which all parts work, and only one value of the second validator changes. */
function hour(kind: Kind, name: string, value: (seconds: number) => number | null | undefined): Sample[] {
  return Array.from({ length: 361 }, (_, index) => {
    const at_s = index * SETTINGS.every;
    const [work, now] = [Object.fromEntries(Object.keys(WORK).map((part) => [part, at_s])), value(at_s)];
    return {
      settings: SETTINGS,
      at_s,
      cpu_s: 1.5 * at_s,
      machine_cpu_s: 1.6 * at_s,
      work: { ...work, accounts: ACCOUNTS_PER_SECOND * at_s },
      validators: [NOTHING, { ...NOTHING, [kind]: now === undefined ? {} : { [name]: now } }],
      problems: [],
    };
  });
}

const faultsOf = (...parameters: Parameters<typeof hour>) => judge(hour(...parameters)).faults;
const perHour = (amount: number, seconds: number): number => (amount * seconds) / 3_600;
const sawtooth = (periodSeconds: number, seconds: number): number => (seconds % periodSeconds) / periodSeconds;

test('a slow leak is a fault, also under noise and a sawtooth that is many times higher', () => {
  const random = seededRandom(1n);
  const { faults, trends } = judge(hour('heap', 'p2p', (s) => 20 + perHour(3, s) + 0.2 * random.fraction()));
  assert.match(faults.join('\n'), /^Live heap, p2p, node 2: rose by (0\.9|1\.0)\d MB, more than 0\.75 MB$/);
  assert.ok(Math.abs(trends[0]!.slope!.slope - 3) < 0.1);
  assert.equal(faultsOf('heap', 'p2p', (s) => 20 + perHour(3, s) + 30 * sawtooth(120, s)).length, 1);
  assert.equal(faultsOf('descriptors', 'node', (s) => 150 + Math.floor(s / 45)).length, 1, 'one for each rejoin');
  assert.equal(faultsOf('block', 'CPU time', (s) => 10 + perHour(30, s)).length, 1);
  assert.equal(faultsOf('files', 'new', (s) => (s < 2_400 ? undefined : s / 1_000)).length, 1, 'it appears late');
});

test('a bounded sawtooth passes, wherever its teeth are cut off', () => {
  for (const period of [45, 120, 170, 290]) {
    for (let phase = 0; phase < period; phase += 7) {
      const faults = faultsOf('tables', 'block', (s) => 10 + 10 * sawtooth(period, s + phase));
      assert.deepEqual(faults, [], `period ${period}, phase ${phase}`);
    }
  }
});

test('a cache passes if it levels off in the first half, and fails if it still fills', () => {
  const cache = (fullSeconds: number) => faultsOf('heap', 'rpc', (s) => 10 + 50 * Math.min(1, s / fullSeconds));
  assert.deepEqual(cache(1_700), []);
  assert.equal(cache(2_400).length, 1);
  assert.deepEqual(
    faultsOf('heap', 'rpc', (s) => 60 - 50 * Math.exp(-s / 300)),
    [],
  );
});

test('a single dip or a busy spell of the machine is no growth', () => {
  assert.deepEqual(
    faultsOf('tables', 'block', (s) => (s === 2_000 ? 1 : 30)),
    [],
  );
  assert.deepEqual(
    faultsOf('block', 'wall time', (s) => (s > 3_200 ? 300 : 100)),
    [],
  );
});

test('slower blocks are no fault while other programs take more CPU time, and the report says so', () => {
  const slowing = hour('block', 'wall time', (s) => (s > 2_900 ? 300 : 100));
  assert.equal(judge(slowing).faults.length, 1);
  const busy = slowing.map((one) => ({ ...one, machine_cpu_s: one.cpu_s + 0.4 * Math.max(0, one.at_s - 2_900) }));
  assert.deepEqual(judge(busy).faults, []);
  assert.match(formatReport(SETTINGS, judge(busy)), /reported but not judged/);
});

test('explained growth is checked against its rate or its limit', () => {
  const growing = (name: string, bytes: number) =>
    faultsOf('heap', name, (s) => 10 + (bytes * ACCOUNTS_PER_SECOND * s) / 1e6);
  assert.deepEqual(growing('persistence', 256), []);
  assert.equal(growing('persistence', 300).length, 1);
  assert.equal(growing('consensus', 256).length, 1, 'the rate is for one actor only');
  assert.deepEqual(
    faultsOf('files', 'write-ahead log', (s) => perHour(190, s)),
    [],
  );
  assert.deepEqual(
    faultsOf('files', 'write-ahead log', () => 250),
    ['Files on disk, write-ahead log, node 2: reached 250.00 MB, above 200.00 MB'],
  );
});

test('an explained step passes at any time, but not twice, and does not excuse a leak of its size', () => {
  const faultsWith = (extra: (seconds: number) => number) =>
    faultsOf('external', 'persistence', (s) => (256 * ACCOUNTS_PER_SECOND * s) / 1e6 + 10 * sawtooth(60, s) + extra(s));
  const stepAt = (atSeconds: number) => (s: number) => (s < atSeconds ? 0 : 6);
  for (let at = 1_700; at < 3_600; at += 70) assert.deepEqual(faultsWith(stepAt(at)), [], `at ${at} s`);
  assert.equal(faultsWith((s) => stepAt(2_200)(s) + stepAt(2_800)(s)).length, 1);
  assert.equal(faultsWith((s) => perHour(18, s)).length, 1);
});

test('a value that was not measured is a fault, unless it only came late', () => {
  assert.deepEqual(
    faultsOf('heap', 'signer', () => null),
    ['Live heap, signer, node 2: not measured'],
  );
  assert.deepEqual(
    faultsOf('heap', 'signer', (s) => (s < 2_000 ? null : 5)),
    [],
  );
});

test('a load that stops and a problem at any time are faults, and the report shows them', () => {
  const problem = { what: 'node 1 restarted p2p', detail: 'out of memory' };
  const samples = hour('heap', 'p2p', (s) => perHour(6, s)).map((sample) => ({
    ...sample,
    work: { ...sample.work, relays: Math.min(sample.at_s, 2_500) },
    problems: sample.at_s === 10 || sample.at_s === 50 ? [problem] : [],
  }));
  const verdict = judge(samples);
  assert.deepEqual(verdict.faults.slice(0, 2), [
    'node 1 restarted p2p (2 ×, first by 10 s): out of memory',
    'No work at the end: Relays',
  ]);
  const report = formatReport(SETTINGS, verdict);
  for (const fault of verdict.faults) assert.ok(report.includes(`- ${fault}\n`));
  assert.match(report, /used 1\.50 cores/);
  assert.match(report, /\| \*\*p2p\*\* \| 2 \| 3\.10 MB → 5\.10 MB \| 0\.75 MB \| 6\.00 MB \| 6\.00 MB ± 0\.00 MB \|/);
});

test('a run that was interrupted after one sample has a report, and does not pass', () => {
  const verdict = judge(hour('heap', 'p2p', () => 1).slice(0, 1));
  assert.equal(verdict.faults.length, rulesOf(SETTINGS).work.length);
  assert.doesNotMatch(formatReport(SETTINGS, verdict), /NaN|undefined/);
});

test('in a run of blocks, memory may rise by 2 % from the third quarter of the blocks to the last', () => {
  const faultsWith = (memory: (blocks: number) => number) => {
    // The machine gets faster, so that quarters of the time differ from those of the blocks.
    const heightAt = (seconds: number) => 100_000 * (seconds / 3_600) ** 2;
    const samples = hour('memory', 'node', (s) => memory(heightAt(s)) + 50 * sawtooth(50, s)).map((one) => ({
      ...one,
      settings: { ...SETTINGS, blocks: 100_000 },
      work: { ...one.work, blocks: heightAt(one.at_s), relays: 0, rejoins: 0 },
    }));
    return judge(samples).faults;
  };
  assert.deepEqual(
    faultsWith((blocks) => 300 + Math.min(blocks, 50_000) / 500),
    [],
  );
  assert.deepEqual(
    faultsWith((blocks) => 300 + blocks / 5_000),
    [],
  );
  assert.match(faultsWith((blocks) => 300 + blocks / 3_000).join(), /^Memory of processes, node, node 2: rose by/);
});

test('with crashes, a thread that each restart leaves is a fault, and the crash reports are not', () => {
  const withCrashes = (kind: Kind, name: string): readonly string[] =>
    judge(
      hour(kind, name, (seconds) => seconds / 8).map((one) => ({ ...one, settings: { ...SETTINGS, crashes: true } })),
    ).faults;
  assert.match(withCrashes('threads', 'node').join(), /^Threads, node, node 2: rose by/);
  assert.deepEqual(withCrashes('files', 'crashes'), []);
});
