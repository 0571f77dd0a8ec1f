import { setMaxListeners } from 'node:events';
import type { TestNode } from '#actors/pocket/rpc/testing/node.ts';
import { listReaders, type Reader } from './readers.ts';
import type { HeldStatement, StatementGate } from './statement-gate.ts';
import type { Server, World } from './world.ts';

export interface Fault {
  /** The past height to read. */
  readonly past: number;
  /** True if the database fails, so that an answer may say to retry. Otherwise the chain changes. */
  readonly isOutage: boolean;
  /** Only these routes may need a second attempt for an answer. By default, all may. */
  readonly mayRepeat?: RegExp;
  /** Runs once, while all answers are held. */
  inject?(held: readonly HeldStatement[]): Promise<unknown>;
  /** Runs for each held statement in turn. */
  release?(held: HeldStatement): unknown;
}

interface Trial {
  readonly reader: Reader;
  readonly server: Server;
  readonly api: TestNode;
  readonly held: HeldStatement;
  /** True if that is the first statement of the answer. */
  readonly isFirst: boolean;
  readonly answer: Promise<string>;
}

const RETRY_LATER = /^50[34] \{"code":"(DATABASE_UNAVAILABLE|QUERY_TIMEOUT)"\}$/;
/** Only a hash or a page is not found once its block is gone. A height is refused as pruned. */
const SEARCHES = /^\/v1\/query\/(tx|block) |PAGE_NOT_FOUND/;

/**
 * Injects a fault before each statement of each answer. The answer must equal the undisturbed one from before the fault,
 * or that from after it.
 * @returns the number of statements that were held, and a line for each wrong answer
 */
export async function sweep(
  world: World,
  gate: StatementGate,
  fault: Fault,
  signal: AbortSignal,
): Promise<{ held: number; wrong: string[] }> {
  // Every held extension listens to it.
  setMaxListeners(0, signal);
  const all = await listReaders((await world.startApi('primary')).url, fault.past, signal);
  // What an outage or a standby does to an answer depends on its statements, and not on its data.
  const main = all.filter(({ isMain }) => isMain);
  await world.awaitReplay();
  const primary = await holdAll(world, gate, fault.isOutage ? main : all, 'primary');
  const readers = [...new Set(primary.trials.map(({ reader }) => reader))];
  const standby = await holdAll(
    world,
    gate,
    readers.filter(({ isMain }) => isMain),
    'standby',
  );
  const trials = [...primary.trials, ...standby.trials];
  await fault.inject?.(trials.map(({ held }) => held));
  await world.awaitReplay();
  const before = primary.undisturbed;
  const after = fault.isOutage ? before : await readAll(readers, (await world.startApi('primary')).url);

  const wrong = readers.flatMap((reader) => {
    const [was, is] = [before.get(reader)!, after.get(reader)!];
    const problem = findProblem(reader, was, is, standby.undisturbed.get(reader) ?? was);
    return problem === null ? [] : `${reader.name}, undisturbed: ${problem}`;
  });
  const check = ({ reader, server, held }: Trial, text: string): void => {
    const truths = [before.get(reader)!, after.get(reader)!];
    if (truths.includes(text) || (fault.isOutage && RETRY_LATER.test(text))) return;
    wrong.push(`${reader.name}, on the ${server}, before "${held.text.slice(0, 60)}": ${difference(text, truths[0]!)}`);
  };
  for (const trial of trials) {
    await fault.release?.(trial.held);
    // The next client gets the same connection and caches.
    if (fault.isOutage && trial.isFirst) check(trial, await trial.reader.read(trial.api.url));
  }
  for (const trial of trials) check(trial, await trial.answer);
  for (const { reader, held, answer } of trials) {
    // A subscription never begins again. A refusal beside its whole answer is that of a later height.
    if (reader.isSubscription || (fault.mayRepeat?.test(reader.name) ?? true)) continue;
    if (/^[{[]/.test(await answer) && (await held.isRefused()))
      wrong.push(`${reader.name} begins again at "${held.text.slice(0, 60)}"`);
  }
  await world.stopApis();
  return { held: trials.length, wrong: [...new Set(wrong)] };
}

/** The undisturbed answers are the oracle, so they must be plausible themselves. */
function findProblem({ name }: Reader, before: string, after: string, onStandby: string): string | null {
  if (onStandby !== before) return `on the standby ${difference(onStandby, before)}`;
  if (/^(400|5\d\d) /.test(after)) return after;
  if (name.endsWith(' found') && /^404 (?!.*PAGE_NOT_FOUND)/.test(before)) return before;
  return after.startsWith('404') && after !== before && !SEARCHES.test(`${name} ${after}`) ? after : null;
}

async function readAll(readers: readonly Reader[], url: string): Promise<Map<Reader, string>> {
  const answers = new Map<Reader, string>();
  for (const reader of readers) answers.set(reader, await reader.read(url));
  return answers;
}

/**
 * Repeats each request, and holds it one statement later, until it ends undisturbed. Each position has its own API,
 * because two requests for a cached summary would share its statements.
 */
async function holdAll(world: World, gate: StatementGate, readers: readonly Reader[], server: Server) {
  const trials: Trial[] = [];
  const undisturbed = new Map<Reader, string>();
  for (let position = 0; undisturbed.size < readers.length; position++) {
    gate.ignoreEarlierApis();
    const api = await world.startApi(server);
    for (const reader of readers.filter((one) => !undisturbed.has(one))) {
      const answer = reader.read(api.url);
      const held = await gate.hold(position, answer);
      if (held === null) undisturbed.set(reader, await answer);
      else trials.push({ reader, server, api, held, answer, isFirst: position === 0 });
      // Forgets the parameters, or the next answer might wait for this one to read them.
      await api.behaviour.rebound?.('persistence');
    }
  }
  return { trials, undisturbed };
}

function difference(actual: string, expected: string): string {
  const first = [...actual, ''].findIndex((character, index) => character !== expected[index]);
  const around = (text: string): string => text.slice(Math.max(0, first - 30), first + 50);
  return `${around(actual)} instead of ${around(expected)}`;
}
