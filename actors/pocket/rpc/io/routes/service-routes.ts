import type { FastifyInstance } from 'fastify';
import { getService, listReportCards, listReports, listServices } from '#api/routes/relays/services.ts';
import { keyRangeOf } from '../../core/cursor.ts';
import { pageOf } from '../../core/paging.ts';
import type { Queries } from '../queries/queries.ts';
import { register } from '../register.ts';

/** Routes for services, reports and report cards. */
export function registerServiceRoutes(app: FastifyInstance, queries: Queries): void {
  register(app, getService, async ({ id, height }) => queries.service(id, await queries.resolve(height)));
  register(app, listServices, async (request) => {
    const height = await queries.resolve(request.height);
    return pageOf('services', request, await queries.services(height, keyRangeOf(request)));
  });
  register(app, listReports, async (request) => {
    const height = await queries.resolve(request.height);
    return pageOf('reports', request, await queries.reports(height, request, keyRangeOf(request)));
  });
  register(app, listReportCards, async (request) => {
    const height = await queries.resolve(request.height);
    return pageOf('report_cards', request, await queries.reportCards(height, request, keyRangeOf(request)));
  });
}
