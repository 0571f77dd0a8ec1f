import type { StandbyStatus } from '#api/routes/node.ts';
import { parseReadUrl } from '#runtime/io/postgres/url.ts';
import type { RpcMetrics } from '../../metrics.ts';
import type { ReadPool, Sql } from '../pool.ts';
import { Standby, type StandbyOptions } from './standby.ts';

interface StandbysOptions extends Omit<StandbyOptions, 'address' | 'pool' | 'checkPool'> {
  /** `database.read_url`. */
  readonly url: string;
  /** For each standby. */
  readonly connections: number;
  readonly metrics: RpcMetrics;
  createPool(hostIndex: number, size: number): ReadPool;
}

/** The hosts of `database.read_url`. Those that are up to date take queries in turn. */
export class Standbys {
  readonly #standbys: readonly Standby[];
  readonly #metrics: RpcMetrics;
  #turn = 0;

  /** @throws DATABASE_URL_INVALID */
  constructor({ url, connections, metrics, createPool, ...shared }: StandbysOptions) {
    this.#metrics = metrics;
    this.#standbys = parseReadUrl(url).endpoints.map(({ host, port }, index) => {
      const address = `${host.includes(':') ? `[${host}]` : host}:${port}`;
      return new Standby({ ...shared, address, pool: createPool(index, connections), checkPool: createPool(index, 1) });
    });
    for (const standby of this.#standbys) void standby.start();
  }

  get statuses(): StandbyStatus[] {
    return this.#standbys.map(({ status }) => status);
  }

  /** Runs a query on one standby. Null if the primary must run it. @throws as `Standby.query` */
  async query<T>(run: (sql: Sql) => Promise<T>): Promise<{ result: T } | null> {
    const serving = this.#standbys.filter(({ isServing }) => isServing);
    const standby = serving[this.#turn++ % serving.length];
    const answer = (await standby?.query(run)) ?? { fallback: 'no_standby' };
    if ('fallback' in answer) {
      this.#metrics.standbyFallbacks.inc({ reason: answer.fallback });
      return null;
    }
    this.#metrics.standbyQueries.inc({ standby: standby!.status.address });
    return answer;
  }

  async stop(timeoutS: number): Promise<void> {
    await Promise.all(this.#standbys.map((standby) => standby.stop(timeoutS)));
  }
}
