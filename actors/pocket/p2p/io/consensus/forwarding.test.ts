import assert from 'node:assert/strict';
import { test } from 'node:test';
import { toHex } from '#chain/encoding/hex.ts';
import { VirtualClock } from '#runtime/testing/virtual-clock.ts';
import { addressOfValidator, hexOf } from '../../testing/network.ts';
import type { Session } from '../connections/session.ts';
import { Forwarding, type ForwardingOptions } from './forwarding.ts';

test('a peer that keeps changing its forwarding requests and names unknown validators adds almost no load to consensus', () => {
  const clock = new VirtualClock(0);
  const current = [0, 1, 2].map(hexOf).sort();
  const peer = { proven: true, validators: [hexOf(1)], wants: new Set() } as unknown as Session;
  const reported: string[][] = [];
  const forwarding = new Forwarding({
    sessions: { all: [peer], carriedHere: new Set() },
    validators: { current, isCurrent: (address: string) => current.includes(address) },
    certificates: { address: hexOf(0) },
    clock,
    wanted: (addresses: Uint8Array[]) => reported.push(addresses.map(toHex)),
  } as unknown as ForwardingOptions);
  const unknownAuthors = Array.from({ length: 1_000 }, (_, at) => new Uint8Array(20).fill(at));
  for (let time = 0; time < 100; time++)
    forwarding.onForwardRequest(peer, time % 2 ? [...unknownAuthors, addressOfValidator(2)] : []);
  assert.ok(clock.step());
  assert.ok(!clock.step(), 'all lists are read once');
  assert.deepEqual(reported, [[hexOf(2)]]);
});
