/** Counts the hooked calls in a victim, and kills the process at the one that is armed. */
import fs from 'node:fs';
import { join } from 'node:path';
import { type Call, KILL_HOME, KILL_POINT, POINT_FILES, type Point, type Target } from './point.ts';

export type Any = (...parameters: never[]) => unknown;

export const directory = process.env[KILL_POINT];
export const home = process.env[KILL_HOME] ?? '';
/** The functions before they were hooked. */
export const real = { ...fs };
export const at = (name: keyof typeof POINT_FILES): string => join(directory!, POINT_FILES[name]);

let counted = { id: 0, calls: 0 };

function armed(): Point | undefined {
  try {
    return JSON.parse(real.readFileSync(at('armed'), 'utf8')) as Point;
  } catch {
    return undefined;
  }
}

/** The armed point, if it is at this call. */
function reached(target: Target, call: Call): Point | undefined {
  const point = armed();
  if (point?.target !== target || point.call !== call) return undefined;
  if (counted.id !== point.id) counted = { id: point.id, calls: 0 };
  counted.calls++;
  return counted.calls === point.nth ? point : undefined;
}

function die(point: Point): never {
  real.writeFileSync(at('died'), String(point.id));
  process.kill(process.pid, 'SIGKILL');
  // The signal takes a moment to end the process, so block this thread until then.
  for (;;) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
}

/** @param torn performs a share of the call, from 0 to 1 */
export function pass<T>(target: Target, call: Call, act: () => T, torn: (part: number) => void = act): T {
  const point = reached(target, call);
  if (point === undefined) return act();
  try {
    if (point.moment === 'torn') torn(point.part);
    else if (point.moment === 'after') act();
  } finally {
    // The process also dies if the call failed.
    die(point);
  }
}
