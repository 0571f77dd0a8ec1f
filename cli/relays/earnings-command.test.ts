import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { parse } from 'csv-parse/sync';
import {
  type Earning,
  type Earnings,
  earningsSchema,
  MAX_DAILY_SUMS,
  NO_EARNINGS,
  withSettled,
} from '#actors/pocket/relay/earnings/earnings.ts';
import { homeLayout } from '#config/home-layout.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { runCommand } from '../testing/in-process.ts';

/** As release 1.0.0 stored them. */
const SESSION = {
  servicer: 'bf'.repeat(20),
  application: 'a9'.repeat(20),
  service: '0001',
  session_height: '20',
  relays: 130,
  units: '130',
  target: '',
  probability: 1,
  state: 'paid',
  upokt: '4315',
  settle_height: '41',
  proof_needed: false,
  reason: '',
} as const;
const RELEASED = { settled: { relays: 200, claimed: '8400', paid: '6636', lost: 0 }, sessions: [SESSION] };

const NEWER: Partial<Earning>[] = [
  { time: '2027-01-02T00:00:00.000Z' },
  { time: '2027-01-01T23:59:59.999Z', service: '0021', state: 'lost', fine: '320000000', reason: '=1+1, "late"' },
  { time: '2027-01-02T12:00:00.000Z' },
];
const UPGRADED = NEWER.reduce(
  (earnings: Earnings, fields) => withSettled(earnings, { ...SESSION, fees: '2000', ...fields }, 5_460n, 0),
  earningsSchema.parse(RELEASED),
);

function run(file: object, ...flags: string[]) {
  const { home, relays } = homeLayout(temporaryDirectory());
  mkdirSync(relays);
  writeFileSync(join(home, 'config.json'), '{}');
  writeFileSync(join(relays, 'earnings.json'), JSON.stringify(file));
  return runCommand('servicer', 'earnings', '--home', home, ...flags);
}

test('the file of release 1.0.0 opens whole, and its unknown fees are not shown as zero', async () => {
  assert.deepEqual(JSON.parse((await run(RELEASED, '--json')).stdout), { ...RELEASED, days: [], cards: [] });
  const { stdout } = await run(RELEASED);
  assert.match(stdout, /paid +4315 +- +- +-\n.*\nThe sessions of 70 earlier relays are no longer listed/);
  assert.match(stdout, /No day is recorded yet.\nNot included: 6636 uPOKT of pay for 200 earlier relays/);
});

test('the sums by day and by service show the net result, and how far back they go', async () => {
  assert.deepEqual((await run(UPGRADED, '--by', 'day')).stdout.split('\n'), [
    'day         service  relays  lost   pay  fees      fines         net',
    '2027-01-01  0021        130   130     0  2000  320000000  -320002000',
    '2027-01-02  0001        260     0  8630  4000          0        4630',
    'total                   390   130  8630  6000  320000000  -319997370',
    'Amounts are in uPOKT, and go back to 2027-01-01 (UTC).',
    'Not included: 6636 uPOKT of pay for 200 earlier relays.',
    '',
  ]);
  assert.match(
    (await run(UPGRADED)).stdout,
    /lost +4315 +2000 +320000000 +-320002000 .*\n0001 +260 +0 +8630 +4000 +0 +4630\n/s,
  );
});

test('the CSV has only records, and a reason stays text', async () => {
  const { stdout, stderr } = await run(UPGRADED, '--csv');
  assert.deepEqual(stdout.split('\n'), [
    'day,service,relays,lost,pay,fees,fines,net,unit',
    '2027-01-01,0021,130,130,0,2000,320000000,-320002000,upokt',
    '2027-01-02,0001,260,0,8630,4000,0,4630,upokt',
    '',
  ]);
  assert.match(stderr, /go back to 2027-01-01/);
  const sessions = parse<{ net: string; why: string }>((await run(UPGRADED, '--csv', '--by', 'session')).stdout, {
    columns: true,
  });
  assert.deepEqual(
    sessions.map(({ net }) => net),
    ['', '2315', '-320002000', '2315'],
  );
  assert.equal(sessions[2]!.why, `'=1+1, "late"`);
});

test('the oldest day is dropped whole when the sums reach their limit', () => {
  const days = Array.from({ length: MAX_DAILY_SUMS }, (_, i) => ({
    ...UPGRADED.days[0]!,
    day: i < 3 ? '2026-01-01' : '2026-01-02',
    service: String(i).padStart(4, '0'),
  }));
  const kept = withSettled({ ...NO_EARNINGS, days }, { ...SESSION, ...NEWER[0] }, 0n, 0).days;
  assert.deepEqual([kept.length, kept[0]!.day], [MAX_DAILY_SUMS - 2, '2026-01-02']);
});
