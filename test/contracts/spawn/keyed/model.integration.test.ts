/**
 * A call of a keyed object resolves if and only if its change is saved, whatever fails. SEED and RUNS choose other plans.
 * A seed fixes the faults and the calls, but not how the threads interleave.
 */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { it } from 'node:test';
import { fileURLToPath } from 'node:url';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { PATIENT, spawnKeyed } from './library.ts';
import { nameOf } from './model/faults.ts';
import { type Entry, readJournal } from './model/journal.ts';
import type Ledger from './model/ledger.ts';
import { CODES, checkLedgers, type Ledgers } from './model/oracle.ts';
import { drawPlan, type Life } from './model/plan.ts';

const PROGRAM = fileURLToPath(import.meta.resolve('./model/life-process.ts'));
const FIRST_SEED = Number(process.env.SEED ?? 1);

/** The process awaits every call, so one that never settles makes it exceed the timeout. */
async function live(life: Life, file: string, journal: string): Promise<void> {
  const child = spawn(process.execPath, [PROGRAM, file, JSON.stringify(life)], {
    env: { ...process.env, JOURNAL: journal },
    stdio: ['ignore', 'inherit', 'inherit'],
    timeout: PATIENT.timeoutMs,
  });
  const isKilled = typeof life.ending !== 'string' || life.ending === 'kill during calls';
  const [code, signal] = await once(child, 'exit');
  assert.equal(signal ?? code, isKilled ? 'SIGKILL' : 0, `${JSON.stringify(life)} ended with ${signal ?? code}`);
}

async function readLedgers(file: string, journal: readonly Entry[]): Promise<Ledgers> {
  await using ledgers = await spawnKeyed<Ledger>(import.meta.resolve('./model/ledger.ts'), { ...PATIENT, file });
  const keys = new Set(journal.flatMap((entry) => (entry.is === 'sent' ? [entry.key] : [])));
  return new Map(await Promise.all([...keys].map(async (key) => [key, await ledgers.for(key).list()] as const)));
}

function listMissing(plan: readonly Life[], journal: readonly Entry[]): string[] {
  const events = plan.flatMap(({ disturbances, ending }) => [...disturbances, ending]);
  const names = events.map((event) => (typeof event === 'string' ? event : nameOf(event)));
  const seen = journal.map((entry) =>
    entry.is === 'mark' ? entry.name : entry.is === 'rejected' ? entry.code : entry.is,
  );
  return [...new Set([...names, ...CODES, 'resolved', 'threw', 'resolved after an abort']).difference(new Set(seen))];
}

for (let seed = FIRST_SEED; seed < FIRST_SEED + Number(process.env.RUNS ?? 1); seed++) {
  it(`the saved state of keyed objects equals their resolved calls (SEED=${seed})`, async (t) => {
    const directory = temporaryDirectory();
    const [file, journalPath] = [join(directory, 'ledgers.db'), join(directory, 'journal')];
    const plan = drawPlan(seed);
    writeFileSync(journalPath, '');
    for (const life of plan) await live(life, file, journalPath);
    const journal = readJournal(journalPath);
    const counts = Map.groupBy(journal, ({ is }) => is).entries();
    t.diagnostic([...counts.map(([kind, { length }]) => `${kind}: ${length}`)].join(', '));
    checkLedgers(journal, await readLedgers(file, journal));
    assert.deepEqual(listMissing(plan, journal), []);
  });
}
