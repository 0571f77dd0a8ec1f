import * as z from 'zod';
import { actorOptionsSchema, epochSchema } from '#chain/state/record-schema.ts';
import {
  addressHeightRequest,
  amount,
  continued,
  heightRequest,
  hex,
  integer,
  lenient,
  sortedListRequest,
} from './fields.ts';
import { defineRoute, toPascalCase } from './route.ts';
import { actorType, chains } from './transactions/messages.ts';

export const stakedActor = z
  .object({
    address: hex('20 bytes.'),
    actor_type: actorType,
    public_key: hex('32 bytes.'),
    chains,
    service_url: z.string(),
    staked_amount: amount,
    paused_height: integer('Height at which the actor was paused; -1 if it is not paused.'),
    unstaking_height: integer('Height at which the stake is returned; -1 if the actor is not unstaking.'),
    output_addr: hex('Address that receives the stake after unstaking.'),
    missed_blocks: integer('Consecutive blocks that the validator did not sign. Extension of V1.'),
    punished_height: integer('Height of the last offence for which it was slashed, or 0. Extension of V1.'),
    gateways: z
      .array(hex('20 bytes.'))
      .optional()
      .describe('Applications only: gateways that may sign its relays. Extension of V1.'),
    ...lenient(actorOptionsSchema).shape,
  })
  .meta({ title: 'StakedActor' });

/** A validator's place in the block after the requested height. */
const validatorFields = z
  .object({
    total_stake: amount.describe('staked_amount plus the delegated uPOKT that count in this epoch.'),
    voting_power: amount.describe('Its power in the next block; 0 if it is not in the validator set.'),
    missed_blocks_limit: integer('The value of missed_blocks at which it is slashed and paused.'),
    leader_weight: amount.describe("Its weight in the draws of this epoch's leaders. From protocol version 5."),
    next_leader_weight: amount.describe('Its weight in the next epoch. From protocol version 5.'),
    leads_from: integer(
      'The first coming height at which it has turns, if the set and the epoch length stay as they are. Absent without voting power.',
    ),
    slashed_until: integer(
      'The last height at which a slash for evidence bars raising its stake. Absent if none does.',
    ),
    name: z.string().describe('From its profile, if it has one. Names are not unique: show the address too.'),
    website: z.string().describe('From its profile. Nobody has checked it.'),
    commission: z.int().describe("Its part of the delegators' rewards in the next block, in basis points."),
    pending_commission: z.int().describe('An announced higher commission.'),
    pending_commission_height: integer('The first block to which pending_commission applies.'),
    delegated_tokens: amount.describe('The uPOKT that are delegated to it now, rewards included.'),
    delegated_shares: z.string().describe('The shares that its delegators hold, base 10.'),
    delegators: z.int().describe('The accounts that have shares or unbonding tokens with it.'),
  })
  .partial();
export type ValidatorFields = z.infer<typeof validatorFields>;
export type StakedActor = z.infer<typeof stakedActor> & ValidatorFields;

/** The routes of a type of actor. `one` and `many` are its names in V1. */
function routesOf<Many extends string>(
  type: string,
  one: string,
  many: Many,
  actor: z.ZodType<StakedActor> = stakedActor,
) {
  type Shape = Record<Many, z.ZodArray<typeof actor>> & Record<`total_${Many}`, z.ZodInt>;
  const shape = { [many]: z.array(actor), [`total_${many}`]: z.int() } as Shape;
  return {
    field: many,
    get: defineRoute({
      operationId: `get${toPascalCase(one)}`,
      method: 'POST',
      path: `/v1/query/${one}`,
      summary: `Get an actor of type ${type} at a height.`,
      request: addressHeightRequest,
      response: actor.describe('A staked actor.'),
    }),
    list: defineRoute({
      operationId: `list${toPascalCase(many)}`,
      method: 'POST',
      path: `/v1/query/${many}`,
      summary: `List actors of type ${type} at a height, in any status.`,
      request: sortedListRequest,
      response: z.object({ ...shape, ...continued }).describe('Actors of any status, sorted by address.'),
    }),
  };
}

export const ACTOR_ROUTES = {
  application: routesOf('application', 'app', 'apps'),
  servicer: routesOf('servicer', 'servicer', 'servicers'),
  fisherman: routesOf('fisherman', 'fisherman', 'fishermen'),
  validator: routesOf(
    'validator',
    'validator',
    'validators',
    stakedActor.extend(validatorFields.shape).meta({ title: 'Validator' }),
  ),
  gateway: routesOf('gateway', 'gateway', 'gateways'),
};
export type ActorTypeName = keyof typeof ACTOR_ROUTES;

export const listApplications = ACTOR_ROUTES.application.list;
export const getServicer = ACTOR_ROUTES.servicer.get;
export const listValidators = ACTOR_ROUTES.validator.list;

/** The actors on a page of `ACTOR_ROUTES[type].list`. */
export function actorsOn(type: ActorTypeName, page: object): StakedActor[] {
  return (page as Record<string, StakedActor[]>)[ACTOR_ROUTES[type].field]!;
}

export const getEpoch = defineRoute({
  operationId: 'getEpoch',
  method: 'POST',
  path: '/v1/query/epoch',
  summary: 'Get the epoch of the block after a height, with the weights of its leaders. Extension of V1.',
  request: heightRequest,
  response: lenient(epochSchema)
    .extend({ height: integer('Height of the state that was read.') })
    .describe('The epoch in the state at that height. The last block of an epoch writes the next one.'),
});

export const listSupportedChains = defineRoute({
  operationId: 'listSupportedChains',
  method: 'POST',
  path: '/v1/query/supported_chains',
  summary: 'List the relay chains that have a servicer at a height.',
  request: heightRequest,
  response: z
    .object({ supported_chains: z.array(z.string()) })
    .describe('IDs of the relay chains that have a servicer.'),
});
