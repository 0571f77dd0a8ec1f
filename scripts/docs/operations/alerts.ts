import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseDocument, type YAMLMap, type YAMLSeq } from 'yaml';
import { GENERATED, markdownTable } from '../modules.ts';
import { linkToPage } from './page-link.ts';
import { commentedEntries } from './yaml-comments.ts';

const RULES = 'deploy/prometheus/potoroo.rules.yml';
const TITLES: Readonly<Record<string, string>> = {
  potoroo: 'Nodes',
  'potoroo-relays': 'Servicers, gateways and fishermen',
  'potoroo-ibc': 'IBC',
};

/** Lists the alerts of the rules file, the critical ones of each group first. */
export function alertsReference(root: string): string {
  const groups = parseDocument(readFileSync(join(root, RULES), 'utf8')).get('groups') as YAMLSeq<YAMLMap>;
  return `${GENERATED}# Alerts

These are the Prometheus alerts of \`${RULES}\`. [Monitor a node](../operate/monitoring.md#prometheus) shows how to load them.
Each has a \`severity\` label, and a \`page\` annotation that names its fix. After you edit them, run
\`promtool test rules deploy/prometheus/potoroo.test.yml\`.

The Helm chart knows which pods should exist, so it replaces \`PotorooTargetMissing\` with a \`PotorooPodMissing\` for each.

${groups.items.map(groupSection).join('\n')}`;
}

function groupSection(group: YAMLMap): string {
  const name = String(group.get('name'));
  const rows = (group.get('rules') as YAMLSeq<YAMLMap>).items.map(alertRow).sort((a, b) => a[1].localeCompare(b[1]));
  return `## ${TITLES[name] ?? name}\n\n${markdownTable(['alert', 'severity', 'condition', 'fix'], rows)}\n`;
}

function alertRow(rule: YAMLMap): [alert: string, severity: string, condition: string, fix: string] {
  const { alert, labels, annotations } = rule.toJSON();
  const condition = commentedEntries(rule)
    .find(({ key }) => key === 'expr')
    ?.comment.join(' ');
  if (!condition) throw new Error(`Describe ${alert} in a comment above its expr, in ${RULES}`);
  return [`\`${alert}\``, labels.severity, condition, linkToPage(annotations.page)];
}
