import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualClock } from '../testing/virtual-clock.ts';
import { SpanRecorder } from './recorder.ts';

const TRACE = '7fffffff00000000000000001234abcd';
const OPTIONS = { sample: Float64Array.of(1), process: 'cafecafe', epochUs: Float64Array.of(1_000_000) };
const ROOT = 'cafecafe1234abcd';

function recorder(options = OPTIONS, prefix = '11111111') {
  const clock = new VirtualClock(0);
  clock.adjust(1_000);
  return { clock, spans: new SpanRecorder('p2p', clock, prefix, options) };
}

test('spans caused by messages are linked, whichever thread handles them', () => {
  const { clock, spans } = recorder();
  clock.moveTo(10);
  const first = spans.begin(TRACE, 'propose', 9_000)!;
  const other = recorder(OPTIONS, '22222222');
  const second = other.spans.begin(first.context, 'stage', 0)!;
  second.end('PARENT_UNKNOWN');
  clock.moveTo(30);
  first.end('');
  spans.note({ trace: TRACE, name: 'height', sinceNs: 5_000_000n, isRoot: true, about: { height: 7 } });
  const [propose, height] = spans.take().spans;
  const [stage] = other.spans.take().spans;
  assert.deepEqual(
    [propose!.parent, propose!.start_us, propose!.end_us, propose!.about.waited_us],
    [ROOT, 1_010_000, 1_030_000, 1_000],
  );
  assert.deepEqual([stage!.parent, stage!.error, stage!.trace], [propose!.id, 'PARENT_UNKNOWN', TRACE]);
  assert.deepEqual([height!.id, height!.parent, height!.start_us], [ROOT, '', 1_005_000]);
  assert.deepEqual(spans.take(), { spans: [], dropped: 0 });
});

test('a change of the sample applies to the next span', () => {
  const sample = Float64Array.of(0);
  const { spans } = recorder({ ...OPTIONS, sample });
  const counts = [0, 1, 0].map((fraction) => {
    sample[0] = fraction;
    spans.begin(TRACE, 'view', 0)?.end('');
    spans.note({ trace: TRACE, name: 'height', sinceNs: 0n });
    return spans.take().spans.length;
  });
  assert.deepEqual(counts, [0, 2, 0]);
});

test('traces are sampled identically everywhere, and never exceed the capacity', () => {
  const { spans } = recorder({ ...OPTIONS, sample: Float64Array.of(0.5) });
  assert.equal(spans.begin('', 'view', 0), undefined);
  assert.equal(spans.begin(`80000001${TRACE.slice(8)}`, 'view', 0), undefined);
  for (let times = 0; times < 10_000; times++) spans.begin(TRACE, 'view', 0)!.end('');
  const { spans: kept, dropped } = spans.take();
  assert.equal(kept.length + dropped, 10_000);
  assert.ok(dropped > 0);
  assert.equal(new Set(kept.map(({ id }) => id)).size, kept.length);
});

test('the times of spans follow a step of the clock, and ignore a small difference from it', () => {
  const { clock, spans } = recorder({ ...OPTIONS, epochUs: Float64Array.of(1_000_000) });
  const times = [1, 86_400_000, -86_400_000].map((stepMs) => {
    const span = spans.begin(TRACE, 'propose', 0)!;
    clock.adjust(stepMs);
    span.end('');
    return spans.take().spans.flatMap(({ start_us, end_us }) => [start_us, end_us]);
  });
  assert.deepEqual(times.flat(), [1_000_000, 1_000_000, 86_401_001_000, 86_401_001_000, 1_001_000, 1_001_000]);
});
