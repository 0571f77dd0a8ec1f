import * as z from 'zod';
import { stateProofJsonSchema } from '#chain/proofs/state-proof-schema.ts';
import { ACTOR_KINDS } from '#chain/state/state-values.ts';
import {
  addressField,
  addressHeightRequest,
  heightField,
  heightRequest,
  hex,
  integer,
  lenient,
  serviceField,
} from './fields.ts';
import { paramHeightRequest } from './governance/governance.ts';
import { proposalRequest } from './governance/groups.ts';
import { serviceRequest } from './relays/services.ts';
import { defineRoute, toPascalCase } from './route.ts';

/** A proof is a document with its own version, so its schema is strict: a field that nobody verifies must not pass. */
function defineProof<Request extends z.ZodType>(name: string, summary: string, request: Request) {
  return defineRoute({
    operationId: `prove${toPascalCase(name)}`,
    method: 'POST',
    path: `/v1/proof/${name}`,
    summary: `${summary} \`potoroo verify\` verifies the response offline. Extension of V1.`,
    request,
    response: stateProofJsonSchema,
  });
}

const sessionHeight = z
  .int()
  .min(0)
  .transform(BigInt)
  .describe('First block of the session.')
  .meta({ type: 'integer', format: 'int64', minimum: 0 });
const claimHeightRequest = z.strictObject({
  servicer: addressField('Servicer address.'),
  application: addressField('Application address.'),
  service: serviceField,
  session_height: sessionHeight,
  height: heightField,
});

export const proveAccount = defineProof('account', 'Get an account at a height, with its proof.', addressHeightRequest);
export const proveActor = defineProof(
  'actor',
  'Get a staked actor at a height, with its proof.',
  z.strictObject({
    actor_type: z
      .enum(ACTOR_KINDS.map(({ name }) => name))
      .meta({ title: 'ActorType' })
      .describe('Actor type.'),
    address: addressField('Address of the actor.'),
    height: heightField,
  }),
);
export const proveClaim = defineProof('claim', 'Get an open claim at a height, with its proof.', claimHeightRequest);
export const proveService = defineProof('service', 'Get a service at a height, with its proof.', serviceRequest);
export const proveReport = defineProof(
  'report',
  'Get an unsettled report at a height, with its proof.',
  claimHeightRequest.extend({ fisherman: addressField('Fisherman address.') }),
);
export const proveReportCards = defineProof(
  'report_cards',
  "Get a servicer's report cards at a height, with their proof.",
  z.strictObject({ servicer: addressField('Servicer address.'), height: heightField }),
);
export const proveGroup = defineProof(
  'group',
  'Get a group account at a height, with its proof.',
  addressHeightRequest,
);
export const proveProposal = defineProof(
  'proposal',
  "Get a group's proposal at a height, with its proof. It may have expired.",
  proposalRequest,
);
export const proveEpoch = defineProof(
  'epoch',
  'Get the epoch of the block after a height, with its proof.',
  heightRequest,
);
export const proveBond = defineProof(
  'bond',
  "Get a validator's bond at a height, with its proof.",
  addressHeightRequest,
);
export const proveProfile = defineProof(
  'profile',
  "Get a validator's profile at a height, with its proof.",
  addressHeightRequest,
);
export const proveDelegator = defineProof(
  'delegator',
  "Get an account's delegations and votes at a height, with their proof.",
  addressHeightRequest,
);
export const proveReferendum = defineProof(
  'referendum',
  'Get an open referendum at a height, with its proof.',
  heightRequest.extend({ id: z.int().min(1).optional().describe('Referendum ID. Omit it for the list of open ones.') }),
);
export const proveSession = defineProof(
  'session',
  'Get an unsettled session at a height, with its proof.',
  z.strictObject({ session_height: sessionHeight, height: heightField }),
);
export const proveParam = defineProof(
  'param',
  'Get a governance parameter at a height, with its proof.',
  paramHeightRequest,
);

const validatorChange = z
  .object({
    height: integer('Height of the header. The new set decides the blocks above it.'),
    header: hex('Canonical bytes of the header.'),
    commit_qc: hex('Canonical bytes of its commit certificate, which the previous set signed.'),
    next_validators: lenient(stateProofJsonSchema.shape.validators).describe(
      'The new validator set, ordered by address.',
    ),
  })
  .meta({ title: 'ValidatorChange' });
export type ValidatorChange = z.infer<typeof validatorChange>;

export const listValidatorChanges = defineRoute({
  operationId: 'listValidatorChanges',
  method: 'POST',
  path: '/v1/proof/validator_changes',
  summary: 'List the headers that changed the validator set, with their certificates. Extension of V1.',
  request: z.strictObject({
    from: z.int().min(0).default(0).transform(BigInt).meta({
      type: 'integer',
      format: 'int64',
      minimum: 0,
      description: 'The first height to search. Default: 0, the genesis.',
    }),
  }),
  response: z
    .object({
      validators: validatorChange.shape.next_validators.describe('The set that signed the first of these changes.'),
      changes: z.array(validatorChange),
      next: integer('`from` for the next page, or null after the last change.').nullable(),
    })
    .describe('Headers that change the validator set, in order. Extension of V1.'),
});
