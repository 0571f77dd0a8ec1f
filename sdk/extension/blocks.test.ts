import assert from 'node:assert/strict';
import { test } from 'node:test';
import { pino } from 'pino';
import { CodedError } from '#runtime/errors.ts';
import { type BlockSource, readBlocks } from './blocks.ts';

/** The first block after height 4, from a node that refuses one subscription. */
async function readAfterRefusal(code: string): Promise<unknown> {
  let subscriptions = 0;
  async function* subscribe({ from }: { from: number }) {
    if (subscriptions++ === 0) throw new CodedError(code, 'refused');
    yield { event: 'block', height: from };
  }
  const source = { client: { subscribe }, log: pino({ level: 'silent' }), filter: { events: ['block'] } };
  const blocks = readBlocks(source as unknown as BlockSource, { cursor: { height: 4 }, file: '', isChosen: true });
  return (await blocks.next()).value.block.height;
}

test('an extension waits for a block that the node will get, and reports a gap only for a pruned one', async () => {
  assert.equal(await readAfterRefusal('BLOCK_NOT_FOUND'), 5);
  await assert.rejects(readAfterRefusal('HEIGHT_PRUNED'), { code: 'EXTENSION_BLOCKS_MISSING' });
});
