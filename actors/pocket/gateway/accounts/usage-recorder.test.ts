import assert from 'node:assert/strict';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { systemClock } from '#runtime/clock.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { until } from '#test/support/command.ts';
import { recordLog } from '#test/support/recorded-log.ts';
import { UsageFiles } from './io/usage-files.ts';
import { UsageRecorder } from './usage-recorder.ts';

function prepare() {
  const directory = temporaryDirectory();
  const files = new UsageFiles(directory);
  const { log, lines } = recordLog();
  /** The recorder is never stopped, as after a crash. */
  const start = (firstDay: string) => {
    let day = firstDay;
    let onTimer: (() => void) | undefined;
    const after = (_delayMs: number, callback: () => void) => {
      onTimer = callback;
      return () => undefined;
    };
    const clock = { ...systemClock, now: () => Date.parse(day), after };
    const recorder = new UsageRecorder({ files, shared: undefined, clock, log });
    const meter = recorder.ledger.meter({ account: 'anonymous', application: '00' });
    recorder.start(() => []);
    /** Spends units, and then saves with the clock at that day. */
    const spend = async (units: number, nextDay = day): Promise<void> => {
      const save = onTimer!;
      meter.add('compute_units', units);
      [day, onTimer] = [nextDay, undefined];
      save();
      await until('the save', () => onTimer !== undefined);
    };
    return { spend, spent: () => [meter.spentUnits('day'), meter.spentUnits('month')] };
  };
  const stored = () =>
    files.read('2000', '3000', assert.fail).map(({ day, accounts }) => [day, accounts[0]!.compute_units]);
  return { directory, lines, start, stored };
}

test('budgets start again with their period, and survive a crash', async () => {
  const { start, stored } = prepare();
  const first = start('2026-01-30');
  await first.spend(5, '2026-01-31');
  await first.spend(2);
  assert.deepEqual(first.spent(), [2, 7]);
  const second = start('2026-01-31');
  assert.deepEqual(second.spent(), [2, 7]);
  await second.spend(1, '2026-02-01');
  assert.deepEqual(second.spent(), [0, 0]);
  await second.spend(4);
  await second.spend(4);
  assert.deepEqual(stored(), [
    ['2026-01-30', 5],
    ['2026-01-31', 3],
    ['2026-02-01', 8],
  ]);
});

for (const [right, wrong] of [
  ['2026-01-15', '2026-01-16'],
  ['2026-01-15', '2026-01-14'],
  ['2026-01-31', '2026-02-01'],
  ['2026-02-01', '2026-01-31'],
] as const) {
  for (const how of ['starts', 'is stepped']) {
    test(`no usage is lost or forgiven if the clock ${how} at ${wrong}, and is corrected to ${right}`, async () => {
      const { start, stored } = prepare();
      const isSameMonth = right.slice(0, 7) === wrong.slice(0, 7);
      await start(wrong).spend(100);
      let gateway = start(right);
      await gateway.spend(5, how === 'starts' ? right : wrong);
      if (how === 'starts') gateway = start(wrong);
      await gateway.spend(20, right);
      await gateway.spend(1);
      assert.deepEqual(gateway.spent(), [6, isSameMonth ? 126 : 6]);
      assert.deepEqual(start(right).spent(), gateway.spent());
      assert.deepEqual(Object.fromEntries(stored()), { [right]: 6, [wrong]: 120 });
    });
  }
}

test('a corrupt file and failing writes are logged, and the usage is written once that is possible', async () => {
  const { directory, lines, start, stored } = prepare();
  writeFileSync(join(directory, '2026-01-30.json'), '{"version":');
  mkdirSync(join(directory, 'day.new'));
  const { spend, spent } = start('2026-01-30');
  await spend(5, '2026-01-31');
  await spend(1, '2026-01-30');
  assert.deepEqual(spent(), [5, 6], 'a day that is not written yet still counts when the clock returns to it');
  await spend(0, '2026-01-31');
  assert.deepEqual(
    lines.map(({ msg }) => String(msg).split(':')[0]),
    ['cannot read a usage file', 'cannot write the usage file', 'cannot read a usage file'],
  );
  rmSync(join(directory, 'day.new'), { recursive: true });
  await spend(1);
  assert.deepEqual(stored(), [
    ['2026-01-30', 5],
    ['2026-01-31', 2],
  ]);
});
