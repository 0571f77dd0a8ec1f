import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { HEADER_WORDS, packHeader, unpackHeader } from '#actors/pocket/persistence/core/packed-header.ts';
import { connect } from '#actors/pocket/persistence/testing/harness.ts';
import { startLedgerApi } from '#actors/pocket/rpc/testing/ledger-api.ts';
import { holderGenesis } from '#actors/pocket/utility/testing/holders.ts';
import * as fc from '#runtime/testing/fast-check.ts';

const api = await startLedgerApi(holderGenesis({}, { protocol_version: 6 }));
const sql = connect(api.databaseUrlOf('potoroo'), 'potoroo');
before(async () => {
  for (let block = 0; block < 3; block++) await api.ledger.advance();
});
after(async () => {
  await sql.end();
  await api.stop();
});

test('a header takes little more than half its size, and the view has its canonical bytes', async () => {
  const [row] = await sql`
    select bool_and(sha256(v.header) = b.hash and length(b.header) < 0.55 * length(v.header)) as is_right
    from block b join v_blocks v using (height) where height > 0`;
  assert.equal(row!.is_right, true);
});

test('the database and the node unpack any bytes that were packed, and damaged ones alike', async () => {
  const part = fc.oneof(
    fc.uint8Array({ maxLength: 300, size: 'max' }),
    fc.stringMatching(/^[0-9a-f]{62,66}$/).map((hex) => Buffer.from(hex)),
    fc.constantFrom(...HEADER_WORDS).map((word) => Buffer.from(word, 'latin1')),
  );
  for (const parts of await fc.sample(fc.array(part), { seed: 1, numRuns: 200 })) {
    const bytes = Buffer.concat(parts);
    const damaged = Buffer.of(0, ...bytes);
    assert.deepEqual(unpackHeader(packHeader(bytes)), bytes);
    const [row] = await sql`
      select unpack_header(${packHeader(bytes)}) = ${bytes} as is_same,
        unpack_header(${damaged}) = ${unpackHeader(damaged)} as is_read`;
    assert.deepEqual({ ...row }, { is_same: true, is_read: true });
  }
});

test('the stored form does not change', () => {
  const header = Buffer.from(`x\x42\x47\x0a\x03val\x12\x40${'0'.repeat(64)}${'ab'.repeat(32)}`);
  assert.equal(Buffer.from(packHeader(header)).toString('hex'), `0001789a8000${'ab'.repeat(32)}`);
});
