import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Client } from '../client.ts';
import { signTransaction } from '../signing/offline.ts';
import { healthJson, message, notFoundJson, payingNode, signer } from '../testing/scripted-node.ts';
import { batch, groupAddress, ibcTransfer, propose, validatorProfile } from './messages.ts';
import { type PrepareOptions, prepareTransaction } from './prepare.ts';
import { parseTransactionFile, toTransactionFile } from './transaction-file.ts';

/** A node that commits three blocks between requests for its height. A price of growth means protocol version 4. */
function nodeWith(fee: number, bytePrice: number | null, submissions: object[] = []): Client {
  const size = bytePrice === null ? {} : { state_size: { bytes: 1, max_bytes: 2, byte_price: String(bytePrice) } };
  let height = 0;
  return payingNode(
    (path) => {
      if (path === '/v1/health') return healthJson(size);
      if (path === '/v1/query/height' || path === '/v1/query/tx') height += 3;
      if (path === '/v1/query/height') return { height };
      if (path === '/v1/query/tx') return notFoundJson(1, height);
      return { hash: '', ...submissions.shift() };
    },
    { message_send_fee: `${fee}` },
  );
}

const prepare = (node: Client, options: PrepareOptions = {}) =>
  node.prepare(message, { networkId: 'test', ...options });

test('the default maximum fee is twice the cost, with growth, and is set only on protocol version 4', async () => {
  assert.equal((await prepare(nodeWith(10_000, 0))).maxFee, 20_000n);
  assert.equal((await prepare(nodeWith(10_000, 40))).maxFee, 2n * (10_000n + 256n * 40n));
  assert.equal((await prepare(nodeWith(0, 0))).maxFee, 1n);
  assert.equal((await prepare(nodeWith(10_000, 0), { maxFee: 5n })).maxFee, 5n);
  assert.equal((await prepare(nodeWith(10_000, 0), { maxFee: null })).maxFee, undefined);
  assert.equal((await prepare(nodeWith(10_000, null))).maxFee, undefined);
});

test("a batch's maximum fee covers the fee and growth of each message", async () => {
  const profile = validatorProfile({ signer: signer.address, name: '', commission: 0 });
  const three = batch({ signer: signer.address, messages: [message, message, profile] });
  const { maxFee } = await prepareTransaction(nodeWith(10_000, 40), three, { networkId: 'test' });
  assert.equal(maxFee, 2n * (20_000n + (2n * 256n + 4_096n + 1_024n) * 40n));
});

test('a field that cannot be honoured is refused and never left out', async () => {
  for (const options of [{ memo: 'x' }, { maxFee: 5n }]) {
    await assert.rejects(prepare(nodeWith(1, null), options), { code: 'TX_UNKNOWN_MESSAGE', message: /version 4/ });
  }
  for (const options of [{ maxFee: 0n }, { maxFee: 5 as never }, { memo: 17 as never }]) {
    await assert.rejects(prepare(nodeWith(1, 0), options), { code: 'ARGUMENT_INVALID' });
  }
  await assert.rejects(prepare(nodeWith(1, 0), { memo: '\ud800' }), { code: 'TX_MEMO_INVALID' });
});

test('a transaction file shows both fields, and cannot hide or change them', async () => {
  const transaction = await prepare(nodeWith(10, 0), { memo: 'user 17' });
  const { memo, max_fee, ...rest } = toTransactionFile(transaction);
  assert.deepEqual([memo, max_fee], ['user 17', '20']);
  assert.deepEqual(parseTransactionFile({ ...rest, memo, max_fee }), transaction);
  for (const edited of [{ max_fee }, { memo, max_fee: '2' }]) {
    assert.throws(() => parseTransactionFile({ ...rest, ...edited }), { code: 'TX_FILE_INVALID' });
  }
});

test('the sender learns that its transaction was dropped for its maximum fee', async () => {
  const refusal = { code: 331, message: 'MAX_FEE_EXCEEDED: too much' };
  const reasons: string[] = [];
  const options = { networkId: 'test', validForBlocks: 15, onMaxFeeExceeded: (one: string) => void reasons.push(one) };
  await assert.rejects(nodeWith(10, 0, [{ code: 0, message: '' }, refusal]).send(signer, message, options), {
    code: 'TX_EXPIRED',
    message: /safe to send again.*MAX_FEE_EXCEEDED/,
  });
  assert.deepEqual(reasons, [refusal.message]);
});

test('the sender learns once of any other refusal, before the transaction expires', async () => {
  const refusal = { code: 420, message: 'STATE_FULL: no room' };
  const reasons: string[] = [];
  const options = { networkId: 'test', validForBlocks: 15, onRefused: (one: string) => void reasons.push(one) };
  const node = nodeWith(10, 0, [{ code: 0, message: '' }, refusal]);
  await assert.rejects(node.send(signer, message, options), { code: 'TX_EXPIRED' });
  assert.deepEqual(reasons, [refusal.message]);
});

test('a mnemonic is refused as a memo, however it is written, and the error does not quote it', async () => {
  const node = nodeWith(1, 0);
  const words = 'legal winner thank year wave sausage worth useful legal winner thank yellow'.split(' ');
  const group = groupAddress({ signer: signer.address, members: [signer.address], threshold: 1, delayBlocks: 0n });
  const refusal = { code: 'TX_MEMO_INVALID', message: /^(?!.*sausage).*mnemonic/i };
  for (const memo of [
    words.join(' '),
    `My words: "${words.join(', ').toUpperCase()}".`,
    words.map((word, at) => `${at + 1}. ${word}`).join('\u00a0'),
    words.toReversed().join('-'),
  ]) {
    await assert.rejects(prepare(node, { memo }), refusal);
    await assert.rejects(signTransaction({ ...(await prepare(node)), memo }, signer), refusal);
    const transfer = ibcTransfer({ from: group, channel: 'channel-0', receiver: 'bob', amount: 1n, memo });
    for (const one of [transfer, propose({ signer: signer.address, message: transfer })])
      await assert.rejects(node.prepare(one), refusal);
  }
  for (const memo of [words.slice(1).join(' '), 'Thank you for the useful work this year, and all good luck next year'])
    assert.equal((await prepare(node, { memo })).memo, memo);
});

test('signing refuses a height only where it would choose the prices', async () => {
  const node = nodeWith(1, 0);
  const at = (height: number, maxFee?: bigint) => ({ height, maxFee, networkId: 'test' });
  await assert.rejects(prepare(node, at(0)), { code: 'ARGUMENT_INVALID' });
  await node.sign(signer, message, at(3, 9n));
  await assert.rejects(node.sign(signer, message, at(3)), { code: 'ARGUMENT_INVALID' });
});

test("the default lifetime fits the network's window, and gives a person minutes to sign", async () => {
  const lifetimes = (timing: object) => {
    const node = payingNode((path) => (path === '/v1/health' ? healthJson(timing) : { height: 1 }));
    const choices = [{}, { signsLater: true }, { validForBlocks: 7_000 }];
    return Promise.all(choices.map(async (options) => (await prepare(node, options)).validUntilHeight - 1n));
  };
  assert.deepEqual(await lifetimes({}), [100n, 1_000n, 7_000n]);
  assert.deepEqual(await lifetimes({ tx_window_blocks: 50 }), [50n, 50n, 7_000n]);
  assert.deepEqual(await lifetimes({ tx_window_blocks: 9_000, block_interval_ms: 100 }), [100n, 5_000n, 7_000n]);
});
