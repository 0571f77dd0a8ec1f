/** Adds the blocks that its parent sends, one per message, until it is killed: `writer-process.js DIRECTORY`. */

import { SerialQueue } from '#runtime/util/serial-queue.ts';
import { openChain } from './chains.ts';

const chain = await openChain(process.argv[2] as string);
const queue = new SerialQueue();
process.on('message', (block: string) => {
  void queue.run(async () => {
    await chain.add([new Uint8Array(Buffer.from(block, 'base64'))]);
    process.send?.(Number(chain.tip?.number));
  });
});
process.on('disconnect', () => process.exit(0));
process.send?.('open');
