import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { test } from 'node:test';
import { headerHashInput, headerOf } from '#actors/byron/chain/block.ts';
import { splitBlocks } from '#actors/byron/chain/block-stream.ts';
import { readGenesis } from '#actors/byron/chain/genesis.ts';
import { digest } from '#actors/byron/chain/hashes.ts';
import { firstBlockHash } from '#actors/byron/legacy/core/first-block.ts';
import { CONNECT_REQUEST } from '#actors/byron/legacy/core/handshake.ts';
import {
  blockMessage,
  decode,
  getHeadersMessage,
  headersMessage,
  streamMessage,
} from '#actors/byron/legacy/core/messages.ts';
import { Multiplexer } from '#actors/byron/legacy/core/multiplexer.ts';
import { encodePeerData } from '#actors/byron/legacy/core/peer-data.ts';
import { OldNode } from '#actors/byron/legacy/testing/old-node.ts';
import { startNode } from '#actors/byron/testing/node.ts';
import { until } from '#test/support/command.ts';
import { PUBLIC_DATA } from '#test/support/public-data.ts';
import { toHex } from '#wasm/bytes.ts';

const { directory: fixtures, ...options } = PUBLIC_DATA.byron;

const MAGIC = 764_824_073;
/** The peer data of the recorded programs, which support other conversations than the proxy. */
const CLIENT_DATA = '841a2d964a0983000100a0a2048200d81841050f8200d8184110';
const SERVER_DATA = /0000003d841a2d964a09[0-9a-f]{110}/;

const textOf = (name: string): string => readFileSync(join(fixtures, name), 'utf8');
const fromHex = (hex: string): Uint8Array => new Uint8Array(Buffer.from(hex, 'hex'));
const genesisOf = (network: string): string => textOf(`genesis/${network}-byron-genesis.json`);

function blocksOf(name: string): { bytes: Uint8Array; hash: Uint8Array }[] {
  return [...splitBlocks(new Uint8Array(readFileSync(join(fixtures, name))), true)].map((bytes) => {
    const header = headerOf(bytes);
    return { bytes, hash: digest(headerHashInput(header.isBoundary, header.bytes)) };
  });
}

/** What each side sent, as hex. They alternate, and the client begins. */
function recording(): string[] {
  return JSON.parse(textOf('legacy/session.json')).parts.map(({ bytes }: { bytes: string }) => bytes);
}

test("the proxy answers python-cardano's recorded requests with the recorded bytes", options, async (t) => {
  const blocks = blocksOf('mainnet/epoch0-first-2300.cbor').slice(0, 7);
  const proxy = await startNode({
    genesis: genesisOf('mainnet'),
    blocks: blocks.map(({ bytes }) => bytes),
    legacy: {},
  });
  t.after(() => proxy.stop());
  const socket = connect(proxy.legacyPort, '127.0.0.1');
  t.after(() => socket.destroy());
  let received = '';
  socket.on('data', (chunk: Buffer) => {
    received += chunk.toString('hex');
  });
  const own = encodePeerData(MAGIC);
  let expected = '';
  for (const [i, hex] of recording().entries()) {
    if (i % 2 === 0) socket.write(fromHex(hex));
    else expected += hex.replace(SERVER_DATA, own.length.toString(16).padStart(8, '0') + toHex(own));
    await until(`part ${i}`, () => received.length >= expected.length);
  }
  assert.equal(received, expected);
});

test("the proxy's client writes the recorded requests and reads the recorded responses", options, () => {
  const blocks = blocksOf('mainnet/epoch0-first-2300.cbor').slice(0, 7);
  const parts = recording();
  assert.equal(toHex(CONNECT_REQUEST), parts[0]);
  const client = new Multiplexer({ magic: MAGIC, peerData: fromHex(CLIENT_DATA), firstNonce: 0x1eac3bfc3e589e86n });
  let next = 2;
  const exchange = (): void => {
    assert.equal(toHex(client.takeOutput()), parts[next++]);
    client.push(fromHex(parts[next++]!));
  };
  const headers = client.open('getHeaders');
  exchange();
  client.begin(headers, 'getHeaders');
  const checkpoints = [blocks[1]!.hash];
  for (const [from, expected] of [[[], blocks.slice(6)] as const, [checkpoints, blocks.slice(2)] as const]) {
    client.send(headers, getHeadersMessage.encode({ checkpoints: from, to: undefined }));
    exchange();
    assert.deepEqual(
      decode(headersMessage, client.next(headers)!),
      expected.map(({ bytes }) => headerOf(bytes)).reverse(),
    );
  }
  const stream = client.open('stream');
  exchange();
  client.begin(stream, 'stream');
  client.send(stream, streamMessage.encode({ type: 'start', checkpoints, to: blocks[4]!.hash, window: 4 }));
  exchange();
  assert.deepEqual(
    stream.messages.map((bytes) => decode(blockMessage, bytes)),
    [...blocks.slice(2, 5).map(({ bytes }) => ({ type: 'block', bytes })), { type: 'end' }],
  );
  assert.equal(stream.remote, 'closed');
});

test("a mainnet relay's Headers message is decoded and encoded again", options, () => {
  const hex = textOf('legacy/msg-headers-mainnet.hex').trim();
  assert.equal(toHex(headersMessage.encode(decode(headersMessage, fromHex(hex)))), hex);
});

test('the first block of the public networks is known from their genesis files', options, () => {
  const files = { mainnet: 'epoch0-first-2300.cbor', testnet: 'blocks/ebb0.cbor', preprod: 'blocks/ebb0.cbor' };
  for (const [network, file] of Object.entries(files))
    assert.equal(
      toHex(firstBlockHash(readGenesis(genesisOf(network)))),
      toHex(blocksOf(`${network}/${file}`)[0]!.hash),
    );
});

test(
  '2,301 mainnet objects, more than a stream window, go from an old node through two empty proxies',
  options,
  async (t) => {
    const old = new OldNode(blocksOf('mainnet/epoch0-first-2300.cbor'), { magic: MAGIC });
    t.after(() => old.stop());
    let port = await old.listen();
    for (let i = 0; i < 2; i++) {
      const proxy = await startNode({
        genesis: genesisOf('mainnet'),
        legacy: { peers: [{ host: '127.0.0.1', port }] },
      });
      t.after(() => proxy.stop());
      await until('the tip', async () => (await proxy.storage.ask('tips', {})).tip.blockNumber === 2_300n);
      port = proxy.legacyPort;
    }
    const connection = await old.dial(port);
    const headers = await connection.converse('getHeaders', (conversation) => {
      conversation.send(getHeadersMessage, { checkpoints: [old.chain[0]!.hash], to: undefined });
      return conversation.receive(headersMessage);
    });
    assert.deepEqual([headers?.length, headers?.[0]?.number, headers?.at(-1)?.number], [2_200, 2_200n, 1n]);
  },
);
