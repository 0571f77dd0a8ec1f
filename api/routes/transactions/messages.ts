import * as z from 'zod';
import { policySchema } from '#chain/state/groups/group-schema.ts';
import {
  actorOptionsSchema,
  measurementsSchema,
  pricesSchema,
  reportIdSchema,
  revenueSharesSchema,
} from '#chain/state/record-schema.ts';
import { coin, hex, integer, openEnum } from '../fields.ts';

/** The JSON forms of the messages in transactions. */

export const actorType = z.string().describe('application, servicer, fisherman, validator or gateway.');
export const chains = z.array(z.string()).describe('Relay chain IDs.');
export const voteOption = openEnum(['yes', 'no', 'abstain']).meta({ title: 'VoteOption' });
const signer = hex('Signer, who pays the fee.');

const ofSend = z
  .strictObject({ from_addr: hex('Sender.'), to_addr: hex('Recipient.'), ...coin.shape })
  .meta({ title: 'MessageSend' });
const stakeFields = {
  actor_type: actorType,
  chains,
  service_url: z.string(),
  signer,
  ...coin.shape,
  geo_zone: actorOptionsSchema.shape.geo_zone,
};
const ofStake = z
  .strictObject({
    public_key: hex('Public key of the operator, 32 bytes.'),
    output_address: hex('Address that receives the stake after unstaking.'),
    ...stakeFields,
    key_proof: hex("Validators only: the key's consent to this stake, 64 bytes.").optional(),
    key_proof_height: z.int().optional().describe('The last height at which key_proof is valid.'),
  })
  .meta({ title: 'MessageStake' });
const ofEditStake = z.strictObject({ address: hex('The actor.'), ...stakeFields }).meta({ title: 'MessageEditStake' });
const onActor = z
  .strictObject({ actor_type: actorType, address: hex('The actor.'), signer })
  .meta({ title: 'ActorStatusMessage', description: 'MessageUnstake, MessagePause or MessageUnpause.' });
const onGateway = z
  .strictObject({
    application: hex('The application.'),
    gateway: hex('Gateway that gains or loses the right to sign relays for the application.'),
    signer,
  })
  .meta({ title: 'GatewayMessage', description: 'MessageDelegate or MessageUndelegate.' });
const ofClaim = z
  .strictObject({
    servicer: hex('Servicer address.'),
    application: hex('Application address.'),
    service: z.string().describe('Relay chain.'),
    session_height: integer('First block of the session.'),
    root: hex('Claims only: root of the relay trie, 48 bytes.').optional(),
    record: hex('Proofs only: the sampled relay.').optional(),
    signer,
  })
  .meta({ title: 'ClaimMessage', description: 'MessageClaim or MessageProof.' });
const ofService = z
  .strictObject({ id: z.string(), name: z.string(), ...pricesSchema.shape, signer })
  .meta({ title: 'MessageService' });
const ofShares = z
  .strictObject({ servicer: hex('Servicer address.'), revenue_shares: revenueSharesSchema, signer })
  .meta({ title: 'MessageRevenueShare' });
const ofReport = reportIdSchema.extend({ ...measurementsSchema.shape, signer }).meta({ title: 'MessageReport' });
const ofReportProof = reportIdSchema
  .extend({ record: hex('The selected sample.'), signer })
  .meta({ title: 'MessageReportProof' });
const statement = z
  .strictObject({
    block: hex('Hash of the block.'),
    justify_hash: hex('SHA-256 of the certificate that a proposal carried, or empty.'),
    signature: hex('64 bytes.'),
  })
  .meta({ title: 'SignedStatement' });
const ofEvidence = z
  .strictObject({
    address: hex('The validator.'),
    type: z.string().describe('PROPOSE or VOTE.'),
    height: integer('Height of the offence.'),
    round: z.int(),
    step: z.string(),
    first: statement,
    second: statement,
  })
  .meta({ title: 'MessageDoubleSign' });
const ofFalseCheckpoint = z
  .strictObject({
    address: hex('The validator.'),
    height: integer('The height that it signed.'),
    round: z.int(),
    header_hash: hex('Hash of the CometBFT header that it signed.'),
    signature: hex('64 bytes.'),
  })
  .meta({ title: 'MessageFalseCheckpoint' });

const governanceMessages = [
  z
    .strictObject({ parameter_name: z.string(), parameter_value: z.string(), signer: z.string() })
    .meta({ title: 'MessageChangeParameter' }),
  z.strictObject({ owner: hex('The new owner of everything.'), signer }).meta({ title: 'MessageOwners' }),
  z
    .strictObject({ version: z.int(), height: z.int().describe('0 cancels.'), signer: z.string() })
    .meta({ title: 'MessageUpgrade' }),
  z
    .strictObject({
      feature: z.string(),
      enabled: z.boolean(),
      height: z.int().describe('0 cancels.'),
      signer: z.string(),
    })
    .meta({ title: 'MessageFeature' }),
  z
    .strictObject({
      action: z.string(),
      to_addr: z.string(),
      amount: z.string(),
      denom: z.string(),
      signer: z.string(),
    })
    .meta({ title: 'MessageDaoTreasury' }),
] as const;

const packet = z
  .strictObject({
    sequence: z.string(),
    source_channel: z.string(),
    destination_channel: z.string(),
    transfer: z
      .strictObject({
        amount: z.string(),
        path: z.string(),
        sender: z.string(),
        receiver: z.string(),
        memo: z.string(),
      })
      .nullable()
      .describe('The ICS-20 data, or null if it is invalid.'),
  })
  .meta({ title: 'IbcPacket' });

const innerMessage = z
  .strictObject({
    type_url: z.string().describe("ibc-go's type URL."),
    value: z.string().describe('The protobuf bytes, in hex.'),
    id: z.string().optional().describe('The existing client, connection or channel that it names.'),
    packet: packet.optional(),
  })
  .meta({ title: 'IbcMessage' });

export type IbcMessageJson = z.infer<typeof innerMessage>;

const ibcMessages = [
  z.strictObject({ messages: z.array(innerMessage), signer: z.string() }).meta({ title: 'MessageIbc' }),
  z
    .strictObject({
      from_addr: z.string(),
      channel: z.string(),
      amount: z.string(),
      denom: z.string().describe('upokt, or the name of an IBC voucher.'),
      receiver: z.string().describe('An address on the other chain.'),
      timeout_ns: z.string().describe('Nanoseconds since 1970.'),
      memo: z.string(),
    })
    .meta({ title: 'MessageTransfer' }),
  z
    .strictObject({
      from_addr: z.string(),
      to_addr: z.string(),
      voucher: z
        .strictObject({ denom: z.string(), amount: z.string() })
        .meta({ title: 'Voucher' })
        .describe('The message has no `amount` of its own, so that it cannot be mistaken for a payment in uPOKT.'),
    })
    .meta({ title: 'MessageVoucherSend' }),
  z
    .strictObject({
      channel: z.string(),
      denom: z.string(),
      max_inflow: z.string().nullable().describe('Null for no limit.'),
      max_outflow: z.string().nullable().describe('Null for no limit.'),
      window_ms: z.int().describe('0 removes the rate limit.'),
      signer: z.string(),
    })
    .meta({ title: 'MessageRateLimit' }),
] as const;

/** A proposed message, in the form that it has in a transaction of its own. */
export const proposedMessage = z
  .looseObject({})
  .describe('The proposed message, in the form of its message_type. The group is its signer.')
  .meta({ title: 'AnyMessage' });

const groupMessages = [
  z
    .strictObject({
      group: hex('The new group.'),
      ...policySchema.shape,
      salt: z.int(),
      signer: hex('Creator.'),
    })
    .meta({ title: 'MessageGroupCreate' }),
  z.strictObject({ ...policySchema.shape, signer: hex('The group.') }).meta({ title: 'MessageGroupUpdate' }),
  z
    .strictObject({
      group: hex('The group.'),
      proposal: z.int().optional().describe('ID of the proposal. Omitted in MessageGroupPropose.'),
      message_type: z.string().describe('Full protobuf name of the proposed message.'),
      message: proposedMessage,
      signer: hex('The member.'),
    })
    .meta({
      title: 'ProposalMessage',
      description: 'MessageGroupPropose, MessageGroupApprove, MessageGroupRevoke or MessageGroupExecute.',
    }),
] as const;

/** A message in a batch or a referendum. */
export const nestedMessage = z
  .strictObject({
    message_type: z.string().describe('Full protobuf name.'),
    message: z.looseObject({}).meta({ title: 'AnyMessage' }).describe('In the form of its message_type.'),
  })
  .meta({ title: 'NestedMessage' });
const messages = z.array(nestedMessage);
const referendumId = z.int().describe('Referendum ID.');
const onValidator = z.strictObject({ validator: hex('The validator.'), signer });
const ofLeaving = onValidator
  .extend({
    all: z.boolean().describe('True if it takes the whole delegation. It then has no amount.'),
    ...coin.partial().shape,
  })
  .meta({ title: 'MessageStakeUndelegate' });

const holderMessages = [
  onValidator
    .extend({ name: z.string(), website: z.string(), commission: z.int().describe('Basis points.') })
    .meta({ title: 'MessageValidatorProfile' }),
  onValidator.extend(coin.shape).meta({ title: 'MessageStakeDelegate' }),
  ofLeaving,
  ofLeaving.extend({ destination: hex('The new validator.') }).meta({ title: 'MessageStakeRedelegate' }),
  onValidator.extend({ delegator: hex('The account that is paid.') }).meta({ title: 'MessageStakeWithdraw' }),
  z
    .strictObject({ title: z.string(), messages, max_deposit: coin.shape.amount, signer })
    .meta({ title: 'MessageReferendumSubmit' }),
  z
    .strictObject({
      id: referendumId,
      option: voteOption,
      validator: hex("The validator that votes. Absent in a delegator's vote.").optional(),
      signer,
    })
    .meta({ title: 'MessageReferendumVote' }),
  z.strictObject({ id: referendumId, messages, signer }).meta({ title: 'MessageReferendumExecute' }),
  z.strictObject({ messages, signer }).meta({ title: 'MessageBatch' }),
] as const;

export const knownMessage = z
  .union([
    ofSend,
    ofStake,
    ofEditStake,
    onActor,
    onGateway,
    ofClaim,
    ofService,
    ofShares,
    ofReport,
    ofReportProof,
    ofEvidence,
    ofFalseCheckpoint,
    ...governanceMessages,
    ...ibcMessages,
    ...groupMessages,
    ...holderMessages,
  ])
  .describe('The form that `message_type` names.')
  .meta({ title: 'Message' });
type TxMessage = z.infer<typeof knownMessage>;

const tokens = z.object({ amount: z.string().optional(), denom: z.string().optional() });
const movedTokens = tokens.extend({ voucher: tokens.optional() });

/**
 * OpenAPI lists every form, but a client checks only the tokens that a message moves, and keeps all its fields. A
 * message of a later type, or with a number that JavaScript rounds, must not make a whole history unreadable.
 */
export const txMessage = z
  .custom<TxMessage>((value) => movedTokens.safeParse(value).success)
  .meta({ documentedAs: knownMessage });
