import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { test } from 'node:test';
import { splitBlocks } from '#actors/byron/chain/block-stream.ts';
import { join as joinBytes } from '#actors/byron/chain/cbor-writer.ts';
import { genesisText } from '#actors/byron/chain/testing/fixtures.ts';
import { encodeFrame, FrameReader } from '#actors/byron/network/core/frame.ts';
import { startNode } from '#actors/byron/testing/node.ts';
import { PUBLIC_DATA } from '#test/support/public-data.ts';
import { toHex } from '#wasm/bytes.ts';
import { readVectors } from './read.ts';

/** A recorded exchange between two third-party programs. */
interface Recorded {
  readonly from: 'client' | 'server';
  readonly protocol: number;
  readonly payload: string;
}

const VECTORS = new URL('./byron-wire.json.gz', import.meta.url);
const { sessions } = readVectors(VECTORS) as { sessions: [{ frames: Recorded[] }, { frames: Recorded[] }] };
const MAIN_MAGIC = 764_824_073;

/** A directory with mainnet blocks and genesis files, which are not part of the project. */
const { directory: fixtures, ...options } = PUBLIC_DATA.byron;

/** Everything that one side sent in a protocol, in hex. */
function sentBy(frames: readonly Recorded[], from: Recorded['from'], protocol: number): string {
  const chosen = frames.filter((frame) => frame.from === from && frame.protocol === protocol);
  return chosen.map(({ payload }) => payload).join('');
}

/** Sends the recorded client's bytes at once. Returns the node's responses, once they are as long as recorded. */
async function replay(
  to: string | number,
  frames: readonly Recorded[],
  protocols: readonly number[],
): Promise<string[]> {
  const socket = typeof to === 'string' ? connect(to) : connect(to, '127.0.0.1');
  const sent = frames.filter(({ from }) => from === 'client');
  const bytes = sent.map(({ protocol, payload }) =>
    encodeFrame({ protocol, from: 'initiator', payload: Buffer.from(payload, 'hex') }, 0),
  );
  socket.write(joinBytes(...bytes));
  const reader = new FrameReader();
  const answers = new Map<number, string>();
  const answered = (protocol: number): string => answers.get(protocol) ?? '';
  for await (const piece of socket) {
    for (const { protocol, payload } of reader.push(piece as Uint8Array)) {
      answers.set(protocol, answered(protocol) + toHex(payload));
    }
    if (protocols.every((protocol) => answered(protocol).length >= sentBy(frames, 'server', protocol).length)) break;
  }
  return protocols.map(answered);
}

test('a third-party client gets the recorded responses: headers, blocks, keep-alive', options, async (t) => {
  const { frames } = sessions[0];
  const run = new Uint8Array(readFileSync(join(fixtures, 'mainnet/epoch0-first-2300.cbor')));
  const node = await startNode({
    genesis: readFileSync(join(fixtures, 'genesis/mainnet-byron-genesis.json'), 'utf8'),
    blocks: [...splitBlocks(run, true)].slice(0, 5),
  });
  t.after(() => node.stop());
  const protocols = [0, 2, 3, 8];
  assert.deepEqual(
    await replay(node.port, frames, protocols),
    protocols.map((protocol) => sentBy(frames, 'server', protocol)),
  );
});

test('a transaction whose input is spent is refused with the published reason', async (t) => {
  const { frames } = sessions[1];
  const node = await startNode({ genesis: genesisText(MAIN_MAGIC) });
  t.after(() => node.stop());
  assert.deepEqual(await replay(node.socket, frames, [0, 6]), [
    sentBy(frames, 'server', 0),
    sentBy(frames, 'server', 6),
  ]);
});
