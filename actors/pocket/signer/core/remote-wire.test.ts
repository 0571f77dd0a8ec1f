import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decodeRequest, encodeRequest, type RemoteRequest } from './remote-wire.ts';

test('a validator set with any stakes that the chain allows can be sent to a remote signer', () => {
  for (const power of [0n, 1n, 2n ** 63n, 2n ** 64n, 2n ** 128n - 1n]) {
    const validators = [{ address: new Uint8Array(20), publicKey: new Uint8Array(32), power }];
    const body = { header: Uint8Array.of(1), commitQc: Uint8Array.of(2), validators };
    const request: RemoteRequest = { id: 1, ask: 'trust', body };
    assert.deepEqual(decodeRequest(Uint8Array.from(encodeRequest(request))), request);
  }
});
