import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readTopology } from './topology.ts';

const accessPoints = [{ address: '127.0.0.1', port: 3001 }];
const producers = [{ addr: '127.0.0.1', port: 3001, valency: 1 }];
const cluster = [
  { nodeId: 0, nodeAddress: { addr: '127.0.0.1', port: 3000 }, producers },
  { nodeId: 1, nodeAddress: { addr: '127.0.0.1', port: 3001 }, producers: [] },
];
const local = [{ accessPoints, hot: 1, warm: 1, advertise: false }];
const read = (file: object) => readTopology(JSON.stringify(file));

test('every published topology format gives the same peers', () => {
  const texts = [
    JSON.stringify(cluster),
    JSON.stringify({ producers }),
    JSON.stringify({ localroots: [{ accessPoints }] }),
    JSON.stringify({ resultcode: '201', Producers: producers }),
    JSON.stringify({ LocalRoots: { groups: [{ localRoots: { accessPoints }, valency: 1 }] }, PublicRoots: [] }),
    JSON.stringify({
      localRoots: [
        { accessPoints, trustable: true },
        { accessPoints, behindFirewall: true },
      ],
    }),
    'Producers:\n  - addr: 127.0.0.1\n    port: 3001\n',
  ];
  for (const text of texts) assert.deepEqual(readTopology(text, { port: 3000 }), { local, public: [] }, text);
  assert.deepEqual(readTopology(JSON.stringify(cluster), { id: 0, port: 3001 }).local, local);
  for (const file of [{ PublicRoots: [{ publicRoots: { accessPoints } }] }, { bootstrapPeers: accessPoints }])
    assert.deepEqual(read(file), { local: [], public: accessPoints });
});

test('valencies, advertising and public roots are read', () => {
  const old = read({ Producers: [{ ...producers[0], valency: 2 }] });
  assert.deepEqual(old.local, [{ accessPoints, hot: 2, warm: 2, advertise: false }]);
  const relays = [{ address: 'relay.example.org', port: 3001 }];
  const today = read({
    localRoots: [{ accessPoints, advertise: true, hotValency: 1, warmValency: 3 }],
    publicRoots: [{ accessPoints: relays, advertise: false }],
    bootstrapPeers: null,
    useLedgerAfterSlot: -1,
  });
  assert.deepEqual(today, { local: [{ accessPoints, hot: 1, warm: 3, advertise: true }], public: relays });
});

test('a topology may have no peers, peers in two formats, or an IPv6 address in brackets', () => {
  assert.deepEqual(read({ useLedgerAfterSlot: -1 }), { local: [], public: [] });
  assert.deepEqual(read({ Producers: producers, bootstrapPeers: [{ address: '[::1]', port: 1 }] }), {
    local,
    public: [{ address: '::1', port: 1 }],
  });
});

test('a topology whose peers would be lost is refused with the cause', () => {
  const refused: readonly (readonly [unknown, RegExp])[] = [
    [cluster, /exactly one must have port 9.*NodeId/],
    [{ peers: producers }, /none of the keys/],
    [{ wallet: { relays: [[{ host: 'localhost' }]] } }, /cardano-sl/],
    [{ bootstrapPeers: [{ address: 'localhost' }] }, /SRV/],
    [{ bootstrapPeers: [{ address: '127.0.0.1:3001', port: 3001 }] }, /without a port/],
    [{ localRoots: [{ accessPoints: [{ address: '::1', port: 70_000 }] }] }, /localRoots\.0\.accessPoints\.0\.port/],
    [null, /expected object/],
  ];
  for (const [file, message] of refused)
    assert.throws(() => readTopology(JSON.stringify(file), { port: 9 }), { code: 'TOPOLOGY_INVALID', message });
  assert.throws(() => readTopology('{'), { code: 'TOPOLOGY_INVALID' });
});
