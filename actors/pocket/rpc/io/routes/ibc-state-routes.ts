import type { FastifyInstance } from 'fastify';
import type * as z from 'zod';
import type { Peer } from '../../../../../runtime/actor/actor.ts';
import { CodedError, hasCode } from '../../../../../runtime/errors.ts';
import { toHex } from '../../../chain/encoding/hex.ts';
import { NATIVE_DENOM } from '../../../chain/ibc/packet.ts';
import type { PersistenceProtocol } from '../../../persistence/protocol.ts';
import { checkpointJson, missingCheckpoint } from '../../core/ibc/checkpoints.ts';
import { type RateLimitsRequest, rateLimitsRequest, rateLimitsResponse } from '../../core/ibc/rate-limits.ts';
import {
  proofsRequest,
  proofsResponse,
  stateRequest,
  stateResponse,
  summaryRequest,
  summaryResponse,
  type TokenBalancesResponse,
  tokenBalancesRequest,
  tokenBalancesResponse,
} from '../../core/ibc/state.ts';
import type { Limiter } from '../../core/limiter.ts';
import type { Queries } from '../queries.ts';
import { about } from './service-routes.ts';

type ProofsResponse = z.infer<typeof proofsResponse>;

/**
 * Routes for the IBC state, its proofs, and the balances of vouchers.
 * @param proofGate limits the proofs of all routes together
 */
export function registerIbcStateRoutes(
  app: FastifyInstance,
  queries: Queries,
  persistence: Peer<PersistenceProtocol>,
  proofGate: Limiter,
): void {
  app.post<{ Body: z.infer<typeof proofsRequest> }>(
    '/v1/ibc/proofs',
    about('ibc', 'Prove the presence or absence of keys in the IBC state.', proofsRequest, proofsResponse),
    ({ body: { keys, height } }) =>
      proofGate.run(() =>
        height === 0n ? proveAtCheckpoint(persistence, keys) : proveKeys(persistence, keys, height),
      ),
  );
  app.post<{ Body: z.infer<typeof stateRequest> }>(
    '/v1/ibc/state',
    about('ibc', 'List raw entries of the latest IBC state.', stateRequest, stateResponse),
    ({ body }) => queries.ibc.entries(body),
  );
  app.post<{ Body: z.infer<typeof summaryRequest> }>(
    '/v1/ibc/summary',
    about('ibc', 'List clients, connections, channels, open packets and escrows.', summaryRequest, summaryResponse),
    ({ body }) => queries.ibc.summary(body.limit),
  );
  app.post<{ Body: RateLimitsRequest }>(
    '/v1/ibc/rate_limits',
    about('ibc', 'List the rate limits of channels, with their current flow.', rateLimitsRequest, rateLimitsResponse),
    ({ body }) => queries.ibc.rateLimits(body),
  );
  app.post<{ Body: z.infer<typeof tokenBalancesRequest> }>(
    '/v1/query/token_balances',
    about('query', "List an account's uPOKT and IBC vouchers.", tokenBalancesRequest, tokenBalancesResponse),
    ({ body }) => listTokenBalances(queries, body),
  );
}

/** @throws CHECKPOINT_NOT_FOUND, PROOF_PRUNED */
async function proveAtCheckpoint(persistence: Peer<PersistenceProtocol>, keys: string[]): Promise<ProofsResponse> {
  const { height, signedHeader } = await persistence.ask('checkpoint', { height: 0n });
  if (signedHeader === null) throw missingCheckpoint(0n);
  try {
    return { ...(await proveKeys(persistence, keys, height)), checkpoint: checkpointJson(signedHeader) };
  } catch (cause) {
    if (!hasCode(cause, 'PROOF_PRUNED')) throw cause;
    const message =
      `The newest complete checkpoint, at height ${height}, is older than the states that this node keeps for proofs. ` +
      'After a restart, retry in a few seconds. If it persists, validators are not signing checkpoints, or ' +
      'database.proof_heights or database.proof_memory_mb is too low.';
    throw new CodedError('PROOF_PRUNED', message, { height }, { cause });
  }
}

async function proveKeys(
  persistence: Peer<PersistenceProtocol>,
  keys: string[],
  height: bigint,
): Promise<ProofsResponse> {
  const { proofs } = await persistence.ask('proveIbc', { height, keys });
  return {
    height,
    proofs: proofs.map(({ value, proof }, at) => ({
      key: keys[at]!,
      value: value && toHex(value),
      proof: toHex(proof),
    })),
  };
}

async function listTokenBalances(
  queries: Queries,
  { address, height: wanted, cursor, limit }: z.infer<typeof tokenBalancesRequest>,
): Promise<TokenBalancesResponse> {
  const height = await queries.resolve(wanted);
  const found = await queries.ibc.vouchers(address, height, cursor ?? '', limit + 1);
  const balances = found.slice(0, limit);
  const next = found.length > limit && { next_cursor: balances.at(-1)!.denom };
  if (cursor !== undefined) return { height, balances, ...next };
  const amount = String(await queries.balance(address, height));
  return { height, balances: [{ denom: NATIVE_DENOM, path: NATIVE_DENOM, amount }, ...balances], ...next };
}
