/** A Prometheus query. `$node` stands for the selected nodes. */
interface Query {
  readonly expr: string;
  /** The name of a series, with labels in double braces. */
  readonly legend: string;
}

export interface Panel {
  readonly title: string;
  /** What to look for. */
  readonly help: string;
  /** A Grafana unit: s, bytes, percentunit, reqps or short. */
  readonly unit: string;
  readonly queries: readonly Query[];
}

/** A panel on the PostgreSQL data source. */
interface SqlPanel extends Omit<Panel, 'queries'> {
  readonly format: 'time_series' | 'table';
  readonly sql: string;
}

export interface Dashboard {
  readonly title: string;
  /** True if its panels read the SQL views instead of metrics. */
  readonly isSql?: boolean;
  readonly rows: Readonly<Record<string, readonly (Panel | SqlPanel)[]>>;
}

const NODES = '{instance=~"$node"}';
const WIDTH = 24;
const COLUMNS = 3;
const HEIGHT = 8;
// biome-ignore lint/suspicious/noTemplateCurlyInString: Grafana puts the name of the data source there
const SOURCE = { type: 'prometheus', uid: '${source}' };
// biome-ignore lint/suspicious/noTemplateCurlyInString: as above
const SQL_SOURCE = { type: 'grafana-postgresql-datasource', uid: '${database}' };

/** A panel of one or more lines over time. */
export function panel(title: string, unit: string, help: string, queries: readonly Query[]): Panel {
  return { title, unit, help, queries };
}

/** A query whose series are named by their node and these labels. */
export function query(expr: string, ...labels: string[]): Query {
  return { expr, legend: ['instance', ...labels].map((label) => `{{${label}}}`).join(' ') };
}

/** Adds a word to the names of a query's series. */
export function named(word: string, { expr, legend }: Query): Query {
  return { expr, legend: `${legend} ${word}` };
}

/** The 99th percentile of a histogram, grouped by these labels. */
export function p99(metric: string, ...by: string[]): Query {
  const buckets = `rate(${metric}_bucket${NODES}[$__rate_interval])`;
  return query(`histogram_quantile(0.99, sum by (${['le', 'instance', ...by].join(', ')}) (${buckets}))`, ...by);
}

/** The per-second rate of a counter, grouped by these labels. */
export function rate(metric: string, ...by: string[]): Query {
  return sum(`rate(${metric}${NODES}[$__rate_interval])`, ...by);
}

/** The increase of a counter within a period such as `1h`, grouped by these labels. */
export function increase(metric: string, period: string, ...by: string[]): Query {
  return sum(`increase(${metric}${NODES}[${period}])`, ...by);
}

export function sum(expr: string, ...by: string[]): Query {
  return query(`sum by (${['instance', ...by].join(', ')}) (${expr})`, ...by);
}

export function gauge(metric: string, ...labels: string[]): Query {
  return query(`${metric}${NODES}`, ...labels);
}

/** The file that Grafana imports. @param uid must stay stable, because links refer to it */
export function grafanaJson(uid: string, { title, isSql = false, rows }: Dashboard): string {
  const panels: object[] = [];
  let y = 0;
  for (const [row, members] of Object.entries(rows)) {
    panels.push({
      id: panels.length + 1,
      type: 'row',
      title: row,
      collapsed: false,
      gridPos: { x: 0, y, w: WIDTH, h: 1 },
      panels: [],
    });
    y += 1;
    members.forEach((member, index) => {
      const x = (index % COLUMNS) * (WIDTH / COLUMNS);
      const top = y + Math.floor(index / COLUMNS) * HEIGHT;
      const content = 'sql' in member ? sqlContent(member) : lines(member);
      panels.push({ id: panels.length + 1, gridPos: { x, y: top, w: WIDTH / COLUMNS, h: HEIGHT }, ...content });
    });
    y += Math.ceil(members.length / COLUMNS) * HEIGHT;
  }
  const dashboard = {
    uid: `potoroo-${uid}`,
    title: `Potoroo: ${title}`,
    tags: ['potoroo'],
    editable: true,
    graphTooltip: 1,
    refresh: isSql ? '5m' : '10s',
    schemaVersion: 39,
    time: { from: 'now-1h', to: 'now' },
    links: [
      { type: 'dashboards', title: 'Potoroo', tags: ['potoroo'], asDropdown: true, keepTime: true, includeVars: true },
    ],
    templating: { list: isSql ? [databaseVariable] : [sourceVariable, nodeVariable] },
    panels,
  };
  return `${JSON.stringify(dashboard, null, 2)}\n`;
}

const sourceVariable = { name: 'source', label: 'Prometheus', type: 'datasource', query: 'prometheus' };
const databaseVariable = { name: 'database', label: 'PostgreSQL', type: 'datasource', query: SQL_SOURCE.type };
const nodeVariable = {
  name: 'node',
  label: 'Node',
  type: 'query',
  datasource: SOURCE,
  query: { query: 'label_values(potoroo_actor_up, instance)', refId: 'node' },
  refresh: 2,
  includeAll: true,
  multi: true,
  allValue: '.*',
  current: { text: 'All', value: '$__all' },
};

function lines({ title, help, unit, queries }: Panel): object {
  return {
    type: 'timeseries',
    title,
    description: help,
    datasource: SOURCE,
    fieldConfig: { defaults: { unit, min: 0, custom: { fillOpacity: 8, showPoints: 'never' } }, overrides: [] },
    options: { legend: { displayMode: 'list', placement: 'bottom' }, tooltip: { mode: 'multi', sort: 'desc' } },
    targets: queries.map(({ expr, legend }, index) => ({
      refId: String.fromCharCode('A'.charCodeAt(0) + index),
      datasource: SOURCE,
      expr,
      legendFormat: legend,
    })),
  };
}

function sqlContent({ title, help, unit, format, sql }: SqlPanel): object {
  const bars = { drawStyle: 'bars', fillOpacity: 80, stacking: { mode: 'normal' } };
  return {
    type: format === 'table' ? 'table' : 'timeseries',
    title,
    description: help,
    datasource: SQL_SOURCE,
    interval: '1m',
    maxDataPoints: 100,
    fieldConfig: { defaults: { unit, min: 0, custom: format === 'table' ? {} : bars }, overrides: [] },
    targets: [{ refId: 'A', datasource: SQL_SOURCE, editorMode: 'code', rawQuery: true, format, rawSql: sql }],
  };
}
