import { submitResults, utilityProtocol } from '#actors/pocket/utility/protocol.ts';
import { joinByteList } from '#chain/encoding/byte-list.ts';
import { toHex } from '#chain/encoding/hex.ts';
import type { CheckpointVote } from '#chain/ibc/checkpoint-vote.ts';
import { falseCheckpointTransaction } from '#chain/transactions/transaction.ts';
import type { Context } from '#runtime/actor/actor.ts';
import type { CheckpointerStart } from '../config.ts';
import type { CheckpointerProtocol } from '../protocol.ts';
import type { FailureLog } from './failure-log.ts';

/** A false vote is seen only once, so a busy or restarting mempool is retried for a minute. */
const ATTEMPTS = 30;
const RETRY_MS = 2_000;

/** Submits a false vote to the mempool, which gossips it as evidence. @param tip returns the committed height */
export async function submitFalseVote(
  context: Context<CheckpointerProtocol, CheckpointerStart>,
  failures: FailureLog,
  vote: CheckpointVote,
  tip: () => bigint,
): Promise<void> {
  const { clock, log, config } = context;
  const submit = async (): Promise<void> => {
    const transaction = falseCheckpointTransaction(vote, config.networkId, tip() + BigInt(config.txWindowBlocks));
    const reply = await context.peer(utilityProtocol).ask('submit', { transactions: joinByteList([transaction]) });
    const { code, hash, message } = submitResults(reply)[0]!;
    const fields = { validator: toHex(vote.address), height: vote.height, hash, code, answer: message };
    log.warn(fields, 'submitted evidence of a false checkpoint');
  };
  for (let attempt = 0; attempt < ATTEMPTS && !(await failures.attempt('report', submit)); attempt++) {
    await new Promise<void>((resolve) => clock.after(RETRY_MS, resolve));
  }
}
