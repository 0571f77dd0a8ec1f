import { type Governance, getGovernance } from '#api/routes/governance/governance.ts';
import { withTokenName } from '#api/text/amounts.ts';
import { formatParam, formatPeriod, formatRange, paramMeaning } from '#api/text/params.ts';
import { PARAM_RULES } from '#chain/governance/param-rules.ts';
import { UNIT_SUFFIXES } from '#chain/governance/param-spec.ts';
import { PARAM_SPECS } from '#chain/governance/parameters.ts';
import { unlessUnavailable } from '#runtime/errors.ts';
import type { NodeClient } from '#sdk/node/node-client.ts';

/** The rows of `potoroo query params`. Owners appear beside their parameters, and only `acl_owner` has a row. */
export function formatGovernance({
  protocol_version,
  upgrade,
  features,
  parameters,
  block_interval_ms,
}: Governance): [string, string][] {
  const acl = parameters.find(({ name }) => name === 'acl_owner')?.owner ?? null;
  const ownerText = (owner: string | null): string => (owner === acl ? '' : `  (owner: ${owner ?? 'nobody'})`);
  const onOff = (isOn: boolean): string => (isOn ? 'on' : 'off');
  return [
    ['protocol_version', String(protocol_version)],
    ['pending upgrade', upgrade === null ? 'none' : `version ${upgrade.version} at height ${upgrade.height}`],
    ...features.map(({ name, enabled, switch_height: at }): [string, string] => [
      `feature ${name}`,
      onOff(enabled) + (at === null ? '' : `, ${onOff(!enabled)} from height ${at}`),
    ]),
    ['acl_owner', acl ?? 'nobody'],
    ...parameters
      .filter(({ type }) => type !== 'address')
      .map(({ name, value, owner }): [string, string] => [
        name,
        withUnit(name, value, block_interval_ms) + ownerText(owner),
      ]),
  ];
}

/** The stored value comes first, because scripts and genesis files use it. */
function withUnit(name: string, value: string, blockIntervalMs: number | undefined): string {
  const spec = PARAM_SPECS.get(name);
  if (spec === undefined) return value;
  const { unit, isUnused } = spec;
  const stored = value + withTokenName(UNIT_SUFFIXES[unit]);
  if (isUnused) return `${stored} (has no effect)`;
  if (unit === 'blocks' && blockIntervalMs) return `${stored} (${formatPeriod(Number(value) * blockIntervalMs)})`;
  return ['upokt', 'bytes', 'ppm'].includes(unit) ? `${stored} (${formatParam(name, value)})` : stored;
}

/** The rows of `potoroo query param` that come from the table of parameters. */
export async function explainParam(client: NodeClient, name: string, value: string): Promise<[string, string][]> {
  const [spec, meaning] = [PARAM_SPECS.get(name), paramMeaning(name)];
  if (spec === undefined) return meaning === '' ? [] : [['meaning', meaning]];
  const governance = spec.unit === 'blocks' ? await unlessUnavailable(client.call(getGovernance, {})) : null;
  const shown = formatParam(name, value, governance?.block_interval_ms);
  const rules = PARAM_RULES.filter(({ names }) => names.includes(name));
  const rows: [string, string][] = [
    ['with unit', shown],
    ['meaning', meaning],
    ['range', formatRange(name, spec.type, governance?.block_interval_ms)],
    ['applies', `from the next ${spec.applies} after a change`],
    ...rules.map(({ statement }): [string, string] => ['rule', statement]),
  ];
  return UNIT_SUFFIXES[spec.unit] === '' ? rows.slice(1) : rows;
}
