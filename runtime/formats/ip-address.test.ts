import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isCoveredByRule, isPublicAddress, parseAddressRule } from './ip-address.ts';

// These functions are pure: no test in this file opens a connection.

test('only globally routable unicast addresses are public', () => {
  const nonPublic = [
    ...['127.0.0.1', '127.255.0.9', '0.0.0.0', '0.1.2.3', '10.1.2.3', '172.16.0.1', '172.31.255.255', '192.168.1.1'],
    ...['169.254.169.254', '100.64.0.1', '100.127.255.255', '168.63.129.16', '192.0.0.192', '198.18.0.1', '224.0.0.1'],
    ...['255.255.255.255', '::', '::1', 'fe80::1', 'fe80::1%eth0', 'fd00:ec2::254', 'fec0::1', 'ff02::1', '::7f00:1'],
    ...['::ffff:127.0.0.1', '::ffff:a00:1', '::ffff:0:7f00:1', '64:ff9b::7f00:1', '64:ff9b::a9fe:a9fe', '64:ff9b:1::1'],
    ...[
      '2002:7f00:1::1',
      '2001:0:4136:e378:8000:63bf:3fff:fdd2',
      '2001:db8::1',
      '0x7f.1',
      '2130706433',
      'example.org',
      '',
    ],
  ];
  assert.deepEqual(nonPublic.filter(isPublicAddress), []);
  const routable = ['1.2.3.4', '172.32.0.1', '100.128.0.1', '2a00:1:2::3', '::ffff:1.2.3.4', '64:ff9b::102:304'];
  assert.deepEqual(routable.filter(isPublicAddress), routable);
});

test('an allow-list entry covers an address, a range or one port', () => {
  const cases: [string, string, number, boolean][] = [
    ['10.1.0.0/16', '10.1.2.3', 80, true],
    ['10.1.0.0/16', '::ffff:10.1.2.3', 80, true],
    ['10.1.0.0/16', '10.2.0.1', 80, false],
    ['127.0.0.1', '127.0.0.2', 80, false],
    ['127.0.0.1', '::1', 80, false],
    ['127.0.0.1:8900', '127.0.0.1', 8_900, true],
    ['127.0.0.1:8900', '127.0.0.1', 5_432, false],
    ['[::1]:8900', '::1', 8_900, true],
    ['fd00::/8', 'fd12::1', 80, true],
  ];
  for (const [entry, address, port, expected] of cases) {
    assert.equal(isCoveredByRule(address, port, parseAddressRule(entry)!), expected, `${entry} ${address} ${port}`);
  }
  for (const entry of [
    '',
    'localhost',
    '10.1',
    '010.0.0.1',
    '10.0.0.0/33',
    '10.0.0.1:0',
    '10.0.0.1:70000',
    '10.0.0.0/',
  ]) {
    assert.equal(parseAddressRule(entry), null, entry);
  }
});
