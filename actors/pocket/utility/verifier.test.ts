import assert from 'node:assert/strict';
import { test } from 'node:test';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { joinByteList, splitByteList } from '#chain/encoding/byte-list.ts';
import { hexHashes } from '#chain/encoding/hash-list.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { systemClock } from '#runtime/clock.ts';
import { prepareTransaction } from './core/ledger/prepared-transaction.ts';
import { utilityMetrics } from './metrics.ts';
import { NETWORK, send, testKey } from './testing/fixtures.ts';
import { Verifier } from './verifier.ts';

const network = { networkId: NETWORK, addressPrefix: 'poto', token: 'POKT' };
const [from, to] = [testKey(1), testKey(2)];
/** Every tenth has too large an amount for a plain transfer. */
const transfers = Array.from({ length: 600 }, (_, i) => send(from, to.address, i % 10 === 0 ? 2n ** 64n : 5n, `n${i}`));
const FORGED = [7, 300, 599];
for (const index of FORGED) transfers[index]![transfers[index]!.length - 20]! ^= 1;

for (const threads of [0, 2]) {
  test(`hashes and verification results are the same with ${threads} worker threads`, async (t) => {
    const metrics = utilityMetrics(new Registry());
    const verifier = new Verifier({ clock: systemClock, log: pino({ level: 'silent' }) }, metrics, network, threads);
    t.after(() => verifier.stop());
    const batch = await verifier.hash(splitByteList(joinByteList(transfers)));
    await verifier.decode(batch, () => assert.fail('all can be decoded'));
    const prepared = transfers.map((bytes) => prepareTransaction(bytes));
    assert.deepEqual(
      hexHashes(batch.hashes),
      prepared.map(({ hashHex }) => hashHex),
    );
    assert.deepEqual(
      hexHashes(batch.replayKeys),
      prepared.map(({ replayKey }) => toHex(replayKey)),
    );
    assert.deepEqual(await verifier.findForged(batch, [...transfers.keys()]), FORGED);
    const inPlace = (await metrics.verify_seconds.get()).values.find(({ metricName }) =>
      metricName?.endsWith('_count'),
    );
    assert.equal(inPlace!.value, threads === 0 ? 4 : 0, 'the whole batch, and then three parts');
    assert.equal((await metrics.pooledSignatures.get()).values[0]!.value, threads === 0 ? 0 : transfers.length);
    assert.deepEqual(await verifier.findForged(batch, [...transfers.keys()]), FORGED);
    const valid = (await metrics.signatures.get()).values.find(({ labels }) => labels.result === 'valid');
    assert.equal(valid!.value, transfers.length - FORGED.length, 'a valid signature is verified once');
  });
}
