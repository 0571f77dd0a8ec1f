import * as z from 'zod';
import { decodeQc, MESSAGE_PROPOSE, MESSAGE_VOTE } from '#chain/consensus/consensus.ts';
import { fromHex, normalizeHex, toHex } from '#chain/encoding/hex.ts';
import { CodedError } from '#runtime/errors.ts';
import { parseJson } from '#runtime/formats/text.ts';
import type { RecordContent, RecordOwner } from './record.ts';

/** A record for transfer to another machine. It holds everything that the key has committed to, but not the key. */
export interface ExportedRecord extends RecordContent {
  readonly owner: RecordOwner;
}

const FORMAT = 'potoroo-signer-record';
const VERSION = 1;

const hex = (bytes: number) =>
  z
    .string()
    .overwrite(normalizeHex)
    .regex(new RegExp(`^[0-9a-f]{${2 * bytes}}$`), `must be ${bytes} bytes in hex`);
const qc = z
  .string()
  .overwrite(normalizeHex)
  .regex(/^([0-9a-f]{2})+$/)
  .nullable();
/** A decimal string, because JSON numbers are exact only up to 2^53. */
const height = z
  .string()
  .regex(/^(0|[1-9]\d{0,18})$/, 'must be a decimal number')
  .transform(BigInt);
const round = z.int().min(0).max(0xffffffff);

const schema = z.strictObject({
  format: z.literal(FORMAT),
  version: z.literal(VERSION),
  network: z.string().min(1).max(64),
  address: hex(20),
  height,
  round,
  step: z.int().min(0).max(5),
  prepare_qc: qc,
  locked_qc: qc,
  /** The messages signed at this height and round. */
  signed: z
    .array(
      z.strictObject({
        type: z.enum(['propose', 'vote']),
        step: z.int().min(1).max(5),
        digest: hex(32),
        signature: hex(64),
      }),
    )
    .max(10),
  floor: height,
  fresh: z.boolean(),
  stale: z.strictObject({ height, round }).nullable(),
});

/** The text of an export; `parseExport` reads it. */
export function formatExport({ owner, state, guard }: ExportedRecord): string {
  const optional = (bytes: Uint8Array | null): string | null => (bytes === null ? null : toHex(bytes));
  const document = {
    format: FORMAT,
    version: VERSION,
    network: owner.networkId,
    address: toHex(owner.address),
    height: String(state.height),
    round: state.round,
    step: state.step,
    prepare_qc: optional(state.prepareQc),
    locked_qc: optional(state.lockedQc),
    signed: state.signed.map(({ type, step, digest, signature }) => ({
      type: type === MESSAGE_VOTE ? 'vote' : 'propose',
      step,
      digest: toHex(digest),
      signature: toHex(signature),
    })),
    floor: String(guard.floor),
    fresh: guard.fresh,
    stale: guard.stale === null ? null : { height: String(guard.stale.height), round: guard.stale.round },
  };
  return `${JSON.stringify(document, null, 2)}\n`;
}

/** @param name the file's name in error messages @throws CodedError SIGNER_EXPORT_INVALID */
export function parseExport(text: string, name: string): ExportedRecord {
  const parsed = schema.safeParse(parseJson(text, { name, code: 'SIGNER_EXPORT_INVALID' }));
  if (!parsed.success) {
    const { path, message } = parsed.error.issues[0]!;
    throw invalid(name, `${path.join('.') || 'the file'}: ${message}`);
  }
  const { network, address, height, round, step, floor, fresh, stale, ...rest } = parsed.data;
  const signed = rest.signed.map((one) => ({
    type: one.type === 'vote' ? MESSAGE_VOTE : MESSAGE_PROPOSE,
    step: one.step,
    digest: fromHex(one.digest),
    signature: fromHex(one.signature),
  }));
  if (new Set(signed.map((one) => `${one.type}/${one.step}`)).size < signed.length) {
    throw invalid(name, 'signed: two messages have the same type and step');
  }
  const prepareQc = qcAt(name, 'prepare_qc', rest.prepare_qc, height);
  const lockedQc = qcAt(name, 'locked_qc', rest.locked_qc, height);
  return {
    owner: { address: fromHex(address), networkId: network },
    state: { height, round, step, signed, prepareQc, lockedQc },
    guard: { floor, fresh, stale, hold: null },
  };
}

/** A lock from another height would be either ineffective or too strict. */
function qcAt(name: string, key: string, text: string | null, height: bigint): Uint8Array | null {
  if (text === null) return null;
  const bytes = fromHex(text);
  try {
    if (decodeQc(bytes).height === height) return bytes;
  } catch {
    throw invalid(name, `${key}: not a quorum certificate`);
  }
  throw invalid(name, `${key}: belongs to another height`);
}

function invalid(name: string, reason: string): CodedError {
  return new CodedError(
    'SIGNER_EXPORT_INVALID',
    `${name} is not a valid output of \`potoroo signer export\` (${reason}). Export it again and do not edit the file`,
    { file: name },
  );
}
