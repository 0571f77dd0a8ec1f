import type { ConsensusMessage } from '#chain/consensus/consensus.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { type Evidence, evidenceBetween, type Statement, statementOf } from '#chain/transactions/evidence.ts';
import { emit, report, type State } from '../state.ts';

/**
 * Double-sign detection. Two signatures by one key for the same type, view and step but different blocks are evidence,
 * which is submitted to the ledger as a transaction. A node that sees only one of the two has no evidence, and is not
 * harmed by them either.
 */

/** The most statements kept per validator and height. A view has at most four, so this covers eight rounds. */
const MAX_STATEMENTS = 32;

/** Rule E1. Records what a validator has signed at the last two heights, and reports it if it double-signs. */
export function detectDoubleSign(s: State, message: ConsensusMessage) {
  const statement = statementOf(message);
  if (!statement || statement.height < s.tip.height || statement.height > s.height) return;
  const sender = toHex(message.address);
  const signed = s.statements.get(sender) ?? [];
  s.statements.set(sender, signed);
  const earlier = signed.filter((one) => isSamePosition(one, statement));
  const evidence = earlier
    .map((one) => evidenceBetween(message.address, one, statement))
    .find((one): one is Evidence => one !== null);
  if (evidence) return accuse(s, evidence);
  if (earlier.length > 0) return;
  signed.push(statement);
  const ofHeight = signed.filter(({ height }) => height === statement.height);
  if (ofHeight.length > MAX_STATEMENTS) signed.splice(signed.indexOf(farthest(s, ofHeight)), 1);
}

/** The statement whose round is farthest from the current one. A flood of other rounds cannot evict this round's. */
function farthest({ view }: State, statements: readonly Statement[]): Statement {
  const distance = ({ round }: Statement) => Math.abs(round - view.round);
  return statements.reduce((worst, one) => (distance(one) >= distance(worst) ? one : worst));
}

/** Drops the statements of heights below the tip. */
export function pruneStatements(s: State) {
  for (const [sender, signed] of s.statements) {
    const recent = signed.filter(({ height }) => height >= s.tip.height);
    if (recent.length > 0) s.statements.set(sender, recent);
    else s.statements.delete(sender);
  }
  for (const [sender, height] of s.accused) if (height < s.tip.height) s.accused.delete(sender);
}

/** Reports a validator once per height, because the ledger punishes all offences of a height together. */
function accuse(s: State, evidence: Evidence) {
  const address = toHex(evidence.address);
  const { height, round, step } = evidence.first;
  if (s.accused.get(address) === height) return;
  s.accused.set(address, height);
  report(s, { kind: 'equivocation', address, height, round, step });
  emit(s, { kind: 'evidence', evidence });
}

function isSamePosition(a: Statement, b: Statement): boolean {
  return a.type === b.type && a.height === b.height && a.round === b.round && a.step === b.step;
}
