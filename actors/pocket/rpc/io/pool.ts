import postgres from 'postgres';
import type { Pool } from '#runtime/io/postgres/pool.ts';

/** Above every block: the largest bigint of SQL. */
export const ANY_HEIGHT = 2n ** 63n - 1n;

export const TYPES = { bigint: postgres.BigInt };

export type Sql = postgres.Sql<{ bigint: bigint }>;
export type ReadPool = Pool<typeof TYPES>;
