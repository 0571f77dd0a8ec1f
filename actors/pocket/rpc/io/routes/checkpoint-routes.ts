import type { FastifyInstance } from 'fastify';
import { submitResults } from '#actors/pocket/utility/protocol.ts';
import { getCheckpoint, getCheckpointValidators, submitEvidence } from '#api/routes/checkpoints.ts';
import { joinByteList } from '#chain/encoding/byte-list.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { falseCheckpointTransaction } from '#chain/transactions/transaction.ts';
import { accusedVotes, checkpointJson, missingCheckpoint, validatorsJson } from '../../core/ibc/checkpoints.ts';
import type { Limiter } from '../../core/limiter.ts';
import type { ApiContext } from '../context.ts';
import { register } from '../register.ts';

/** Routes from which a relayer updates another chain's client of this one, and to which it reports a forged header. */
export function registerCheckpointRoutes(app: FastifyInstance, context: ApiContext, gate: Limiter): void {
  const { persistence, checkpointer, utility, networkId, txWindowBlocks } = context;

  register(app, getCheckpoint, async ({ height }) => {
    const { signedHeader } = await gate.run(() => persistence.ask('checkpoint', { height }));
    if (signedHeader !== null) return checkpointJson(signedHeader);
    if (height > 0n) checkpointer.tell('want', { height });
    throw missingCheckpoint(height);
  });
  register(app, getCheckpointValidators, async ({ height }) =>
    validatorsJson(height, (await gate.run(() => persistence.ask('checkpointSet', { height }))).validators),
  );
  register(app, submitEvidence, (request) =>
    gate.run(async () => {
      const votes = accusedVotes(request, networkId);
      const validUntil = (await persistence.ask('tip', {})).height + BigInt(txWindowBlocks);
      const transactions = joinByteList(votes.map((vote) => falseCheckpointTransaction(vote, networkId, validUntil)));
      const results = submitResults(await utility.ask('submit', { transactions }));
      return {
        height: votes[0]!.height,
        results: results.map((result, index) => ({ address: toHex(votes[index]!.address), ...result })),
      };
    }),
  );
}
