import assert from 'node:assert/strict';
import { test } from 'node:test';
import { mayHaveLogs } from './bloom.ts';

/** A log of Ethereum's conformance suite, and the bits that geth has set for it. */
const address = '0x7dcd17433742f4c0ca53122ab541d0ba67fc27df';
const topics = [
  '0x00000000000000000000000000000000000000000000000000000000656d6974',
  '0x95104e47e1982aba633477f377b1511396c3fe83600224bcb0c78949be705b33',
];
const BITS = [259, 708, 711, 865, 1285, 1401, 1454, 1823, 1847];

test('a bloom rules out only filters that match no log', () => {
  const bloom = BITS.reduce((sum, bit) => sum + 2n ** BigInt(bit), 0n);
  const header = { logsBloom: `0x${bloom.toString(16).padStart(512, '0')}` };
  const other = `0x${'ab'.repeat(32)}`;
  for (const filter of [
    {},
    { address, topics },
    { address: [], topics: [[other, topics[0]], null] },
    { address: 'f01' },
  ])
    assert.ok(mayHaveLogs(header, filter));
  for (const filter of [{ address: other.slice(0, 42) }, { address, topics: [null, [other]] }])
    assert.deepEqual(
      [header, {}, { logsBloom: '0x' }].map((one) => mayHaveLogs(one, filter)),
      [false, true, true],
    );
});
