import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { gunzipSync } from 'node:zlib';
import { toHex } from '#wasm/bytes.ts';
import { decodeMessage, type Message, type MiniProtocol, ProtocolStateMachine } from '../mini-protocol.ts';
import { blockFetch } from './block-fetch.ts';
import { chainSync, localChainSync } from './chain-sync.ts';
import { handshake } from './handshake.ts';
import { keepAlive } from './keep-alive.ts';
import { localSubmission } from './local-submission.ts';
import { peerSharing } from './peer-sharing.ts';
import { stateQuery } from './state-query.ts';
import { txMonitor } from './tx-monitor.ts';
import { txSubmission } from './tx-submission.ts';

const protocols = [
  handshake,
  chainSync,
  blockFetch,
  txSubmission,
  keepAlive,
  peerSharing,
  localChainSync,
  localSubmission,
  stateQuery,
  txMonitor,
] as unknown as readonly MiniProtocol<Message>[];

const VECTORS = new URL('../../../../../test/contracts/vectors/byron-wire.json.gz', import.meta.url);
const { messages } = JSON.parse(gunzipSync(readFileSync(VECTORS)).toString()) as {
  messages: { protocol: string; number: number; message: string; cbor: string; note: string }[];
};
const bytesOf = (hex: string): Uint8Array => new Uint8Array(Buffer.from(hex, 'hex'));

test('messages from third-party implementations decode and re-encode to the same bytes', () => {
  const types = new Set<string>();
  for (const { number, message: name, cbor } of messages) {
    const protocol = protocols.find((one) => one.number === number);
    assert(protocol, name);
    const message = decodeMessage(protocol, bytesOf(cbor));
    types.add(`${number} ${message.type}`);
    if (name.includes('non-conforming')) continue;
    const written = protocol.encode(message);
    // CBOR has two forms of lists. Both are decoded, and one is encoded.
    if (name === 'MsgSharePeers one IPv4') assert.deepEqual(decodeMessage(protocol, written), message);
    else assert.equal(toHex(written), cbor, name);
  }
  assert(types.size >= 45, `${types.size} kinds of messages`);
});

test('a message is rejected in the wrong protocol state, or from the side without agency', () => {
  let refused = 0;
  for (const protocol of protocols) {
    const types = new Set(Object.values(protocol.states).flatMap(({ next }) => Object.keys(next)));
    for (const [state, { agency, next }] of Object.entries(protocol.states)) {
      const here = { ...protocol, first: state };
      const other = agency === 'client' ? 'server' : 'client';
      for (const type of types) {
        const receive = (role: 'client' | 'server') => () => new ProtocolStateMachine(here, role).received(type);
        assert.throws(receive(agency), { code: 'PEER_PROTOCOL' });
        if (type in next) {
          assert.doesNotThrow(receive(other));
        } else {
          assert.throws(receive(other), { code: 'PEER_PROTOCOL' }, `${protocol.name} ${state} ${type}`);
          refused++;
        }
      }
    }
  }
  assert(refused > 60);
});

test('pipelined requests take effect once the earlier responses have arrived', () => {
  const client = new ProtocolStateMachine(chainSync, 'client');
  for (let i = 0; i < 3; i++) client.sent('next');
  assert.equal(client.unanswered, 3);
  client.received('forward');
  client.received('await');
  assert.equal(client.state, 'mustReply');
  assert.throws(() => client.received('await'), { code: 'PEER_PROTOCOL' });
  client.received('backward');
  client.received('forward');
  assert.equal(client.unanswered, 0);
  client.sent('done');
  assert.equal(client.state, 'idle');
});
