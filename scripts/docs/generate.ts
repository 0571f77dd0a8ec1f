import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { cliReference } from './cli.ts';
import { configReference, configSchemaReference } from './config.ts';
import { DASHBOARDS } from './dashboards/dashboards.ts';
import { grafanaJson } from './dashboards/panels.ts';
import { errorsReference } from './errors.ts';
import { metricsReference } from './metrics.ts';
import { openapiReference } from './openapi.ts';

/**
 * Writes docs/reference and the dashboards from the code: `npm run docs`. With --check nothing is written and a difference
 * ends with exit 1, so that they cannot fall behind.
 */

const BUILT = join(dirname(fileURLToPath(import.meta.url)), '../..');
const ROOT = join(BUILT, '..');

type Generator = (built: string) => string | null | Promise<string | null>;

/** What is generated, by its place in the repository. */
const GENERATED: Readonly<Record<string, Generator>> = {
  'docs/reference/rpc.openapi.json': openapiReference,
  'docs/reference/errors.md': errorsReference,
  'docs/reference/metrics.md': metricsReference,
  'docs/reference/config.md': configReference,
  'docs/reference/config.schema.json': configSchemaReference,
  'docs/reference/cli.md': cliReference,
  ...Object.fromEntries(
    Object.entries(DASHBOARDS).map(([name, dashboard]) => [
      `deploy/grafana/${name}.json`,
      () => grafanaJson(name, dashboard),
    ]),
  ),
};

async function main(check: boolean): Promise<number> {
  const stale: string[] = [];
  for (const [name, generate] of Object.entries(GENERATED)) {
    const path = join(ROOT, name);
    const text = await generate(BUILT);
    if (text === null || (existsSync(path) && readFileSync(path, 'utf8') === text)) continue;
    stale.push(name);
    if (check) continue;
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
  }
  if (stale.length > 0) {
    console.error(check ? `not up to date: ${stale.join(', ')}: npm run docs` : `written: ${stale.join(', ')}`);
  }
  return check && stale.length > 0 ? 1 : 0;
}

// Some modules start samplers when they are loaded or asked for their metrics: the exit is explicit.
process.exit(await main(process.argv.includes('--check')));
