import { CodedError } from '#runtime/errors.ts';
import { equalBytes } from '../encoding/hex.ts';
import { merklePath, merkleRoot, merkleTree, rootOfPath } from '../encoding/merkle.ts';
import { drawnPosition, drawOf, needsProof } from '../relays/claim-draw.ts';
import { type Measurements, type ReportId, reportedBytes, reportIdOf } from '../state/relays/report.ts';
import type { MessageReport, MessageReportProof } from './messages.ts';

/** Builds, draws and proves a fisherman's reports. */

/** uPOKT from the DAO pool for each answered sample. */
const PAY_PER_SAMPLE = 10_000n;
/** Without this limit, one report could empty the pool. */
const MAX_PAID_SAMPLES = 100;

type Reported = ReportId & Measurements;

/** One request to one servicer. */
export interface Sample {
  /** The canonical CountedRelay of the answer, or null if the servicer gave none. */
  readonly record: Uint8Array | null;
  /** True if the answer agreed with the majority. Ignored without a record. */
  readonly isCorrect: boolean;
  /** Ignored without a record. */
  readonly latencyMs: number;
}

/** @param samples 1 to MAX_REPORT_SAMPLES. The proof needs the same list in the same order. */
export function buildReport(id: ReportId, samples: readonly Sample[], signer: Uint8Array): MessageReport {
  const answers = samples.filter(({ record }) => record !== null);
  const latenciesMs = answers.map(({ latencyMs }) => Math.round(latencyMs)).sort((a, b) => a - b);
  const percentileMs = (percent: number): number => latenciesMs[Math.ceil((answers.length * percent) / 100) - 1] ?? 0;
  return {
    type: 'utility.MessageReport',
    ...reportIdOf(id),
    samples: samples.length,
    answered: answers.length,
    correct: answers.filter(({ isCorrect }) => isCorrect).length,
    latencyP50Ms: percentileMs(50),
    latencyP90Ms: percentileMs(90),
    root: merkleRoot(recordsOf(samples)),
    signer,
  };
}

/** The uPOKT that a report earns, whatever it says about the servicer. */
export function reportPay({ answered }: Pick<Measurements, 'answered'>): bigint {
  return PAY_PER_SAMPLE * BigInt(Math.min(answered, MAX_PAID_SAMPLES));
}

/** True if the report is selected for a proof. It is drawn like a claim whose amount is the report's pay. */
export function needsReportProof(
  report: Reported,
  proofSeed: Uint8Array,
  rules: Parameters<typeof needsProof>[2],
): boolean {
  return report.answered > 0 && needsProof(reportPay(report), drawOf(reportedBytes(report), proofSeed), rules);
}

/** @param report one that needs a proof, built from these samples */
export function buildReportProof(
  report: Reported,
  samples: readonly Sample[],
  proofSeed: Uint8Array,
  signer: Uint8Array,
): MessageReportProof {
  const records = recordsOf(samples);
  const index = drawnSample(report, proofSeed);
  const path = [...merklePath(merkleTree(records), index).path];
  return { type: 'utility.MessageReportProof', ...reportIdOf(report), record: records[index]!, path, signer };
}

/**
 * Checks that the record is the drawn leaf of the report. The caller verifies the record itself.
 * @throws RELAY_RECORD_INVALID
 */
export function requireDrawnSample(report: Reported, { record, path }: MessageReportProof, seed: Uint8Array): void {
  const root = rootOfPath(record, { index: drawnSample(report, seed), size: report.answered, path });
  if (root !== null && equalBytes(root, report.root)) return;
  throw new CodedError('RELAY_RECORD_INVALID', 'the record is not the selected sample of the report');
}

function drawnSample(report: Reported, proofSeed: Uint8Array): number {
  return Number(drawnPosition(drawOf(reportedBytes(report), proofSeed), BigInt(report.answered)));
}

function recordsOf(samples: readonly Sample[]): Uint8Array[] {
  return samples.flatMap(({ record }) => (record === null ? [] : [record]));
}
