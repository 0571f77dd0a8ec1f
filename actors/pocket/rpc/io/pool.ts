import postgres from 'postgres';
import type { Pool } from '../../../../runtime/io/postgres/pool.ts';

export const TYPES = { bigint: postgres.BigInt };

export type Sql = postgres.Sql<{ bigint: bigint }>;
export type ReadPool = Pool<typeof TYPES>;
