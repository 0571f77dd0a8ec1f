import type { ReportCard } from '#api/routes/relays/services.ts';
import type { ReportJson, ServiceJson } from '#chain/state/record-json.ts';
import { CodedError } from '#runtime/errors.ts';
import type { CursorRange } from '../../core/cursor.ts';
import type { Database, Sql } from '../database.ts';
import { keyPart, type Listed, listRows } from './list-rows.ts';

/** Selects reports or cards by hex address. A party that is left out matches all. */
interface Parties {
  readonly servicer?: string;
  readonly fisherman?: string;
}

/** The SQL for services, reports and report cards. It uses only the stable functions of persistence. */
export function serviceQueries(database: Database) {
  return {
    /** @throws SERVICE_UNKNOWN */
    async service(id: string, height: bigint): Promise<ServiceJson> {
      const [row] = await database.query(
        'service',
        (sql) => sql<{ json: string }[]>`
        select to_json(s)::text as json from (select ${serviceColumns(sql)} from service_at(${id}, ${height})) s`,
      );
      if (row !== undefined) return JSON.parse(row.json) as ServiceJson;
      throw new CodedError('SERVICE_UNKNOWN', `there is no service ${id} at height ${height}`, { id });
    },

    services: (height: bigint, page: CursorRange): Promise<Listed<ServiceJson>> =>
      listRows(
        database,
        'services',
        (sql) => sql`select ${serviceColumns(sql)} from services_at(${height})`,
        (sql) => sql`id`,
        page,
      ),

    reports: (height: bigint, { servicer, fisherman }: Parties, page: CursorRange): Promise<Listed<ReportJson>> =>
      listRows(
        database,
        'reports',
        (sql) => sql`
          select fisherman, servicer, application, service, session_height, samples, answered, correct, latency_p50_ms,
            latency_p90_ms, root, proved, settle_height
          from reports_at(${height})
          where ${servicer === undefined ? sql`true` : sql`servicer = ${servicer}`}
            and ${fisherman === undefined ? sql`true` : sql`fisherman = ${fisherman}`}`,
        (sql) => sql`concat_ws('.', ${keyPart(sql, 'settle_height')}, ${keyPart(sql, 'session_height')},
          fisherman, servicer, application, service)`,
        page,
      ),

    reportCards: (height: bigint, { servicer }: Parties, page: CursorRange): Promise<Listed<ReportCard>> =>
      listRows(
        database,
        'report_cards',
        (sql) => sql`
          select servicer, service, reports, samples, correct, score_ppm, pay_ppm
          from ${servicer === undefined ? sql`report_cards_at(${height})` : sql`report_cards_of(${servicer}, ${height})`}`,
        (sql) => sql`concat_ws('.', servicer, service)`,
        page,
      ),
  };
}

function serviceColumns(sql: Sql) {
  return sql`id, name, owner, compute_units, methods, target, probability, average_relays::text as average_relays,
    paid::text as paid, terms`;
}
