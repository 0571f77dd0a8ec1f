import {
  MessageReportProofSchema,
  MessageReportSchema,
  MessageRevenueShareSchema,
  MessageServiceSchema,
} from '../gen/service_pb.ts';
import { copyPrices, findPricesProblem } from '../relays/price.ts';
import { copyShares, findSharesProblem } from '../state/actor-options.ts';
import { findMeasurementsProblem, reportedFields, reportIdOf } from '../state/report.ts';
import { isServiceName, SERVICE_ID, SERVICE_NAME_FIX } from '../state/service.ts';
import { check, checkAddress, checkOnClaim, codec } from './codec.ts';
import type { MessageReport, MessageReportProof, MessageRevenueShare, MessageService } from './service-messages.ts';

type Fields<M> = Omit<M, 'type'>;

/** These messages have the same fields on the wire and in the code, so one function copies them in both directions. */
function sameFields<M, W>(copy: (message: M) => W) {
  return { wire: copy, read: copy };
}

const service = codec<MessageService, typeof MessageServiceSchema>('utility.MessageService', MessageServiceSchema, {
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

const revenueShare = codec<MessageRevenueShare, typeof MessageRevenueShareSchema>(
  'utility.MessageRevenueShare',
  MessageRevenueShareSchema,
  {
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
  },
);

const report = codec<MessageReport, typeof MessageReportSchema>('utility.MessageReport', MessageReportSchema, {
  ...sameFields((message: Fields<MessageReport>) => ({ ...reportedFields(message), signer: message.signer })),
  check(message) {
    checkOnReport(message);
    const problem = findMeasurementsProblem(message);
    check(problem === null, 'REPORT_INVALID', `invalid report: ${problem}`);
  },
});

const reportProof = codec<MessageReportProof, typeof MessageReportProofSchema>(
  'utility.MessageReportProof',
  MessageReportProofSchema,
  {
    ...sameFields(({ record, path, signer, ...id }: Fields<MessageReportProof>) => ({
      ...reportIdOf(id),
      record,
      path,
      signer,
    })),
    check: checkOnReport,
  },
);

export const SERVICE_CODECS = {
  'utility.MessageService': service,
  'utility.MessageRevenueShare': revenueShare,
  'utility.MessageReport': report,
  'utility.MessageReportProof': reportProof,
};

function checkOnReport(message: MessageReport | MessageReportProof): void {
  checkAddress('fisherman', message.fisherman);
  checkOnClaim(message);
}
