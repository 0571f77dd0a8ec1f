import type { TestContext } from 'node:test';
import type { Libp2p } from '@libp2p/interface';
import { multiaddr } from '@multiformats/multiaddr';
import { encodeFrame } from '#runtime/formats/frame.ts';
import { startUnknownPeer } from '#test/support/faults/unknown-peer.ts';
import { FRAME_HELLO, FRAME_VERDICT } from '../core/frame-kinds.ts';
import { encodeHello, type Hello, P2P_VERSION } from '../core/handshake.ts';
import { CONSENSUS_PROTOCOL } from '../io/connections/outbound-stream.ts';
import { seedOf, type TestNode, testSigner, until } from './network.ts';

/** Starts a libp2p host whose frames the test writes. It stops when the test ends. */
export async function startPeer(t: TestContext, options?: Parameters<typeof startUnknownPeer>[0]) {
  const peer = await startUnknownPeer(options);
  t.after(() => peer.stop());
  return peer;
}

/** A certificate for the peer, signed with the key of this index. */
export async function certificateOf(index: number, { peerId }: Libp2p, lifetimeMs = 600_000): Promise<Uint8Array> {
  const signer = testSigner(seedOf(index), 'test', { lifetimeMs });
  return (await signer.ask('certify', { peerId: peerId.toString(), expires_ms: 0 })).certificate;
}

/** By default, that of a peer without a key. */
export function helloFrame(change: Partial<Hello> = {}): Uint8Array {
  const certificate = new Uint8Array(0);
  return encodeFrame(FRAME_HELLO, encodeHello({ version: P2P_VERSION, networkId: 'test', certificate, ...change }));
}

export async function openConsensus(from: Libp2p, to: TestNode) {
  const connection = await from.dial(multiaddr(to.address));
  return { connection, stream: await connection.newStream(CONSENSUS_PROTOCOL) };
}

/** Opens a consensus stream, and sends a hello with the key of this index. */
export async function authenticate(from: Libp2p, to: TestNode, index: number) {
  const opened = await openConsensus(from, to);
  opened.stream.send(helloFrame({ certificate: await certificateOf(index, from) }));
  return opened;
}

/** Starts a peer that has completed the handshake in both directions, with the key of this index. */
export async function admit(t: TestContext, node: TestNode, index: number) {
  const peer = await startPeer(t);
  await peer.handle(CONSENSUS_PROTOCOL, (stream) => void stream.send(encodeFrame(FRAME_VERDICT, Uint8Array.of(1, 0))));
  const { length } = node.known();
  const { connection } = await authenticate(peer, node, index);
  await until(() => node.known().length > length, 'the handshake');
  return { peer, connection };
}
