import { balanceChange, isPayment, partsOf, sum } from './facts.ts';
import type { NodeFacts, Observation, RequestFacts, SubmissionFacts, TransactionFacts, Truth } from './observation.ts';
import { canEndangerQuorum } from './quorum.ts';
import { expect } from './violation.ts';

/** After a flood, a node has this many blocks to recover: 10 s. */
export const RECOVERY_BLOCKS = 20;
/** These have a lane or a reserve, so a full mempool takes them from a sender that has nothing pending. */
const ALWAYS_HAS_ROOM = /^utility\.Message(Send|Pause|Unpause|ReferendumVote|StakeUndelegate)$/;

interface Accepted extends SubmissionFacts {
  readonly height: bigint;
  readonly bytePrice: bigint;
  /** Undefined if its sender asked for no forecast. */
  readonly request: RequestFacts | undefined;
  /** It could endanger the quorum, or may depend on a pending transaction of its sender that could. */
  readonly mayBeHeld: boolean;
}

/** Follows each transaction from its forecast to its block, and checks what the node has promised its sender. */
export class ClientCheck {
  /** By hash. */
  readonly #accepted = new Map<string, Accepted>();

  check(block: Observation, node: NodeFacts, truth: Truth): void {
    const { height } = block;
    const { bytePrice } = node;
    for (const request of node.requests) checkGoal(request, request.forecast.error, 'its dry run', truth);
    for (const [index, submission] of node.submissions.entries()) {
      const request = node.requests.find(({ hash }) => hash === submission.hash);
      const refusal = node.refusals[index] ?? null;
      if (request !== undefined) checkAdmission(request, refusal, truth);
      if (refusal !== null) continue;
      const mayBeHeld = canEndangerQuorum(submission.message, truth) || this.#followsHeld(submission);
      this.#accepted.set(submission.hash, { ...submission, height, bytePrice, request, mayBeHeld });
    }
    for (const committed of block.transactions) {
      const accepted = this.#accepted.get(committed.hash);
      this.#accepted.delete(committed.hash);
      if (accepted?.request === undefined) continue;
      checkGoal(accepted.request, committed.error, 'its block', truth);
      // Only a maximum fee protects against a price of growth that has risen since the dry run.
      if (bytePrice <= accepted.bytePrice) checkCost(accepted.request, committed, block);
    }
    for (const accepted of this.#accepted.values()) {
      checkWaiting(accepted, block, node);
      if (!node.pending.has(accepted.hash)) this.#accepted.delete(accepted.hash);
    }
  }

  #followsHeld({ sender, message }: SubmissionFacts): boolean {
    return !isPayment(message) && [...this.#accepted.values()].some((one) => one.sender === sender && one.mayBeHeld);
  }
}

function nameOf({ message, sender }: SubmissionFacts): string {
  return `the ${message.type.replace('utility.Message', '')} of ${sender}`;
}

function checkGoal(request: RequestFacts, error: string | null, where: string, truth: Truth): void {
  const isExcused = error === 'QUORUM_AT_RISK' && canEndangerQuorum(request.message, truth);
  const isMet = request.intent !== 'goal' || error === null || isExcused;
  expect(isMet, 'goals', () => `${nameOf(request)} got ${error} in ${where}`);
}

function checkAdmission(request: RequestFacts, refusal: string | null, truth: Truth): void {
  const isFull = refusal === 'MEMPOOL_FULL';
  if (!isFull || ALWAYS_HAS_ROOM.test(request.message.type)) checkGoal(request, refusal, 'admission', truth);
  const { isAccepted, error } = request.forecast;
  expect(
    isFull || isAccepted === (refusal === null),
    'forecast',
    () => `${nameOf(request)} got ${refusal ?? 'OK'} in admission, and ${error ?? 'OK'} in its dry run`,
  );
}

/** The sender has no other transaction in the block. */
function checkCost(request: RequestFacts, { message, error }: TransactionFacts, block: Observation): void {
  const { forecast, sender } = request;
  const atMost = (what: string, paid: bigint, shown: bigint): void =>
    expect(paid <= shown, 'forecast', () => `${nameOf(request)} ${what} ${paid} uPOKT, and its dry run said ${shown}`);
  const spent = -balanceChange(block, sender);
  atMost('took', spent, forecast.spent);
  if (error !== null || !isPayment(message)) return;
  const sent = sum(partsOf(message).map((one) => (one.type === 'utility.MessageSend' ? one.amount : 0n)));
  atMost('was charged', spent - sent, forecast.charges);
}

/** `delivery` promises nothing if the sender can no longer pay, or if the node may hold the transaction back. */
function checkWaiting(accepted: Accepted, { height }: Observation, node: NodeFacts): void {
  const isPricedOut = accepted.request?.intent === 'careless' && node.bytePrice > accepted.bytePrice;
  if (isPricedOut || accepted.mayBeHeld) return;
  const describe = (fate: string) => () => `${nameOf(accepted)} was accepted at height ${accepted.height}, and ${fate}`;
  expect(height < accepted.validUntilHeight, 'delivery', describe('expired'));
  expect(node.pending.has(accepted.hash), 'delivery', describe('was dropped'));
  expect(node.twin === null || height - accepted.height < RECOVERY_BLOCKS, 'recovery', describe('still waits'));
}
