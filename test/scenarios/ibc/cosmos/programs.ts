import { join } from 'node:path';
import { ROOT } from '#test/support/pages.ts';
import { buildGo } from '#test/support/programs.ts';

const MODULE = join(ROOT, 'test/scenarios/ibc/go');

/** A chain has little to do, so optimizing it would cost more than it saves. All programs share the standard library. */
const UNOPTIMIZED = ['-gcflags=all=-dwarf=false -N -l', '-gcflags=std=-dwarf=false'];

/** The arguments of `go build` for each program. */
const PROGRAMS = {
  ics23check: ['./ics23check'],
  chain10: ['-modfile=ibc-go-10.mod', './chain10'],
  chain11: ['./chain11'],
} as const;

/** Returns the program's path. */
export function buildProgram(name: keyof typeof PROGRAMS): string {
  return buildGo(name, MODULE, ...UNOPTIMIZED, ...PROGRAMS[name]);
}
