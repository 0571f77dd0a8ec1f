import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ed25519 } from '@noble/curves/ed25519.js';
import { signerFromMnemonic } from './signer.ts';
import { signTransaction } from './signing/offline.ts';
import { healthJson, signer as key, message, payingNode } from './testing/scripted-node.ts';
import { decodeTransaction } from './transactions/sign.ts';
import { signerFromWallet, type Wallet } from './wallet.ts';

const HEIGHT = 7n;
const signHonestly = (bytes: Uint8Array) => ed25519.sign(bytes, new Uint8Array(32).fill(1));

function walletWith(sign: (bytes: Uint8Array) => unknown, prompts: string[] = []): Wallet {
  const accounts = [
    { publicKey: new Uint8Array(33), features: ['bitcoin:signMessage'] },
    { publicKey: key.publicKey, features: ['solana:signMessage'] },
  ];
  const signMessage = async (input: { message: Uint8Array }) => {
    prompts.push(new TextDecoder().decode(input.message));
    return [{ signedMessage: input.message, signature: await sign(input.message) }];
  };
  const features = {
    'standard:connect': { connect: async () => ({ accounts }) },
    'solana:signMessage': { signMessage },
  };
  return { name: 'Test', accounts, features };
}

function nodeWith(fields: object) {
  const state_size = { bytes: 1, max_bytes: 2, byte_price: '0' };
  const health = healthJson({ network_id: 'test', token: 'ACME', protocol_version: 6, state_size, ...fields });
  return payingNode((path) => (path === '/v1/health' ? health : { height: Number(HEIGHT) }));
}

test('a wallet signs the text, with minutes to read it, within the window', async () => {
  const prompts: string[] = [];
  const signer = await signerFromWallet(walletWith(signHonestly, prompts));
  const lifetimeOn = async (fields: object): Promise<bigint> => {
    const { bytes } = await nodeWith(fields).sign(signer, message, { maxFee: 1n });
    return decodeTransaction(bytes).validUntilHeight - HEIGHT;
  };
  assert.equal(await lifetimeOn({}), 1_000n);
  assert.equal(await lifetimeOn({ tx_window_blocks: 40 }), 40n);
  assert.match(prompts[0]!, /^Potoroo wallet test/);
  assert.match(prompts[1]!, /^Pay: 0.000001 ACME$/m);
});

test('a wallet is not asked to sign binary data, or for a network before version 6', async () => {
  const prompts: string[] = [];
  const signer = await signerFromWallet(walletWith(signHonestly, prompts));
  const binary = { message, nonce: 'n', networkId: 'test', validUntilHeight: 9n };
  await assert.rejects(signTransaction(binary, signer), { code: 'WALLET_UNSUPPORTED' });
  await assert.rejects(nodeWith({ protocol_version: 5 }).send(signer, message), { code: 'TX_UNKNOWN_MESSAGE' });
  assert.equal(prompts.length, 1);
});

test('a wallet that fails the test signature gives no signer', async () => {
  const faults: ((bytes: Uint8Array) => unknown)[] = [
    (bytes) => signHonestly(bytes.fill(0)),
    (bytes) => ed25519.sign(bytes, new Uint8Array(32)),
    () => new Uint8Array(64).fill(255),
    () => undefined,
  ];
  for (const sign of faults)
    await assert.rejects(signerFromWallet(walletWith(sign)), { code: 'WALLET_SIGNATURE_INVALID' });
  const refusing = walletWith(() => Promise.reject({ code: 4001, message: 'Rejected' }));
  await assert.rejects(signerFromWallet(refusing), { code: 'WALLET_REFUSED', message: /Rejected/ });
  await assert.rejects(signerFromWallet({ ...refusing, features: {} }), { code: 'WALLET_UNSUPPORTED' });
});

test("the Solana path gives the account of MetaMask's vector", () => {
  const { address } = signerFromMnemonic(`${'abandon '.repeat(11)}about`, { solana: true });
  assert.equal(address, '07c9c96b7616d4602b44022dae11e0f7e05db1e7');
});
