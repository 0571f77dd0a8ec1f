import { invariant } from '../errors.ts';
import type { Random } from '../random.ts';
import { SerialQueue } from '../util/serial-queue.ts';
import { type Child, createChild } from './child.ts';
import type { GroupSpec } from './child-spec.ts';

/** The state of one group. Groups share none of it, so a slow stop or start in one delays no other. */
export interface Group {
  readonly spec: GroupSpec;
  readonly children: readonly Child[];
  /** Its starts, stops and reconfigurations. */
  readonly changes: SerialQueue;
  /** Aborts the start or termination that is in progress, which might otherwise wait forever. */
  interrupt: ((reason: Error) => void) | null;
  /** Set during its backoff: cancels the timer that ends it. */
  cancelWake: (() => void) | null;
}

export function createGroup(spec: GroupSpec, random: Random): Group {
  const names = spec.children.map(({ name }) => name);
  const dependents = spec.children.flatMap((child) => child.dependents);
  invariant(
    dependents.every((name) => names.includes(name)),
    `the dependents of group ${spec.name} are its members`,
  );
  const children = spec.children.map((child) => createChild(child, spec, random));
  return { spec, children, changes: new SerialQueue(), interrupt: null, cancelWake: null };
}
