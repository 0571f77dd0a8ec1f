import * as z from 'zod';
import { VOTE_OPTIONS } from './delegation/vote-option.ts';

/** The schemas of the values in record-json.ts. State proofs and the API share them. */

export const hex = (what: string) => z.string().describe(`${what} Hex.`);
export const decimal = (what: string) => z.string().describe(`${what} Base 10.`);
export const count = (what: string) => z.int().min(0).describe(what);
const weights = (what: string) =>
  z
    .array(
      z
        .strictObject({ address: hex('A validator.'), weight: z.string().describe('Base 10.') })
        .meta({ title: 'ValidatorWeight' }),
    )
    .describe(what);

export const epochSchema = z
  .strictObject({
    number: count('Epoch 0 is the first block of protocol version 5.'),
    last_height: count('Height of its last block.'),
    seed: hex('Seeds the draws of its leaders. Empty in epoch 0.'),
    leaders: weights('The weights that its leaders are drawn by. Empty in epoch 0.'),
    next_leaders: weights('The weights of the next epoch.'),
    delegated: weights("The uPOKT that count towards each validator's stake, beside its own."),
  })
  .meta({ title: 'EpochRecord' });

export const bondSchema = z
  .strictObject({
    validator: hex('Its address.'),
    tokens: z.string().describe('The uPOKT that are staked with it beside its own, in base 10.'),
    shares: decimal('The shares of all its delegators.'),
    positions: count('Delegators that have shares or unbonding tokens with it.'),
    slashes: z.array(count('A height.')).describe('Its slashes for evidence, oldest first.'),
    votes: z.array(
      z.strictObject({
        id: count('A referendum. It may have ended.'),
        option: z.enum(VOTE_OPTIONS).meta({ title: 'VoteOption' }).nullable().describe("The validator's own vote."),
        yes: decimal('The shares whose owners voted yes.'),
        no: decimal('The shares whose owners voted no.'),
        abstain: decimal('The shares whose owners abstained.'),
      }),
    ),
  })
  .meta({ title: 'BondRecord' });

export const pricesSchema = z.strictObject({
  compute_units: count('Price of a call whose method is not listed.'),
  methods: z
    .array(z.strictObject({ name: z.string(), units: count('Price of a call.') }).meta({ title: 'MethodPrice' }))
    .describe('Prices by method.'),
});

export const serviceSettingsSchema = pricesSchema.extend({
  target: hex('A relay counts if its digest is below the target. Empty if every relay counts.'),
  probability: z.number().describe('Share of the relays that count, from 0 to 1.'),
});

export const serviceSchema = z
  .strictObject({
    id: z.string().describe('Four letters or digits.'),
    name: z.string(),
    owner: hex('Sets the prices and earns a share of each claim. Empty if nobody has added the service.'),
    ...serviceSettingsSchema.shape,
    average_relays: z.string().describe('Moving average of the relays paid per session, base 10.'),
    paid: z.string().describe('uPOKT paid since the current session began, base 10.'),
    terms: z
      .array(serviceSettingsSchema.extend({ until: count('Start height of the last session that it applies to.') }))
      .describe('Earlier prices and targets, which apply to sessions that have already begun.'),
  })
  .describe('A service, with the prices and target of the next session.')
  .meta({ title: 'Service' });

export const reportIdSchema = z.strictObject({
  fisherman: hex('Fisherman address.'),
  servicer: hex('Servicer address.'),
  application: hex('Application address.'),
  service: z.string().describe('Service ID.'),
  session_height: count('First block of the session.'),
});

export const measurementsSchema = z.strictObject({
  samples: count('Requests sent to the servicer.'),
  answered: count('Samples that the servicer answered.'),
  correct: count('Answers that agreed with the majority.'),
  latency_p50_ms: count('Median latency of the answers.'),
  latency_p90_ms: count('90th percentile of that latency.'),
  root: hex('Merkle root of the records of the answered samples.'),
});

export const reportSchema = z
  .strictObject({
    ...reportIdSchema.shape,
    ...measurementsSchema.shape,
    proved: z.boolean(),
    settle_height: count('The report is settled at the end of this block.'),
  })
  .describe("A fisherman's unsettled report.")
  .meta({ title: 'Report' });

export const reportCardSchema = z
  .strictObject({
    service: z.string().describe('Service ID.'),
    reports: count('Settled reports that the card covers: the latest 24 at most.'),
    samples: count('Their samples.'),
    correct: count('Their correct samples.'),
    score_ppm: count('Share of correct samples, in parts per million.'),
    pay_ppm: count('Share of its pay that the servicer keeps, in parts per million.'),
  })
  .meta({ title: 'ReportCardRecord' });

export const reportCardsSchema = z
  .strictObject({ servicer: hex('Servicer address.'), cards: z.array(reportCardSchema) })
  .describe('The report cards of a servicer.')
  .meta({ title: 'ReportCardsRecord' });

export const revenueSharesSchema = z
  .array(
    z
      .strictObject({ address: hex('Recipient.'), basis_points: count('Its share, in hundredths of a percent.') })
      .meta({ title: 'RevenueShare' }),
  )
  .describe("Parts of a servicer's pay that go to other addresses.");

/** Fields that an actor has only if they are set. */
export const actorOptionsSchema = z.strictObject({
  geo_zone: z.string().optional().describe('Geo zone. Omitted if there is none.'),
  revenue_shares: revenueSharesSchema.optional(),
});
