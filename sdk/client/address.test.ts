import assert from 'node:assert/strict';
import { test } from 'node:test';
import { addressToBech32, addressToHex, messages } from '../client.ts';
import { healthJson, scriptedNode } from './testing/scripted-node.ts';

const [A, B] = ['11'.repeat(20), 'ab'.repeat(20)];
const INVALID = { code: 'ADDRESS_INVALID' };

test('builders take Bech32 with one prefix, and give the same message as for hex', () => {
  const expected = messages.send({ from: A, to: B, amount: 1n });
  assert.deepEqual(messages.send({ from: addressToBech32(A), to: addressToBech32(B), amount: 1n }), expected);
  const fields = { from: A, to: addressToBech32(B, 'test'), amount: 1n };
  assert.deepEqual(messages.send({ ...fields, addressPrefix: 'test' }), expected);
  assert.throws(() => messages.send(fields), INVALID);
  assert.throws(() => addressToHex(B, 'Test'), { code: 'ARGUMENT_INVALID' });

  const change = (name: string, value: string) => messages.changeParameter({ name, value, signer: A });
  assert.deepEqual(change('acl_owner', addressToBech32(B)), change('acl_owner', B));
  const list = 'validator_allow_list';
  assert.deepEqual(change(list, `${addressToBech32(B)}, ${A}`), change(list, `${A},${B}`));
  assert.throws(() => change('acl_owner', fields.to), INVALID);
});

test("a client uses its node's prefix, and prepares no message that was built with another", async () => {
  const paths: string[] = [];
  const client = scriptedNode((path, body) => {
    paths.push(path);
    if (path === '/v1/health') return healthJson({ address_prefix: 'test' });
    assert.equal(body.address, B);
    return { address: B, coins: [] };
  });
  for (const address of [B, addressToBech32(B, 'test'), addressToBech32(B, 'test')]) await client.balance(address);
  assert.deepEqual(paths, ['/v1/query/account', '/v1/health', '/v1/query/account', '/v1/query/account']);

  const foreign = addressToBech32(B);
  await assert.rejects(client.balance(foreign), INVALID);
  await assert.rejects(client.subscribe({ events: ['transaction'], recipient: foreign }).next(), INVALID);
  const group = `47726f75703a${'00'.repeat(14)}`;
  const message = messages.send({ from: group, to: foreign, amount: 1n });
  await assert.rejects(client.prepare(message), INVALID);
  await assert.rejects(client.prepare(messages.propose({ message, signer: A })), INVALID);
  const batch = messages.batch({ signer: group, messages: [message, message] });
  await assert.rejects(client.prepare(messages.propose({ message: batch, signer: A })), INVALID);
});

test('a node that reports no prefix has the default', async () => {
  assert.equal(await scriptedNode(() => healthJson()).addressPrefix(), 'poto');
});
