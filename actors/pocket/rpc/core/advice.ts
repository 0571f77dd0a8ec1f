/** The suggested fix for a health reason, and where the manual explains it. */
export interface Advice {
  readonly todo: string;
  /** Page and section. */
  readonly page: string;
}

const PAGE = 'docs/operate/troubleshooting.md';

/** Pattern of the reason (`part: CODE …`), fix, and section. The first match applies. */
const ADVICE: readonly (readonly [RegExp, string, string])[] = [
  [/^persistence: 53100/, 'free space on the database disk; the node resumes automatically', 'the-disk-is-full'],
  [/^(database|persistence): /, 'check that PostgreSQL is running and accepts writes', 'the-database-is-away'],
  [/^p2p: NO_PEERS_FOR/, 'check p2p.peers, the firewall, and the clock of this machine', 'no-peers'],
  [/^validators: NO_QUORUM/, 'wait for the other validators, or check the connections to them', 'no-new-blocks'],
  [/^validator: PAUSED/, 'run `potoroo validator unpause` before the validator is unstaked', 'the-validator-is-paused'],
  [
    /^validator: MISSED_BLOCKS/,
    'check the signer, peers, clock and CPU load; pause the validator for a long repair',
    'the-validator-misses-blocks',
  ],
  [
    /^validator: UNSTAKING/,
    'wait until the stake is returned, then run `potoroo validator stake` to validate again',
    'the-validator-is-unstaking',
  ],
  [/^consensus: NO_BLOCK_FOR/, 'check whether other nodes have newer blocks', 'no-new-blocks'],
  [/^consensus: SYNCING/, 'wait until the node has caught up', 'it-is-behind'],
  [
    /^(signer|consensus: CONSENSUS_STARTING)/,
    'run `potoroo signer status` to see why nothing is signed',
    'it-signs-nothing',
  ],
  [/: RESTING/, 'run `potoroo actor report`; the actor restarts automatically', 'a-part-restarts-again-and-again'],
  [
    /: (RESTARTING|STARTING|ENDED)/,
    'wait a few seconds, then run `potoroo actor report`',
    'a-part-restarts-again-and-again',
  ],
  [/./, 'wait a few seconds; the actor is busy or restarting', 'a-part-does-not-answer'],
];

/** Sections that advice leads to: the manual has each. */
export const SECTIONS: readonly string[] = [...new Set([...ADVICE.map(([, , section]) => section), 'it-does-not-run'])];

export function adviceOf(reason: string): Advice {
  const [, todo, section] = ADVICE.find(([pattern]) => pattern.test(reason))!;
  return { todo, page: `${PAGE}#${section}` };
}

/** While it fetches blocks that is no problem, though health names it as a reason not to be ready. */
const SYNCING = 'consensus: SYNCING';

/** Of what health names, that which somebody has to look after. */
export function causesOf(reasons: readonly string[]): string[] {
  const problems = reasons.filter((reason) => reason !== SYNCING);
  return problems.filter((reason) => !isConsequence(reason, problems));
}

/** Whoever mends the cause need not read of what follows from it: without peers there is no quorum, and without one no block. */
function isConsequence(reason: string, reasons: readonly string[]): boolean {
  if (reason.startsWith('consensus: NO_BLOCK_FOR'))
    return reasons.some((one) => one !== reason && !one.startsWith('validator: '));
  return reason === 'validators: NO_QUORUM' && reasons.some((one) => one.startsWith('p2p: '));
}

export const NOT_RUNNING: Advice = {
  todo: 'start it; if it ends again, the last line of its log says why',
  page: `${PAGE}#it-does-not-run`,
};
