import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Registry } from 'prom-client';
import { systemClock } from '../../../runtime/clock.ts';
import { type PreparedTransaction, prepareTransaction } from './core/prepared-transaction.ts';
import { utilityMetrics } from './metrics.ts';
import { send, testKey } from './testing/fixtures.ts';
import { Verifier } from './verifier.ts';

/** Thirty transfers, the eighth with an invalid signature. */
function payments(): PreparedTransaction[] {
  const [from, to] = [testKey(1), testKey(2)];
  const prepared = Array.from({ length: 30 }, (_, i) => prepareTransaction(send(from, to.address, 5n, `n${i}`)));
  return prepared.with(7, { ...prepared[7]!, bytes: prepared[6]!.bytes });
}

for (const threads of [0, 2]) {
  test(`verification results are the same with ${threads} helper threads, and each is computed once`, async () => {
    const registry = new Registry();
    const verifier = new Verifier(systemClock, utilityMetrics(registry), threads);
    const prepared = payments();
    await verifier.verifyBatch(prepared);
    const counted = await registry.getSingleMetric('potoroo_utility_signatures_total')!.get();
    const made = counted.values
      .filter(({ labels }) => labels.result !== 'known')
      .reduce((sum, { value }) => sum + value, 0);
    assert.equal(made, 30, 'verified ahead');

    const verdicts: boolean[] = [];
    await verifier.forEachSliced(prepared, (one) => verdicts.push(verifier.isValid(one)));
    assert.deepEqual(
      verdicts,
      prepared.map((_, i) => i !== 7),
    );
    await verifier.stop();
  });
}
