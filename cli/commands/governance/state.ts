import type { Governance } from '../../../actors/pocket/api/routes/governance.ts';

/** The rows of `potoroo query params`. Owners appear beside their parameters, and only `acl_owner` has a row. */
export function formatGovernance({ protocol_version, upgrade, features, parameters }: Governance): [string, string][] {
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
      .map(({ name, value, owner }): [string, string] => [name, value + ownerText(owner)]),
  ];
}
