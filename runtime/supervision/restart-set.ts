import type { Child } from './child.ts';

/**
 * The actors to restart together, in start order: this one, any others that are down, and all their dependents.
 * Actors that they call and that are in backoff are included, because they could not become ready without them.
 * @param children the members of its group
 */
export function restartSet(children: readonly Child[], child: Child): Child[] {
  const down = children.filter(({ phase }) => phase === 'down');
  const names = new Set([child, ...down].map(({ spec }) => spec.name));
  for (const name of names) {
    const member = children.find((other) => other.spec.name === name);
    for (const dependent of member?.spec.dependents ?? []) names.add(dependent);
    for (const { spec, phase } of children) {
      if (phase === 'waiting' && member?.declared.uses.includes(spec.name)) names.add(spec.name);
    }
  }
  return children.filter((one) => names.has(one.spec.name) && (one === child || isRevived(one)));
}

/** An actor that has ended, or whose group is backing off, is not restarted on behalf of another. */
function isRevived({ phase }: Child): boolean {
  return phase !== 'ended' && phase !== 'resting';
}
