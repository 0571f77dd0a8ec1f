import type { FastifyInstance } from 'fastify';
import { getTransfer, listTransfers, listVoucherChanges } from '#api/routes/ibc-transfers.ts';
import type { ApiContext } from '../context.ts';
import { transferQueries } from '../queries/ibc-transfers.ts';
import { readVoucherChanges } from '../queries/voucher-changes.ts';
import { register } from '../register.ts';

/** Routes that follow IBC transfers and vouchers through the history. */
export function registerIbcTransferRoutes(app: FastifyInstance, { database }: ApiContext): void {
  const transfers = transferQueries(database);
  register(app, getTransfer, (request) => transfers.get(request));
  register(app, listTransfers, (request) => transfers.list(request));
  register(app, listVoucherChanges, (request) => readVoucherChanges(database, request));
}
