import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as z from 'zod';
import { ALL_ROUTES } from '#actors/pocket/rpc/testing/check-response.ts';
import { healthJson } from '#sdk/client/testing/scripted-node.ts';
import { getHealth } from './node.ts';
import { getTx } from './transactions/transactions.ts';

test('every response accepts unknown fields, except a proof', () => {
  const strict = [...ALL_ROUTES.values()].filter(({ response }) =>
    // For input, only a strict object forbids additional properties.
    JSON.stringify(
      z.toJSONSchema(response as z.ZodType, {
        io: 'input',
        unrepresentable: 'any',
        override: ({ jsonSchema }) => delete jsonSchema.documentedAs,
      }),
    ).includes('"additionalProperties":false'),
  );
  const proofs = [...ALL_ROUTES.values()].filter(({ summary }) => summary.includes('potoroo verify'));
  assert.equal(proofs.length, 15);
  assert.deepEqual(strict, proofs);
});

test('every response accepts unknown values, except a proof', () => {
  for (const { path, summary, response } of ALL_ROUTES.values()) {
    if (summary.includes('potoroo verify')) continue;
    z.toJSONSchema(response as z.ZodType, {
      unrepresentable: 'any',
      override({ zodSchema, jsonSchema }) {
        assert.ok(!(zodSchema instanceof z.ZodEnum), `${path} needs openEnum`);
        delete jsonSchema.documentedAs;
      },
    });
  }
});

test('the health of a later node is accepted, and that of a node without its network is not', () => {
  const health = { ...healthJson(), sync_state: 'dreaming' };
  assert.deepEqual(getHealth.response.parse({ ...health, mood: 'good' }), health);
  assert.equal(getHealth.response.safeParse({ ...health, network_id: undefined }).success, false);
});

test('a transaction keeps a message of an unknown type', () => {
  const fee = { amount: '1', denom: 'upokt' };
  const signature = { public_key: '', signature: '' };
  const txOf = (message: unknown) => ({
    height: 2,
    index: 0,
    timestamp_ms: 1,
    result_code: 0,
    signer_addr: '',
    recipient_addr: '',
    message_type: 'utility.MessageLater',
    error: '',
    tx: {
      hash: '',
      height: 2,
      index: 0,
      txMsg: { fee, message, nonce: '', signature, network_id: '', valid_until_height: 2 ** 63 },
    },
  });
  const later = txOf({ salt: 2 ** 63, colours: ['red'] });
  assert.deepEqual(getTx.response.parse(later), later);
  for (const message of [null, 'text', { amount: 5 }])
    assert.equal(getTx.response.safeParse(txOf(message)).success, false);
});
