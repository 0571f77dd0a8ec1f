import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findMethodAccess, findPathAccess, isRestrictedEntry } from './known-methods.ts';
import { words } from './name-patterns.ts';
import { REGISTERED_METHODS } from './testing/registered-methods.ts';

const isRelayed = (name: string): boolean => findMethodAccess(name) !== undefined;

for (const [node, { relayed, refused }] of Object.entries(REGISTERED_METHODS)) {
  test(`of all methods of ${node}, only the harmless ones are relayed`, () => {
    assert.deepEqual(words(`${relayed} ${refused}`).filter(isRelayed), words(relayed));
  });

  test(`no letter case of a refused method of ${node} is relayed`, () => {
    const spellings = words(refused).flatMap((name) =>
      [...name].map((_, at) => name.slice(0, at).toLowerCase() + name.slice(at).toUpperCase()),
    );
    assert.deepEqual(spellings.filter(isRelayed), []);
  });
}

test('the table tells reads from signed submissions and from calls that keep state', () => {
  const samples = {
    reads: 'eth_call klay_getBalance getVatActiveSetRankMap getblock state_getStorage starknet_call sui_getObject',
    submits: `eth_sendRawTransactionSync sendTransaction submitpackage broadcast_tx_sync send_tx author_submitExtrinsic
      Filecoin.MpoolPush starknet_addInvokeTransaction sui_executeTransactionBlock EXPERIMENTAL_broadcast_tx_sync`,
    once: `eth_getFilterChanges klay_getFilterChanges Filecoin.EthGetFilterChanges slotSubscribe scantxoutset
      chainHead_v1_follow starknet_subscribeNewHeads tools/call`,
  };
  for (const [access, names] of Object.entries(samples))
    for (const name of words(names)) assert.equal(findMethodAccess(name), access, name);
  const path = '/cosmos/tx/v1beta1/txs';
  assert.deepEqual([findPathAccess('GET', path), findPathAccess('POST', path)], ['reads', 'submits']);
});

test('an entry is restricted only if it names nothing ordinary', () => {
  const restricted = words(`
    eth_sign eth_sign* anvil_* wallet_* debug_set* getreceivedby* my_method my_* DELETE /api/pull /v1/node/* /debug/*`);
  const ordinary = words('* /* eth_call eth_* eth_getB* get* author_* personal_* /api/* /api/chat /ext/bc/C/rpc /a/*');
  assert.deepEqual([...restricted, ...ordinary].filter(isRestrictedEntry), restricted);
});
