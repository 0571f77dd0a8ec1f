/** viem as its documentation has it: reads, batches, and transfers with their receipts, until standard input ends. */
import assert from 'node:assert/strict';
import { createPublicClient, createWalletClient, http, parseEther } from 'viem';
import { mnemonicToAccount } from 'viem/accounts';
import { foundry } from 'viem/chains';
import { rounds } from './rounds.js';

const [url, mnemonic, to] = process.argv.slice(2);
const transport = http(url, { batch: true });
const client = createPublicClient({ chain: foundry, transport });
const account = mnemonicToAccount(mnemonic, { addressIndex: 0 });
const wallet = createWalletClient({ account, chain: foundry, transport });

await rounds(async () => {
  const before = await client.getBalance({ address: to });
  const [id, number, code, gas] = await Promise.all([
    ...[client.getChainId(), client.getBlockNumber({ cacheTime: 0 }), client.getCode({ address: to })],
    client.getGasPrice(),
  ]);
  assert.equal(id, foundry.id);
  assert.equal(code, undefined);
  assert.ok(number >= 0n && gas > 0n);
  const hash = await wallet.sendTransaction({ to, value: parseEther('0.001') });
  const { status } = await client.waitForTransactionReceipt({ hash });
  assert.equal(status, 'success');
  assert.equal(await client.getBalance({ address: to }), before + parseEther('0.001'));
});
