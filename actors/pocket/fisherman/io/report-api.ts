import * as z from 'zod';
import { reportSchema } from '../../chain/state/record-schema.ts';
import type { NodeApi } from '../../node-api/node-api.ts';

/** The node's limit for one request. */
const PAGE = 1_000;

const assignmentsSchema = z.object({
  sessions: z.array(z.object({ application: z.string().regex(/^[0-9a-f]{40}$/), service: z.string().length(4) })),
  total_pages: z.int(),
});
const reportsSchema = z.object({ reports: z.array(z.object(reportSchema.shape)), total_pages: z.int() });

/** An unsettled report, as the node describes it. */
export type OpenReport = z.infer<typeof reportsSchema>['reports'][number];

/** The applications and services that a fisherman samples at a height. @throws the errors of NodeApi */
export async function fetchAssignments(
  api: NodeApi,
  address: string,
  height: bigint,
): Promise<{ application: string; service: string }[]> {
  const request = { address, session_height: Number(height) };
  const pages = await fetchPages(api, '/v1/client/get_fisherman_sessions', request, assignmentsSchema);
  return pages.flatMap(({ sessions }) => sessions);
}

/** @throws the errors of NodeApi */
export async function fetchOpenReports(api: NodeApi, fisherman: string): Promise<OpenReport[]> {
  const pages = await fetchPages(api, '/v1/query/reports', { fisherman }, reportsSchema);
  return pages.flatMap(({ reports }) => reports);
}

async function fetchPages<T extends { total_pages: number }>(
  api: NodeApi,
  path: string,
  request: object,
  schema: z.ZodType<T>,
): Promise<T[]> {
  const pages: T[] = [];
  do pages.push(await api.ask(path, { ...request, page: pages.length + 1, per_page: PAGE }, schema));
  while (pages.length < Math.min(pages.at(-1)!.total_pages, PAGE));
  return pages;
}
