import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualClock } from '../../../../../runtime/testing/virtual-clock.ts';
import { toHex } from '../../../chain/encoding/hex.ts';
import { addressOfValidator } from '../../testing/network.ts';
import type { Session } from '../connections/session.ts';
import { Forwarding, type ForwardingOptions } from './forwarding.ts';

test('a peer that keeps changing its forwarding requests and names unknown validators adds almost no load to consensus', () => {
  const clock = new VirtualClock(0);
  const current = [0, 1, 2].map((index) => toHex(addressOfValidator(index))).sort();
  const peer = { proven: true, validators: [toHex(addressOfValidator(1))], wants: new Set() } as unknown as Session;
  const reported: string[][] = [];
  const relays = new Forwarding({
    sessions: { all: [peer], carriedHere: new Set() },
    validators: { current, isCurrent: (address: string) => current.includes(address) },
    certificates: { address: toHex(addressOfValidator(0)) },
    clock,
    wanted: (addresses: Uint8Array[]) => reported.push(addresses.map(toHex)),
  } as unknown as ForwardingOptions);
  const unknownAuthors = Array.from({ length: 1_000 }, (_, at) => new Uint8Array(20).fill(at));
  for (let time = 0; time < 100; time++)
    relays.onForwardRequest(peer, time % 2 ? [...unknownAuthors, addressOfValidator(2)] : []);
  assert.ok(clock.step());
  assert.ok(!clock.step(), 'one look at all lists');
  assert.deepEqual(reported, [[toHex(addressOfValidator(2))]]);
});
