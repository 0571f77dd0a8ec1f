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

test('a height of 0 is refused, unless it is the first of a range or names a session in a key', () => {
  const accepting = [...ALL_ROUTES.values()].flatMap(({ path, request }) => {
    const fields = Object.entries((request as z.ZodObject | undefined)?.shape ?? {});
    const heights = fields.filter(([name]) => name.endsWith('height') && name !== 'from_height');
    return heights.flatMap(([name, field]) => (field.safeParse(0).success ? `${path} ${name}` : []));
  });
  const keys = ['claim', 'report', 'session'].map((name) => `/v1/proof/${name} session_height`);
  assert.deepEqual(accepting.sort(), keys);
});

test('a body with a misspelled field is refused', () => {
  for (const { path, method, request } of ALL_ROUTES.values()) {
    if (method !== 'POST' || request === undefined) continue;
    const { error } = (request as z.ZodType).safeParse({ heigth: 1 });
    assert.ok(
      error?.issues.some(({ code }) => code === 'unrecognized_keys'),
      path,
    );
  }
});

test('no response has an amount as a number', () => {
  const names = /(?:^|_)(?:amount|balance|fee|cost|price|deposit|stake|tokens|shares|burned|paid|upokt)$/;
  for (const { path, response } of ALL_ROUTES.values()) {
    z.toJSONSchema(response as z.ZodType, {
      unrepresentable: 'any',
      override({ jsonSchema }) {
        for (const [name, field] of Object.entries(jsonSchema.properties ?? {})) {
          const { type, description = '' } = field as z.core.JSONSchema.JSONSchema;
          const isAmount = names.test(name) || description.startsWith('uPOKT');
          assert.ok(!isAmount || (type !== 'integer' && type !== 'number'), `${path} ${name}`);
        }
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
