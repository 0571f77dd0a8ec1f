import ipaddr from 'ipaddr.js';
import type { CborReader } from '#actors/byron/chain/cbor-reader.ts';
import { list, record, uint } from '#actors/byron/chain/cbor-writer.ts';
import type { PeerAddress } from '#actors/byron/peering/address.ts';
import { DONE, FOREVER, type MiniProtocol } from '../mini-protocol.ts';
import { readList } from './point.ts';

export type PeerSharingMessage =
  | { readonly type: 'ask'; readonly count: number }
  | { readonly type: 'peers'; readonly peers: readonly PeerAddress[] }
  | { readonly type: 'done' };

const MAX_BYTES = 5_760;

export const peerSharing: MiniProtocol<PeerSharingMessage> = {
  name: 'peer-sharing',
  number: 10,
  first: 'idle',
  queueBytes: MAX_BYTES,
  states: {
    idle: { agency: 'client', next: { ask: 'asked', done: DONE }, maxBytes: MAX_BYTES, timeoutMs: FOREVER },
    asked: { agency: 'server', next: { peers: 'idle' }, maxBytes: MAX_BYTES, timeoutMs: 60_000 },
  },
  encode(message) {
    switch (message.type) {
      case 'ask':
        return record(uint(0), uint(message.count));
      case 'peers':
        return record(uint(1), message.peers.length === 0 ? record() : list(...message.peers.map(encodeAddress)));
      case 'done':
        return record(uint(2));
    }
  },
  decode(reader, tag, length) {
    if (length === 2 && tag === 0) return { type: 'ask', count: reader.small(255) };
    if (length === 2 && tag === 1) return { type: 'peers', peers: readList(reader, () => readAddress(reader)) };
    if (length === 1 && tag === 2) return { type: 'done' };
    return undefined;
  },
};

/** An IPv4 address is one little-endian word. An IPv6 address is four big-endian words. */
function encodeAddress({ host, port }: PeerAddress): Uint8Array {
  if (!host.includes(':')) {
    const word = host.split('.').reduceRight((sum, octet) => sum * 256 + Number(octet), 0);
    return record(uint(0), uint(word), uint(port));
  }
  const groups = ipaddr.IPv6.parse(host).parts;
  const words = [0, 2, 4, 6].map((i) => uint((groups[i] as number) * 0x1_0000 + (groups[i + 1] as number)));
  return record(uint(1), ...words, uint(port));
}

function readAddress(reader: CborReader): PeerAddress {
  const start = reader.at;
  const length = reader.array();
  const tag = reader.small();
  if (tag === 0 && length === 3) {
    const word = reader.small();
    const host = [0, 8, 16, 24].map((shift) => (word >>> shift) & 0xff).join('.');
    return { host, port: reader.small(0xffff) };
  }
  if (tag !== 1 || length !== 6) throw reader.fault('a peer address', start);
  const words = Array.from({ length: 4 }, () => reader.small());
  const groups = words.flatMap((word) => [word >>> 16, word & 0xffff]);
  // Use the compressed form, in which the operating system reports its own addresses.
  const { hostname } = new URL(`http://[${groups.map((group) => group.toString(16)).join(':')}]`);
  return { host: hostname.slice(1, -1), port: reader.small(0xffff) };
}
