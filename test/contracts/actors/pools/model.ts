/** The histories that the rules allow for a pool. It knows nothing of the library. */
import { holds, type Rule, same } from '../rules.ts';
import type { Entry } from './ledger.ts';
import type { Job } from './worker.ts';

export interface Story extends Job, Entry {
  readonly from: 'main' | 'client';
  readonly outcome: string;
  /** How often the main thread got its event. */
  readonly events: number;
}

export interface History {
  /** In the order in which each sender sent them. */
  readonly stories: readonly Story[];
  readonly parallel: number;
  readonly hasResized: boolean;
  readonly hasRestarted: boolean;
  /** The name of the instance, for each crash. */
  readonly crashes: readonly string[];
  readonly losses: readonly { from: string; to: string; count: number }[];
}

function checkJob(story: Story, { parallel }: History, failedLives: ReadonlySet<number>): void {
  const { starts, finishes, outcome, aborts, via } = story;
  const expect = (rule: Rule, condition: boolean, otherwise: string): void => {
    if (!condition) holds(rule, false, `${JSON.stringify(story)} ${otherwise}`);
  };
  const hasCrashed = starts === 1 && failedLives.has(story.life);
  expect('Losses', starts <= 1, 'ran twice');
  expect('Handlers', story.running <= parallel, 'ran in a busy lane');
  expect('Order', story.events === finishes, 'lost or repeated its event');
  expect('Order', outcome !== 'replied too early', 'has a reply that overtook its event');
  if (outcome === 'replied') expect('Handlers', finishes === 1, 'has a reply without a result');
  else if (outcome === 'accepted') expect('Order', finishes === 1 || hasCrashed, 'was not finished');
  else if (outcome === 'ABORT_ERR') expect('Losses', aborts !== 'never', 'was not cancelled by its sender');
  else if (outcome === 'KERNEL_TRAP') expect('Faults', story.faults === 1, 'got the error of another job');
  else
    expect(
      'Crashes',
      outcome === 'ACTOR_RESTARTED' && hasCrashed && via === 'ask',
      'failed, but no instance that crashed had begun it',
    );
}

function checkKeys({ stories, hasResized }: History): void {
  const latest = new Map<string, Story>();
  const instances = new Map<number, number>();
  for (const story of stories) {
    const { key, from, starts, order, instance, id } = story;
    if (key === undefined || starts === 0) continue;
    const before = latest.get(`${from} ${key}`);
    // Two instances may begin their jobs at the same moment.
    holds(
      'Order',
      before?.instance !== instance || before.order < order,
      `job ${id} overtook job ${before?.id} of its key`,
    );
    holds('Order', hasResized || (instances.get(key) ?? instance) === instance, `key ${key} went to two instances`);
    latest.set(`${from} ${key}`, story);
    instances.set(key, instance);
  }
}

function checkLosses({ stories, losses }: History, from: string, failedLives: ReadonlySet<number>): void {
  const told = stories.filter((story) => story.from === from && story.outcome === 'accepted');
  const lost = told.filter(({ finishes }) => finishes === 0).length;
  const doubtful = told.filter(({ finishes, life }) => finishes === 1 && failedLives.has(life)).length;
  const reports = losses.filter((loss) => loss.from === from && loss.to === 'worker');
  const reported = reports.reduce((sum, { count }) => sum + count, 0);
  holds(
    'Losses',
    reported >= lost && reported <= lost + doubtful,
    `${from} lost ${lost} jobs, and ${reported} were reported`,
  );
}

export function checkHistory(history: History): void {
  const faults = history.stories.filter((story) => story.faults > 0);
  const failedLives = new Set(faults.map(({ life }) => life));
  for (const story of history.stories) checkJob(story, history, failedLives);
  checkKeys(history);
  for (const from of ['main', 'client']) checkLosses(history, from, failedLives);
  same(
    'Faults',
    'the list of crashes',
    history.crashes.toSorted(),
    faults.map(({ instance }) => `worker#${instance}`).sort(),
  );
  if (history.hasResized || history.hasRestarted) return;
  const begun = history.stories.filter(({ starts }) => starts > 0);
  const survivors = begun.filter(({ life }) => !failedLives.has(life));
  const count = (field: 'life' | 'instance'): number => new Set(survivors.map((story) => story[field])).size;
  holds('Faults', count('life') === count('instance'), 'an instance restarted without a fault');
}
