import { join } from 'node:path';
import { ROOT } from '#test/support/pages.ts';
import { buildGo } from '#test/support/programs.ts';

const MODULE = join(ROOT, 'test/scenarios/ibc/go');

/** The arguments of `go build` for each program. */
const PROGRAMS = {
  ics23check: ['./ics23check'],
  chain8: ['-tags', 'v8', './chain'],
  chain10: ['./chain'],
} as const;

/** Returns the program's path. */
export function buildProgram(name: keyof typeof PROGRAMS): string {
  return buildGo(name, MODULE, ...PROGRAMS[name]);
}
