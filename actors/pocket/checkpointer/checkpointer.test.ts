import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { CatchUp } from '#actors/pocket/persistence/core/catch-up.ts';
import { decodeHeader, encodeHeader } from '#chain/blocks/block.ts';
import { encodeValidatorSet, validatorSet } from '#chain/consensus/validators.ts';
import { testHeaders, testValidators } from '#chain/testing/fixtures.ts';
import { testContext } from '#runtime/testing/context.ts';
import { VirtualClock } from '#runtime/testing/virtual-clock.ts';
import { Checkpointer } from './checkpointer.ts';

const BLOCKS = 20;
const BLOCK_INTERVAL_MS = 250;
const validators = testValidators(4);
const blocks = testHeaders(BLOCKS, () => validators).map((header, index) => ({
  header: encodeHeader({ ...header, timestamp_ms: BigInt(index * BLOCK_INTERVAL_MS) }),
  commitQc: new Uint8Array(),
}));

/**
 * Commits the blocks, which look an hour old, with these delays in turn. `signed` has the heights that reach the signer.
 * @param startedOn the tip at the node's start
 */
async function commitOldBlocks(startedOn: 'genesis' | 'old block', ...delaysMs: number[]) {
  const clock = new VirtualClock(3_600_000);
  const catchUp = new CatchUp(clock, 1_000, { height: startedOn === 'genesis' ? 0n : 1n, timestamp_ms: 0n });
  const signed = new Set<bigint>();
  const replies: Record<string, (body: { from: bigint; header: Uint8Array }) => object> = {
    'persistence.checkpoint': () => ({ height: 0n, signedHeader: null }),
    'persistence.checkpointRange': () => ({ first: 1n, tip: 0n }),
    'persistence.headers': ({ from }) => ({ headers: [blocks[Number(from) - 1]] }),
    'persistence.voters': () => ({ voters: encodeValidatorSet(validatorSet(validators)) }),
    'p2p.checkpointVotes': () => ({ peerId: null, votes: [] }),
    'signer.identity': () => validators[0]!,
    'signer.checkpoint': ({ header }) => {
      signed.add(decodeHeader(header).height);
      return { signature: new Uint8Array(64) };
    },
  };
  const peer = ({ name }: { name: string }) => ({
    tell: () => undefined,
    ask: async (kind: string, body: never) => replies[`${name}.${kind}`]!(body),
  });
  const checkpointer = new Checkpointer({ ...testContext('checkpointer', {}), clock, peer } as never);
  const wait = (delayMs: number) => clock.advance(delayMs, setImmediate);
  checkpointer.start();
  for (const [index, block] of blocks.entries()) {
    await wait(delaysMs[index % delaysMs.length]!);
    checkpointer.onDecided({ ...block, isCatchingUp: catchUp.onTip(decodeHeader(block.header).timestamp_ms) });
  }
  await wait(0);
  return { signed, wait };
}

test('a validator whose clock is ahead signs while blocks keep coming', async () => {
  for (const jitterMs of [0, 30]) {
    const { signed } = await commitOldBlocks('genesis', BLOCK_INTERVAL_MS - jitterMs, BLOCK_INTERVAL_MS + jitterMs);
    assert.equal(signed.size, BLOCKS);
  }
});

test('a validator that catches up signs only once the sync has ended', async () => {
  const { signed, wait } = await commitOldBlocks('old block', BLOCK_INTERVAL_MS / 2);
  assert.equal(signed.size, 0);
  await wait(1_000);
  assert.equal(signed.size, BLOCKS);
});
