import { readFileSync } from 'node:fs';
import { parse } from 'yaml';
import { type Network, networkSchema } from '../core/resource.ts';

export interface Schema {
  readonly properties?: Record<string, Schema>;
  readonly items?: Schema;
  readonly default?: unknown;
}

const crd = parse(readFileSync(new URL('../manifests/crd.yaml', import.meta.url), 'utf8'));
export const { spec: specSchema, status: statusSchema } = crd.spec.versions[0].schema.openAPIV3Schema.properties;

/** Applies defaults as the API server does. */
function withDefaults({ properties, default: fallback }: Schema, given: unknown): unknown {
  const value = given ?? fallback;
  if (properties === undefined || value === undefined) return value;
  return Object.fromEntries(
    Object.entries(properties).map(([key, field]) => [key, withDefaults(field, Reflect.get(value as object, key))]),
  );
}

/** A resource as the API server returns it, with the defaults of manifests/crd.yaml. */
export function exampleNetwork(spec: object = {}, status: object = {}): Network {
  const metadata = { name: 'net', namespace: 'ns', uid: 'u', resourceVersion: '1', generation: 3 };
  return networkSchema.parse({
    metadata: { ...metadata, creationTimestamp: '2026-01-01T00:00:00Z' },
    spec: withDefaults(specSchema, { image: 'potoroo:1', ...spec }),
    status,
  });
}
