import assert from 'node:assert/strict';
import { test } from 'node:test';
import { toHex } from '#chain/encoding/hex.ts';
import { VirtualClock } from '#runtime/testing/virtual-clock.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import { testProposal, testTransactions } from '../testing/proposals.ts';
import { decodeOffer, encodeOffer, MIN_OFFERED_BYTES, Offers } from './offers.ts';

const blockOf = (fill: number): Uint8Array => new Uint8Array(MIN_OFFERED_BYTES).fill(fill);
const offerOf = (message: Uint8Array) => ({ id: toHex(sha256(message)), size: message.length });

function setUp() {
  const clock = new VirtualClock(0);
  const calls: string[] = [];
  const record = (name: string) => (peer: string) => void calls.push(`${name} ${peer}`);
  const offers = new Offers({
    clock,
    sendOffer: record('offer'),
    sendPull: record('pull'),
    sendMessage: record('send'),
    deliver: record('deliver'),
  });
  const wait = (delayMs: number): void => {
    clock.after(delayMs, () => undefined);
    clock.step();
  };
  return { clock, offers, wait, take: () => calls.splice(0) };
}

test('an offer survives its encoding, and one of another length is malformed', () => {
  const offer = offerOf(blockOf(1));
  assert.deepEqual(decodeOffer(encodeOffer(offer)), offer);
  assert.throws(() => decodeOffer(encodeOffer(offer).subarray(1)), { code: 'FRAME_MALFORMED' });
});

test('a message that many peers offer is pulled from one', () => {
  const { clock, offers, take } = setUp();
  for (const peer of ['a', 'b', 'c']) offers.onOffer(peer, offerOf(blockOf(1)));
  offers.onMessage(blockOf(1));
  assert.ok(!clock.step(), 'no timer is left');
  assert.deepEqual(take(), ['pull a']);
});

test('peers that offer and never deliver cost a logarithmic number of timeouts', () => {
  const { clock, offers, take } = setUp();
  for (const peer of 'abcdefg') offers.onOffer(peer, offerOf(blockOf(1)));
  const rounds = [take().length];
  while (clock.step()) rounds.push(take().length);
  assert.deepEqual(rounds, [1, 2, 4, 0]);
  offers.onOffer('a', offerOf(blockOf(1)));
  assert.deepEqual(take(), ['pull a'], 'a later offer starts again');
});

test('a false size does not delay the pull from an honest peer, and one peer cannot start many pulls', () => {
  const { offers, take } = setUp();
  offers.onOffer('liar', { ...offerOf(blockOf(1)), size: 2 ** 32 - 1 });
  offers.onOffer('honest', offerOf(blockOf(1)));
  assert.deepEqual(take(), ['pull liar', 'pull honest']);
  for (let fill = 2; fill < 100; fill++) offers.onOffer('liar', offerOf(blockOf(fill)));
  assert.equal(take().length, 3);
});

test('an offer of a received message passes it to consensus again, but not at any rate', () => {
  const { offers, wait, take } = setUp();
  offers.onMessage(blockOf(1));
  wait(500);
  for (let time = 0; time < 100; time++) offers.onOffer('a', offerOf(blockOf(1)));
  assert.deepEqual(take(), ['deliver a']);
});

test('a peer gets one copy for each offer, even after a flood of other messages', () => {
  const { offers, take } = setUp();
  offers.offer(['a'], blockOf(1));
  for (let fill = 2; fill < 20; fill++) offers.onMessage(blockOf(fill));
  for (const peer of ['a', 'a', 'b']) offers.onPull(peer, offerOf(blockOf(1)));
  assert.deepEqual(take(), ['offer a', 'send a']);
});

test('a proposal is released when the block after it is committed', () => {
  const { offers, take } = setUp();
  const proposal = testProposal(testTransactions(0, 40));
  offers.onMessage(proposal);
  const calls = [1n, 2n].map((height) => {
    offers.offer(['a'], proposal);
    offers.onCommitted(height);
    offers.onPull('a', offerOf(proposal));
    offers.onOffer('b', offerOf(proposal));
    return take().join();
  });
  assert.deepEqual(calls, ['offer a,send a', 'offer a,pull b']);
});

test('a received message stands in only for an offer with its hash and its size', () => {
  const { offers, take } = setUp();
  offers.onMessage(blockOf(1));
  offers.onOffer('a', offerOf(blockOf(2)));
  offers.onOffer('b', { ...offerOf(blockOf(1)), size: 1 });
  assert.deepEqual(take(), ['pull a', 'pull b']);
});
