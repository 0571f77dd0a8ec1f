/** `transfer`, as the entry module marks a buffer and the scripts of both threads take it. */
import { once } from 'node:events';
import { eventually, outcomeOf, same } from '../rules.ts';
import type { Fixture } from './fixture.ts';
import { describe, REFUSED } from './oracle.ts';
import { transfer } from './subject.ts';

/** A frame holds the first, and moves the second. */
const LENGTHS = [100, 100_000];

async function checkBothWays({ peer, notices }: Fixture, length: number, asEvent: boolean): Promise<void> {
  const bytes = new Uint8Array(length).fill(7);
  const expected = asEvent ? { bytes: bytes.slice() } : { list: [bytes.slice()] };
  const refused = await outcomeOf(() => peer.ask('accept', { bytes: transfer(bytes), symbol: Symbol('a') }));
  same('Refusal', 'a refused call, and the length of its bytes', [refused, bytes.length], [REFUSED, length]);
  const event = asEvent && once(notices, 'published');
  const reply = peer.ask('giveBack', { bytes: transfer(bytes), asEvent });
  same('Values', 'the length of bytes that were transferred', bytes.length, 0);
  const answer = await reply;
  same('Values', 'what came back', event ? (await eventually('Order', 'the event', event))[0] : answer, expected);
  same('Values', 'what the actor kept', await peer.ask('kept', {}), { length: 0 });
}

async function checkResizable({ peer }: Fixture, length: number): Promise<void> {
  const view = new Uint16Array(new ArrayBuffer(length, { maxByteLength: 2 * length })).fill(7);
  const expected = describe({ view });
  peer.tell('take', { view: transfer(view) });
  same('Values', 'the length of a view that was transferred', view.length, 0);
  same('Values', 'what arrived', (await peer.ask('report', {})).taken, [expected]);
}

export async function checkTransfers(fixture: Fixture): Promise<void> {
  for (const length of LENGTHS) {
    for (const asEvent of [false, true]) await checkBothWays(fixture, length, asEvent);
    await checkResizable(fixture, length);
  }
}
