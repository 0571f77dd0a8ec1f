/** The children of a batch load in parallel. Then they start in order, are connected, and become ready in order. */
import type { Step } from './events.ts';
import type { Child, Phase } from './state.ts';

type In<P extends Phase['is']> = Child & { phase: Extract<Phase, { is: P }> };

export function spawn({ state, effects }: Step, batch: readonly Child[]): void {
  const causeOf = ({ goal }: Child): string | null => ('cause' in goal ? goal.cause : null);
  const firstCause = batch.map(causeOf).find((cause) => cause !== null) ?? null;
  state.batches++;
  for (const child of batch) {
    effects.push({ type: 'spawn', child, cause: causeOf(child) ?? firstCause });
    child.incarnation++;
    child.phase = { is: 'starting', batch: state.batches, step: 'loading' };
    child.goal = { is: 'run' };
  }
}

/** @param members one scope, which has at most one batch that is `starting` */
export function advanceBatches(s: Step, members: readonly Child[]): void {
  const starting = members.filter((one): one is In<'starting'> => one.phase.is === 'starting');
  if (starting.length > 0) advanceStart(s, starting);
  const readying = members.filter((one): one is In<'readying'> => one.phase.is === 'readying');
  for (const [number, batch] of Map.groupBy(readying, ({ phase }) => phase.batch))
    if (starting[0]?.phase.batch !== number) advanceReadiness(s, batch);
}

function advanceStart({ effects }: Step, batch: readonly In<'starting'>[]): void {
  if (batch.some(({ phase }) => phase.step !== 'loaded' && phase.step !== 'started')) return;
  const next = batch.find(({ phase }) => phase.step === 'loaded');
  if (next) {
    next.phase.step = 'starting';
    effects.push({ type: 'start', child: next });
  } else {
    for (const { phase } of batch) phase.step = 'connecting';
    effects.push({ type: 'connect', children: batch });
  }
}

/** A child on trial runs only once its whole batch is ready, unless its group can back off. */
function advanceReadiness({ effects }: Step, batch: readonly In<'readying'>[]): void {
  const next = batch.find(({ phase }) => phase.step !== 'ready');
  for (const child of batch.filter(({ phase }) => phase.step === 'ready') as Child[]) {
    if (next && child.isOnTrial && child.group.spec.exceeded.action === 'escalate') continue;
    child.phase = { is: 'running' };
    child.isOnTrial = false;
  }
  if (next === undefined || next.phase.step === 'calling') return;
  if (next.pool && next.pool.serving < next.pool.size) {
    next.phase.step = 'filling';
  } else {
    next.phase.step = 'calling';
    effects.push({ type: 'ready', child: next });
  }
}
