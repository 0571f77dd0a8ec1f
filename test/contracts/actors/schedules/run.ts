import { setImmediate as nextTurn } from 'node:timers/promises';
import { type ActorSystem, LONG_TIMEOUTS, type Mode, QUIET, supervise } from '../library.ts';
import { eventually, forAll, outcomeOf } from '../rules.ts';
import { actorNamed } from './actor.ts';
import { EXAMPLE_SCHEDULES, schedules } from './arbitraries.ts';
import { Journal, rejectionKind } from './journal.ts';
import { checkHistory, type History } from './model.ts';
import { Participant, protocolOf } from './participant.ts';
import { ACTORS, canHang, parallelOf, type Schedule, type Step } from './schedule.ts';

const HANDLER_TIMEOUT_MS = 50;

async function run(mode: Mode, schedule: Schedule): Promise<History> {
  const journal = new Journal();
  const losses: History['losses'] = [];
  const crashes: History['crashes'] = [];
  const abandoned: string[] = [];
  const noteAbandoned = (error: { code?: string; data: { actors: string[] } }): void => {
    if (error.code !== 'MESSAGES_ABANDONED') throw error;
    abandoned.push(...error.data.actors);
  };
  const main = new Participant('main', journal, { incarnation: 1, peer: (protocol) => system.peer(protocol) });
  const children = ACTORS.map((name) => ({
    protocol: protocolOf(name),
    ...(mode === 'one thread'
      ? { actor: actorNamed(name) }
      : { module: import.meta.resolve(`./actor.ts?name=${name}`) }),
    config: { journal: journal.buffer, parallel: parallelOf(schedule, name, 'normal') },
    dependents: name === 'a' ? schedule.dependents : [],
    handlerTimeoutMs: canHang(name, schedule.steps) ? HANDLER_TIMEOUT_MS : undefined,
    ...LONG_TIMEOUTS,
  }));
  const system: ActorSystem = await supervise(children, {
    ...QUIET,
    // Keeps the backoff short.
    restartPeriodMs: 1,
    on: main.listeners(),
    onCrash: ({ name, error }) => void crashes.push({ name, reason: error.message }),
    onLoss: (loss) => void losses.push(loss),
  });

  async function perform(step: Step): Promise<void> {
    if ('to' in step) return main.send(step);
    const id = main.note(step.command, { to: step.actor });
    const code = await outcomeOf(() => system[step.command](step.actor).catch(noteAbandoned));
    main.note(code === undefined ? 'done' : rejectionKind(code), { id });
  }

  const pending: Promise<void>[] = [];
  try {
    for (const [index, step] of schedule.steps.entries()) {
      pending.push(perform(step));
      if (step.waits) await eventually('to' in step ? 'Room' : 'Stops', `the end of step ${index}`, pending[index]!);
    }
  } finally {
    main.note('system.stop');
    await eventually('Stops', 'the end of system.stop()', system.stop().catch(noteAbandoned));
  }
  const lossesAtStop = [...losses];
  await eventually('Stops', 'the end of every command', Promise.all(pending));
  await nextTurn();
  return { schedule, entries: journal.read(), losses: lossesAtStop, abandoned, crashes };
}

export function checkSchedules(mode: Mode, runs: number, isThorough: boolean): Promise<void> {
  const options = { runs, examples: isThorough ? EXAMPLE_SCHEDULES : [], shrinks: mode === 'one thread' };
  return forAll(schedules(mode, isThorough), options, async (schedule) => checkHistory(await run(mode, schedule)));
}
