/** Faults within a commit. They are injected by wrapping the statements of `node:sqlite` on the committing thread. */
import { StatementSync } from 'node:sqlite';
import { mark } from './journal.ts';

/** How the statements of a commit begin. */
const STATEMENTS = {
  begin: /^\s*BEGIN/,
  counter: /^\s*INSERT INTO commits/,
  row: /^\s*INSERT INTO objects/,
  commit: /^\s*COMMIT/,
};

/** After a failed commit, the thread goes on for a moment. Methods that wait for this end within it. */
export const failure = Promise.withResolvers<void>();

const EFFECTS = {
  exit: () => process.exit(1),
  hang: () => sleep(Infinity),
  throw(): never {
    failure.resolve();
    throw new Error('injected I/O error');
  },
  kill: () => process.kill(process.pid, 'SIGKILL'),
  delay: () => sleep(50),
};

export interface Fault {
  readonly effect: keyof typeof EFFECTS;
  readonly when: 'before' | 'after';
  readonly statement: keyof typeof STATEMENTS;
  /** How many such statements succeed first. */
  readonly skips: number;
}

export function listFaults(effect: Fault['effect']): Fault[] {
  return (Object.keys(STATEMENTS) as Fault['statement'][]).flatMap((statement) =>
    (['before', 'after'] as const).map((when) => ({ effect, when, statement, skips: 0 })),
  );
}

export function nameOf({ effect, when, statement }: Fault): string {
  return `${effect} ${when} ${statement}`;
}

const { run } = StatementSync.prototype;

/** The fault occurs once, on this thread. It replaces one that has not occurred yet. */
export function arm(fault: Fault): void {
  let { skips } = fault;
  const fire = (): void => {
    mark(nameOf(fault));
    EFFECTS[fault.effect]();
  };
  StatementSync.prototype.run = function (this: StatementSync, ...parameters: unknown[]) {
    const isDue = STATEMENTS[fault.statement].test(this.sourceSQL) && skips-- === 0;
    if (isDue && fault.when === 'before') fire();
    const result = Reflect.apply(run, this, parameters);
    if (isDue && fault.when === 'after') fire();
    return result;
  };
}

function sleep(durationMs: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, durationMs);
}
