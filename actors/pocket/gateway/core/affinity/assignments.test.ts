import assert from 'node:assert/strict';
import { test } from 'node:test';
import { gatewayConfigSchema } from '../../config.ts';
import { readClientHead } from '../client-request.ts';
import { Settings } from '../settings.ts';
import { Assignments } from './assignments.ts';

test('a flood of clients is forgotten, and an active client is not', () => {
  const [assignments, target] = [new Assignments(), { service: '0021', address: 'a' }];
  for (let i = 0; i < 60_000; i++) {
    assignments.assign(String(i), target, 0);
    if (i % 10_000 === 0) assignments.touch('0', 0);
  }
  assignments.touch('0', 300_000);
  assert.equal(assignments.countClients(target), 50_000);
  assignments.touch('0', 700_000);
  assert.deepEqual([assignments.countClients(target), assignments.find('0')?.address], [1, 'a']);
});

test('a client is an API key with a name or an IP address', () => {
  const keys = ['first-key-of-a-client', 'second-key-of-a-client'];
  const settings = new Settings(
    gatewayConfigSchema.parse({ applications: [{ address: 'f'.repeat(40), api_keys: keys }] }),
  );
  const identify = (headers: Record<string, string>, remoteAddress = '127.0.0.1', key = keys[0]): string =>
    readClientHead({ url: `/v1/0021?api_key=${key}`, rawHeaders: [], headers, socket: { remoteAddress } }, settings)
      .clientId;
  const clients = [
    [identify({})],
    [identify({}, '127.0.0.1', keys[1])],
    [
      identify({}, '127.0.0.2'),
      identify({ 'x-forwarded-for': '127.0.0.2:5000, 127.0.0.3' }),
      identify({ 'x-real-ip': '127.0.0.2' }),
    ],
    [identify({ 'x-forwarded-for': '::1' })],
    [identify({ 'x-forwarded-for': '::2' })],
    [identify({ 'relay-client': 'a' }), identify({ 'relay-client': 'a', 'x-forwarded-for': '::1' })],
  ];
  assert.deepEqual(
    [...new Set(clients.flat())],
    clients.map(([first]) => first),
  );
  assert.ok(identify({ 'relay-client': 'a'.repeat(30_000) }).length < 200);
});
