/** ethers as its documentation has it; it sends batches unasked. */
import assert from 'node:assert/strict';
import { HDNodeWallet, JsonRpcProvider, parseEther } from 'ethers';
import { rounds } from './rounds.js';

const [url, mnemonic, to] = process.argv.slice(2);
// By default it repeats answers for 250 ms: after a receipt that came sooner, the nonce of the next transaction is the old one.
const provider = new JsonRpcProvider(url, undefined, { cacheTimeout: -1 });
const wallet = HDNodeWallet.fromPhrase(mnemonic, '', "m/44'/60'/0'/0/1").connect(provider);

await rounds(async () => {
  const before = await provider.getBalance(to);
  const [network, number, code, count] = await Promise.all([
    ...[provider.getNetwork(), provider.getBlockNumber(), provider.getCode(to)],
    provider.getTransactionCount(wallet.address),
  ]);
  assert.equal(network.chainId, 31_337n);
  assert.equal(code, '0x');
  assert.ok(number >= 0 && count >= 0);
  const sent = await wallet.sendTransaction({ to, value: parseEther('0.001') });
  const receipt = await sent.wait();
  assert.equal(receipt.status, 1);
  assert.equal(await provider.getBalance(to, receipt.blockNumber), before + parseEther('0.001'));
});
provider.destroy();
