import { check } from '../../encoding/canonical.ts';
import { toHex } from '../../encoding/hex.ts';
import { SERVICE_ID } from '../../encoding/text.ts';
import {
  MessageReportProofSchema,
  MessageReportSchema,
  MessageRevenueShareSchema,
  MessageServiceSchema,
} from '../../gen/service_pb.ts';
import { copyPrices, findPricesProblem, type Prices } from '../../pricing/price.ts';
import { ACTOR_APP, ACTOR_FISHERMAN, ACTOR_SERVICER } from '../../state/actor.ts';
import { copyShares, findSharesProblem, type RevenueShare, sharesJson } from '../../state/actor-options.ts';
import { measurementsJson, pricesJson, reportIdJson } from '../../state/record-json.ts';
import {
  findMeasurementsProblem,
  type Measurements,
  type ReportId,
  reportedFields,
  reportIdOf,
} from '../../state/relays/report.ts';
import { isServiceName, SERVICE_NAME_FIX } from '../../state/relays/service.ts';
import { SUBMISSION } from './relays.ts';
import { bySigner, checkAddress, checkOnClaim, type Fields, keepsPowers, rowsOf, sameFields } from './row.ts';
import type { Reads } from './traits.ts';

/** Adds a service, or changes one that the signer owns. The prices apply from the next session. */
export interface MessageService extends Prices {
  type: 'utility.MessageService';
  /** Four letters or digits. */
  id: string;
  name: string;
  /** The owner, 20 bytes. */
  signer: Uint8Array;
}

/** Replaces the revenue shares of a servicer, from the next session on. */
export interface MessageRevenueShare {
  type: 'utility.MessageRevenueShare';
  /** 20 bytes. */
  servicer: Uint8Array;
  shares: RevenueShare[];
  /** The servicer's output address. */
  signer: Uint8Array;
}

/** Reports what a fisherman measured of one servicer in a session. */
export interface MessageReport extends ReportId, Measurements {
  type: 'utility.MessageReport';
  /** Operator or output of the fisherman. */
  signer: Uint8Array;
}

/** Proves the selected sample of a report. */
export interface MessageReportProof extends ReportId {
  type: 'utility.MessageReportProof';
  /** Canonical CountedRelay. */
  record: Uint8Array;
  /** The sibling digests from the record to the root of the report. */
  path: Uint8Array[];
  /** Operator or output of the fisherman. */
  signer: Uint8Array;
}

const row = rowsOf<MessageService | MessageRevenueShare | MessageReport | MessageReportProof>();

const service = row('utility.MessageService', MessageServiceSchema, {
  kind: 'relayTerms',
  signer: bySigner,
  reads: ({ id }) => ({ services: [id] }),
  requires: { rule: 'services', what: 'Adding a service' },
  fee: () => 'message_service_fee',
  weight: ({ methods }) => 4 + Math.ceil(methods.length / 6),
  powerChanges: keepsPowers,
  growth: { perByte: 64 },
  canFreeState: true,
  isSelfFunded: false,
  json: (message) => ({ id: message.id, name: message.name, ...pricesJson(message), signer: toHex(message.signer) }),
  ...sameFields(({ id, name, signer, ...prices }: Fields<MessageService>) => ({
    id,
    name,
    signer,
    ...copyPrices(prices),
  })),
  check(message) {
    checkAddress('signer', message.signer);
    check(SERVICE_ID.test(message.id), 'SERVICE_TERMS', 'a service ID is four letters or digits');
    check(isServiceName(message.name), 'SERVICE_TERMS', SERVICE_NAME_FIX);
    const problem = findPricesProblem(message);
    check(problem === null, 'SERVICE_TERMS', `invalid prices: ${problem}`);
  },
});

export const REVENUE_SHARE_ROW = row('utility.MessageRevenueShare', MessageRevenueShareSchema, {
  kind: 'relayTerms',
  signer: bySigner,
  reads: ({ servicer }) => ({ actors: [{ type: ACTOR_SERVICER, address: servicer }] }),
  requires: { rule: 'revenueShare', what: 'A revenue share' },
  fee: () => 'message_revenue_share_fee',
  payees: ({ shares }) => shares.map(({ address }) => address),
  weight: () => 3,
  powerChanges: keepsPowers,
  growth: { perByte: 128 },
  canFreeState: true,
  isSelfFunded: false,
  json: ({ servicer, shares, signer }) => ({
    servicer: toHex(servicer),
    revenue_shares: sharesJson(shares),
    signer: toHex(signer),
  }),
  ...sameFields(({ servicer, shares, signer }: Fields<MessageRevenueShare>) => ({
    servicer,
    signer,
    shares: copyShares(shares),
  })),
  check({ servicer, shares, signer }) {
    checkAddress('servicer', servicer);
    checkAddress('signer', signer);
    const problem = findSharesProblem(shares);
    check(problem === null, 'TX_SHARES_INVALID', `invalid revenue shares: ${problem}`);
  },
});

const report = row('utility.MessageReport', MessageReportSchema, {
  ...SUBMISSION,
  reads: reportReads,
  requires: { rule: 'reports', what: 'A report' },
  fee: () => 'message_report_fee',
  weight: () => 5,
  json: (message) => ({ ...reportIdJson(message), ...measurementsJson(message), signer: toHex(message.signer) }),
  ...sameFields((message: Fields<MessageReport>) => ({ ...reportedFields(message), signer: message.signer })),
  check(message) {
    checkOnReport(message);
    const problem = findMeasurementsProblem(message);
    check(problem === null, 'REPORT_INVALID', `invalid report: ${problem}`);
  },
});

const reportProof = row('utility.MessageReportProof', MessageReportProofSchema, {
  ...SUBMISSION,
  reads: reportReads,
  requires: { rule: 'reports', what: 'A report' },
  fee: () => 'message_report_proof_fee',
  weight: () => 12,
  json: (message) => ({ ...reportIdJson(message), record: toHex(message.record), signer: toHex(message.signer) }),
  ...sameFields(({ record, path, signer, ...id }: Fields<MessageReportProof>) => ({
    ...reportIdOf(id),
    record,
    path,
    signer,
  })),
  check: checkOnReport,
});

export const SERVICE_ROWS = [service, REVENUE_SHARE_ROW];
export const REPORT_ROWS = [report, reportProof];

function reportReads(message: MessageReport | MessageReportProof): Partial<Reads> {
  const actors = [
    { type: ACTOR_FISHERMAN, address: message.fisherman },
    { type: ACTOR_APP, address: message.application },
    { type: ACTOR_SERVICER, address: message.servicer },
  ];
  return { actors, reports: [reportIdOf(message)] };
}

function checkOnReport(message: MessageReport | MessageReportProof): void {
  checkAddress('fisherman', message.fisherman);
  checkOnClaim(message);
}
