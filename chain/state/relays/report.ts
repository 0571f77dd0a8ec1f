import { sha3_256 } from '#wasm/hash/hash.ts';
import { ADDRESS_BYTES } from '../../encoding/address.ts';
import {
  decodeCanonical,
  defineFormat,
  encodeCanonical,
  ensure,
  isUint32,
  isUint64,
} from '../../encoding/canonical.ts';
import { HASH_BYTES } from '../../encoding/sizes.ts';
import { SERVICE_ID } from '../../encoding/text.ts';
import { ReportSchema } from '../../gen/state_pb.ts';
import type { ClaimId } from './claim.ts';

/** Bounds the weight of one report in a report card, and the length of its proof. */
export const MAX_REPORT_SAMPLES = 10_000;

/** Identifies a report. There is at most one report for each such combination. */
export interface ReportId extends ClaimId {
  /** 20 bytes. */
  fisherman: Uint8Array;
}

/** What a fisherman measured of one servicer in one session. */
export interface Measurements {
  /** The requests that it sent. */
  samples: number;
  /** The samples that the servicer answered with a signature. */
  answered: number;
  /** The answers that agreed with the majority of the session's servicers. */
  correct: number;
  latencyP50Ms: number;
  latencyP90Ms: number;
  /** The RFC 6962 root of the records of the answered samples, 32 bytes. All zero if there are none. */
  root: Uint8Array;
}

/** An unsettled report. */
export interface Report extends ReportId, Measurements {
  proved: boolean;
  /** The report is settled at the end of this block. */
  settleHeight: bigint;
}

const REPORT = defineFormat(ReportSchema, 'report', 'STATE', 512);

/** The identifying fields alone. */
export function reportIdOf({ fisherman, servicer, application, service, sessionHeight }: ReportId): ReportId {
  return { fisherman, servicer, application, service, sessionHeight };
}

/** The fields that the fisherman submitted, and no others. */
export function reportedFields(report: ReportId & Measurements): ReportId & Measurements {
  const { samples, answered, correct, latencyP50Ms, latencyP90Ms, root } = report;
  return { ...reportIdOf(report), samples, answered, correct, latencyP50Ms, latencyP90Ms, root };
}

/** The submitted fields, encoded as input to the draw. */
export function reportedBytes(report: ReportId & Measurements): Uint8Array {
  return encodeCanonical(ReportSchema, reportedFields(report));
}

/** The key of a report in its trie. */
export function reportKey(id: ReportId): Uint8Array {
  return sha3_256(encodeCanonical(ReportSchema, reportIdOf(id)));
}

/** The value of a report in its trie. @throws STATE_MALFORMED */
export function encodeReport(report: Report): Uint8Array {
  check(report);
  return encodeCanonical(ReportSchema, report);
}

/** Reads what encodeReport wrote. @throws STATE_* */
export function decodeReport(bytes: Uint8Array): Report {
  const wire = decodeCanonical(REPORT, bytes);
  const report = { ...reportedFields(wire), proved: wire.proved, settleHeight: wire.settleHeight };
  check(report);
  return report;
}

/** The rule that the measurements break, or null. */
export function findMeasurementsProblem(measurements: Measurements): string | null {
  const { samples, answered, correct, latencyP50Ms, latencyP90Ms, root } = measurements;
  if (![samples, answered, correct, latencyP50Ms, latencyP90Ms].every(isUint32)) {
    return 'counts and latencies must be whole numbers';
  }
  if (samples < 1 || samples > MAX_REPORT_SAMPLES) return `a report has 1 to ${MAX_REPORT_SAMPLES} samples`;
  if (answered > samples || correct > answered) return 'correct must not exceed answered, nor answered samples';
  if (latencyP50Ms > latencyP90Ms) return 'latency_p50_ms must not exceed latency_p90_ms';
  if (root.length !== HASH_BYTES) return `the root must be ${HASH_BYTES} bytes`;
  return answered === 0 && root.some((byte) => byte !== 0) ? 'the root of no answers must be all zero' : null;
}

function check(report: Report): void {
  for (const field of ['fisherman', 'servicer', 'application'] as const) {
    ensure(report[field].length === ADDRESS_BYTES, 'STATE', field, 'must be 20 bytes');
  }
  ensure(SERVICE_ID.test(report.service), 'STATE', 'service', 'must be four letters or digits');
  ensure(isUint64(report.sessionHeight), 'STATE', 'session_height', 'must be from 0 to 2^64 - 1');
  ensure(isUint64(report.settleHeight), 'STATE', 'settle_height', 'must be from 0 to 2^64 - 1');
  const problem = findMeasurementsProblem(report);
  ensure(problem === null, 'STATE', 'samples', problem ?? '');
}
