import assert from 'node:assert/strict';
import { test } from 'node:test';
import { chooseAdditionalPorts, choosePorts } from './ports.ts';

test('networks that do not know each other get different ports, although no node listens yet', async () => {
  // Without reservations, 400 ports out of 12,000 would repeat one in 999 of 1,000 runs.
  const ports = await Promise.all(Array.from({ length: 400 }, () => chooseAdditionalPorts([], 1)));
  assert.equal(new Set(ports.flat()).size, ports.length);
});

test('a network keeps its ports at the next start', async () => {
  const former = await choosePorts(2, []);
  assert.deepEqual(await choosePorts(2, former), former);
});
