import type { Connection, StreamMuxerFactory } from '@libp2p/interface';
import { yamux } from '@libp2p/yamux';
import { type MemberTypes, privateMembers } from './private-members.ts';

/** The private parts of yamux streams and connections that this file patches. They are why the version is pinned. */
interface YamuxStream {
  state: number;
  recvWindow: number;
  recvWindowCapacity: number;
  sendWindowUpdate(): void;
}
interface YamuxMuxer {
  send(data: unknown): boolean;
  getRTT(): number;
  ping(): Promise<number>;
  _newStream(...options: unknown[]): YamuxStream;
}

const STREAM: MemberTypes<YamuxStream> = {
  state: 'number',
  recvWindow: 'number',
  recvWindowCapacity: 'number',
  sendWindowUpdate: 'function',
};
const MUXER: MemberTypes<YamuxMuxer> = {
  send: 'function',
  getRTT: 'function',
  ping: 'function',
  _newStream: 'function',
};

/** The state of a stream that both ends know. Other states are signalled with the next window update. */
const ESTABLISHED = 3;

/**
 * Yamux with two patches. First, a receive window is updated, and may grow, only after half of it is used. Stock yamux
 * measures throughput between consecutive messages, so a few votes grow the window to 16 MB and everything else then
 * queues behind a block. Second, send errors are ignored. Yamux announces a new stream in a microtask, where an error
 * from a closing connection cannot be caught; the streams see the close anyway.
 * @param maxStreams per connection and direction
 */
export function createMuxer(maxStreams: number): () => StreamMuxerFactory {
  const make = yamux({ maxInboundStreams: maxStreams, maxOutboundStreams: maxStreams });
  return () => {
    const factory = make();
    const create = factory.createStreamMuxer.bind(factory);
    factory.createStreamMuxer = (connection) => {
      const made = create(connection);
      change(privateMembers<YamuxMuxer>('yamux', made, MUXER));
      return made;
    };
    return factory;
  };
}

/** Pings the peer's multiplexer. @returns null if the connection has closed */
export function measureRoundTripMs(connection: Connection): Promise<number | null> {
  const { muxer } = privateMembers<{ muxer: YamuxMuxer }>('libp2p', connection, { muxer: 'object' });
  return muxer.ping().catch(() => null);
}

function change(made: YamuxMuxer): void {
  const send = made.send.bind(made);
  made.send = (data) => {
    try {
      return send(data);
    } catch {
      return false;
    }
  };
  const getRTT = made.getRTT.bind(made);
  let shortest = Number.POSITIVE_INFINITY;
  // A round trip that queued behind a block does not measure the link.
  made.getRTT = () => {
    const rtt = getRTT();
    if (rtt >= 0) shortest = Math.min(shortest, rtt);
    return Number.isFinite(shortest) ? shortest : -1;
  };
  const newStream = made._newStream.bind(made);
  made._newStream = (...options) => {
    const stream = privateMembers<YamuxStream>('yamux', newStream(...options), STREAM);
    const update = stream.sendWindowUpdate.bind(stream);
    stream.sendWindowUpdate = () => {
      if (stream.state !== ESTABLISHED || stream.recvWindowCapacity <= stream.recvWindow / 2) update();
    };
    return stream;
  };
}
