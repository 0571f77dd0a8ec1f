/** Decides which hazards the options allow, and which options would allow the rest. */

import { createHash } from 'node:crypto';
import { allowanceFor, normalizeAllowance, withoutAllowed } from '#sdk/client/review/allowance.ts';
import type { Hazard } from '#sdk/client/review/types.ts';
import { MAX_PLACES } from '../../terminal/warnings.ts';
import { type AllowedCode, codeOf } from './options.ts';

/** 80 bits, so that nobody finds a row that can be added without changing them. */
const DIGEST_DIGITS = 20;

export interface PlacedHazard extends Omit<Hazard, 'code'> {
  readonly code: AllowedCode;
  /** Such as `line 7`. Default: the hazard's address, if it has one. */
  readonly place?: string;
  /** True if its subject is on the command line. Only then can a code alone allow it. */
  readonly isTyped?: boolean;
}

/** The hazards that have one problem. Thousands of rows may share it. */
export type Finding = readonly [PlacedHazard, ...PlacedHazard[]];

export function splitByAllowances(
  hazards: readonly PlacedHazard[],
  allow: readonly string[],
): { allowed: Finding[]; open: Finding[] } {
  // A hazard without a subject has no other name than its code.
  const needSubject = new Set<string>(
    hazards.filter((one) => !one.isTyped && allowanceFor(one) !== one.code).map(({ code }) => code),
  );
  const usable = allow.filter((one) => !needSubject.has(one));
  const unnamed = withoutAllowed(hazards, usable);
  const sets = new Set(allow.filter(isSetAllowance).map(normalizeAllowance));
  // The error suggests a set for the hazards that other options leave, but those options may then be kept or dropped.
  const inSets = new Set(
    sets.size === 0
      ? []
      : [...toFindings(hazards), ...toFindings(unnamed)]
          .filter((finding) => sets.has(normalizeAllowance(setAllowanceFor(finding))))
          .flat(),
  );
  const open = new Set(unnamed.filter((one) => !inSets.has(one)));
  return { allowed: toFindings(hazards.filter((one) => !open.has(one))), open: toFindings([...open]) };
}

/** One for each hazard if the message shows them all, else one for exactly this set. */
export function allowancesFor(finding: Finding): string[] {
  const names = [...new Set(finding.map(allowanceFor))];
  return names.length > MAX_PLACES ? [setAllowanceFor(finding)] : names;
}

/** Why the allowances that were given for this code do not cover its finding. Null if that is plain, or none was. */
export function explainMismatch([{ code }]: Finding, allow: readonly string[]): string | null {
  if (allow.includes(code)) return `${code} alone could also allow what you have not seen`;
  const hasSet = allow.some((one) => codeOf(one) === code && isSetAllowance(one));
  return hasSet ? `An allowance for a set of rows ends when one is added, changed or removed` : null;
}

/** The order of the rows and their line numbers do not count, so everyone who has the list gets the same. */
function setAllowanceFor(finding: Finding): string {
  const names = [...new Set(finding.map((one) => normalizeAllowance(allowanceFor(one))))].sort();
  const digest = createHash('sha256').update(names.join('\n')).digest('hex');
  return `${finding[0].code}:set-of-${names.length}:${digest.slice(0, DIGEST_DIGITS)}`;
}

function isSetAllowance(allowance: string): boolean {
  return /^\w+:set-of-\d+:/i.test(allowance);
}

function toFindings(hazards: readonly PlacedHazard[]): Finding[] {
  const byProblem = new Map<string, [PlacedHazard, ...PlacedHazard[]]>();
  for (const hazard of hazards) {
    const same = byProblem.get(hazard.problem);
    if (same === undefined) byProblem.set(hazard.problem, [hazard]);
    else same.push(hazard);
  }
  return [...byProblem.values()];
}
