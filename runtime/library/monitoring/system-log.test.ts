import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { pino } from 'pino';
import { defineActor, defineProtocol, type LogFields, type Logger, message, request, supervise } from '../../index.ts';
import { createSystemLog } from './system-log.ts';

const protocol = defineProtocol('worker', { tell: { crash: message() }, ask: { work: request() } });

interface Line {
  readonly level: string;
  readonly fields: LogFields;
  readonly message: string;
}

function collectInto(lines: Line[]): Logger {
  const at = (level: string) => (fields: LogFields, message: string) => lines.push({ level, fields, message });
  return { debug: at('debug'), info: at('info'), warn: at('warn'), error: at('error') };
}

test("a logger gets the lines of an actor's thread and of the supervisor, with the error of a crash", async () => {
  const source = `export default { protocol: ${JSON.stringify(protocol)}, start: ({ log }) => ({
    tell: { crash() { throw Object.assign(new RangeError('too far'), { id: 7 }); } },
    ask: { work() { log.info('hidden'); log.warn({ level: 3, time: 4 }, 'skipped'); } },
  }) };`;
  const lines: Line[] = [];
  const module = `data:text/javascript,${encodeURIComponent(source)}`;
  await using system = await supervise([{ protocol, module }], { logger: collectInto(lines), maxRestarts: 0 });
  await system.peer(protocol).ask('work', {});
  system.peer(protocol).tell('crash', {});
  await assert.rejects(system.failed);

  assert.deepEqual(lines[0], { level: 'warn', fields: { actor: 'worker', level: 3, time: 4 }, message: 'skipped' });
  const deaths = lines.filter(({ message }) => message === 'actor died');
  assert.deepEqual(
    deaths.map(({ level, fields }) => `${level} ${fields.actor}`),
    ['error worker', 'error main'],
  );
  const { err } = deaths[0]!.fields;
  assert.ok(Error.isError(err));
  assert.partialDeepStrictEqual({ ...err, message: err.message }, { message: 'too far', id: 7 });
  assert.match(err.stack!, /^RangeError: too far\n.*crash/);
});

test('pino is a logger, also for an actor on the calling thread', async () => {
  const lines: object[] = [];
  const logger = pino({ level: 'debug' }, { write: (line) => lines.push(JSON.parse(line)) });
  const actor = defineActor({
    protocol,
    start: ({ log }) => ({
      tell: { crash: () => undefined },
      ask: { work: () => log.debug({ err: new TypeError('bad') }, 'retrying') as never },
    }),
  });
  await using system = await supervise([{ protocol, actor }], { logger, logLevel: 'debug' });
  await system.peer(protocol).ask('work', {});
  await system.restartActor(protocol);
  assert.partialDeepStrictEqual(lines, [
    { level: 20, actor: 'worker', err: { type: 'TypeError', message: 'bad' }, msg: 'retrying' },
    { level: 30, actor: 'main', child: 'worker', msg: 'actor is running again' },
  ]);
});

for (const [what, text, count, kept] of [
  ['lines', 'short', 10_005, 10_000],
  ['text', 'a'.repeat(16_000_000), 3, 2],
] as const) {
  test(`beyond the limit of waiting ${what}, lines are dropped and counted`, async () => {
    const lines: Line[] = [];
    const { log } = createSystemLog('error', collectInto(lines));
    for (let line = 0; line < count; line++) log.error(text);
    await nextTurn();
    log.error(text);
    await nextTurn();
    assert.equal(lines.filter(({ message }) => message === text).length, kept + 1);
    assert.equal(lines.find(({ message }) => /dropped/.test(message))?.fields.lines, count - kept);
  });
}

test('supervise refuses a logger that lacks a level', async () => {
  for (const logger of [null, { ...console, debug: undefined }])
    await assert.rejects(supervise([], { logger: logger as never }), {
      code: 'ACTOR_SPEC_INVALID',
      message: /^options\.logger: expected an object with the methods/,
    });
});
