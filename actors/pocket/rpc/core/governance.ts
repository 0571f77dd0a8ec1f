import type { Governance } from '#api/routes/governance/governance.ts';
import { PARAM_SPECS } from '#chain/governance/parameters.ts';
import {
  findUnsupported,
  isProtocolState,
  listFeatures,
  type Params,
  pendingUpgrade,
  protocolVersion,
} from '#chain/governance/protocol-state.ts';
import { FEATURES, LATEST_VERSION } from '#chain/governance/versions.ts';
import { DEFAULT_OWNER, isOwnerParam, ownerOf } from '#chain/state/params.ts';
import type { Param } from '#chain/state/state-values.ts';
import type { Serializable } from './json.ts';
import { renderStateSize } from './state-size.ts';

/** @param rows the entries of the parameter trie at a height, by name */
export function renderGovernance(
  rows: readonly Param[],
  at: bigint,
  stateBytes?: number,
): Omit<Serializable<Governance>, 'block_interval_ms'> {
  const params: Params = new Map(rows.map(({ name, value }) => [name, value]));
  const named = listFeatures(params);
  const unnamed = Object.keys(FEATURES).filter((name) => !named.some((feature) => feature.name === name));
  const descriptions = new Map<string, string>(Object.entries(FEATURES));
  return {
    height: at,
    protocol_version: protocolVersion(params),
    supported_version: LATEST_VERSION,
    upgrade: pendingUpgrade(params),
    upgrade_needed: findUnsupported(params),
    features: [...named, ...unnamed.map((name) => ({ name, isEnabled: false, switchHeight: null }))].map((feature) => ({
      name: feature.name,
      enabled: feature.isEnabled,
      switch_height: feature.switchHeight,
      description: descriptions.get(feature.name) ?? null,
    })),
    ...renderStateSize(params, stateBytes),
    parameters: rows.filter(({ name }) => !isProtocolState(name)).map((row) => renderParameter(row, params)),
  };
}

function renderParameter({ name, value, height }: Param, params: Params) {
  const address = params.get(ownerOf(name));
  const common = { name, value, height, owner: address === undefined || address === DEFAULT_OWNER ? null : address };
  const spec = PARAM_SPECS.get(name);
  // A parameter without a spec comes from a protocol version that this node lacks.
  if (spec === undefined) {
    return { ...common, type: isOwnerParam(name) ? 'address' : 'integer', min: null, max: null, applies: 'block' };
  }
  const { type, applies } = spec;
  return {
    ...common,
    type: type.kind,
    min: type.kind === 'integer' ? String(type.min) : null,
    max: type.kind === 'choice' ? null : String(type.max),
    ...(type.kind === 'choice' && { values: [...type.values] }),
    applies,
  };
}
