import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { cliReference } from './cli.ts';
import { clientReference } from './client/reference.ts';
import { byronConfigReference, configReference, configSchemaReference, ibcConfigReference } from './config.ts';
import { CHAIN_DASHBOARD } from './dashboards/chain.ts';
import { DASHBOARDS } from './dashboards/dashboards.ts';
import { grafanaJson } from './dashboards/panels.ts';
import { errorsReference } from './errors.ts';
import { chartRules, chartValuesSchema, chartYaml } from './helm-chart.ts';
import { httpReference } from './http/page.ts';
import { metricsReference } from './metrics.ts';
import { openapiReference } from './openapi.ts';
import { alertsReference } from './operations/alerts.ts';
import { chartReference } from './operations/chart.ts';
import { healthReference } from './operations/health.ts';
import { parametersReference } from './parameters.ts';
import { sqlReference } from './sql.ts';

/**
 * Generates docs/reference, the dashboards and parts of the Helm chart from the code (`npm run docs`). With --check it
 * writes nothing and exits with 1 if any file is out of date.
 */

const ROOT = join(import.meta.dirname, '../..');

type Generator = (root: string) => string | Promise<string>;

/** The generated files, by path in the repository. */
const GENERATED: Readonly<Record<string, Generator>> = {
  'docs/reference/rpc.openapi.json': openapiReference,
  'docs/reference/http.md': httpReference,
  'docs/reference/errors.md': errorsReference,
  'docs/reference/metrics.md': metricsReference,
  'docs/reference/parameters.md': parametersReference,
  'docs/reference/config.md': configReference,
  'docs/reference/ibc-config.md': ibcConfigReference,
  'docs/reference/byron-config.md': byronConfigReference,
  'docs/reference/config.schema.json': configSchemaReference,
  ...Object.fromEntries(Object.entries(await cliReference()).map(([name, text]) => [name, () => text])),
  'docs/reference/sql.md': sqlReference,
  'docs/reference/alerts.md': alertsReference,
  'docs/reference/health.md': healthReference,
  'docs/reference/client.md': clientReference,
  'docs/reference/chart.md': chartReference,
  // Not in the chart, which sets up no PostgreSQL data source.
  'deploy/grafana/chain.json': () => grafanaJson('chain', CHAIN_DASHBOARD),
  'deploy/helm/potoroo/Chart.yaml': chartYaml,
  'deploy/helm/potoroo/values.schema.json': chartValuesSchema,
  'deploy/helm/potoroo/rules/potoroo.json': () =>
    chartRules(readFileSync(join(ROOT, 'deploy/prometheus/potoroo.rules.yml'), 'utf8')),
  ...Object.fromEntries(
    Object.entries(DASHBOARDS).flatMap(([name, dashboard]) => [
      [`deploy/grafana/${name}.json`, () => grafanaJson(name, dashboard)],
      // A chart can read only its own files.
      [`deploy/helm/potoroo/dashboards/potoroo-${name}.json`, () => minify(grafanaJson(name, dashboard))],
    ]),
  ),
};

function minify(json: string): string {
  return `${JSON.stringify(JSON.parse(json))}\n`;
}

async function main(check: boolean): Promise<number> {
  const stale: string[] = [];
  for (const [name, generate] of Object.entries(GENERATED)) {
    const path = join(ROOT, name);
    const text = await generate(ROOT);
    if (existsSync(path) && readFileSync(path, 'utf8') === text) continue;
    stale.push(name);
    if (check) continue;
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
  }
  if (stale.length > 0) {
    console.error(check ? `out of date: ${stale.join(', ')}. Run npm run docs` : `written: ${stale.join(', ')}`);
  }
  return check && stale.length > 0 ? 1 : 0;
}

// Exit explicitly, because some modules start samplers when they are loaded or their metrics are read.
process.exit(await main(process.argv.includes('--check')));
