import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DIAGNOSTIC_EVENTS, subscribeEvents } from '#api/routes/events.ts';
import { BackendUrl } from '#runtime/io/http/upstream/backend-url.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { parseRpcBody } from './json-rpc.ts';
import { MethodPolicy } from './method-policy.ts';
import { words } from './name-patterns.ts';
import { findRestricted, findRestrictedBelow } from './restricted-requests.ts';

const call = (method: string, params: unknown = []): string => JSON.stringify({ id: 1, method, params });

/** The verdict of a servicer, which must equal that of a gateway, where the body is already parsed. */
function isRefused(path: string, text: string | Buffer = '', allowed: string[] = [], method = 'POST'): boolean {
  const policy = new MethodPolicy({ allowed_methods: allowed, denied_methods: [] });
  const body = Buffer.from(text);
  const [servicer, gateway] = [
    { method, path, body },
    { method, path, body, rpc: parseRpcBody(body) },
  ].map((request) => findRestricted(request, (name) => policy.lifts(name)) !== undefined);
  assert.equal(servicer, gateway, `${path} ${text.slice(0, 200)}`);
  return servicer!;
}

const RESTRICTED = words(`
  eth_sendTransaction eth_sendTransactionSync eth_sign eth_signTransaction eth_signTypedData_v4 eth_resend
  personal_unlockAccount admin_addPeer miner_setEtherbase engine_forkchoiceUpdatedV3 clique_propose debug_setHead
  debug_resetHead debug_deleteChainSlice debug_chaindbCompact debug_writeMemProfile debug_standardTraceBlockToFile
  debug_traceBlockFromFile parity_setEngineSigner qbft_proposeValidatorVote perm_addNodesToAllowlist
  anvil_setBalance hardhat_impersonateAccount evm_revert eth_sendUnsignedTransaction
  stop send sendtoaddress dumpprivkey listdescriptors walletpassphrase getbalance gettransaction invalidateblock node
  debuglevel dial_peers unsafe_flush_mempool requestAirdrop validatorExit sandbox_patch_state adv_produce_blocks
  author_insertKey offchain_localStorageGet Filecoin.WalletSign Filecoin.MpoolPushMessage admin.alias shh_getPrivateKey
  eth_getWork ETH_GETWORK eth_getWORK getNewAddress getPeerInfo engine_getPayloadV3 anvil_getAutomine unheard_of
  eth_setAnything trace_setAnything bor_setHead arbdebug_validateMessageNumber pm_getPaymasterData client_config`);
const ORDINARY = words(`
  eth_call eth_accounts eth_sendRawTransaction eth_sendUserOperation eth_subscribe txpool_content trace_block
  debug_traceTransaction debug_traceCall debug_traceBlockByNumber debug_getRawReceipts clique_getSigners
  sendrawtransaction getblock signrawtransactionwithkey getBalance getTransaction sendTransaction ping
  broadcast_tx_sync status net_info send_tx query unsafe_moveCall logging/setLevel message/send
  bor_getAuthor optimism_outputAtBlock zkevm_batchNumber zks_getProof arbtrace_block klay_getBalance ots_getApiLevel
  alchemy_getTokenBalances eth_getFinalizedHeader getAsset searchAssets getPriorityFeeEstimate transactionSubscribe
  starknet_addInvokeTransaction sui_executeTransactionBlock Filecoin.MpoolPush EXPERIMENTAL_tx_status tools/call`);

test('only known reads, broadcasts and subscriptions pass', () => {
  assert.deepEqual(
    RESTRICTED.filter((name) => !isRefused('/', call(name))),
    [],
  );
  assert.deepEqual(
    ORDINARY.filter((name) => isRefused('/', call(name))),
    [],
  );
});

test('no spelling of a restricted method passes', () => {
  const bodies = [
    ...[call('ETH_SIGN'), call(' eth_sign'), call('\teth_sign\n'), call('\u00a0eth_sign'), call('stop\0x')],
    `[${call('eth_call')},{"method":"eth_sign"}]`,
    `[[${call('eth_sign')}]]`,
    `[${'{},'.repeat(10_001)}${call('eth_sign')}]`,
    '{"method":"\\u0065th\\u005Fsign"}',
    '{"method":"eth_sign","method":"eth_call"}',
    '{"method":"eth_call","\\u006dethod":"eth_sign"}',
    '{"method":"eth_call","METHOD":"eth_sign"}',
    '{"method\\u0000x":"eth_sign"}',
    '{"method":["eth_sign"]}',
    '{"method"\n:\r\n"eth_sign"} and more',
    '{"method":/* */"eth_sign"}',
    "{method:'eth_sign'}",
    call('eth_call') + call('eth_sign'),
    `\uFEFF${call('eth_sign')}`,
    Buffer.from(call('eth_sign'), 'utf16le'),
    'id=%00&method=eth%5Fsign',
    '--x\r\n\r\n{"method":"eth_sign"}',
    'a=1&_method=DELETE',
    '{"_method":"put"}',
  ];
  for (const body of bodies) assert.ok(isRefused('/', body), String(body).slice(0, 80));
  const paths = words(`
    /dial_seeds?seeds=[] /rpc/unsafe_flush_mempool/ //%2564ial_peers;a /?method=eth_sign /api?a=1&action=eth_sign
    /v1/node/crashes /V1//%6eode/relays?a /v1/p2p/peers/ /test-funds /debug/api/status /debug/pprof/heap
    /api/pull /API/Create/ /api/blobs/sha256:1 /props /slots/0?action=erase /v1/load_lora_adapter /collective_rpc
    /eth/v1/validator/prepare_beacon_proposer /eth/v1/keystores /author_rotateKeys /?method=foo_setBar /a?_method=delete
    /v1/subscribe?events=block%2Cnode /v1/subscribe?events=block&%65vents=actor`);
  assert.deepEqual(
    paths.filter((path) => !isRefused(path)),
    [],
  );
});

test('every diagnostic event of a node is restricted', () => {
  for (const event of DIAGNOSTIC_EVENTS) assert.ok(isRefused(`${subscribeEvents.path}?events=${event}`), event);
});

test('other APIs keep their paths and bodies', () => {
  const paths = words(`
    /api/generate /send /?action=send /eth/v1/node/syncing /cosmos/base/node/v1beta1/config /accounts/admin_bob
    /v1/query/height /v1/subscribe?events=block /wallet/savings /broadcast_tx_sync?tx=0x1
    /api/chat /api/orders /v1/chat/completions /latest_block /?action=list_items /eth/v1/beacon/pool/voluntary_exits`);
  assert.deepEqual(
    paths.filter((path) => isRefused(path, '', [], path.endsWith('syncing') ? 'GET' : 'POST')),
    [],
  );
  const bodies = [
    '--x\r\n\r\nfetch(url, { method: "card" })',
    '{"method":null}',
    call('eth_call', [{ method: 'eth_sign' }]),
    JSON.stringify({ prompt: `Explain ${call('eth_sign')}, method // twice`, stop: ['\n'] }),
    '{"method":"bank transfer"}',
    '[[1,2],[3,4]]',
    '{"method":"POST","body":{"stop":"x"}}\n{"method":"POST"}',
    '{"method":"eth_call"',
    Buffer.from([0, 0, 0, 0, 3, 0xff, 0x25, 0x5c]),
  ];
  for (const body of bodies) assert.ok(!isRefused('/upload', body), String(body));
});

test('a search of the text finds every method that a parser finds', async () => {
  const spell = (text: string) =>
    fc
      .array(fc.boolean(), { minLength: text.length, maxLength: text.length })
      .map((escapes) =>
        [...text].map((char, i) => (escapes[i] ? `\\u00${char.charCodeAt(0).toString(16)}` : char)).join(''),
      );
  const piece = fc.constantFrom('\\', '"', '\0', '%', '%2', '\\u0000', 'u00', 'method', ':', '[', ' ');
  const noise = fc.array(piece, { maxLength: 6 }).map((pieces) => JSON.stringify(pieces.join('')));
  const property = fc.property(
    noise,
    spell('method'),
    fc.constantFrom(...RESTRICTED).chain(spell),
    (other, key, name) => {
      assert.ok(isRefused('/', `{"id":${other}, "${key}" : "${name}","params":[${other}]}`));
    },
  );
  await fc.assert(property, { numRuns: 1_000 });
});

test('allowed_methods lifts only what it names', () => {
  const names = ['eth_sendTransaction', 'debug_setHead', 'anvil_mine', 'anvil_reset'];
  const lifted = (allowed: string): string[] => names.filter((name) => !isRefused('/', call(name), words(allowed)));
  assert.deepEqual(lifted('* /* eth_* eth_send* debug_* debug_trace* a*'), []);
  assert.deepEqual(lifted('eth_sendtransaction anvil_mine'), ['eth_sendTransaction', 'anvil_mine']);
  assert.deepEqual(lifted('anvil_* debug_set*'), ['debug_setHead', 'anvil_mine', 'anvil_reset']);
  assert.ok(isRefused('/', call('walletpassphrase'), words('* /wallet*')));
  assert.deepEqual([isRefused('/', call('my_get'), ['my_*']), isRefused('/', call('my_get'), ['*'])], [false, true]);
  const paths = ['/v1/node/actors', '/dial_peers'];
  const liftedPaths = (allowed: string): string[] => paths.filter((path) => !isRefused(path, '', words(allowed)));
  assert.deepEqual([liftedPaths('/* /v1/*'), liftedPaths('/v1/node/* /dial_peers')], [[], paths]);
});

test('DELETE, PUT and PATCH need their name or their path in allowed_methods', () => {
  for (const method of ['DELETE', 'PUT', 'PATCH']) {
    const passes = (path: string, allowed: string): boolean => !isRefused(path, '', words(allowed), method);
    assert.deepEqual(
      [passes('/', '* /*'), passes('/items/1', '* /*'), passes('/api/a', '/api/*')],
      [false, false, false],
    );
    assert.deepEqual([passes('/items/1', method), passes('/items/1', '/items/*')], [true, true]);
    assert.deepEqual([passes('/api/delete', method), passes('/api/delete', '/api/delete')], [false, true]);
  }
});

test('a path that reads by GET is restricted for POST', () => {
  for (const path of ['/props', '/lora-adapters', '/eth/v1/config/spec'])
    assert.deepEqual([isRefused(path, '', [], 'GET'), isRefused(path)], [false, true], path);
});

test("a backend's URL cannot supply the first part of a restricted path", () => {
  const find = (base: string, path: string, lifted = '') =>
    findRestrictedBelow(new BackendUrl(`http://127.0.0.1${base}`), { method: 'POST', path }, (name) => name === lifted);
  assert.deepEqual([find('/api', '/pull'), find('/v1/', '/node/actors')], ['/pull', '/node/actors']);
  const passed = [find('/api', '/chat'), find('/api', '/pull', '/pull'), find('/api', '/pull', '/api/pull')];
  assert.deepEqual([...passed, find('/eth/v1/KEY', '/?a=1')], Array(4).fill(undefined));
});
