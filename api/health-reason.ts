/** What is wrong, as the actor that notices it reports it. */
export interface HealthCause {
  /** Such as `NO_QUORUM`, or an error code. */
  readonly code: string;
  /** Text for the operator, or empty. No program may depend on its wording. */
  readonly detail: string;
}

/** One problem of a node or a relay role. Readiness and advice depend only on its part and its code. */
export interface HealthReason extends HealthCause {
  /** An actor, a relay role, or a subject such as `clock`. */
  readonly part: string;
}

/** In these parts, and after these codes, the detail continues the phrase, as in `NO_BLOCK_FOR 75 s`. Elsewhere a colon comes first. */
const PHRASE_PARTS: ReadonlySet<string> = new Set(['route', 'standby', 'validator', 'clock', 'transactions']);
const PHRASE_CODES: ReadonlySet<string> = new Set([
  ...['NO_BLOCK_FOR', 'NO_PEERS_FOR', 'TRANSACTIONS_WAITING'],
  ...['RESTARTING', 'RESTING', 'ENDED'],
]);

/** The released form of a reason, as `/v1/health` and `potoroo status` show it. */
export function renderReason({ part, code, detail }: HealthReason): string {
  if (detail === '') return `${part}: ${code}`;
  return `${part}: ${code}${PHRASE_PARTS.has(part) || PHRASE_CODES.has(code) ? '' : ':'} ${detail}`;
}

/** Reads a reason from a node of any release. Text of an unknown form becomes a detail without a part or a code. */
export function parseReason(text: string): HealthReason {
  const [, part = '', code = '', detail = ''] = /^([^\s:]+): ([^\s:]+):?(?: (.*))?$/s.exec(text) ?? ['', '', '', text];
  return { part, code, detail };
}

/** True if one of a node's reasons has this part and this code. Either may be left out. */
export function hasReason(texts: readonly string[], wanted: Partial<Pick<HealthReason, 'part' | 'code'>>): boolean {
  return texts
    .map(parseReason)
    .some(({ part, code }) => part === (wanted.part ?? part) && code === (wanted.code ?? code));
}
