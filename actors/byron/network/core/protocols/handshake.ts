import { CborReader } from '#actors/byron/chain/cbor-reader.ts';
import { flag, head, join, record, text, uint } from '#actors/byron/chain/cbor-writer.ts';
import { DONE, type MiniProtocol } from '../mini-protocol.ts';
import { readList } from './point.ts';

/** Node-to-node or node-to-client. N2C version numbers have an extra bit set. */
export type ProtocolSuite = 'node' | 'client';
export const CLIENT_BIT = 0x8000;
const VERSIONS = { node: [7, 16], client: [9, 23] } as const;
/** The versions that added fields to the version data. */
const NODE_SHARING = 11;
const NODE_PERAS = 16;
const CLIENT_QUERY = 15;
const MAX_BYTES = 5_760;
const TIMEOUT_MS = 10_000;
const MAX_REASON_LENGTH = 512;

/** One side's version data. */
export interface VersionData {
  readonly magic: number;
  /** It runs no responders on this connection. */
  readonly initiatorOnly: boolean;
  readonly peerSharing: boolean;
  /** It only queries the supported versions. */
  readonly query: boolean;
}

export interface NegotiatedVersion extends VersionData {
  readonly version: number;
}

/** Encoded version data by version number. */
type Table = ReadonlyMap<number, Uint8Array>;

export type Refusal =
  | { readonly reason: 'versions'; readonly versions: readonly number[] }
  | { readonly reason: 'undecodable' | 'refused'; readonly version: number; readonly text: string };

export type HandshakeMessage =
  | { readonly type: 'propose' | 'versions'; readonly table: Table }
  | { readonly type: 'accept'; readonly version: number; readonly data: Uint8Array }
  | ({ readonly type: 'refuse' } & Refusal);

export const handshake: MiniProtocol<HandshakeMessage> = {
  name: 'handshake',
  number: 0,
  first: 'propose',
  queueBytes: MAX_BYTES,
  states: {
    propose: { agency: 'client', next: { propose: 'confirm' }, maxBytes: MAX_BYTES, timeoutMs: TIMEOUT_MS },
    confirm: {
      agency: 'server',
      next: { accept: DONE, refuse: DONE, versions: DONE },
      maxBytes: MAX_BYTES,
      timeoutMs: TIMEOUT_MS,
    },
  },
  encode(message) {
    switch (message.type) {
      case 'propose':
        return record(uint(0), encodeTable(message.table));
      case 'accept':
        return record(uint(1), uint(message.version), message.data);
      case 'refuse':
        return record(uint(2), encodeRefusal(message));
      case 'versions':
        return record(uint(3), encodeTable(message.table));
    }
  },
  decode(reader, tag, length) {
    if (tag === 0 && length === 2) return { type: 'propose', table: readTable(reader) };
    if (tag === 1 && length === 3) return { type: 'accept', version: reader.small(), data: reader.value() };
    if (tag === 2 && length === 2) return { type: 'refuse', ...readRefusal(reader) };
    if (tag === 3 && length === 2) return { type: 'versions', table: readTable(reader) };
    return undefined;
  },
};

/** Proposes all versions that this node supports. */
export function proposeVersions(network: ProtocolSuite, offer: VersionData): HandshakeMessage {
  return { type: 'propose', table: tableOf(network, offer) };
}

/** Answers a proposal with the highest common version, provided the network magic matches. */
export function negotiateVersion(
  network: ProtocolSuite,
  own: VersionData,
  table: Table,
): { reply: HandshakeMessage; agreement?: NegotiatedVersion } {
  const common = versionsOf(network).filter((version) => table.has(version));
  const version = common.at(-1);
  if (version === undefined) {
    return { reply: { type: 'refuse', reason: 'versions', versions: versionsOf(network) } };
  }
  const theirs = readOffer(network, version, table.get(version) as Uint8Array);
  if (theirs === undefined) {
    return { reply: { type: 'refuse', reason: 'undecodable', version, text: 'unknown version data' } };
  }
  if (theirs.magic !== own.magic) {
    const why = `version data mismatch: network magic ${own.magic} /= ${theirs.magic}`;
    return { reply: { type: 'refuse', reason: 'refused', version, text: why } };
  }
  if (theirs.query) return { reply: { type: 'versions', table: tableOf(network, own) } };
  const agreed = agree(own, theirs);
  const data = encodeOffer(network, version, agreed);
  return { reply: { type: 'accept', version, data }, agreement: { ...agreed, version } };
}

/** The result of an accept message, or `undefined` if it names another network or a version that was not proposed. */
export function readAcceptedVersion(
  network: ProtocolSuite,
  own: VersionData,
  version: number,
  data: Uint8Array,
): NegotiatedVersion | undefined {
  if (!versionsOf(network).includes(version)) return undefined;
  const theirs = readOffer(network, version, data);
  return theirs?.magic === own.magic ? { ...agree(own, theirs), version } : undefined;
}

/** The reason for a log or a terminal. The peer chose it, so it is reduced to a short line of printable ASCII. */
export function formatRefusal(refusal: Refusal): string {
  const reason =
    refusal.reason === 'versions'
      ? `supported versions: ${refusal.versions.map((version) => version & ~CLIENT_BIT).join(', ')}`
      : refusal.text;
  return reason.slice(0, MAX_REASON_LENGTH).replace(/[^ -~]/g, '?');
}

function agree(own: VersionData, theirs: VersionData): VersionData {
  return {
    magic: own.magic,
    initiatorOnly: own.initiatorOnly || theirs.initiatorOnly,
    peerSharing: own.peerSharing && theirs.peerSharing,
    query: own.query || theirs.query,
  };
}

function versionsOf(network: ProtocolSuite): number[] {
  const [first, last] = VERSIONS[network];
  const bit = network === 'client' ? CLIENT_BIT : 0;
  return Array.from({ length: last - first + 1 }, (_, i) => (first + i) | bit);
}

function tableOf(network: ProtocolSuite, offer: VersionData): Table {
  return new Map(versionsOf(network).map((version) => [version, encodeOffer(network, version, offer)]));
}

function encodeOffer(network: ProtocolSuite, version: number, offer: VersionData): Uint8Array {
  const magic = uint(offer.magic);
  if (network === 'client') return (version & ~CLIENT_BIT) < CLIENT_QUERY ? magic : record(magic, flag(offer.query));
  if (version < NODE_SHARING) return record(magic, flag(offer.initiatorOnly));
  const data = [magic, flag(offer.initiatorOnly), uint(offer.peerSharing ? 1 : 0), flag(offer.query)];
  return version < NODE_PERAS ? record(...data) : record(...data, flag(false));
}

function readOffer(network: ProtocolSuite, version: number, data: Uint8Array): VersionData | undefined {
  try {
    return network === 'client' ? readClientOffer(version & ~CLIENT_BIT, data) : readNodeOffer(version, data);
  } catch {
    return undefined;
  }
}

function readClientOffer(version: number, data: Uint8Array): VersionData {
  const reader = new CborReader(data);
  const hasQuery = version >= CLIENT_QUERY;
  if (hasQuery) reader.record(2);
  const magic = reader.small();
  const offer = { magic, initiatorOnly: true, peerSharing: false, query: hasQuery && reader.flag() };
  reader.end();
  return offer;
}

function readNodeOffer(version: number, data: Uint8Array): VersionData {
  const reader = new CborReader(data);
  const hasSharing = version >= NODE_SHARING;
  reader.record(version >= NODE_PERAS ? 5 : hasSharing ? 4 : 2);
  const magic = reader.small();
  const initiatorOnly = reader.flag();
  const peerSharing = hasSharing && reader.small(2) > 0;
  const query = hasSharing && reader.flag();
  if (version >= NODE_PERAS) reader.flag();
  reader.end();
  return { magic, initiatorOnly, peerSharing, query };
}

function encodeTable(table: Table): Uint8Array {
  const entries = [...table].flatMap(([version, data]) => [uint(version), data]);
  return join(head(5, table.size), ...entries);
}

function readTable(reader: CborReader): Table {
  const table = new Map<number, Uint8Array>();
  for (let left = reader.map(); left > 0; left--) table.set(reader.small(), reader.value());
  return table;
}

function encodeRefusal(refusal: Refusal): Uint8Array {
  if (refusal.reason === 'versions') return record(uint(0), record(...refusal.versions.map(uint)));
  return record(uint(refusal.reason === 'undecodable' ? 1 : 2), uint(refusal.version), text(refusal.text));
}

function readRefusal(reader: CborReader): Refusal {
  const start = reader.at;
  const length = reader.array();
  const tag = reader.small();
  if (tag === 0 && length === 2) return { reason: 'versions', versions: readList(reader, () => reader.small()) };
  if (tag > 2 || length !== 3) throw reader.fault('a refusal reason', start);
  return { reason: tag === 1 ? 'undecodable' : 'refused', version: reader.small(), text: reader.text() };
}
