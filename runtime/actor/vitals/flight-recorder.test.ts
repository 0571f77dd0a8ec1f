import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OP } from '../../messaging/wire.ts';
import { createRecorderMemory, FlightRecorder, readBlamed, readMessages, readThreadStats } from './flight-recorder.ts';

const NAMES = ['main', 'rpc', 'p2p'];
const message = (type: number, from = 'rpc') => ({ from, op: OP.ask, type, fingerprint: 1_000 + type });

function boxed(): { memory: SharedArrayBuffer; box: FlightRecorder } {
  const memory = createRecorderMemory();
  return { memory, box: new FlightRecorder(memory, NAMES, 1_024) };
}

test('actor statistics are available before the first heartbeat and after each one', () => {
  const { memory, box } = boxed();
  assert.equal(readThreadStats(memory).beats, 0);
  box.beat(5_000, 1.5);
  box.beat(5_250, 1.6);
  const figures = readThreadStats(memory);
  assert.deepEqual([figures.beats, figures.beatMs, figures.cpuSeconds], [2, 5_250, 1.6]);
  assert.ok(figures.heapBytes > 0 && figures.heapLimitBytes > figures.heapBytes);
});

test('buffers are counted', () => {
  const { memory, box } = boxed();
  box.beat(0, 0);
  const before = readThreadStats(memory).externalBytes;
  const held = new Uint8Array(64 << 20);
  box.beat(0, 0);
  const grownMb = (readThreadStats(memory).externalBytes - before) / 2 ** 20;
  assert.ok(grownMb >= 63, `${grownMb} MiB for ${held.length} bytes`);
});

test('the last messages are recorded in order, with those in progress marked', () => {
  const { memory, box } = boxed();
  for (let type = 0; type < 40; type++) {
    const entry = box.begin(message(type), type);
    if (type % 2 === 0) box.ends(entry);
    else box.waits(entry);
  }
  const messages = readMessages(memory, NAMES);
  assert.equal(messages.length, 32);
  assert.deepEqual(messages[0], { ...message(8), atMs: 8, inHand: false });
  assert.deepEqual(messages.at(-1), { ...message(39), atMs: 39, inHand: true });
});

test('an unexpected failure is attributed to the message whose handler is running', () => {
  const { memory, box } = boxed();
  box.waits(box.begin(message(1), 0));
  box.begin(message(2, 'p2p'), 0);
  assert.equal(readBlamed(memory, NAMES, false), null, 'an error of something else is not its fault');
  assert.equal(readBlamed(memory, NAMES, true)?.type, 2);
  assert.equal(readBlamed(memory, NAMES, true)?.from, 'p2p');
});

test('a message that is only waiting is not blamed', () => {
  const { memory, box } = boxed();
  box.waits(box.begin(message(1), 0));
  assert.equal(readBlamed(memory, NAMES, true), null);
});

test('the message that the thread itself named is blamed, however many have followed it', () => {
  for (let later = 0; later < 100; later++) {
    const { memory, box } = boxed();
    const entry = box.begin(message(1), 0);
    for (let count = 0; count < later; count++) box.begin(message(2), 0);
    box.blame(entry, message(1), 0);
    assert.equal(readBlamed(memory, NAMES, false)?.type, 1);
    assert.equal(readBlamed(memory, NAMES, true)?.type, 1);
  }
});

test('a requested kill is not attributed to any message', () => {
  const { memory, box } = boxed();
  box.begin(message(1), 0);
  box.absolve();
  assert.equal(readBlamed(memory, NAMES, true), null);
});
