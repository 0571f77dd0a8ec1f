import assert from 'node:assert/strict';
import { test } from 'node:test';
import { addressToBech32, fromHex, type Message, messages, signerFromKey, signTransaction } from '../../client.ts';

const key = signerFromKey('11'.repeat(32));
const signer = key.address;
const to = messages.REFERENDUM_ADDRESS;
const LOST = { code: 'TX_RECIPIENT_REFERENDUM' };

test('no builder pays the referendum address', () => {
  const stake = { signer, actorType: 'application', publicKey: key.publicKey, amount: 1n, chains: ['0001'] } as const;
  assert.throws(() => messages.send({ from: signer, to: addressToBech32(to), amount: 1n }), LOST);
  assert.throws(() => messages.send({ from: signer, to, amount: 1n, denom: `ibc/${'AB'.repeat(32)}` }), LOST);
  assert.throws(() => messages.daoSend({ signer, to, amount: 1n }), LOST);
  assert.throws(() => messages.stake({ ...stake, output: to }), LOST);
  assert.throws(() => messages.revenueShare({ signer, shares: [{ address: to, basisPoints: 1 }] }), LOST);
});

test('such a payment from another source is not signed, except to revoke it', async () => {
  const sign = (message: Message) =>
    signTransaction({ message, nonce: '1', networkId: 'n', validUntilHeight: 9n }, key);
  const pay = (from: string): Message => ({
    type: 'utility.MessageSend',
    from: fromHex(from),
    to: fromHex(to),
    amount: 1n,
  });
  const group = messages.groupAddress({ signer, members: [signer], threshold: 1, delayBlocks: 0n });
  const proposal = { id: 1n, message: pay(group) };
  await assert.rejects(sign(pay(signer)), LOST);
  await assert.rejects(sign(messages.batch({ signer, messages: [pay(signer), pay(signer)] })), LOST);
  await assert.rejects(sign(messages.approve({ signer, proposal })), LOST);
  await assert.doesNotReject(sign(messages.revoke({ signer, proposal })));
});
