import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { isLocalNetwork, isLocalOrigin, sendTestFunds, TEST_FUNDS_UPOKT } from '#api/test-funds.ts';
import { fromHex, toHex } from '#chain/encoding/hex.ts';
import { signTransaction } from '#chain/transactions/transaction.ts';
import { homeLayout } from '#config/home-layout.ts';
import { loadKey } from '#keys/keystore.ts';
import { CodedError } from '#runtime/errors.ts';
import { packHex } from '../../core/submit/encoding.ts';
import type { ApiContext } from '../context.ts';
import { JSON_TYPE } from '../error-responses.ts';
import type { Submitter } from '../submitter.ts';

const NONCE_BYTES = 12;
const LOOPBACK = /^(?:(?:::ffff:)?127\.|::1$)/;

/** The route exists only on a local network, and only in a home to which `potoroo localnet` has given the key. */
export function registerTestFundsRoute(app: FastifyInstance, context: ApiContext, submitter: Submitter): void {
  const { home, networkId, queries, txWindowBlocks } = context;
  if (!isLocalNetwork(networkId)) return;
  const { testFundsKey } = homeLayout(home);
  if (!existsSync(testFundsKey)) return;
  const options = { schema: { hide: true, body: sendTestFunds.request }, onRequest: requireOwnPage };
  app.post<{ Body: { address: string } }>(sendTestFunds.path, options, async ({ body }, reply) => {
    const key = await loadKey(testFundsKey);
    const [from, to] = [fromHex(key.address), fromHex(body.address)];
    const { bytes } = signTransaction(
      {
        message: { type: 'utility.MessageSend', from, to, amount: TEST_FUNDS_UPOKT },
        nonce: toHex(randomBytes(NONCE_BYTES)),
        networkId,
        validUntilHeight: (await queries.tip()) + BigInt(Math.ceil(txWindowBlocks / 2)),
      },
      key.seed,
    );
    return reply.type(JSON_TYPE).send(await submitter.submit(packHex([toHex(bytes)])));
  });
}

/** Neither `rpc.cors_origins` nor `rpc.host` opens the route to other sites or machines. @throws ORIGIN_FORBIDDEN */
async function requireOwnPage({ headers: { host, origin }, ip }: FastifyRequest): Promise<void> {
  if (origin === `http://${host}` && isLocalOrigin(origin) && LOOPBACK.test(ip)) return;
  throw new CodedError('ORIGIN_FORBIDDEN', "Only the node's own page gets test funds, on the node's machine.");
}
