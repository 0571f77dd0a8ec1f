/** An answer is true or an error, whatever happens between its statements. See docs/internals/testing.md. */
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { type HeldStatement, StatementGate } from './statement-gate.ts';
import { type Fault, sweep } from './sweep.ts';
import { startWorld } from './world.ts';

/** Pruning removes the first, and the restore removes the second. */
const [EARLY, LATE] = [13, 41];
/** These look up the oldest block, and read from it with further statements. */
const FROM_OLDEST_BLOCK = /^\/v1\/query\/(blocks|balance_changes|validator_performance)\b/;

const gate = new StatementGate();
const world = await startWorld(gate);
after(world.stop);

/** The server sends two rows before it evaluates the expression. */
const afterTwoRows = (expression: string) =>
  `select case when n > 2 then ${expression} end from generate_series(1, 3) n`;
const send = (held: HeldStatement) => held.send();

const FAULTS: Record<string, Fault> = {
  'a statement that fails part-way': {
    past: EARLY,
    isOutage: true,
    release: ({ sql, fail }) => sql.unsafe(afterTwoRows('public.fail()')).catch(fail),
  },
  'a lost connection': {
    past: EARLY,
    isOutage: true,
    async inject(held) {
      for (const sql of new Set(held.map((one) => one.sql)))
        await assert.rejects(sql.unsafe(afterTwoRows('pg_terminate_backend(pg_backend_pid())')));
    },
  },
  'a commit': { past: EARLY, isOutage: false, inject: world.commit, release: send },
  'a pruning pass': { past: EARLY, isOutage: false, mayRepeat: FROM_OLDEST_BLOCK, inject: world.prune, release: send },
  'a snapshot restore': { past: LATE, isOutage: false, inject: world.restore, release: send },
};

test('every answer is whole and true for one height, or says to retry', async (t) => {
  for (const [name, fault] of Object.entries(FAULTS)) {
    await t.test(`after ${name}`, async (step) => {
      const { held, wrong } = await sweep(world, gate, fault, step.signal);
      step.diagnostic(`held ${held} statements`);
      assert.ok(held > 300, 'the gate no longer sees the statements');
      assert.ok(wrong.length === 0, `${wrong.length} wrong answers:\n${wrong.join('\n')}`);
    });
  }
});
