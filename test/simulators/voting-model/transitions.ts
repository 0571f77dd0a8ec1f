import { STEP_COMMIT, STEP_PRECOMMIT, STEP_PREPARE } from '#chain/consensus/consensus.ts';
import { printAllRuns } from './spin.ts';

/** The transitions of one signer in voting.pml, as lines of text that can be compared with those of the real one. */

const ROUNDS = [0, 1, 2];
const STEP_NAMES = new Map([
  [STEP_PREPARE, 'PREPARE'],
  [STEP_PRECOMMIT, 'PRECOMMIT'],
  [STEP_COMMIT, 'COMMIT'],
]);
/** The model's number of the first of `VOTES`. Lower ones stand for no vote. */
const FIRST_VOTE = 2;

/** A vote, or the QC of such votes. */
export interface Vote {
  readonly round: number;
  readonly step: number;
  readonly block: number;
}

/** In the order of the model's numbers. */
export const VOTES: readonly Vote[] = ROUNDS.flatMap((round) =>
  [...STEP_NAMES.keys()].flatMap((step) => [0, 1].map((block) => ({ round, step, block }))),
);

/** What the model keeps of a signer. */
export interface ModelState {
  readonly last: Vote | null;
  readonly lock: Omit<Vote, 'step'> | null;
}

/** A signer releases a vote. */
export interface Transition {
  readonly before: ModelState;
  readonly qc: Vote | null;
  readonly vote: Vote;
  /** What a restart would find at that moment. */
  readonly record: ModelState;
}

export function formatTransition({ before, qc, vote, record }: Transition): string {
  // The model repeats a vote without a request, so the QC is left out.
  const action = vote === before.last ? 'repeats it' : `votes ${formatVote(vote)} with QC ${formatVote(qc)}`;
  return `after ${formatState(before)}: ${action}, and has recorded ${formatState(record)}`;
}

function formatState({ last, lock }: ModelState): string {
  return `${formatVote(last)} and ${lock ? `a lock on block ${lock.block} from round ${lock.round}` : 'no lock'}`;
}

function formatVote(vote: Vote | null): string {
  return vote ? `(round ${vote.round}, ${STEP_NAMES.get(vote.step)}, block ${vote.block})` : '(none)';
}

/** Every transition that Spin finds in this variant of the model. */
export async function modelTransitions(flags: readonly string[]): Promise<Set<string>> {
  const output = await printAllRuns([...flags, 'ONE_SIGNER']);
  const lines = new Set(output.match(/(?<=^transition ).*/gm));
  return new Set([...lines].map((line) => formatTransition(parseTransition(line))));
}

function parseTransition(line: string): Transition {
  const numbers = line.split(' ').map(Number);
  const at = (index: number): Vote | null =>
    numbers[index]! < FIRST_VOTE ? null : VOTES[numbers[index]! - FIRST_VOTE]!;
  return { before: { last: at(0), lock: at(1) }, qc: at(2), vote: at(3)!, record: { last: at(4), lock: at(5) } };
}
