import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { ACTOR_ROUTES } from '#api/routes/actors.ts';
import { errorResponse } from '#api/routes/fields.ts';
import type { Route } from '#api/routes/route.ts';

const DIRECTORY = new URL('../../../../api/routes/', import.meta.url);

const files = readdirSync(DIRECTORY, { recursive: true, encoding: 'utf8' }).filter((name) =>
  /^[\w/-]+\.ts$/.test(name),
);
const modules: object[] = await Promise.all(files.map((name) => import(new URL(name, DIRECTORY).href)));

/** The whole table. Product code has no such list, so that a client bundles only the routes that it calls. */
export const ALL_ROUTES: ReadonlyMap<string, Route> = new Map(
  [...modules, ...Object.values(ACTOR_ROUTES)]
    .flatMap((module) => Object.values(module))
    .filter((value): value is Route => typeof value?.path === 'string')
    .map((route) => [route.path, route]),
);

/** Fails unless the table declares exactly the fields of a JSON response. The compiler cannot see surplus fields. */
export function checkResponse(path: string, status: number, body: unknown): void {
  const route = ALL_ROUTES.get(path);
  if (route === undefined) return;
  // A request with the wrong method does not reach the route.
  const isUnrouted = (body as { code?: unknown } | null)?.code === 'ROUTE_NOT_FOUND';
  const errorSchema = (isUnrouted ? undefined : route.errorResponses?.[status]) ?? errorResponse;
  const schema = status === 200 ? route.response : errorSchema;
  const parsed = schema.safeParse(body);
  assert.deepEqual(parsed, { success: true, data: body }, `${path} differs from its route in the table`);
}
