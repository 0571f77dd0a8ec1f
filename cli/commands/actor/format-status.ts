import { formatDuration } from '#runtime/logging/duration.ts';
import type { ActorStatus } from '#runtime/supervision/child-spec.ts';
import { formatColumns } from '../../terminal/columns.ts';

const COLUMNS = [
  'actor',
  'group',
  'state',
  'restarts',
  'uptime',
  'last crash',
  'recovery',
  'silent',
  'CPU',
  'heap',
  'external',
];
const TEXT_COLUMNS = ['actor', 'group', 'state', 'last crash'].map((name) => COLUMNS.indexOf(name));

/** A table of actors, one line each, and then their slow handlers. */
export function formatActorList(actors: readonly ActorStatus[]): string[] {
  return [...formatColumns([COLUMNS, ...actors.map(cells)], TEXT_COLUMNS), ...actors.flatMap(describeSlowHandler)];
}

function describeSlowHandler({ name, slow_handler: slow }: ActorStatus): string[] {
  return slow ? [`${name}: the handler ${slow.name} has been waiting for ${formatDuration(slow.waited_ms)}`] : [];
}

function cells(actor: ActorStatus): string[] {
  return [
    actor.name,
    actor.group,
    actor.phase,
    String(actor.restarts),
    formatDuration(actor.uptime_ms),
    actor.lastDeath?.code ?? '-',
    formatDuration(actor.recovery_ms),
    formatDuration(actor.silent_ms),
    formatDuration(actor.cpu_s === null ? null : actor.cpu_s * 1_000),
    formatMegabytes(actor.heap_bytes),
    formatMegabytes(actor.external_bytes),
  ];
}

/** Formats the groups, their actors in start order, and each actor's dependents. */
export function formatActorTree(actors: readonly ActorStatus[]): string[] {
  const groups = Map.groupBy(actors, (actor) => actor.group);
  return [...groups].flatMap(([group, members]) => [
    group,
    ...members.flatMap((actor, index) => branch(actor, index === members.length - 1)),
  ]);
}

function branch(actor: ActorStatus, isLast: boolean): string[] {
  const restarts = actor.restarts === 0 ? '' : `, ${actor.restarts} ${actor.restarts === 1 ? 'restart' : 'restarts'}`;
  const below = isLast ? '   ' : '│  ';
  return [
    `${isLast ? '└─' : '├─'} ${actor.name}: ${actor.phase}${restarts}`,
    ...actor.dependents.map(
      (name, index) => `${below}${index === actor.dependents.length - 1 ? '└─' : '├─'} ${name} restarts with it`,
    ),
  ];
}

export function formatMegabytes(bytes: number | null): string {
  return bytes === null ? '-' : `${(bytes / 1e6).toFixed(bytes < 1e7 ? 1 : 0)} MB`;
}

/** The `--json` form of an actor's status. */
export function toActorJson({ phase, lastDeath, ...actor }: ActorStatus) {
  const death = lastDeath && {
    time: new Date(lastDeath.at_ms).toISOString(),
    code: lastDeath.code,
    message: lastDeath.message,
    self_inflicted: lastDeath.selfInflicted,
    report: lastDeath.report,
  };
  return { ...actor, state: phase, last_death: death };
}
