import { Packr } from 'msgpackr/pack';
import * as z from 'zod';
import { MAX_VALIDATORS } from '#chain/consensus/validators.ts';
import { MAX_QC_BYTES } from '#chain/encoding/sizes.ts';
import { CodedError, type ErrorRecord } from '#runtime/errors.ts';
import type { ReplyOf, RequestOf } from '#runtime/messaging/protocol.ts';
import { NODE_STATES, type SignerProtocol } from '../protocol.ts';

/**
 * The wire protocol between a node and its remote signer. Requests and responses are frames on one long-lived stream,
 * matched by ID. Payloads are msgpack maps. Both ends validate them against the schemas below, so a misbehaving peer
 * can only lose its connection.
 */
export const REMOTE_PROTOCOL = '/potoroo/signer/5';
/** Every node before 2.0.0 offers one of these. A signer accepts them only to log which node is too old. */
export const RETIRED_PROTOCOLS = [1, 2, 3, 4].map((version) => `/potoroo/signer/${version}`);
export const FRAME_REQUEST = 1;
export const FRAME_ANSWER = 2;
/** The largest request holds a header (which contains a QC), the header's commit QC, and a full validator set. */
export const MAX_REMOTE_BYTES = 3 * MAX_QC_BYTES;
/** A QC plus a margin for the other header fields, which are small. */
const MAX_HEADER_BYTES = MAX_QC_BYTES + 16_384;

/** A sentry's certificate is requested with `certify`. */
type Requests = Omit<SignerProtocol['ask'], 'certifySentry'>;
export type Identity = ReplyOf<Requests['identity']>;

/** The methods of the connection: the signer's requests, and the initial handshake. */
export type RemoteMethods = {
  [K in keyof Requests]: { body: RequestOf<Requests[K]>; reply: ReplyOf<Requests[K]> };
} & {
  /** The first request on a stream. It checks that both ends are on the same network. */
  hello: { body: { networkId: string }; reply: Identity };
};
export type RemoteMethod = keyof RemoteMethods;

const bytes = (least: number, most: number) =>
  z.custom<Uint8Array>((value) => value instanceof Uint8Array && value.length >= least && value.length <= most);
const qc = bytes(1, MAX_QC_BYTES);
const height = z.bigint().min(0n);
const round = z.int().min(0).max(0xffffffff);
const identity = z.strictObject({ publicKey: bytes(32, 32), address: bytes(20, 20) });
const nothing = z.strictObject({});

const message = {
  type: z.int(),
  height,
  round,
  step: z.int(),
  blockHash: bytes(32, 32).nullable(),
  justify: qc.nullable(),
};
const signature = bytes(64, 64);
const shownHeader = z.strictObject({
  header: bytes(1, MAX_HEADER_BYTES),
  commitQc: qc,
  validators: z
    .array(z.strictObject({ address: bytes(20, 20), publicKey: bytes(32, 32), power: z.bigint().min(0n) }))
    .max(MAX_VALIDATORS),
});

const BODIES: { [K in RemoteMethod]: z.ZodType<RemoteMethods[K]['body']> } = {
  hello: z.strictObject({ networkId: z.string().min(1).max(64) }),
  identity: nothing,
  sign: z.strictObject(message),
  prove: z.strictObject({ height, round, parentHash: bytes(32, 32) }),
  beacon: z.strictObject({ height, previous: bytes(32, 32) }),
  report: z.strictObject({
    height,
    isSyncing: z.boolean(),
    hasQuorum: z.boolean(),
    isStalled: z.boolean(),
    isLeader: z.boolean(),
    wasActive: z.boolean(),
    wantsHandover: z.boolean(),
  }),
  record: nothing,
  witness: z.strictObject({ qc }),
  recognize: z.strictObject({ ...message, signature }),
  trust: shownHeader,
  checkpoint: shownHeader,
  voters: nothing,
  certify: z.strictObject({ peerId: z.string().max(128), expires_ms: z.number() }),
};

const REPLIES: { [K in RemoteMethod]: z.ZodType<RemoteMethods[K]['reply']> } = {
  hello: identity,
  identity,
  sign: z.strictObject({ signature }),
  prove: z.strictObject({ proof: bytes(80, 80) }),
  beacon: z.strictObject({ proof: bytes(80, 80) }),
  report: z.strictObject({
    role: z.strictObject({
      term: z.int().min(0),
      state: z.enum(NODE_STATES),
      nodes: z.record(z.enum(NODE_STATES), z.int().min(0)),
    }),
    commitQc: qc.optional(),
  }),
  record: z.strictObject({
    height,
    round,
    step: z.int().min(0).max(5),
    prepareQc: qc.nullable(),
    lockedQc: qc.nullable(),
  }),
  witness: z.strictObject({ ok: z.boolean() }),
  recognize: z.strictObject({ ok: z.boolean() }),
  trust: z.strictObject({ from: height }),
  checkpoint: z.strictObject({ signature }),
  voters: z.strictObject({ from: height }),
  certify: z.strictObject({ certificate: bytes(1, 1_024), expires_ms: z.number() }),
};

const id = z.int().min(0).max(0xffffffff);
const requestSchema = z.strictObject({ id, ask: z.enum(Object.keys(BODIES) as [RemoteMethod]), body: z.unknown() });
const answerSchema = z.strictObject({
  id,
  body: z.unknown().optional(),
  error: z
    .strictObject({
      code: z.string().min(1).max(64),
      message: z.string().max(4_096),
      data: z.record(z.string(), z.unknown()),
    })
    .optional(),
});

/** A request, tagged with its method. */
export type RemoteRequest = {
  [K in RemoteMethod]: { id: number; ask: K; body: RemoteMethods[K]['body'] };
}[RemoteMethod];

/** The envelope of a response, which is the same for all methods. */
export type RemoteResponse = { id: number } & ({ body: unknown } | { error: ErrorRecord });

/** Msgpack records are off, because they make a frame depend on earlier frames. Stakes can exceed 64 bits. */
const packr = new Packr({ useRecords: false, mapsAsObjects: true, int64AsType: 'bigint', useBigIntExtension: true });

export function encodeRequest(request: RemoteRequest): Uint8Array {
  return packr.pack(request);
}

/** @throws SIGNER_LINK_MALFORMED */
export function decodeRequest(payload: Uint8Array): RemoteRequest {
  const { id, ask, body } = checked(requestSchema, unpacked(payload));
  return { id, ask, body: checked(BODIES[ask], body) } as RemoteRequest;
}

export function encodeResponse(answer: RemoteResponse): Uint8Array {
  return packr.pack(answer);
}

/** Decodes the envelope. `parseReply` validates the body once the method is known. @throws SIGNER_LINK_MALFORMED */
export function decodeResponse(payload: Uint8Array): RemoteResponse {
  const { id, body, error } = checked(answerSchema, unpacked(payload));
  return error === undefined ? { id, body } : { id, error };
}

/** @throws SIGNER_LINK_MALFORMED */
export function parseReply<K extends RemoteMethod>(ask: K, body: unknown): RemoteMethods[K]['reply'] {
  return checked(REPLIES[ask], body);
}

function unpacked(payload: Uint8Array): unknown {
  try {
    return packr.unpack(payload);
  } catch {
    throw malformed('it is not msgpack');
  }
}

function checked<T>(schema: z.ZodType<T>, value: unknown): T {
  const result = schema.safeParse(value);
  if (result.success) return result.data;
  const { path, message } = result.error.issues[0]!;
  throw malformed(`${path.join('.') || 'frame'}: ${message}`);
}

function malformed(reason: string): CodedError {
  return new CodedError(
    'SIGNER_LINK_MALFORMED',
    `Received a malformed frame on the signer connection (${reason}). Run the same Potoroo version on the node and the signer.`,
    { reason },
  );
}
