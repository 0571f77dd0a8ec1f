// @own-process: a broken guarantee can abort it
/** Runs the table "What restarts an actor" of docs/reference/actors.md, through the public exports. */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { testServer } from '#actors/pocket/persistence/testing/harness.ts';
import { createCertificate } from '#test/support/certificate.ts';
import { readPage } from '#test/support/pages.ts';
import { findProgram } from '#test/support/programs.ts';
import { TIMEOUT_MS } from '../actors/library.ts';
import { FAILURES, type Failure, REQUEST_TIMEOUT_MS, TIMES_MS } from './failures.ts';
import { type Fixture, withSubject } from './fixture.ts';
import { HOLDINGS, type Holding, type Surroundings } from './holdings.ts';
import { JOBS } from './jobs.ts';

const COLUMNS = Object.keys(HOLDINGS) as Holding[];
const HANG = FAILURES.find(({ code }) => code === 'HANDLER_STUCK')!;
const HANG_MS = TIMES_MS[HANG.time];
const QUICKLY = { timeoutMs: REQUEST_TIMEOUT_MS };
const PATIENTLY = { timeoutMs: TIMEOUT_MS };

test('the manual has the table that is tested', () => {
  const section = /^### What restarts an actor\n(.*?)^#/ms.exec(readPage('docs/reference/actors.md'))![1]!;
  const rows = [...section.matchAll(/^\| (.*) \|$/gm)].map(([, row]) => row!.split('|').map((cell) => cell.trim()));
  assert.deepEqual(
    rows.slice(2),
    FAILURES.map(({ name, code, time }) => [name, `\`${code}\``, time]),
  );
  assert.equal(/whether it holds (.*?)\./s.exec(section)![1]!.replace(/\s+or\s+|,\s+/g, '|'), COLUMNS.join('|'));
});

function checkCell({ peer, assertRestart }: Fixture, { name, code, time }: Failure): Promise<void> {
  // A request that has timed out before its turn would be skipped.
  return assertRestart(
    () => peer.ask('fail', { name }, name === HANG.name ? QUICKLY : PATIENTLY),
    code,
    TIMES_MS[time],
  );
}

/** The rows that compute run one at a time. */
async function checkQuickRows(t: TestContext, surroundings: Surroundings): Promise<void> {
  for (const holding of COLUMNS) {
    const rows = FAILURES.filter((row) => row !== HANG && (row.handler !== undefined || holding.includes('server')));
    await withSubject({ ...surroundings, holding }, async (fixture) => {
      for (const row of rows) await t.test(`${row.name}, with ${holding}`, () => checkCell(fixture, row));
    });
  }
}

async function checkSlowJob({ system, peer }: Fixture): Promise<void> {
  const status = () => system.status().at(-1)!;
  await assert.rejects(peer.ask('work', {}, QUICKLY), { code: 'DEADLINE_EXCEEDED' });
  // It is marked at the check that would find a hang. The next check comes three seconds later.
  while (status().restarts === 0 && (status().slowHandler?.waitedMs ?? 0) < HANG_MS + 3_000) await sleep(100);
  assert.equal(status().slowHandler?.name, 'work');
  await peer.ask('release', {}, PATIENTLY);
  assert.deepEqual(await peer.ask('describe', {}, PATIENTLY), { incarnation: 1, hasWorked: true });
  while (status().slowHandler !== undefined) await sleep(10);
}

const skip = findProgram('openssl') === undefined && 'needs openssl';

test('every failure restarts that actor alone', { skip, concurrency: true, timeout: 5 * TIMEOUT_MS }, async (t) => {
  const server = await testServer({ max_connections: '40' });
  t.after(() => server.stop());
  const surroundings = { databaseUrl: server.url, ...createCertificate() };
  const check = (name: string, config: { holding: Holding; job?: string }, run: (fixture: Fixture) => Promise<void>) =>
    t.test(name, () => withSubject({ ...surroundings, ...config }, run));

  await Promise.all([
    t.test('quick failures', { concurrency: false }, (quick) => checkQuickRows(quick, surroundings)),
    ...COLUMNS.map((holding) => check(`${HANG.name}, with ${holding}`, { holding }, (one) => checkCell(one, HANG))),
    check('a deadlock, with nothing else to wait for', { holding: 'nothing' }, ({ peer, assertRestart }) =>
      assertRestart(() => peer.ask('deadlock', {}, QUICKLY), HANG.code, HANG_MS),
    ),
    check('a one-way handler that hangs before other messages', { holding: 'a timer' }, ({ peer, assertRestart }) =>
      assertRestart(() => peer.tell('hang', {}) && peer.ask('describe', {}), HANG.code, HANG_MS),
    ),
    ...Object.keys(JOBS).map((job) => check(`but not a wait for ${job}`, { holding: 'nothing', job }, checkSlowJob)),
  ]);
});
