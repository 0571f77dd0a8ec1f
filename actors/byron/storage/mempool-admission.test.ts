import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Registry } from 'prom-client';
import { record } from '#actors/byron/chain/cbor-writer.ts';
import { makeTransaction } from '#actors/byron/chain/make-transaction.ts';
import { addressOf, MAGIC, RICH, RICH_INPUT } from '#actors/byron/chain/testing/fixtures.ts';
import { Ledger } from '#actors/byron/ledger/core/ledger.ts';
import { systemClock } from '#runtime/clock.ts';
import { Ed25519Kernel } from '#wasm/ed25519/kernel.ts';
import { littleEndian, signWithTorsion, Y8 } from '#wasm/testing/ed25519-cases.ts';
import { MempoolAdmission } from './mempool-admission.ts';
import { storageMetrics } from './metrics.ts';
import { genesis } from './testing/chains.ts';

test('a transaction whose signature has a small-order component is not admitted to the mempool', async (t) => {
  const draft = new Ledger(genesis).draft(0n);
  const admission = new MempoolAdmission({
    genesis,
    draft,
    clock: systemClock,
    metrics: storageMetrics(new Registry()),
  });
  const submit = async (part: bigint): Promise<string | undefined> => {
    const sign = (message: Uint8Array): Uint8Array =>
      signWithTorsion(message, littleEndian(1n), littleEndian(part), RICH.seed).signature;
    const outputs = [{ address: addressOf(RICH), lovelace: 1_000_000n }];
    const spent = { inputs: [RICH_INPUT], outputs, spenders: [{ key: RICH.key, sign }] };
    const { bytes, witnesses } = makeTransaction(spent, MAGIC);
    const [verdict] = await admission.submit([{ kind: 0, bytes: record(bytes, witnesses) }], false);
    return verdict?.code;
  };
  assert.equal(await submit(Y8), 'BYRON_TX_SIGNATURE');
  t.mock.method(Ed25519Kernel.prototype, 'verifyPlain', () => assert.fail('out of stack'), { times: 1 });
  await assert.rejects(submit(1n), { code: 'KERNEL_FAILED' }, 'a fault of the node is no verdict');
  assert.equal(await submit(1n), '');
});
