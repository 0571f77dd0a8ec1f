import * as z from 'zod';
import { heightField, heightRequest, integer, openEnum, stateSize } from '../fields.ts';
import { defineRoute } from '../route.ts';

const height = (what: string) => z.int().describe(what);

export const paramHeightRequest = z
  .strictObject({
    param_name: z
      .string()
      .regex(/^[a-z][a-z0-9_.]{0,127}$/, 'must be the name of a parameter: lower-case letters, digits, _ and .')
      .describe('Name of a governance parameter, or of protocol state such as protocol_version or feature.<name>.'),
    height: heightField,
  })
  .meta({ title: 'ParamHeightRequest' });

const param = z.object({ parameter_name: z.string(), parameter_value: z.string() }).meta({ title: 'ParamValue' });

export const getParam = defineRoute({
  operationId: 'getParam',
  method: 'POST',
  path: '/v1/query/param',
  summary: 'Get a governance parameter at a height.',
  request: paramHeightRequest,
  response: param
    .extend({ height: integer('Height of the last change. Extension of V1.') })
    .describe('A governance parameter.'),
});

export const listParams = defineRoute({
  operationId: 'listParams',
  method: 'GET',
  path: '/v1/query/all_chain_params',
  summary: 'List all governance parameters at the latest height.',
  response: z.array(param).describe('Every governance parameter, by name.'),
});

export const listParamChanges = defineRoute({
  operationId: 'listParamChanges',
  method: 'POST',
  path: '/v1/query/param_history',
  summary: 'List the changes of a governance parameter.',
  request: paramHeightRequest,
  response: z
    .object({
      parameter_name: z.string(),
      changes: z.array(
        z
          .object({ height: height('The block that wrote it.'), parameter_value: z.string() })
          .meta({ title: 'ParamChange' }),
      ),
    })
    .describe(
      'The latest 1,000 values of a parameter up to a height, newest first. On a node that started from a snapshot, the oldest is the value in that snapshot. Extension of V1.',
    ),
});

const parameter = z.object({
  name: z.string(),
  value: z.string(),
  height: height('Height of its last change.'),
  owner: z.string().nullable().describe('The address that can change it; null if nobody can.'),
  type: openEnum(['integer', 'address', 'addresses', 'choice']),
  min: z.string().nullable().describe('The smallest integer that governance can set.'),
  max: z.string().nullable().describe('The largest integer, or the most addresses.'),
  values: z.array(z.string()).optional().describe('The values of a choice.'),
  applies: openEnum(['block', 'session']).describe('Whether a change applies from the next block or the next session.'),
});

const governance = z
  .object({
    height: height('The height of this state.'),
    protocol_version: z.int(),
    supported_version: z.int().describe('The highest protocol version that this node implements.'),
    upgrade: z
      .object({ version: z.int(), height: height('Its first block.') })
      .nullable()
      .describe('The pending upgrade.'),
    upgrade_needed: z
      .object({ needs: z.string(), height: height('The first block that needs it; 0 if it is in force.') })
      .nullable()
      .describe('The first protocol version or feature that this node lacks.'),
    features: z.array(
      z.object({
        name: z.string(),
        enabled: z.boolean(),
        switch_height: z.int().nullable().describe('The height at which it switches to the other state.'),
        description: z.string().nullable().describe('Null if this node does not implement it.'),
      }),
    ),
    state_size: stateSize,
    block_interval_ms: z.int().min(1).describe('The time between blocks under load, from the genesis file.'),
    parameters: z.array(parameter).describe('By name, including the owner parameters.'),
  })
  .describe('The protocol version, features and parameters at a height. Extension of V1.');
export type Governance = z.infer<typeof governance>;

export const getGovernance = defineRoute({
  operationId: 'getGovernance',
  method: 'POST',
  path: '/v1/query/governance',
  summary: 'Get the protocol version, pending upgrade, features, and parameters with their owners.',
  request: heightRequest,
  response: governance,
});

export const listSessions = defineRoute({
  operationId: 'listSessions',
  method: 'GET',
  path: '/v1/query/sessions',
  summary: 'List the open sessions with their parameters.',
  response: z
    .object({
      height: height('The latest committed height.'),
      sessions: z.array(
        z
          .object({
            session_height: height('Its first block.'),
            session_number: z.int(),
            num_session_blocks: z.int(),
            params: z
              .record(z.string(), z.string())
              .describe('The parameters that it keeps. Empty in protocol version 1.'),
          })
          .meta({ title: 'OpenSession' }),
      ),
    })
    .describe('The unsettled sessions and the session of the next block, oldest first. Extension of V1.'),
});
