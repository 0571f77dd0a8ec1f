import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Node, parse, parseDocument, stringify } from 'yaml';
import type { JsonSchema } from '#config/schema.ts';
import { typeText } from '../config.ts';
import { chartValuesSchema } from '../helm-chart.ts';
import { GENERATED, markdownTable } from '../modules.ts';
import { type CommentedEntry, commentedEntries } from './yaml-comments.ts';

const VALUES = 'deploy/helm/potoroo/values.yaml';
const CRD = 'operator/manifests/crd.yaml';
/** values.yaml describes the values that roles share under the first. */
const ROLES = ['validator', 'sentry', 'fullNode', 'servicer', 'gateway'];
/** In a comment, a list item and its indented lines are an example. */
const EXAMPLE_LINE = /^[- ] /;

interface Value {
  readonly path: string;
  readonly type: string;
  readonly standard: string;
  readonly comment: readonly string[];
}

/** Lists the chart's values from its schema and the comments of values.yaml, and the operator's fields from its CRD. */
export function chartReference(root: string): string {
  const read = (path: string): string => readFileSync(join(root, path), 'utf8');
  return `${GENERATED}# Chart values and operator fields

These are the values of the Helm chart, and the fields of the operator's [\`PotorooNetwork\`](#potoroonetwork).
[Run on Kubernetes](../operate/kubernetes.md) has examples. Helm and the API server reject a bad value before anything changes.

${chartSections(read(VALUES)).join('\n')}
${operatorSections(parse(read(CRD)).spec.versions[0].schema.openAPIV3Schema)}`;
}

function chartSections(text: string): string[] {
  const schema: JsonSchema = JSON.parse(chartValuesSchema());
  const entries = commentedEntries(parseDocument(text).contents);
  const all = entries.flatMap((entry) => listValues(entry, schema, ''));
  const find = (role: string, { path }: Value) => all.find((one) => one.path === path.replace(/^\w+/, role));
  const under = (key: string): Value[] => all.filter(({ path }) => path.startsWith(`${key}.`));
  const shared = under('validator').filter((value) => ROLES.every((role) => find(role, value)));

  /** A role lists a shared value only if it has its own default or comment. */
  const describe = (value: Value): Value[] => {
    if (shared.includes(value)) return [];
    const first = find('validator', value);
    if (value.comment.length > 0 || first === undefined) return [value];
    if (shared.includes(first) && first.standard === value.standard) return [];
    return [{ ...value, comment: [`See \`${shared.includes(first) ? forAnyRole(first).path : first.path}\`.`] }];
  };
  const roles = ROLES.map((role) => `\`${role}\``).join(', ');
  return [
    section(
      'General',
      [],
      all.filter(({ path }) => !path.includes('.')),
    ),
    section('Every role', [`\`ROLE\` is one of ${roles}.`], shared.map(forAnyRole)),
    ...entries
      .filter(({ key }) => under(key).length > 0)
      .map(({ key, comment }) =>
        section(key, comment, ROLES.includes(key) ? under(key).flatMap(describe) : under(key)),
      ),
  ];
}

function forAnyRole(value: Value): Value {
  return { ...value, path: value.path.replace(/^\w+/, 'ROLE') };
}

/** A map whose entries have no comments is one value. The comment of a top-level map introduces its section instead. */
function listValues({ key, value, comment }: CommentedEntry, parent: JsonSchema, prefix: string): Value[] {
  const schema = parent.properties![key]!;
  const path = prefix + key;
  const children = commentedEntries(value);
  if (children.every((child) => child.comment.length === 0)) {
    // Only `config` is a reference to another schema.
    const type = '$ref' in schema ? 'object' : typeText(schema).replace('map of any', 'object');
    return [{ path, type, standard: formatDefault((value as Node).toJSON()), comment }];
  }
  const own = prefix !== '' && comment.length > 0 ? [{ path, type: 'object', standard: '', comment }] : [];
  return [...own, ...children.flatMap((child) => listValues(child, schema, `${path}.`))];
}

function section(title: string, introduction: readonly string[], values: readonly Value[]): string {
  const rows = values.map(({ path, type, standard, comment }) => {
    if (comment.length === 0) throw new Error(`Describe ${path} in a comment above it, in ${VALUES}`);
    return [`\`${path}\``, type, standard, comment.filter((line) => !EXAMPLE_LINE.test(line)).join(' ')];
  });
  const examples = values.flatMap(({ path, comment }) => {
    const lines = comment.filter((line) => EXAMPLE_LINE.test(line));
    return lines.length === 0 ? [] : `Entries of \`${path}\`:\n\n\`\`\`yaml\n${lines.join('\n')}\n\`\`\``;
  });
  const table = markdownTable(['value', 'type', 'default', 'meaning'], rows);
  return `${[`## ${title}`, introduction.join(' '), table, ...examples].filter(Boolean).join('\n\n')}\n`;
}

function formatDefault(value: unknown): string {
  return value === undefined ? '' : `\`${stringify(value, { collectionStyle: 'flow', lineWidth: 0 }).trim()}\``;
}

function operatorSections({ properties }: JsonSchema): string {
  const { spec, status } = properties!;
  const { type, reason } = status!.properties!.conditions!.items!.properties!;
  return `## PotorooNetwork

\`kubectl explain potoroonetwork.spec\` shows the same descriptions.

${markdownTable(['field', 'type', 'default', 'meaning'], [...fieldRows('spec', spec!), ...fieldRows('status', status!)])}

### Conditions

${type!.description}

${reason!.description}
`;
}

/** The fields that have a description, at any depth. */
function fieldRows(prefix: string, { properties = {}, required = [] }: JsonSchema): string[][] {
  return Object.entries(properties).flatMap(([name, field]) => {
    if (field.description === undefined) return [];
    const path = `${prefix}.${name}`;
    const standard = required.includes(name) ? 'required' : formatDefault(field.default);
    return [[`\`${path}\``, typeText(field), standard, field.description], ...fieldRows(path, field)];
  });
}
