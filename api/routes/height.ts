import * as z from 'zod';
import { defineRoute } from './route.ts';

export const getHeight = defineRoute({
  operationId: 'getHeight',
  method: 'GET',
  path: '/v1/query/height',
  summary: 'Get the latest committed height.',
  response: z
    .object({ height: z.int().min(0).meta({ format: 'int64', description: 'Latest committed height.' }) })
    .describe('Height.'),
});
