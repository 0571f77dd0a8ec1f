import type { FastifyInstance } from 'fastify';
import type * as z from 'zod';
import type { Peer } from '../../../../../runtime/actor/actor.ts';
import { joinByteList } from '../../../chain/encoding/byte-list.ts';
import { toHex } from '../../../chain/encoding/hex.ts';
import { falseCheckpointTransaction } from '../../../chain/transactions/transaction.ts';
import type { CheckpointerProtocol } from '../../../checkpointer/protocol.ts';
import type { PersistenceProtocol } from '../../../persistence/protocol.ts';
import { submitResults, type UtilityProtocol } from '../../../utility/protocol.ts';
import {
  accusedVotes,
  checkpointJson,
  checkpointRequest,
  checkpointResponse,
  evidenceRequest,
  evidenceResponse,
  missingCheckpoint,
  validatorsJson,
  validatorsRequest,
  validatorsResponse,
} from '../../core/ibc/checkpoints.ts';
import type { Limiter } from '../../core/limiter.ts';
import { errorResponse } from '../../core/responses.ts';

const FAILURES = { 400: errorResponse, 404: errorResponse, 410: errorResponse, 503: errorResponse, 504: errorResponse };

interface CheckpointParts {
  readonly persistence: Peer<PersistenceProtocol>;
  readonly checkpointer: Peer<CheckpointerProtocol>;
  readonly utility: Peer<UtilityProtocol>;
  readonly networkId: string;
  readonly txWindowBlocks: number;
}

function about(summary: string, body: z.ZodType, response: z.ZodType) {
  const schema = {
    tags: ['ibc'],
    summary: `${summary} Extension of V1.`,
    body,
    response: { 200: response, ...FAILURES },
  };
  return { schema };
}

/** Routes from which a relayer updates another chain's client of this one, and to which it reports a forged header. */
export function registerCheckpointRoutes(app: FastifyInstance, parts: CheckpointParts, gate: Limiter): void {
  const { persistence, checkpointer, utility, networkId, txWindowBlocks } = parts;

  app.post<{ Body: z.infer<typeof checkpointRequest> }>(
    '/v1/ibc/checkpoint',
    about(
      'Get the checkpoint of a height: its block as a signed CometBFT header.',
      checkpointRequest,
      checkpointResponse,
    ),
    async ({ body: { height } }) => {
      const { signedHeader } = await gate.run(() => persistence.ask('checkpoint', { height }));
      if (signedHeader !== null) return checkpointJson(signedHeader);
      if (height > 0n) checkpointer.tell('want', { height });
      throw missingCheckpoint(height);
    },
  );
  app.post<{ Body: z.infer<typeof validatorsRequest> }>(
    '/v1/ibc/validators',
    about("Get the validator set of a height in CometBFT's form.", validatorsRequest, validatorsResponse),
    async ({ body: { height } }) =>
      validatorsJson(height, (await gate.run(() => persistence.ask('checkpointSet', { height }))).validators),
  );
  app.post<{ Body: z.infer<typeof evidenceRequest> }>(
    '/v1/ibc/evidence',
    about(
      'Report a false checkpoint, so that its signers are slashed. It needs no key or fee.',
      evidenceRequest,
      evidenceResponse,
    ),
    ({ body }) =>
      gate.run(async () => {
        const votes = accusedVotes(body, networkId);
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
