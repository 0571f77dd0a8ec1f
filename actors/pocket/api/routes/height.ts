import * as z from 'zod/mini';
import { defineRoute } from './route.ts';

/** This file uses zod/mini, so that a page which only reads the height stays small. */

const height = z.int().check(z.minimum(0), z.meta({ format: 'int64', description: 'Latest committed height.' }));

export const getHeight = defineRoute({
  method: 'GET',
  path: '/v1/query/height',
  tag: 'query',
  summary: 'Get the latest committed height.',
  response: z.object({ height }).check(z.describe('Height.')),
});
