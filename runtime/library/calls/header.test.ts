import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import { NO_KEY, readHeader, writeHeader } from './header.ts';

test("a header arrives unchanged, whatever the program's trace text is", () => {
  const headers = fc.record({
    ticket: fc.oneof(fc.constant(0), fc.integer({ min: 1, max: 2 ** 44 })),
    key: fc.oneof(fc.constant(NO_KEY), fc.integer()),
    origin: fc.constantFrom('', 'hasher#1'),
    trace: fc.string({ unit: fc.constantFrom('\0', ' ', '7', 'é') }),
  });
  fc.assert(
    fc.property(headers, ({ ticket, key, origin, trace }) => {
      assert.deepEqual(readHeader(writeHeader(ticket, key, origin, trace)), { ticket, key, origin, trace });
    }),
  );
});
