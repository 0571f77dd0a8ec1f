import * as z from 'zod';
import { reportCardSchema, reportSchema, serviceSchema } from '#chain/state/record-schema.ts';
import { addressField, continued, heightField, hex, lenient, listRequest, serviceField } from '../fields.ts';
import { defineRoute } from '../route.ts';

/** Routes for services, reports and report cards. */

const service = lenient(serviceSchema);
export const serviceRequest = z
  .strictObject({ id: serviceField, height: heightField })
  .meta({ title: 'ServiceRequest' });

export const getService = defineRoute({
  operationId: 'getService',
  method: 'POST',
  path: '/v1/query/service',
  summary: 'Get a service with its prices and difficulty.',
  request: serviceRequest,
  response: service,
});

export const listServices = defineRoute({
  operationId: 'listServices',
  method: 'POST',
  path: '/v1/query/services',
  summary: 'List the services that have an owner or were paid for recently.',
  request: listRequest,
  response: z
    .object({ services: z.array(service), total_services: z.int(), ...continued })
    .describe('Services, sorted by ID. Extension of V1.'),
});

const servicerListRequest = listRequest.extend({ servicer: addressField('Only this servicer.').optional() });

export const listReports = defineRoute({
  operationId: 'listReports',
  method: 'POST',
  path: '/v1/query/reports',
  summary: "List the fishermen's unsettled reports.",
  request: servicerListRequest.extend({ fisherman: addressField('Only this fisherman.').optional() }),
  response: z
    .object({ reports: z.array(lenient(reportSchema)), total_reports: z.int(), ...continued })
    .describe('Unsettled reports, in the order in which they are settled. Extension of V1.'),
});

const reportCard = z
  .object({ servicer: hex('Servicer address.'), ...reportCardSchema.shape })
  .meta({ title: 'ReportCard' });
export type ReportCard = z.infer<typeof reportCard>;

export const listReportCards = defineRoute({
  operationId: 'listReportCards',
  method: 'POST',
  path: '/v1/query/report_cards',
  summary: "List the servicers' report cards.",
  request: servicerListRequest,
  response: z
    .object({ report_cards: z.array(reportCard), total_report_cards: z.int(), ...continued })
    .describe(
      'Report cards, sorted by servicer and service. A servicer without a card is paid in full. Extension of V1.',
    ),
});
