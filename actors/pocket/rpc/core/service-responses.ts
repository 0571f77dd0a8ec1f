import * as z from 'zod';
import { reportCardSchema, reportSchema, serviceSchema } from '../../chain/state/record-schema.ts';
import { hex, integer, paged } from './responses.ts';

export const servicesResponse = z
  .strictObject({ services: z.array(serviceSchema), total_services: z.int(), ...paged })
  .describe('Services, sorted by ID. Extension of V1.');

export const reportsResponse = z
  .strictObject({ reports: z.array(reportSchema), total_reports: z.int(), ...paged })
  .describe('Unsettled reports, in the order in which they are settled. Extension of V1.');

const reportCard = z.strictObject({ servicer: hex('Servicer address.'), ...reportCardSchema.shape });
export const reportCardsResponse = z
  .strictObject({ report_cards: z.array(reportCard), total_report_cards: z.int(), ...paged })
  .describe(
    'Report cards, sorted by servicer and service. A servicer without a card is paid in full. Extension of V1.',
  );

export const fishermanSessionsResponse = z
  .strictObject({
    session_height: integer('First block.'),
    num_session_blocks: integer('Session length in blocks.'),
    sessions: z.array(z.strictObject({ application: hex('Application address.'), service: z.string() })),
    total_sessions: z.int(),
    ...paged,
  })
  .describe('The sessions that a fisherman samples, sorted by application and service. Extension of V1.');

export type ReportCardResponse = z.infer<typeof reportCard>;
