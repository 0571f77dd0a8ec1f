import type { FastifyInstance } from 'fastify';
import { getIbcSummary, listIbcEntries, listRateLimits, listTokenBalances, proveIbcKeys } from '#api/routes/ibc.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { NATIVE_DENOM, nativePath } from '#chain/ibc/packet.ts';
import { CodedError, hasCode } from '#runtime/errors.ts';
import { checkpointJson, missingCheckpoint } from '../../core/ibc/checkpoints.ts';
import type { Reply } from '../../core/json.ts';
import type { Limiter } from '../../core/limiter.ts';
import type { ApiContext } from '../context.ts';
import { register } from '../register.ts';

type Persistence = ApiContext['persistence'];
type ProofsResponse = Reply<typeof proveIbcKeys>;

/**
 * Routes for the IBC state, its proofs, and the balances of vouchers.
 * @param proofGate limits the proofs of all routes together
 */
export function registerIbcStateRoutes(app: FastifyInstance, context: ApiContext, proofGate: Limiter): void {
  const { queries, persistence, token } = context;
  register(app, proveIbcKeys, ({ keys, height }) =>
    proofGate.run(() => (height === 0n ? proveAtCheckpoint(persistence, keys) : proveKeys(persistence, keys, height))),
  );
  register(app, listIbcEntries, (request) => queries.ibc.entries(request));
  register(app, getIbcSummary, ({ limit }) => queries.ibc.summary(limit));
  register(app, listRateLimits, (request) => queries.ibc.rateLimits(request, token));
  register(app, listTokenBalances, async ({ address, height: wanted, cursor, limit }) => {
    const height = await queries.resolve(wanted);
    const found = await queries.ibc.vouchers(address, height, cursor ?? '', limit + 1);
    const balances = found.slice(0, limit);
    const next = found.length > limit && { next_cursor: balances.at(-1)!.denom };
    if (cursor !== undefined) return { height, balances, ...next };
    const amount = String(await queries.balanceAt(address, height));
    return { height, balances: [{ denom: NATIVE_DENOM, path: nativePath(token), amount }, ...balances], ...next };
  });
}

/** @throws CHECKPOINT_NOT_FOUND, PROOF_PRUNED */
async function proveAtCheckpoint(persistence: Persistence, keys: string[]): Promise<ProofsResponse> {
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

async function proveKeys(persistence: Persistence, keys: string[], height: bigint): Promise<ProofsResponse> {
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
