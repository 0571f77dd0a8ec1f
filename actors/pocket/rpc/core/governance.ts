import * as z from 'zod';
import { PARAM_SPECS } from '../../chain/governance/parameters.ts';
import {
  findUnsupported,
  isProtocolState,
  listFeatures,
  type Params,
  pendingUpgrade,
  protocolVersion,
} from '../../chain/governance/protocol-state.ts';
import { FEATURES, LATEST_VERSION } from '../../chain/governance/versions.ts';
import { DEFAULT_OWNER, isOwnerParam, ownerOf } from '../../chain/state/params.ts';
import type { Param } from '../../chain/state/state-values.ts';
import { renderStateSize, stateSize } from './state-size.ts';

/** The schemas and rendering of the governance routes. */

const height = (what: string) => z.int().describe(what);

const parameter = z.strictObject({
  name: z.string(),
  value: z.string(),
  height: height('Height of its last change.'),
  owner: z.string().nullable().describe('The address that can change it; null if nobody can.'),
  type: z.enum(['integer', 'address', 'addresses', 'choice']),
  min: z.string().nullable().describe('The smallest integer that governance can set.'),
  max: z.string().nullable().describe('The largest integer, or the most addresses.'),
  values: z.array(z.string()).optional().describe('The values of a choice.'),
  applies: z.enum(['block', 'session']).describe('Whether a change applies from the next block or the next session.'),
});

export const governanceResponse = z
  .strictObject({
    height: height('The height of this state.'),
    protocol_version: z.int(),
    supported_version: z.int().describe('The highest protocol version that this node implements.'),
    upgrade: z
      .strictObject({ version: z.int(), height: height('Its first block.') })
      .nullable()
      .describe('The pending upgrade.'),
    upgrade_needed: z
      .strictObject({ needs: z.string(), height: height('The first block that needs it; 0 if it is in force.') })
      .nullable()
      .describe('The first protocol version or feature that this node lacks.'),
    features: z.array(
      z.strictObject({
        name: z.string(),
        enabled: z.boolean(),
        switch_height: z.int().nullable().describe('The height at which it switches to the other state.'),
        description: z.string().nullable().describe('Null if this node does not implement it.'),
      }),
    ),
    state_size: stateSize,
    parameters: z.array(parameter).describe('By name, including the owner parameters.'),
  })
  .describe('The protocol version, features and parameters at a height. Extension of V1.');

export type GovernanceResponse = z.infer<typeof governanceResponse>;

export const paramHistoryResponse = z
  .strictObject({
    parameter_name: z.string(),
    changes: z.array(z.strictObject({ height: height('The block that wrote it.'), parameter_value: z.string() })),
  })
  .describe('The latest 1,000 values of a parameter up to a height, newest first. Extension of V1.');

export const sessionsResponse = z
  .strictObject({
    height: height('The latest committed height.'),
    sessions: z.array(
      z.strictObject({
        session_height: height('Its first block.'),
        session_number: z.int(),
        num_session_blocks: z.int(),
        params: z.record(z.string(), z.string()).describe('The parameters that it keeps. Empty in protocol version 1.'),
      }),
    ),
  })
  .describe('The unsettled sessions and the session of the next block, oldest first. Extension of V1.');

/** @param rows the entries of the parameter trie at a height, by name */
export function renderGovernance(rows: readonly Param[], at: bigint, stateBytes?: number) {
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

export const governanceMessages = [
  z.strictObject({ parameter_name: z.string(), parameter_value: z.string(), signer: z.string() }),
  z.strictObject({ version: z.int(), height: height('0 cancels.'), signer: z.string() }),
  z.strictObject({ feature: z.string(), enabled: z.boolean(), height: height('0 cancels.'), signer: z.string() }),
  z.strictObject({
    action: z.string(),
    to_addr: z.string(),
    amount: z.string(),
    denom: z.string(),
    signer: z.string(),
  }),
] as const;
